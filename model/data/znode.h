// The contents of znodes: Kafka's data as typed values instead of JSON text, and the stat structure of every znode
// (ZooKeeper DataTree, StatPersisted).
#pragma once

#include <cstdint>
#include <variant>
#include <vector>

#include "model/base/one_of.h"
#include "model/base/small_vec.h"
#include "model/base/value.h"
#include "model/data/path.h"
#include "model/ids.h"

namespace model {

// /brokers/ids/N
struct BrokerInfo {
  NodeId broker = kNoNode;
  FIELDS(broker);
  bool operator==(const BrokerInfo&) const = default;
};
// /controller
struct ControllerInfo {
  NodeId broker = kNoNode;
  FIELDS(broker);
  bool operator==(const ControllerInfo&) const = default;
};
// /controller_epoch
struct ControllerEpochInfo {
  ControllerEpoch epoch = 0;
  FIELDS(epoch);
  bool operator==(const ControllerEpochInfo&) const = default;
};
// The replicas of a partition (controller/ReplicaAssignment, KIP-455). During a reassignment `replicas` has those of
// the target, in its order, and then those that will be removed.
struct ReplicaAssignment {
  Replicas replicas;  // the first one is the preferred leader
  Replicas adding;    // replicas of the target that are new
  Replicas removing;  // replicas that the target does not have
  FIELDS(replicas, adding, removing);
  bool operator==(const ReplicaAssignment&) const = default;
};
inline bool is_being_reassigned(const ReplicaAssignment& assignment) {
  return !assignment.adding.empty() || !assignment.removing.empty();
}
// Those of `replicas` that are not in `others`, in their order.
Replicas without(const Replicas& replicas, const Replicas& others);
Replicas target_of(const ReplicaAssignment& assignment);  // without `removing`: the replicas after the reassignment
Replicas origin_of(const ReplicaAssignment& assignment);  // without `adding`: the replicas before the reassignment
// The assignment while a partition moves to `target` (ReplicaAssignment.reassignTo). A reassignment that is under way
// is replaced. The old and the new replicas fit into Replicas together, since it has room for all brokers of a cluster.
ReplicaAssignment reassigned_to(const ReplicaAssignment& now, const Replicas& target);

// /brokers/topics/T: assignments by partition number.
struct TopicInfo {
  std::vector<ReplicaAssignment> assignment;
  FIELDS(assignment);
  bool operator==(const TopicInfo&) const = default;
};
// /brokers/topics/T/partitions/P/state
struct PartitionState {
  NodeId leader = kNoNode;
  LeaderEpoch leader_epoch = kNoEpoch;
  Replicas isr;
  ControllerEpoch controller_epoch = 0;
  FIELDS(leader, leader_epoch, isr, controller_epoch);
  bool operator==(const PartitionState&) const = default;
};
// /isr_change_notification/isr_change_N
struct IsrChangeInfo {
  SmallVec<PartitionId, 4> partitions;
  FIELDS(partitions);
  bool operator==(const IsrChangeInfo&) const = default;
};
// /config/topics/T: the settings that can change while the cluster runs.
struct TopicSettings {
  std::int32_t min_insync_replicas = 1;
  bool unclean_leader_election_enable = false;
  FIELDS(min_insync_replicas, unclean_leader_election_enable);
  bool operator==(const TopicSettings&) const = default;
};
// /config/changes/config_change_N
struct ConfigChangeInfo {
  TopicId topic{};
  FIELDS(topic);
  bool operator==(const ConfigChangeInfo&) const = default;
};
// The data of a recorded script that a test replays on the tree. Only its identity and its length matter.
struct PlainData {
  std::int32_t id = 0;
  std::int32_t length = 0;
  FIELDS(id, length);
  bool operator==(const PlainData&) const = default;
};
using ZnodeData = OneOf<std::variant<std::monostate, BrokerInfo, ControllerInfo, ControllerEpochInfo, TopicInfo,
                                     PartitionState, IsrChangeInfo, PlainData, TopicSettings, ConfigChangeInfo>>;
extern template class OneOf<ZnodeData::Alternatives>;

struct ZnodeStat {
  Zxid czxid = 0;  // transaction that created it: Kafka's broker epoch
  Zxid mzxid = 0;  // last change of its data
  Zxid pzxid = 0;  // last creation or deletion of a child
  std::int32_t version = 0;
  std::int32_t cversion = 0;  // children created + children deleted
  SessionId ephemeral_owner = 0;
  std::int32_t data_length = 0;
  std::int32_t children = 0;
  FIELDS(czxid, mzxid, pzxid, version, cversion, ephemeral_owner, data_length, children);
  bool operator==(const ZnodeStat&) const = default;
};

}  // namespace model
