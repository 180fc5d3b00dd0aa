// Combines what several files state about the same topics.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "tools/cluster_files/readers/cluster_input.h"

namespace scenarios {

inline constexpr std::string_view kDeclarationCure = "correct the declaration, or apply it and export the topics again";

// Returns each topic once. TopicSource says which file names its replicas, and settings from kafka-configs.sh outrank
// all others. A disagreement is not understood. A partition that no file describes has no replicas, and a topic that is
// only declared has no partitions.
std::vector<DescribedTopic> merge_topics(ClusterInput& input);

// Returns the brokers that hold a replica or that a tool lists as running, ascending.
std::vector<std::int32_t> listed_brokers(const ClusterInput& input);

// If a file describes the running cluster, removes the topics and partitions that only a reassignment names. Such a
// reassignment is old, or belongs to another cluster.
void drop_stale_reassignments(ClusterInput& input);

}  // namespace scenarios
