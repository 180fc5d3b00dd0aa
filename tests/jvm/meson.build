# For agreement.py. The tests of this folder need Java, so .ci/run calls them, and tests/run does not.
executable(
  'same_outcome',
  files('same_outcome.cpp'),
  include_directories: root,
  implicit_include_directories: false,
  build_by_default: false,
  dependencies: [scenarios_dep, sim_dep, reports_dep, fmt_dep],
)
