// Lists the moments between the steps of a run, and the faults that are worth trying at each moment.
#pragma once

#include <compare>
#include <cstdint>
#include <span>
#include <vector>

#include "sim/kernel/plan.h"

namespace sim {

// One fault of a list, at one moment.
struct Injection {
  Time at;
  std::size_t fault = 0;  // index into the list
  auto operator<=>(const Injection&) const = default;
};

enum class Pruning : std::uint8_t {
  // Skips a fault if its target has not sent, received or changed since the previous moment. The target of a cut is the
  // link, which counts as used if anything is sent or received on it in either direction.
  idle_targets,
  none,
};

struct MomentRange {
  Time from, to;  // A moment comes one microsecond after each step in [from, to]. The first moment gets every fault.
  Pruning pruning = Pruning::idle_targets;
  std::size_t most = SIZE_MAX;  // The listing stops as soon as it has more injections than this.
};

// Runs the plan and returns the injections in ascending order. Each of `faults` names one node, or cuts one node from
// another. Steps in the same microsecond have no moment between them, because a scenario cannot express such a time.
std::vector<Injection> injections_in(const Plan& plan, std::span<const Fault> faults, const MomentRange& range);

}  // namespace sim
