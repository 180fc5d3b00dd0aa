// The partitions that follow from a client's settings: those of its keys, and the one of __consumer_offsets.
#pragma once

#include "scenarios/plan/plan_builder.h"

namespace scenarios {

// Reads the topics. If a consumer has a group.id and the scenario lists no __consumer_offsets, that topic is added. It
// has one partition unless offsets.topic.num.partitions is set, because a group uses only one.
void read_topics_with_offsets(const ClusterParts& parts, const model::BrokerSettings& usual,
                              model::ClusterConfig& config, Problems& problems);
// Returns false if a group has no __consumer_offsets.
bool assign_client_partitions(model::ClusterConfig& config);
// Warns of a group with several members, and of a flush.ms that nothing checks.
void warn_of_idle_settings(const ClusterParts& parts, const model::ClusterConfig& config, Problems& problems);

}  // namespace scenarios
