#include "sim/run/impact/harm_spread.h"

namespace sim {

void HarmSpread::add(std::uint64_t seed, const Harms& harms) {
  for (std::size_t i = 0; i < harms.size(); ++i) {
    ++runs_[i][harms[i]];
    const std::int64_t value = harms[i].value;
    if (value > worst_[i].value || (value == worst_[i].value && seed < worst_[i].seed)) worst_[i] = {value, seed};
  }
}

std::vector<Measure> HarmSpread::all(std::size_t harm) const {
  std::vector<Measure> measures;
  for (const auto& [measure, runs] : runs_[harm]) measures.insert(measures.end(), runs, measure);
  if (measures.empty()) measures.emplace_back();
  return measures;
}

}  // namespace sim
