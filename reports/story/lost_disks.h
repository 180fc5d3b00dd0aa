// What the loss of a whole disk did to a run, in words.
#pragma once

#include <string>
#include <vector>

#include "sim/run/run.h"

namespace reports {

// Says why partitions end without a leader although the last member of their ISR runs again. Empty: there is no such
// partition, or the run has kept no facts.
std::string new_disk_line(const sim::Plan& plan, const sim::Outcome& outcome);

}  // namespace reports
