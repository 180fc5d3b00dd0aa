# Fencepost's own build of LZ4, where the machine has none.
project('lz4', 'c', version: '1.10.0', license: 'BSD-2-Clause')

lz4_lib = static_library(
  'lz4',
  files('lib/lz4.c', 'lib/lz4frame.c', 'lib/lz4hc.c', 'lib/xxhash.c'),
  override_options: ['unity=off', 'warning_level=0', 'werror=false'],
)
meson.override_dependency(
  'liblz4',
  declare_dependency(include_directories: include_directories('lib', is_system: true), link_with: lz4_lib),
)
