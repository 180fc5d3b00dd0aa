// The ids and counters of a cluster. Ids that could be mixed up are types of their own. Offsets and Kafka's 32-bit
// counters stay integers, since the code calculates with them.
#pragma once

#include <algorithm>
#include <compare>
#include <concepts>
#include <cstdint>

#include "model/base/small_vec.h"
#include "model/base/value.h"

namespace model {

// A node of the simulated cluster: 0 is ZooKeeper, 1..B are the brokers in the order of their Kafka ids, then the
// clients.
enum class NodeId : std::uint16_t {};
inline constexpr NodeId kZooKeeper{0};
inline constexpr NodeId kNoNode{0xffff};  // Kafka's -1: no leader, no controller
constexpr int number(NodeId id) { return id == kNoNode ? -1 : static_cast<int>(id); }
template <std::integral N>
constexpr NodeId node_id(N number) {
  return NodeId(static_cast<std::uint16_t>(number));
}
// Fingerprints of small clusters stay as they were when ids had eight bits: kNoNode counts as 255, and what is above
// counts as one more.
inline void hash_append(Hasher& hasher, NodeId id) {
  constexpr std::uint64_t kNone = 255;
  const auto value = static_cast<std::uint64_t>(id);
  hasher.add(id == kNoNode ? kNone : value < kNone ? value : value + 1);
}

// Index into ClusterConfig::partitions.
enum class PartitionId : std::uint32_t {};
constexpr std::size_t index(PartitionId id) { return static_cast<std::size_t>(id); }
template <std::integral N>
constexpr PartitionId partition_id(N index) {
  return PartitionId(static_cast<std::uint32_t>(index));
}
// Index into ClusterConfig::topics.
// A consumer group. The number is the index of its first consumer in the configuration.
enum class GroupId : std::uint16_t {};
enum class TopicId : std::uint16_t {};
constexpr std::size_t index(TopicId id) { return static_cast<std::size_t>(id); }
template <std::integral N>
constexpr TopicId topic_id(N index) {
  return TopicId(static_cast<std::uint16_t>(index));
}

// A rack: index of the first broker that stands there in ClusterConfig::racks.
enum class RackId : std::int16_t {};
inline constexpr RackId kNoRack{-1};
inline constexpr RackId kForeignRack{-2};  // no broker stands there

using Offset = std::int64_t;           // of a record; as a bound always exclusive
using LeaderEpoch = std::int32_t;      // per partition; -1 unknown
using ControllerEpoch = std::int32_t;  // value of /controller_epoch; the first controller has 1
using PartitionEpoch = std::int32_t;   // version of the partition's state znode (zkVersion)
using BrokerEpoch = std::int64_t;      // czxid of /brokers/ids/N (KIP-380); -1 unknown
using Zxid = std::int64_t;             // ZooKeeper transaction number, from 1
using SessionId = std::int64_t;        // ZooKeeper session; 0 is none
inline constexpr Offset kUnknownOffset = -1;
inline constexpr LeaderEpoch kNoEpoch = -1;

// The brokers of one partition, in a significant order (assignment order, ISR order). The loader refuses more replicas.
inline constexpr std::size_t kReplicasMax = 12;
using Replicas = FixedVec<NodeId, kReplicasMax>;
// Compares two ISRs. Their order only says who came back first.
inline bool same_set(const Replicas& a, const Replicas& b) {
  return std::is_permutation(a.begin(), a.end(), b.begin(), b.end());
}
// Any brokers of the cluster, such as the live ones.
using Brokers = SmallVec<NodeId, 4>;

// What a broker does with its replica of a partition.
enum class Role : std::uint8_t { none, follower, leader };

}  // namespace model
