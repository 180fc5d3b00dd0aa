// The acknowledged records that a run has lost without breaking an invariant.
#pragma once

#include "sim/run/run.h"

namespace sim {

// How many acknowledged records a later leader lacked although no invariant was broken.
std::int64_t lost_with_reason(const Outcome& outcome);
// How many of those records were lost to a Kafka bug. The rest were lost by design.
std::int64_t lost_to_bugs(const Outcome& outcome);
// Whether only settings of the scenario allowed the losses, and no power failure or the like.
bool settings_allow_losses(const Outcome& outcome);

}  // namespace sim
