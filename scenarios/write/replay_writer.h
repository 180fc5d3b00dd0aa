// The replay of a recording as a scenario. No scenario stands behind such a plan, so its cluster, its clients and its
// boot are written from the plan alone.
#pragma once

#include "scenarios/json/value_tree.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// A scenario with the same fingerprint. `plan` is one of sim/replay/replay.h.
Value scenario_of_replay(const sim::Plan& plan);

}  // namespace scenarios
