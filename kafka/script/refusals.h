// What a scenario may have, but the script of a rehearsal cannot express. The player refuses further things by itself.
#pragma once

#include <string>
#include <vector>

#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// Each sentence begins with the key that it is about. `scenario` is what played_scenario() returns for the plan.
std::vector<std::string> refusals_of(const sim::Plan& plan, const Value& scenario);

}  // namespace scenarios
