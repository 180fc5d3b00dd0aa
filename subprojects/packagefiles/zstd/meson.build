# Fencepost's own build of Zstandard's decoder, where the machine has none.
project('zstd', 'c', version: '1.6.0', license: 'BSD-3-Clause')

zstd_lib = static_library(
  'zstd',
  files(
    'lib/common/entropy_common.c',
    'lib/common/error_private.c',
    'lib/common/fse_decompress.c',
    'lib/common/xxhash.c',
    'lib/common/zstd_common.c',
    'lib/decompress/huf_decompress.c',
    'lib/decompress/zstd_ddict.c',
    'lib/decompress/zstd_decompress.c',
    'lib/decompress/zstd_decompress_block.c',
  ),
  c_args: '-DZSTD_DISABLE_ASM',
  override_options: ['unity=off', 'warning_level=0', 'werror=false'],
)
meson.override_dependency(
  'libzstd',
  declare_dependency(include_directories: include_directories('lib', is_system: true), link_with: zstd_lib),
)
