# Fencepost's own build of Snappy, where the machine has none.
project('snappy', 'cpp', version: '1.2.2', license: 'BSD-3-Clause')

configure_file(
  input: 'snappy-stubs-public.h.in',
  output: 'snappy-stubs-public.h',
  format: 'cmake',
  configuration: {
    'HAVE_SYS_UIO_H_01': 1,
    'PROJECT_VERSION_MAJOR': 1,
    'PROJECT_VERSION_MINOR': 2,
    'PROJECT_VERSION_PATCH': 2,
  },
)
snappy_lib = static_library(
  'snappy',
  files('snappy.cc', 'snappy-c.cc', 'snappy-sinksource.cc', 'snappy-stubs-internal.cc'),
  cpp_args: ['-DNDEBUG', '-DSNAPPY_IS_BIG_ENDIAN=' + (host_machine.endian() == 'big' ? '1' : '0')],
  override_options: ['unity=off', 'warning_level=0', 'werror=false'],
)
snappy_dep = declare_dependency(include_directories: include_directories('.', is_system: true), link_with: snappy_lib)
