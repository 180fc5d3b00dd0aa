// A node of the cluster and the step function over all of them.
#pragma once

#include <string>
#include <vector>

#include "model/broker/broker.h"
#include "model/client/consumer.h"
#include "model/client/producer.h"
#include "model/node_declaration.h"
#include "model/quorum/controller_server.h"
#include "model/step.h"
#include "model/zookeeper/server.h"

namespace model {

extern template class OneOf<Node::Alternatives>;

// The nodes of a cluster, by NodeId: ZooKeeper, brokers, producers, controllers without the broker role, consumers.
// None of them is started. In KRaft mode ZooKeeper never is.
std::vector<Node> make_cluster(const ClusterConfig& config);

// Gives one input to one node. Every input is allowed at any time: a node ignores an unexpected one or answers with a
// protocol error. The result depends on the arguments alone.
void step(const Context& context, Node& node, const Input& input);

// The process dies. Its memory is lost, its disk stays as it is. No later connection gets the number of an earlier one.
void crash(const ClusterConfig& config, Node& node);
// The machine loses power. The log also loses the records that were not flushed.
void power_loss(const ClusterConfig& config, Node& node);
// A broker's or controller's disk is replaced by an empty one, while no process runs. The logs are lost, with their
// checkpointed high watermarks and leader epochs, and so is the state of the quorum. The simulation's own counters
// (ports, processes, disks) are kept.
void wipe(const ClusterConfig& config, Node& node);

std::uint64_t fingerprint(const Node& node);

// A node's raft member, which is a voter or an observer; null: the node has none, or its process does not run.
struct QuorumMember {
  const RaftDisk* disk = nullptr;
  const RaftMemory* memory = nullptr;
  const QuorumController* controller = nullptr;  // null: an observer has none
};
QuorumMember member_of(const Node& node);
// The same on disk, even if the process does not run; null: the node has no raft member.
const RaftDisk* raft_disk_of(const Node& node);
RaftDisk* raft_disk_of(Node& node);
// Keeps the partitions of the node's metadata once with those of `known`, where they are the same. It changes no state.
void share_partitions(const PartitionTable& known, Node& node);
// The leader of the quorum. If several nodes believe that they lead, the one in the highest epoch; kNoNode: none does.
NodeId quorum_leader_of(const std::vector<Node>& nodes);

}  // namespace model
