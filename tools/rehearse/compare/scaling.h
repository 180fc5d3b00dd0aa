// Scales the data of a scenario down to what one machine can play, if the model then shows the same (sim::Gist).
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"

namespace scenarios {

struct ScaledScenario {
  Value scenario;
  sim::Plan plan;
  std::vector<std::string> changes;  // one sentence each
};

// Lowers high rates, and removes initial data, idle partitions, bandwidths and throttles. `scenario` is what
// played_scenario() returns for the plan. nullopt: nothing needs to change, or nothing may.
std::optional<ScaledScenario> scaled_down(const sim::Plan& plan, const Value& scenario);

}  // namespace scenarios
