// The gaps that opened in a run (model/rules/gaps.h), as text and as JSON.
#pragma once

#include <string>

#include "reports/text/json_writer.h"
#include "sim/kernel/plan.h"
#include "sim/run/run.h"

namespace reports {

// One line for each gap that opened: where, when, and the invariants that it suspended. Openings of the same gap share
// a line.
std::string gaps_in_detail(const sim::Plan& plan, const sim::Outcome& outcome);

// The member "gaps".
void write_gaps(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome);

}  // namespace reports
