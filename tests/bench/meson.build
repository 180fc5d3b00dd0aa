# The compiler must not see the bare loop together with its caller.
apart = ['unity=off']

bench_model = executable(
  'bench_model',
  files(
    'bench_main.cpp',
    'fetch_loop_bare.cpp',
    'fetch_loop_plan.cpp',
    'times.cpp',
  ),
  include_directories: root,
  implicit_include_directories: false,
  override_options: apart,
  build_by_default: false,
  dependencies: [sim_dep, reports_dep, fmt_dep],
)

benchmark('fetch loop', bench_model, args: [fencepost], timeout: 300)

bench_events = executable(
  'bench_events',
  files(
    'bench_events.cpp',
    'fetch_loop_bare.cpp',
    'fetch_loop_plan.cpp',
  ),
  include_directories: root,
  implicit_include_directories: false,
  override_options: apart,
  build_by_default: false,
  dependencies: [sim_dep],
)

bench_futures = executable(
  'bench_futures',
  files('bench_futures.cpp', 'times.cpp'),
  include_directories: root,
  implicit_include_directories: false,
  override_options: apart,
  build_by_default: false,
  dependencies: [scenarios_dep, sim_dep, fmt_dep],
)

benchmark('futures', bench_futures, args: files('../random/neutral.json', '../random/kraft.json'), timeout: 300)

benchmark('growth', python, args: [files('growth.py'), fencepost], timeout: 900)

benchmark('instructions', python, args: [files('count_instructions.py'), bench_events], timeout: 300)

benchmark(
  'pages',
  find_program('../pages/run'),
  args: [fencepost, '--config', 'scripts.config.ts', 'benchmark'],
  timeout: 300,
)
