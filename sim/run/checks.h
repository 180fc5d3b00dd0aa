// The checks of a finished run.
#pragma once

#include <vector>

#include "sim/run/run.h"

namespace sim {

// Returns the checks of the ledger, the expectations, the faults and the invariants. An invariant that the run has not
// exercised is required only if the plan exposes it. Faults of the boot are listed only if they had no effect.
std::vector<Check> checks_of(const Plan& plan, const Outcome& outcome);

// Returns the earliest end, in whole seconds, at which this liveness invariant is checked. nullopt: no end would do.
std::optional<Time> end_for_liveness(const model::Invariant& row, const Plan& plan, const Outcome& outcome);

}  // namespace sim
