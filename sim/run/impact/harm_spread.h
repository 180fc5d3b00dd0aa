// The harms of one plan with many seeds.
#pragma once

#include <array>
#include <cstdint>
#include <map>

#include "sim/run/impact/impact.h"

namespace sim {

// The order of the calls of add() does not matter. Before the first call, nothing is measured.
class HarmSpread {
 public:
  void add(std::uint64_t seed, const Harms& harms);

  Measure median(std::size_t harm) const { return median_of(all(harm)); }
  Measure worst(std::size_t harm) const { return worst_of(all(harm)); }
  std::uint64_t worst_seed(std::size_t harm) const { return worst_[harm].seed; }  // the first with the worst value

 private:
  struct Worst {
    std::int64_t value = 0;
    std::uint64_t seed = UINT64_MAX;
  };
  std::vector<Measure> all(std::size_t harm) const;

  std::array<std::map<Measure, std::size_t>, kHarmMeasures.size()> runs_;  // counted, because most values are 0
  std::array<Worst, kHarmMeasures.size()> worst_;
};

}  // namespace sim
