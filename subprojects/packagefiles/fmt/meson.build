# Fencepost's own build of fmt, where the machine has none.
project('fmt', 'cpp', version: '12.2.1', license: 'MIT', default_options: ['cpp_std=c++23'])

fmt_headers = include_directories('include', is_system: true)
fmt_dep = declare_dependency(
  include_directories: fmt_headers,
  link_with: static_library('fmt', 'src/format.cc', include_directories: fmt_headers),
)
meson.override_dependency('fmt', fmt_dep)
