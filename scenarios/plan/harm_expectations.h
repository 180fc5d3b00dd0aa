// An expectation that limits a measure of the impact: {"harm": "writes_stopped", "at_most": "15s"}.
#pragma once

#include <optional>
#include <string_view>

#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// Returns the index into sim::kHarmMeasures. The measure's key in the JSON output is accepted as its name too.
std::optional<std::size_t> find_harm(std::string_view name);

// The object has the member "harm". Returns false after it has reported a problem.
bool read_harm(const Value& object, sim::Expectation& expectation, Problems& problems);

}  // namespace scenarios
