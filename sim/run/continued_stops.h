// Finds out when the clients resume if a run ends during a stop, by running the plan again with a later end. The longer
// run only adds Episode::sequel and Impact::later_harms, so it changes no measure, check or fingerprint.
#pragma once

#include <cstdint>

#include "sim/run/run.h"

namespace sim {

// A longer run ends here at the latest.
inline constexpr Time kLatestEnd = Time{0} + model::seconds(1'800);

// What the runs of one question may still spend on their stops. Events are counted, so that an answer is the same on
// every machine. The default allows nothing, as for a user who has chosen the end.
struct StopBudget {
  std::uint64_t events = 0;
  Time latest_resumption{};  // of the runs so far
  // A stop has outlasted the longest run. The other moments would cost as much and show as little, so their runs go on
  // only until `latest_resumption`.
  bool has_met_lasting_stop = false;
};
StopBudget budget_for_open_end();

// Whether continue_stops() has work: a stop has not ended and has no sequel yet, and the budget is not spent.
bool needs_continuation(const Outcome& outcome, const StopBudget& budget);
// `outcome` is that of `plan`, which has no real application.
void continue_stops(const Plan& plan, Outcome& outcome, StopBudget& budget);

// Returns `harms` with the waiting times of the longer run, where that run has seen their end.
Harms with_whole_waits(Harms harms, const std::optional<Harms>& later_harms);

}  // namespace sim
