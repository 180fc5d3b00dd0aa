// Partitions that are degraded when the run begins (TopicConfig::first_isr).
#pragma once

#include <cstddef>

#include "model/config.h"

namespace model {

// The ISR with which the partition is created, the leader first. Null: the scenario leaves that to the controller.
inline const Replicas* given_isr(const ClusterConfig& config, PartitionId p) {
  const std::vector<Replicas>& all = config.topic_of(p).first_isr;
  const auto number = static_cast<std::size_t>(config.partitions[index(p)].number);
  return number < all.size() && !all[number].empty() ? &all[number] : nullptr;
}

// Whether the scenario keeps this replica out of the first ISR. Such a replica begins with an empty log. If its broker
// runs when the partition is created, the fetcher treats the partition as failed (KIP-461). As in Kafka, the replica
// fetches again in the next leader epoch, or after a restart of its broker.
inline bool starts_behind(const ClusterConfig& config, PartitionId p, NodeId replica) {
  const Replicas* isr = given_isr(config, p);
  return isr != nullptr && !isr->contains(replica);
}

}  // namespace model
