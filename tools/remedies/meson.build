# The playground uses this tool too, so it is a library of its own.
remedies_sources = files(
  'action_proposals.cpp',
  'advice_report.cpp',
  'catalogue.cpp',
  'change_sentence.cpp',
  'client_proposals.cpp',
  'design_proposals.cpp',
  'design_rules.cpp',
  'explained_harms.cpp',
  'flapping_proposals.cpp',
  'follower_reads.cpp',
  'proposals.cpp',
  'recovery_proposals.cpp',
  'safety.cpp',
  'stop_proposals.cpp',
  'timeout_proposals.cpp',
  'trial_runs.cpp',
  'trials.cpp',
  'trouble_proposals.cpp',
  'upgrade_proposals.cpp',
)

remedies_lib = static_library(
  'remedies',
  remedies_sources,
  include_directories: root,
  implicit_include_directories: false,
  override_options: cold,
  dependencies: [scenarios_dep, reports_dep],
)
remedies_dep = declare_dependency(link_with: remedies_lib, dependencies: [scenarios_dep, reports_dep])
