// The replay of a recording as a scenario. No scenario stands behind such a plan, so its cluster, its clients and its
// boot are written from the plan alone.
#pragma once

#include <string_view>

#include "scenarios/json/value_tree.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// A scenario with the same fingerprint. `plan` is one of sim/replay/replay.h. The recording of a rehearsal holds its
// cluster and its clients as the JSON of a scenario, which `rehearsed` passes on.
Value scenario_of_replay(const sim::Plan& plan, std::string_view rehearsed = {});

}  // namespace scenarios
