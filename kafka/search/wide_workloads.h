// The workloads beyond plain writes and reads: transactions, changing groups, retention, compaction and several log
// directories.
#pragma once

#include <cstdint>

#include "model/rules/releases.h"
#include "scenarios/json/json_value.h"

namespace scenarios {

// Leaves a quarter of the scenarios unchanged, because those have time for the most elections. Each other one gets
// at least one of the workloads that its release has. The scenario has its servers, the topic "t" and its clients.
void add_wide_workloads(std::uint64_t seed, bool is_kraft, model::Release release, Value& scenario);

}  // namespace scenarios
