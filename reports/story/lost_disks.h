// What the loss of a whole disk did to a run, in words.
#pragma once

#include <string>
#include <vector>

#include "sim/run/run.h"

namespace reports {

// Why the records of a record_lost fact are gone. The fact has one reason for a power loss and for a lost disk, so this
// looks at what happened to the broker that tells the fact.
std::string loss_text_of(const sim::Plan& plan, const std::vector<sim::RecordedFault>& faults,
                         const sim::RecordedFact& loss);

// Says why partitions end without a leader although the last member of their ISR runs again. Empty: there is no such
// partition, or the run has kept no facts.
std::string new_disk_line(const sim::Plan& plan, const sim::Outcome& outcome);

}  // namespace reports
