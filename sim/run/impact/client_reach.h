// Whether a few clients can stand for all partitions of a real cluster under the faults of a run.
#pragma once

#include <vector>

#include "sim/run/run.h"

namespace sim {

// By PartitionId: whether some producer writes to the partition.
std::vector<bool> written_partitions(const model::ClusterConfig& config);
// Only brokers write to the topics of offsets and of transactions.
bool takes_producers(const model::TopicConfig& topic);

// Groups the partitions that a fault has hit. Two partitions fare alike if they have the same settings, and the same
// faults have hit their first leaders and their followers. Returns the groups without any written partition.
std::vector<std::vector<model::PartitionId>> unreached_groups(const Plan& plan,
                                                              const std::vector<RecordedFault>& faults);

}  // namespace sim
