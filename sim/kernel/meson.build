sim_kernel_sources = files(
  'application.cpp',
  'boot.cpp',
  'calendar.cpp',
  'committed_metadata.cpp',
  'condition.cpp',
  'connection_ends.cpp',
  'connections.cpp',
  'delays.cpp',
  'disk_faults.cpp',
  'disturbances.cpp',
  'engine.cpp',
  'fault_kind.cpp',
  'fault_moment.cpp',
  'faults.cpp',
  'holds.cpp',
  'impairments.cpp',
  'machines.cpp',
  'measure.cpp',
  'operator_acts.cpp',
  'plan.cpp',
  'prefetch.cpp',
  'progress.cpp',
  'publication.cpp',
  'real_writes.cpp',
  'retransmission.cpp',
  'roles.cpp',
  'timers.cpp',
  'trace_ring.cpp',
  'transfers.cpp',
  'triggers.cpp',
  'world.cpp',
  'writeback.cpp',
)

# sim_impact compiles this file, so that fmt stays out of the kernel's one group.
number_words_source = files('number_words.cpp')

sim_kernel_lib = static_library(
  'sim_kernel',
  sim_kernel_sources,
  include_directories: root,
  implicit_include_directories: false,
  # One group: the loop of engine.cpp inlines connections and timers.
  override_options: ['unity_size=40'],
  dependencies: [model_dep],
)
sim_kernel_dep = declare_dependency(
  link_with: sim_kernel_lib,
  dependencies: [model_dep],
)
