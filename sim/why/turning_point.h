// A search for the event at which the answer to a question changes, for questions that each cost a whole run.
#pragma once

#include <cstdint>

namespace sim {

// Returns an event n for which `is_so(n)` is false and `is_so(n + 1)` is true. It takes for granted that the answer is
// false for `first` and true for `last`, and first < last. If the answer changes several times, the search prefers a
// change near `last`, because it goes back from there in doubling strides before it bisects.
template <typename IsSo>
std::uint64_t turning_point(std::uint64_t first, std::uint64_t last, IsSo is_so) {
  for (std::uint64_t stride = 1; last - first > stride; stride *= 2) {
    const std::uint64_t event = last - stride;
    (is_so(event) ? last : first) = event;
  }
  while (last - first > 1) {
    const std::uint64_t event = first + (last - first) / 2;
    (is_so(event) ? last : first) = event;
  }
  return first;
}

}  // namespace sim
