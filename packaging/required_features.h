// The parts of C++23's library that Fencepost uses. meson.build and tests/toolchain.sh test a compiler with this file,
// so any compiler that has them is accepted. The playground and macOS use libc++, so add only what libc++ has too.
#pragma once

#include <version>

#if !(__cpp_lib_containers_ranges && __cpp_lib_expected && __cpp_lib_optional >= 202110L &&      \
      __cpp_lib_ranges_contains && __cpp_lib_ranges_to_container && __cpp_lib_string_contains && \
      __cpp_lib_to_underlying)
#error "this compiler lacks parts of C++23's library"
#endif
