// A guard such as {"never": "record_lost", "producer": "p1"} asks whether a count of records is 0. The absence of the
// fact therefore proves the guard only if the ledger's count of the matching records is exact.
#pragma once

#include "sim/kernel/measure.h"
#include "sim/kernel/plan.h"
#include "sim/run/impact/impact.h"

namespace sim {

// Returns the index in kHarmMeasures that a limit or a guard on records is about. Other expectations give nullopt.
std::optional<std::size_t> limited_harm(const Expectation& row);

// Whether this only allows a harm that fails by default, as records_lost >= 0 does. Such a limit checks nothing, so it
// holds even if the run has measured nothing.
bool allows_any_amount(const Expectation& row);

// Returns the filters that choose producers and partitions, as a pattern of losses. Any other filter, such as the
// error, may match a record whose fate is open.
FactPattern stream_filters_of(const FactPattern& pattern);

// Returns the count that the guard forbids, for a run that has not emitted a matching fact. The count is above 0 only
// for lost records with acks=0, which have no fact.
//
// The result is exactly 0 for any other kind of expectation. So it is in a search, which keeps no figures.
Measure count_for_guard(const Plan& plan, const Expectation& guard, const Impact& impact);

}  // namespace sim
