// The options that choose the Kafka of `rehearse` and of --on-kafka.
#pragma once

#include "cli/arguments/shared_options.h"
#include "cli/kafka/rehearsed_file.h"

namespace cli {

void add_kafka_options(Options& options, RehearseArguments& rehearse);
// Call this after read_runs(). It takes the version from --kafka-home, and splits --classpath.
Wrong read_kafka_options(RehearseArguments& rehearse);

// Adds --client and --check.
void add_application_options(Options& options, RunArguments& run);

// Adds --on-kafka, all those options and --log.
void add_on_kafka(Options& options, RunArguments& run, RehearseArguments& kafka, const char* about);
// For a command whose --out is the folder of its plays. Call this before read_runs(), because a saved session belongs
// to the model.
Wrong read_plays_folder(RunArguments& run, const RehearseArguments& kafka);
// Call this after read_runs(), and before choose_scenario(), because the cluster of --from depends on the version.
// It may change `run.version`. Copy `run` to `kafka.run` when it is complete.
Wrong read_on_kafka(RunArguments& run, RehearseArguments& kafka);

}  // namespace cli
