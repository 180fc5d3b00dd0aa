// ENSURE states a condition that is true unless the program itself has a bug. It is on in every build, since a
// simulator that continues after a broken assumption reports wrong results.
#pragma once

namespace model {
[[noreturn, gnu::cold]] void ensure_failed(const char* condition, const char* file, int line);
}  // namespace model

#define ENSURE(condition)                                                     \
  do {                                                                        \
    if (!(condition)) ::model::ensure_failed(#condition, __FILE__, __LINE__); \
  } while (false)
