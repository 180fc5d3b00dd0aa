// A run with a limit of events. A defect can make a node repeat its work without a pause.
#pragma once

#include <cstdint>
#include <variant>

#include "sim/run/run.h"

namespace sim {

// Returns the outcome, or the time at which the run exceeded the limit. An observer gets only the facts. The part
// past the plan's end has its own limit, and does not count.
std::variant<Outcome, Time> run_within(std::uint64_t events, const Plan& plan, RunOptions options);

}  // namespace sim
