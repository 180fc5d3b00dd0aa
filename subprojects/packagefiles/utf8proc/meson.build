# Fencepost's own build of utf8proc, where the machine has none.
project('utf8proc', 'c', version: '2.12.0', license: ['MIT', 'Unicode-DFS-2015'])

utf8proc_lib = static_library(
  'utf8proc',
  files('utf8proc.c'),
  override_options: ['unity=off', 'warning_level=0', 'werror=false'],
)
meson.override_dependency(
  'libutf8proc',
  declare_dependency(include_directories: include_directories('.', is_system: true), link_with: utf8proc_lib),
)
