// The options that choose the Kafka of `rehearse` and of `test --on-kafka`.
#pragma once

#include "cli/arguments/shared_options.h"
#include "cli/rehearse/rehearsed_file.h"

namespace cli {

void add_kafka_options(Options& options, RehearseArguments& rehearse);
// Call this after read_runs(). It takes the version from --kafka-home, and splits --classpath.
Wrong read_kafka_options(RehearseArguments& rehearse);

}  // namespace cli
