// The impact of a run as a fixed list of numbers, so that runs can be compared. A larger number is always worse.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "sim/kernel/harm_measures.h"
#include "sim/run/impact/impact.h"

namespace sim {

using Harms = std::array<std::int64_t, kHarmMeasures.size()>;

Harms harms_of(const Impact& impact);
// Whether the harm still grows when the run ends. Its value is then only a lower bound.
bool is_ongoing(const Impact& impact, std::size_t harm);

// The harms of one plan with many seeds. The order of the calls of add() does not matter.
class HarmSpread {
 public:
  struct Worst {
    std::int64_t value = 0;
    std::uint64_t seed = UINT64_MAX;  // the smallest seed with that value
  };
  void add(std::uint64_t seed, const Harms& harms);
  // Of an even number of runs, the median is the lower of the two middle values.
  std::int64_t median(std::size_t harm) const;
  const Worst& worst(std::size_t harm) const { return worst_[harm]; }

 private:
  std::size_t runs_ = 0;
  std::array<std::vector<std::int64_t>, kHarmMeasures.size()> values_;  // without the zeros, which are most of them
  std::array<Worst, kHarmMeasures.size()> worst_;
};

}  // namespace sim
