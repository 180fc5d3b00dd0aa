// Explains why one of Kafka's tools failed. The tools can repeat the command config in their errors and logs, so an
// explanation is chosen by what the tool printed, but quotes nothing except the name of a Java exception.
#pragma once

#include <optional>
#include <string>

#include "cli/process/process.h"
#include "model/time.h"

namespace cli {

struct ToolFailure {
  std::string cause;       // "authentication failed"
  std::string hint;        // what the user can do; may be empty
  bool is_denial = false;  // the user lacks a permission
};

// nullopt: the tool succeeded. `timeout` is the limit that the tool had.
std::optional<ToolFailure> tool_failure(const ProcessResult& run, model::Duration timeout);

}  // namespace cli
