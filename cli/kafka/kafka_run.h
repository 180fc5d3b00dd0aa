// `run --on-kafka`: plays scenarios as `test --on-kafka` does, prints what each play showed, and keeps its folder.
#pragma once

#include "cli/kafka/rehearsed_file.h"

namespace cli {

// Returns the command's exit code.
int run_on_kafka(const RehearseArguments& arguments);

}  // namespace cli
