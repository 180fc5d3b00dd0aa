subdir('protocol')

wire_lib = static_library(
  'wire',
  files(
    'activity.cpp',
    'batch_store.cpp',
    'config_table.cpp',
    'configs.cpp',
    'controller_requests.cpp',
    'delete_topics.cpp',
    'descriptions.cpp',
    'drill.cpp',
    'edge.cpp',
    'fetch.cpp',
    'gateway.cpp',
    'group_strings.cpp',
    'groups.cpp',
    'handshake.cpp',
    'live_cluster.cpp',
    'new_topics.cpp',
    'produce.cpp',
    'sequels.cpp',
    'topic_validation.cpp',
    'writers.cpp',
  ),
  include_directories: root,
  implicit_include_directories: false,
  override_options: not_hot,
  dependencies: [protocol_dep, scenarios_dep],
)
wire_dep = declare_dependency(link_with: wire_lib, dependencies: [protocol_dep, scenarios_dep])
