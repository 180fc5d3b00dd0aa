# Fencepost's own build of zlib's decoder, where the machine has none.
project('zlib', 'c', version: '1.4', license: 'Zlib')

zlib_lib = static_library(
  'zlib',
  files('adler32.c', 'crc32.c', 'inffast.c', 'inflate.c', 'inftrees.c', 'zutil.c'),
  override_options: ['unity=off', 'warning_level=0', 'werror=false'],
)
meson.override_dependency(
  'zlib',
  declare_dependency(include_directories: include_directories('.', is_system: true), link_with: zlib_lib),
)
