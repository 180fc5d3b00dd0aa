// The end of a run whose user has chosen none (Plan::Origins::has_open_end). Such a run lasts until its story has
// ended: every fault has struck, and has ended if it has an end, every partition has a leader, and no living client
// waits. A short ISR prolongs it only if a limit measures that harm.
//
// A plan always has an exact end, so the end is found by running the plan with later ends. Those runs are equal as far
// as they go, and only the last one is shown.
#pragma once

#include <functional>

#include "sim/run/run.h"

namespace sim {

// A run ends this long after its last fault, even if its story goes on.
inline constexpr model::Duration kLongestAftermath = model::seconds(1'800);

// Gives the plan its end, which is never earlier than its present one, and returns the outcome of that plan. `run_once`
// keeps figures. If it returns none for a later end, as when it meets a limit of events, the earlier end stays. The
// result depends only on the plan, and a second call changes nothing.
Outcome run_to_end(Plan& plan, const std::function<Outcome(const Plan&)>& run_once);
// Returns the plan with that end. A chosen end costs no run.
Plan with_story_end(Plan plan);

// Whether the run, which has kept its figures, has ended before its story.
bool is_cut_off(const Plan& plan, const Outcome& outcome);
// Whether run_to_end() would not go beyond this run, because the story is over or the bound is reached.
bool has_reached_last_end(const Plan& plan, const Outcome& outcome);
// Returns a whole second by which the faults, and all episodes that have ended in this run, are safely over.
Time end_of_story(const Plan& plan, const Outcome& outcome);

}  // namespace sim
