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

// ENSURE_INDEX checks an index of the project's own containers whenever the standard library checks its own. The
// sanitizer builds turn that on, because AddressSanitizer cannot see an access between the size and the capacity.
#ifdef _GLIBCXX_ASSERTIONS
#define ENSURE_INDEX(condition) ENSURE(condition)
#else
#define ENSURE_INDEX(condition) static_cast<void>(0)
#endif
