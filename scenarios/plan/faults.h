// Member "faults" of a scenario.
#pragma once

#include <span>
#include <string_view>

#include "scenarios/json/json_value.h"
#include "scenarios/plan/names.h"
#include "sim/kernel/plan.h"

namespace scenarios {

inline constexpr std::size_t kFaultsMax = 1'000;

// Every key that a fault may have, alphabetically; the schema has the same.
const std::vector<std::string_view>& fault_keys();

// Says what to write for a failure that the model lacks or names differently, such as "kill". Empty: no advice.
std::string_view advice_on_fault(std::string_view key);

// plan.config and plan.until must be set.
void read_faults(const Value& list, const Names& names, sim::Plan& plan, Problems& problems);

}  // namespace scenarios
