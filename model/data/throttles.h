// The replication throttles of a cluster (KIP-73): a rate for each broker, and the replicas that count against it. In
// Kafka they are dynamic configuration. Here the driver holds them, and every broker knows a change at once.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "model/config.h"
#include "model/ids.h"

namespace model {

// leader.replication.throttled.replicas or follower.replication.throttled.replicas of a topic.
struct ThrottledReplicas {
  bool all = false;
  std::set<std::pair<std::int32_t, std::int32_t>> named{};  // number of the partition, node.id of the broker
  bool of_reassignments = false;                            // kafka-reassign-partitions has written the list
  std::set<NodeId> unknown_to{};                            // brokers that do not go by the list
};
// "*", "0:1,1:2", the same in brackets, or an empty text (ThrottledReplicaListValidator). nullopt: it is none of these.
std::optional<ThrottledReplicas> throttled_replicas_of(std::string_view text);

// What leaders send, or what followers take.
struct Throttle {
  std::vector<std::int64_t> rates;          // by NodeId: bytes a second, or kUnthrottled
  std::vector<ThrottledReplicas> replicas;  // by TopicId
};
struct Throttles {
  Throttle leader, follower;
};

// As the settings of brokers and topics have them.
Throttles make_throttles(const ClusterConfig& config);
bool is_throttled(const Throttle& throttle, const ClusterConfig& config, PartitionId p, NodeId broker);

// With ZooKeeper a new topic comes without a notification of its configuration
// (AdminZkClient.createTopicWithAssignment). A broker that runs then goes by the topic's lists only when it has started
// again, or when the configuration has been altered.
void set_known(Throttles& throttles, TopicId topic, NodeId broker, bool is_known);
// Both rates of a broker.
void set_rate(Throttles& throttles, NodeId broker, std::int64_t rate);
// kafka-reassign-partitions --throttle (ReassignPartitionsCommand.modifyReassignmentThrottle): the replicas of today
// are throttled as leaders and the new ones as followers, and all their brokers get the rate. The tool replaces a list
// that it has not written.
void throttle_reassignment(Throttles& throttles, const ClusterConfig& config, PartitionId p, const Replicas& from,
                           const Replicas& to, std::int64_t rate);

}  // namespace model
