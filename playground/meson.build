# These include model/rules/rules.h.
with_rules = files(
  'catalogue.cpp',
  'mode_switch.cpp',
)
playground_sources = with_rules + files(
  'advice_requests.cpp',
  'engine.cpp',
  'file/playground_file.cpp',
  'lesson_requests.cpp',
  'request.cpp',
  'run_requests.cpp',
  'scenario_limits.cpp',
  'setting_menus.cpp',
)

# The module is committed, so building Fencepost needs no compiler for WebAssembly.
module_asset = custom_target(
  'module_asset',
  input: files('dist/engine.js', 'dist/licences.txt'),
  output: 'module_asset.cpp',
  command: [python, files('file/embed_module.py'), '@INPUT@', '@OUTPUT@'],
)

playground_lib = static_library(
  'playground',
  playground_sources,
  link_whole: static_library('module_asset', module_asset, kwargs: generated),
  # Only playground/renew compiles this file.
  extra_files: files('wasm/exports.cpp'),
  include_directories: root,
  implicit_include_directories: false,
  override_options: cold,
  dependencies: [remedies_dep],
  cpp_args: '-DFENCEPOST_VERSION="@0@"'.format(meson.project_version()),
)
playground_dep = declare_dependency(
  link_with: playground_lib,
  dependencies: [remedies_dep],
)
