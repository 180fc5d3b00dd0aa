// What a global observer sees: the present state of every node, and what it remembers of the past. Predicates of
// invariants are functions of a View. No node can see one.
#pragma once

#include <vector>

#include "model/broker/broker.h"
#include "model/config.h"
#include "model/facts/facts.h"
#include "model/invariants/history/history.h"
#include "model/invariants/history/log_pairs.h"
#include "model/node.h"

namespace model {

struct View {
  const ClusterConfig& config;
  const Rules& rules;
  const std::vector<Node>& nodes;  // by NodeId
  const History& history;
  LogPairs& logs;  // a cache: a question may change it, but never an answer
  // Only the replicas of this broker have changed since the last look. kNoNode: any may have.
  NodeId changed = kNoNode;
};

// A fact and the node that told it. The View has the state after the step that told it.
struct Told {
  NodeId teller{};
  const Fact& fact;
};

[[gnu::always_inline]] inline const Broker& broker_at(const View& view, NodeId id) {
  return std::get<Broker>(view.nodes[static_cast<std::size_t>(id)]);
}
[[gnu::always_inline]] inline const Log& log_at(const View& view, PartitionId p, NodeId id) {
  return broker_at(view, id).log(p);
}
// Null: no process runs there, or it has not been told of the partition yet.
[[gnu::always_inline]] inline const Partition* replica_at(const View& view, PartitionId p, NodeId id) {
  const Broker& broker = broker_at(view, id);
  if (broker.memory.partitions.empty()) return nullptr;
  const Partition& replica = broker.memory.partitions[index(p)];
  return replica.hosted ? &replica : nullptr;
}
// Null: the broker does not act as leader.
[[gnu::always_inline]] inline const Partition* leader_at(const View& view, PartitionId p, NodeId id) {
  const Partition* replica = replica_at(view, p, id);
  return replica != nullptr && replica->role == Role::leader ? replica : nullptr;
}
// Null: no member of the metadata quorum.
const RaftDisk* raft_disk_at(const View& view, NodeId id);
const RaftMemory* raft_at(const View& view, NodeId id);  // null also if none runs
// Null: the node is no controller. A controller whose process does not run counts as a standby.
const QuorumController* controller_at(const View& view, NodeId id);

// The metadata that a broker acts on; null: it has none yet.
const MetadataImage* published_at(const View& view, NodeId id);
// KRaft mode: the topic's min.insync.replicas in that metadata; 0 without metadata.
std::int32_t published_min_insync_replicas(const View& view, PartitionId p, NodeId id);
// False for a KRaft broker whose present process has not registered yet. Such a process follows the metadata log, and
// leads the partitions that its previous process was elected for. The records that it lacks are not lost yet, because
// the controller elects another leader when the previous process's session expires.
bool is_known_to_cluster(const View& view, NodeId broker);
[[gnu::always_inline]] inline const PartitionHistory& history_of(const View& view, PartitionId p) {
  return view.history.partitions[index(p)];
}
[[gnu::always_inline]] inline const ReplicaHistory& history_of(const View& view, PartitionId p, NodeId replica) {
  return history_of(view, p).replicas[static_cast<std::size_t>(replica)];
}
// The stored leader, if it acts as such. kNoNode: no broker does.
[[gnu::always_inline]] inline NodeId current_leader(const View& view, PartitionId p) {
  const PartitionState& stored = history_of(view, p).stored;
  if (stored.leader == kNoNode) return kNoNode;
  const Partition* leader = leader_at(view, p, stored.leader);
  return leader != nullptr && leader->leader_epoch == stored.leader_epoch ? stored.leader : kNoNode;
}
inline const Producer& producer_at(const View& view, NodeId id) {
  return std::get<Producer>(view.nodes[static_cast<std::size_t>(id)]);
}
// The value of the producer's record with that index in the partition (record_numbers.h).
inline std::int32_t value_at(const View& view, PartitionId p, NodeId producer, std::int32_t record) {
  return producer_at(view, producer).numbers.value_at(view.config.partitions[index(p)].number, record);
}

// "b2". Only a breach needs it: `cold` keeps the words of breaches out of the code that runs with each record.
[[gnu::cold]] inline std::string name_of(const View& view, NodeId id) { return view.config.name_of(id); }

}  // namespace model
