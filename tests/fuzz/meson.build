# Programs that libFuzzer drives: clang++ only, and slow to build with the sanitizers, so off by default.
fs = import('fs')

if cpp.get_id() != 'clang'
  error('the fuzzers need clang++: CC=clang CXX=clang++ meson setup ...')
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
