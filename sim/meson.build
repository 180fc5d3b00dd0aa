subdir('kernel')

# These files handle the events and facts of every run. Meson 1.0 cannot link a whole library of exactly 24 files.
run_sources = files(
  'run/alike.cpp',
  'run/expect.cpp',
  'run/fates.cpp',
  'run/figures.cpp',
  'run/impact/evidence.cpp',
  'run/impact/redundancy.cpp',
  'run/impairment_spans.cpp',
  'run/ledger/ledger.cpp',
  'run/ledger/reads.cpp',
  'run/ledger/record_set.cpp',
  'run/ledger/writes.cpp',
  'run/milestones.cpp',
  'run/node_digests.cpp',
  'run/outage_tallier.cpp',
  'run/outages.cpp',
  'run/quiet.cpp',
  'run/recorder.cpp',
  'run/run.cpp',
  'run/story_facts.cpp',
  'run/tally.cpp',
  'search/futures.cpp',
  'search/goal.cpp',
  'search/scout.cpp',
)
# These judge a finished run, and explain its harms.
impact_sources = files(
  'run/checks.cpp',
  'run/impact/client_waits.cpp',
  'run/impact/diagnosis.cpp',
  'run/impact/episode.cpp',
  'run/impact/episodes.cpp',
  'run/impact/group_waits.cpp',
  'run/impact/harm_spread.cpp',
  'run/impact/harms.cpp',
  'run/impact/impairment_index.cpp',
  'run/impact/node_logs.cpp',
  'run/impact/open_path.cpp',
  'run/impact/periods.cpp',
  'run/impact/reasons.cpp',
  'run/ledger/fetches.cpp',
  'run/ledger/open_records.cpp',
  'run/session_verdict.cpp',
  'why/causes_of_episodes.cpp',
)
# These read the nodes' state. They share a unity group, so that an edit of that state recompiles few others.
with_nodes = files(
  'replay/committed_story.cpp',
  'replay/readers.cpp',
  'replay/replay.cpp',
  'run/impact/node_metrics.cpp',
  'run/impact/partition_metrics.cpp',
  'search/fitting_fault.cpp',
  'search/moments.cpp',
  'why/divergence.cpp',
  'why/wrong_step.cpp',
  'why/wrong_value.cpp',
)
# These files prepare runs and read their results, so they need less optimisation.
sim_sources = with_nodes + files(
  'replay/client_judge.cpp',
  'replay/conform.cpp',
  'replay/judge.cpp',
  'replay/outcome.cpp',
  'replay/outcome_judge.cpp',
  'replay/prediction.cpp',
  'replay/replay_plan.cpp',
  'replay/scripted_faults.cpp',
  'search/aim.cpp',
  'search/cluster_search.cpp',
  'search/draw.cpp',
  'search/election_window.cpp',
  'search/exhaustive.cpp',
  'search/failures.cpp',
  'search/reactive_faults.cpp',
  'search/record.cpp',
  'search/search.cpp',
  'search/space.cpp',
  'why/causes.cpp',
  'why/explain.cpp',
  'why/hindrance.cpp',
  'why/needs.cpp',
  'why/refutation.cpp',
  'why/repairs.cpp',
  'why/slice.cpp',
  'why/time_machine.cpp',
)

sim_run_lib = static_library(
  'sim_run',
  run_sources,
  include_directories: root,
  implicit_include_directories: false,
  dependencies: [sim_kernel_dep, threads_dep],
)
sim_impact_lib = static_library(
  'sim_impact',
  impact_sources,
  include_directories: root,
  implicit_include_directories: false,
  override_options: not_hot,
  dependencies: sim_kernel_dep,
)
sim_lib = static_library(
  'sim',
  sim_sources,
  link_whole: [sim_run_lib, sim_impact_lib],
  include_directories: root,
  implicit_include_directories: false,
  override_options: not_hot,
  dependencies: [sim_kernel_dep, threads_dep],
)
sim_dep = declare_dependency(
  link_with: sim_lib,
  dependencies: [sim_kernel_dep, threads_dep],
)
