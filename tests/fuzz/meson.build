# Programs that libFuzzer drives: clang++ only, and slow to build with the sanitizers, so off by default.
# After you change a loader, run libFuzzer:
#
#   CC=clang CXX=clang++ meson setup build-fuzz -Dfuzzers=true -Dtests=disabled -Ddebug=true -Doptimization=1 \
#     -Db_sanitize=address,undefined -Db_lundef=false
#   ninja -C build-fuzz tests/fuzz/fuzz_scenario
#   mkdir -p build-fuzz/scenarios
#   build-fuzz/tests/fuzz/fuzz_scenario -max_total_time=180 -max_len=20000 -timeout=5 -dict=tests/fuzz/scenario.dict \
#     build-fuzz/scenarios tests/scenarios/good tests/scenarios/bad scenarios/library scenarios/lessons tests/fuzz/found
#
# fuzz_recording and fuzz_cluster have their own dictionaries, and start from tests/recordings and
# tests/cluster_files. Put a failing input into tests/fuzz/found/, where a unit test passes it to every reader.
#
# fuzz_wire checks the request decoder and the batch validator. Start it from the samples in tests/tools/wire:
#
#   mkdir -p build-fuzz/wire
#   perl -ane 'next if /^#/; open F, ">build-fuzz/wire/$."; print F pack "H*", $F[-1]' tests/tools/wire/java_*.txt
#   build-fuzz/tests/fuzz/fuzz_wire -max_total_time=60 build-fuzz/wire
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
