// `rehearse --client` runs the user's own application against the real cluster. The model predicts and judges nothing.
#pragma once

#include "cli/kafka/rehearsed_file.h"

namespace cli {

// Plays the only scenario of the arguments as written, and prints the cluster's story. Returns the exit code.
CommandResult rehearse_application(const RehearseArguments& arguments);

}  // namespace cli
