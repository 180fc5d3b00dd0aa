protocol_sources = files(
  'apis.cpp',
  'bytes.cpp',
  'cluster_layouts.cpp',
  'codec.cpp',
  'compression.cpp',
  'data_layouts.cpp',
  'group_layouts.cpp',
  'record_batch.cpp',
  'refused_apis.cpp',
  'stream.cpp',
  'tool_layouts.cpp',
)

protocol_lib = static_library(
  'protocol',
  protocol_sources,
  include_directories: root,
  implicit_include_directories: false,
  override_options: not_hot,
  cpp_args: fewer_passes,
  dependencies: [model_dep, compression_deps],
)
protocol_dep = declare_dependency(link_with: protocol_lib, dependencies: model_dep)
