// Aims a fault at the phase of the periodic task that has to notice it. A stop is longest if the fault comes just after
// that task, and twenty moments that are spread over a window can all miss that by a second.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/run/experiment/aimed_races.h"

namespace sim {

// Returns a moment with this seed for each window that strikes a broker, and for each of two waits that the runs have
// had: for the expiry of a session, and for the eviction from an ISR. They may be runs of a sample of the plan.
std::vector<AimedRace> phases_of(const Plan& plan, const Summary& runs, std::uint64_t seed);

}  // namespace sim
