// Measures each row of kHarmMeasures from the ledger's account and the states of the cluster. The kinds and causes of
// episodes play no part, so a wrong diagnosis cannot decide a limit.
//
// Traffic is slow while some record is late, so a stop (stops.h) counts as slow too.
#pragma once

#include <vector>

#include "sim/run/ledger/ledger.h"
#include "sim/run/run.h"

namespace sim {

// Returns a period for each fault, except for repairs and the boot. A fault counts for at least kLate, and a change of
// the configuration or the assignment counts until the end.
std::vector<FaultPeriod> fault_periods(const Plan& plan, const Outcome& outcome);

// The outcome has all other figures.
Harms measure_harms(const Plan& plan, const Evidence& evidence, const std::vector<FaultPeriod>& faults,
                    const Outcome& outcome);

}  // namespace sim
