// {"at": "10s", "rolling_restart": "brokers", "for": "5s", "every": "30s"} is shorthand for one "stop" of each server.
// It follows the clock, and does not wait until the ISRs are full again.
#pragma once

#include <string_view>
#include <vector>

#include "scenarios/plan/fault_actions.h"

namespace scenarios {

inline constexpr std::string_view kRollingRestart = "rolling_restart";
inline constexpr model::Duration kRestartDowntime = model::seconds(5), kRestartInterval = model::seconds(30);

// Returns the "stop" faults as JSON objects, or none after it has reported a problem.
std::vector<Value> stops_of_rolling_restart(const Value& object, const FaultContext& context);

}  // namespace scenarios
