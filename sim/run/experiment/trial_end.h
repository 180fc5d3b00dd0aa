// A trial is a run that ends once its faults and their harm are over. Until then it has the events of the whole run.
//
// A plan always has an exact end. So one whole run shows how long the harm outlasts the faults, and the trials at other
// moments get as long. A trial that needs longer counts for nothing.
#pragma once

#include <functional>
#include <optional>

#include "sim/run/run.h"

namespace sim {

// Returns how long a trial goes on after its last fault. A cluster that never becomes healthy gets kLongestAftermath
// (story_end.h) more, because a lasting fault can do harm much later. nullopt: the run has ended before its story, or
// its faults wait for triggers.
std::optional<model::Duration> aftermath_of(const Plan& plan, const Outcome& outcome);

// Returns the end of a trial, which is the plan's own end if the trial would save little.
Time end_of_trial(const Plan& plan, model::Duration aftermath);

// Runs the trial with `run_once`, which keeps figures, and gives the plan its end. The latencies that depend on that
// end become Doubt::not_tried. nullopt: only the whole run can answer, and the plan is unchanged.
std::optional<Outcome> run_trial(Plan& plan, model::Duration aftermath,
                                 const std::function<Outcome(const Plan&)>& run_once);

// Whether a trial measures this harm, an index into kHarmMeasures, as the whole run does.
constexpr bool is_measured_by_trial(std::size_t harm) { return harm < harm_index("write_median_us"); }

}  // namespace sim
