// Runs the sessions of a drill, each in a process of its own, and prints the result.
#pragma once

#include <functional>

#include "cli/arguments.h"
#include "tools/wire/drill.h"

namespace cli {

struct DrillOptions {
  std::string only{};              // the name of a row; empty: all
  std::string folder{};            // gets NAME.json and NAME.log for each row
  wire::DrillSettings settings{};  // without the row and the habits
  bool has_check = false;
  // Runs one session, saves it to `out`, and returns the exit code of `serve`. `input` is as in LiveOptions.
  std::function<int(const wire::DrillSettings&, const std::string& out, const std::string& input)> serve{};
};

// If the session without a failure does not pass, no other runs. If standard input is a file,
// each row reads a copy.
CommandResult run_drill(const DrillOptions& options, const RunArguments& arguments);

}  // namespace cli
