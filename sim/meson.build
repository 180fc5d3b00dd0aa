subdir('kernel')

# These include model/rules/rules.h. They share their unity groups, so that a new rule recompiles few others.
with_rules = files(
  'audit/risks.cpp',
  'run/outage_tallier.cpp',
  'run/recorder.cpp',
)
sim_sources = files(
  'audit/loss_causes.cpp',
  'audit/loss_sizes.cpp',
  'audit/worst.cpp',
  'replay/committed_story.cpp',
  'replay/conform.cpp',
  'replay/judge.cpp',
  'replay/readers.cpp',
  'replay/replay.cpp',
  'replay/replay_plan.cpp',
  'run/alike.cpp',
  'run/blame.cpp',
  'run/client_tallier.cpp',
  'run/expect.cpp',
  'run/fates.cpp',
  'run/fault_spans.cpp',
  'run/figures.cpp',
  'run/milestones.cpp',
  'run/node_digests.cpp',
  'run/outages.cpp',
  'run/processes.cpp',
  'run/quiet.cpp',
  'run/run.cpp',
  'run/story_facts.cpp',
  'run/tally.cpp',
  'search/aim.cpp',
  'search/cluster_search.cpp',
  'search/draw.cpp',
  'search/election_window.cpp',
  'search/exhaustive.cpp',
  'search/failures.cpp',
  'search/fitting_fault.cpp',
  'search/futures.cpp',
  'search/goal.cpp',
  'search/moments.cpp',
  'search/reactive_faults.cpp',
  'search/record.cpp',
  'search/scout.cpp',
  'search/search.cpp',
  'search/space.cpp',
  'why/causes.cpp',
  'why/divergence.cpp',
  'why/explain.cpp',
  'why/hindrance.cpp',
  'why/needs.cpp',
  'why/refutation.cpp',
  'why/slice.cpp',
  'why/time_machine.cpp',
)

# They are too few to fill a group.
sim_with_rules = static_library(
  'sim_with_rules',
  with_rules,
  include_directories: root,
  implicit_include_directories: false,
  dependencies: sim_kernel_dep,
)
sim_lib = static_library(
  'sim',
  sim_sources,
  link_whole: sim_with_rules,
  cpp_pch: 'precompiled/precompiled.h',
  include_directories: root,
  implicit_include_directories: false,
  dependencies: [sim_kernel_dep, threads_dep],
)
sim_dep = declare_dependency(
  link_with: sim_lib,
  dependencies: [sim_kernel_dep, threads_dep],
)
