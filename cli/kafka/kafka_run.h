// `run --on-kafka`: plays scenarios as `test --on-kafka` does, prints what each play showed, and keeps its folder.
#pragma once

#include <string>
#include <vector>

#include "cli/kafka/kafka_case.h"
#include "kafka/report/played_run.h"

namespace cli {

// Returns the command's exit code.
// Prints the problems of each case. As in a run of the model, one bad scenario prevents all plays.
bool are_all_playable(const std::vector<KafkaCase>& cases);
reports::TextOptions text_options_of(const RunArguments& run);
reports::PlayedRun played_run_of(reports::TestedScenario tested, const scenarios::PlayEvidence& evidence,
                                 const std::string& folder, bool is_verbose);

CommandResult run_on_kafka(const RehearseArguments& arguments);

}  // namespace cli
