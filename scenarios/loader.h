// A scenario file as a Plan. The file is not trusted: the result is always a plan within
// the limits of plan_builder.h and faults.h, or a list of problems with their places.
#pragma once

#include <string>
#include <string_view>

#include "scenarios/json/result.h"
#include "scenarios/plan/plan_reader.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// `file_name` is for messages; Plan::file gets its last component.
Result<sim::Plan> load_scenario(std::string_view file_name, std::string_view text, const LoadOptions& options = {});
// Returns the JSON that load_scenario() reads after it has applied the mode and the edits. The text must load.
// An open end stays open.
Value edited_scenario(std::string_view text, const LoadOptions& options);
// Problem "no-file" if it cannot be read.
Result<sim::Plan> load_scenario_file(const std::string& path, const LoadOptions& options = {});

}  // namespace scenarios
