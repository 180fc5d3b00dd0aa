# Fencepost's own build of libyaml's parser, where the machine has none.
project('libyaml', 'c', version: '0.2.5', license: 'MIT')

yaml_headers = include_directories('include', is_system: true)
yaml_lib = static_library(
  'yaml',
  files('src/api.c', 'src/parser.c', 'src/reader.c', 'src/scanner.c'),
  include_directories: yaml_headers,
  # libyaml's own build writes these into config.h.
  c_args: [
    '-DYAML_VERSION_MAJOR=0',
    '-DYAML_VERSION_MINOR=2',
    '-DYAML_VERSION_PATCH=5',
    '-DYAML_VERSION_STRING="0.2.5"',
  ],
  override_options: ['unity=off', 'warning_level=0', 'werror=false'],
)
meson.override_dependency('yaml-0.1', declare_dependency(include_directories: yaml_headers, link_with: yaml_lib))
