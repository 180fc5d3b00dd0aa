# Programs that libFuzzer drives. They need clang, so tests/fuzz/run makes a build of its own.
fs = import('fs')

if cpp.get_id() != 'clang'
  error('the fuzzers need clang++: run tests/fuzz/run')
endif

fuzz_sources = files(
  'fuzz_cluster.cpp',
  'fuzz_recording.cpp',
  'fuzz_scenario.cpp',
  'fuzz_wire.cpp',
)

foreach source : fuzz_sources
  executable(
    fs.stem(source),
    source,
    include_directories: root,
    implicit_include_directories: false,
    dependencies: tools_dep,
    link_args: ['-fsanitize=fuzzer'],
  )
endforeach
