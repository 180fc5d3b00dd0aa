// Takes parts out of a scenario that the writer has made. What is left may not load: a fault may name what is gone.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/value_tree.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// [[1, 2, 3], [2, 3, 1]], with Kafka's ids.
Value partitions_value(const std::vector<model::Replicas>& assignment, const model::ClusterConfig& config);

// The others leave racks, settings and the replicas of partitions. `config`: of the scenario; `kept`: ascending.
void keep_brokers(Value& scenario, const model::ClusterConfig& config, const std::vector<model::NodeId>& kept);

// Keeps the partitions [first, end) of a topic, under new numbers. Without any, the topic goes with its clients.
void keep_partitions(Value& scenario, const model::ClusterConfig& config, std::size_t topic, std::size_t first,
                     std::size_t end);
// The same for any numbers, which are ascending.
void keep_partitions(Value& scenario, const model::ClusterConfig& config, std::size_t topic,
                     const std::vector<std::size_t>& numbers);

// From the present name to the new one. A name is also replaced within a role: "leader(t-2)".
using PartitionNames = std::map<std::string, std::string>;
void rename_partitions(Value& tree, const PartitionNames& names);

// Removes the latencies that name another rack, because the loader refuses a rack in which nobody is.
void keep_latencies(Value& cluster, const std::set<std::string_view>& racks);

}  // namespace scenarios
