// The figures of a run's clients: how much they wrote and read, how late, and how much crossed between racks.
#pragma once

#include <string>
#include <vector>

#include "reports/text/json_writer.h"
#include "sim/kernel/plan.h"
#include "sim/run/run.h"

namespace reports {

// One line for each: "p1: 496 of 500 records acknowledged, 4 failed", "tokyo: 1,662 of 1,670 records read, end to end
// 1 ms (median) and 412 ms (p99), ...". Empty if the run kept no facts.
std::vector<std::string> client_summaries(const sim::Plan& plan, const sim::Outcome& outcome,
                                          bool with_silences = true);

// The members "producers" and "consumers" of a run.
void write_clients(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome);

}  // namespace reports
