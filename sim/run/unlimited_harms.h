// Applies HarmMeasure::without_limit to a finished run. Both engines use these rules.
#pragma once

#include "sim/run/run.h"

namespace sim {

// Adds a check for each harm that fails by default and that no limit allows. The rule for losses is in losses.h.
//
// `has_waited`: the run had no chosen end, and has lasted as long as such a run can. An open stop then fails. If a run
// without a chosen end has ended earlier, an open stop is undecided.
void add_unlimited_harms(const Plan& plan, bool has_waited, Outcome& outcome);

// A partition without a leader also leaves the measure of stops open, although no record may have waited.
inline bool is_open_stop(Measure stops) { return stops.doubt == Doubt::ongoing && stops.value > 0; }
// Whether the plan has a limit on this row of kHarmMeasures. That limit then decides.
bool has_limit_on(const Plan& plan, std::size_t harm);
// Returns the check of a harm that has occurred although no limit allows it.
Check broken_default(std::size_t harm, std::string reason, Measure measure);
// Adds the check after those of the whole run.
void add_default_check(Check check, std::vector<Check>& checks);

}  // namespace sim
