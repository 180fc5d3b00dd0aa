// What a run did to those who use the cluster, in the words of an operator: who could not write, for how long and why,
// and how it ends.
#pragma once

#include <string>
#include <vector>

#include "reports/text/json_writer.h"
#include "sim/kernel/plan.h"
#include "sim/run/outages.h"
#include "sim/run/run.h"

namespace reports {

using sim::kNoticed;

// "orders-0, orders-3 and orders-7"; of more than six "orders-0, orders-3 and 40 more".
std::string partitions_text(const std::vector<model::PartitionId>& partitions, const model::ClusterConfig& config);

// "the pause of b1"; without a fault "b3 was behind"; empty: the reason is not known.
std::string reason_text(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Reason& reason);
// Returns ": " and that text, or ", during " and that text if the fault is only a candidate. May be empty.
std::string reason_clause(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Reason& reason);

// One line for all partitions that fared the same, the longest outage first: "t-1: no leader for 6.221 s, from 10.000 s
// on: the pause of b1". Empty if nobody had to wait.
std::vector<std::string> outage_lines(const sim::Plan& plan, const sim::Outcome& outcome);

// "at the end: b3 is dead; t-0 is still moving to b3 b4 and waits for b3, which is dead"
std::string ending_line(const sim::Plan& plan, const sim::Outcome& outcome);

// The member "end" of a run.
void write_ending(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome);

}  // namespace reports
