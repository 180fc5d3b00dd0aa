// The attempts that an audit makes besides its ranked pairs. Each is aimed at one risk, so --pairs cannot hide it.
#pragma once

#include <span>
#include <vector>

#include "tools/audit/search/worst.h"

namespace sim {

// An attempt's rank grows by this much with each step away from a single failure.
inline constexpr std::size_t kRanksOfKind = 100;

// The machines fail together, and stay down until the repair. `kind` is a crash, a stop, a power loss or a wipe.
Failure failure_of(const Plan& probe, FaultKind kind, std::span<const model::NodeId> machines, Time at);

// Returns attempts that have not run yet, whose first failure comes at `first`:
// - Two voters crash, and all voters crash if they are ephemeral.
// - Two replicas crash, if the others are fewer than the minimum.
// - Every replica fails, in an order that exposes a weak setting of the probe: unclean elections, a minimum of 1, or
//   ephemeral storage. Three replicas often survive two failures in spite of such a setting.
std::vector<Attempt> aimed_attempts(const Plan& probe, Time first, model::Duration repair);

}  // namespace sim
