// The clients that only Kafka's own code runs. A plan has their names; faults.h says how to add a kind.
#pragma once

#include <algorithm>
#include <string_view>

#include "sim/kernel/plan.h"

namespace scenarios {

// The name of the program of --client, and its key in "on_kafka".
inline constexpr std::string_view kApplicationKey = "application";

inline bool needs_application(const sim::Plan& plan) {
  return std::ranges::count(plan.external_clients, kApplicationKey) > 0;
}

}  // namespace scenarios
