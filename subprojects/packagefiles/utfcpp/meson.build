# Fencepost's own build of utfcpp, where the machine has none.
project('utfcpp', 'cpp', version: '5.0.2', license: 'BSL-1.0')

meson.override_dependency('utf8cpp', declare_dependency(include_directories: include_directories('.', is_system: true)))
