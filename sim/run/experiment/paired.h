// The one rule for whether a change makes a harm better or worse.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/kernel/measure.h"

namespace sim {

// Whether two values of a harm differ. Times must differ by both 10 % and 1 ms, and counts by 1 %.
bool is_noticeable(bool is_time, std::int64_t a, std::int64_t b);
// Whether the run has measured all of the harm in the partitions that had traffic.
constexpr bool is_comparable(Measure measure) {
  return measure.doubt == Doubt::none || measure.doubt == Doubt::sampled;
}
// Whether `a` is proven to be the smaller harm, and by at least `margin` per cent. Only a comparable measure can be, so
// measuring less never wins.
bool is_better(bool is_time, Measure a, Measure b, std::int64_t margin = 0);

enum class Ranking : std::uint8_t { better, worse, chance };

// How one harm of B relates to that of A, over the same moments.
struct PairedResult {
  Ranking ranking = Ranking::chance;
  Measure in_a, in_b;                  // the averages, rounded up
  std::int64_t better = 0, worse = 0;  // moments at which B is so
};
// A time is better if its average is 5 % and 1 ms smaller, a count if it is 1 % smaller, and both only by `margin` per
// cent. The moments must also agree, or the difference must reach two standard errors. A sign test decides if some
// value is not comparable. The lists have the same length, and are not empty.
PairedResult compare_paired(bool is_time, const std::vector<Measure>& a, const std::vector<Measure>& b,
                            std::int64_t margin = 0);

}  // namespace sim
