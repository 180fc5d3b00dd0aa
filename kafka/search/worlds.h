// Draws the world of one play of `find --on-kafka`: its cluster, its clients and its settings. The player draws the
// faults, because they depend on the cluster's state. No draw may aim at a known bug.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// Raise this number when a seed gives another world or other faults, so that no search resumes across the change.
inline constexpr std::int64_t kWorldGenerator = 4;

// Returns a scenario with servers, topics and clients, but without faults. The release must have that mode.
// A world for an application has no clients, keeps every acks=all record, and has room for three replicas.
Value random_world(std::uint64_t seed, bool is_kraft, const std::string& version, bool is_for_application = false);

// Adds the upgrade of the whole cluster, which begins when the clients have filled the logs.
void add_upgrade(const std::string& release, Value& scenario);

// Adds clients for the first topic of `plan`, which was read from `scenario`.
void add_random_clients(std::uint64_t seed, const sim::Plan& plan, Value& scenario);

// Draws the settings that neither the scenario nor `typed_keys` name. A scenario with faults keeps its timeouts,
// because the times of its faults depend on them. `plan` was read from `scenario`, which the writer has made.
void add_random_settings(std::uint64_t seed, const sim::Plan& plan, const std::set<std::string>& typed_keys,
                         Value& scenario);

}  // namespace scenarios
