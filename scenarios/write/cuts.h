// Takes parts out of a scenario that the writer has made. What is left may not load: a fault may name what is gone.
#pragma once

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

}  // namespace scenarios
