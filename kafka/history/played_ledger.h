// Feeds the history of a play to the ledger, which then counts its harms as it counts those of the model's runs.
#pragma once

#include <vector>

#include "kafka/history/history_file.h"
#include "sim/run/ledger/ledger.h"

namespace scenarios {

// Fills in the clients' figures, and adds their periods of harm to the evidence. The plan and the evidence have the
// history's cluster, and the plan ends with the history.
//
// A play shows some things less exactly than the model does:
// - An acknowledged record is lost if it is not stored at the end. Its loss dates from the first later leader that has
//   not inherited its offset.
// - A record counts as committed once an answer, a read or a checkpoint has shown that.
// - The times are whole milliseconds.
void keep_ledger(const sim::Plan& plan, const PlayedHistory& history, const std::vector<sim::FaultPeriod>& faults,
                 sim::Evidence& evidence, sim::Impact& impact);

}  // namespace scenarios
