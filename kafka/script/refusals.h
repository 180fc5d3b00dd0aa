// What a scenario may have, but the script of a rehearsal cannot express. The player refuses further things by itself.
#pragma once

#include <string>
#include <vector>

#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// Each sentence begins with the key that it is about. `scenario` is what played_scenario() returns for the plan.
std::vector<std::string> refusals_of(const sim::Plan& plan, const Value& scenario);

// Returns a sentence if the plan starts a server on a disk that Kafka's upgrade notes forbid it, and else an empty
// text. Such a step often works, so it is played.
std::string warning_of_downgrade(const sim::Plan& plan);

}  // namespace scenarios
