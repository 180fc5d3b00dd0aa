// Turns a finding into a regression test: its scenario gets the limit that the finding breaks, so `test` fails until
// the cause is cured.
#pragma once

#include <cstddef>
#include <vector>

#include "scenarios/write/shrink.h"

namespace scenarios {

// Forbids the loss of records that were acknowledged with `acks` or a stronger setting, and allows the losses of weaker
// producers. The end of a small scenario becomes open if the run still has its loss, because a cured cluster may have
// no leader at the time of the former loss.
Value with_loss_limit(Value scenario, model::Acks acks);

// Limits the first of these times (sim::kHarmMeasures) that the run shows, to three quarters of its length. That is the
// gain that makes a change a remedy. No loss of metadata is allowed. Producers without acks=all serve only for
// comparison, so their losses are allowed.
Value with_time_limit(Value scenario, const std::vector<std::size_t>& harms);

// Forbids failed records, and allows the losses of producers without acks=all.
Value without_failed_records(Value scenario);

// Adds the limit of a search's goal. A broken invariant needs none, but allows the losses that break no invariant. If
// the goal is a loss, the faults after the first `fixed_faults` get ends, because no cure keeps records readable while
// their replicas stay down.
Shrunk with_limit_of_goal(Shrunk finding, const sim::Goal& goal, std::size_t fixed_faults);

}  // namespace scenarios
