// Tests the waits that one run cannot prove (Phase::is_guess), by running the plan for longer or with one change.
#pragma once

#include <vector>

#include "sim/run/run.h"

namespace sim {

// A wait that lasts until the end gets its phases from a run that goes on. A saturated network or disk is confirmed if
// a run without that limit ends a quarter of the wait, and the age of metadata if a run with a shorter age does. Any
// other guess stays a guess, as do all guesses about a real application or in a run of several million events.
//
// `outcome` is that of `plan`, and has its episodes.
void test_waits(const Plan& plan, Outcome& outcome);

// A wait that is just as long may count as slow in one run, and as stopped in another. Both have the same family.
EpisodeKind family_of(EpisodeKind kind);
// Returns for how long, within the episode, its clients or partitions have its harm in the episodes of another run.
model::Duration time_in_harm(const Episode& episode, const std::vector<Episode>& others);

}  // namespace sim
