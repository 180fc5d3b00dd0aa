// The clients that only Kafka's own code runs. A plan has their names; faults.h says how to add a kind.
#pragma once

#include <algorithm>
#include <string_view>

#include "sim/kernel/plan.h"

namespace scenarios {

// The name of the program of --client, and its key in "on_kafka".
inline constexpr std::string_view kApplicationKey = "application";

inline constexpr int kInstancesMax = 9;

constexpr bool names_instances_of(std::string_view kind, std::string_view name) {
  if (!name.starts_with(kind)) return false;
  name.remove_prefix(kind.size());
  return name.empty() || (name.size() == 2 && name[0] == '-' && name[1] >= '1' && name[1] <= '0' + kInstancesMax);
}

// "application" names every instance of that program, and "application-2" names one.
constexpr bool names_application(std::string_view name) { return names_instances_of(kApplicationKey, name); }
// "service" names every process that the program has started during the play, and "service-2" names one.
constexpr bool names_service(std::string_view name) { return names_instances_of("service", name); }

inline bool needs_application(const sim::Plan& plan) {
  return std::ranges::count(plan.external_clients, kApplicationKey) > 0;
}

}  // namespace scenarios
