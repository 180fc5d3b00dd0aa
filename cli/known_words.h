// All that an option or an argument takes, for completion.
#pragma once

#include <string>
#include <vector>

namespace cli {

std::vector<std::string> defect_names();
std::vector<std::string> change_ids();     // of Kafka's history
std::vector<std::string> setting_names();  // "min.insync.replicas="
std::vector<std::string> fact_names();
std::vector<std::string> event_names();  // of `why`: facts, invariants, "violation"
std::vector<std::string> lesson_names();
std::vector<std::string> library_names();  // of scenarios that need no folder

// What --breaks takes: every invariant, and "any".
std::vector<std::string> goal_invariants();

}  // namespace cli
