#include "model/node.h"

#include <algorithm>
#include <utility>

#include "model/data/first_isr.h"
#include "model/data/sizes.h"

namespace model {
namespace {

// The records wait on the disks until the topic is created.
void lay_held_records(const ClusterConfig& config, const TopicConfig& topic, std::vector<Node>& nodes) {
  const PartitionDisk disk{.log = held_log(topic.held_records), .checkpoint = topic.held_records};
  auto p = static_cast<std::size_t>(topic.first_partition);
  for (const Replicas& replicas : topic.assignment) {
    for (const NodeId id : replicas) {
      if (starts_behind(config, partition_id(p), id)) continue;
      std::get<Broker>(nodes[static_cast<std::size_t>(id)]).disk.partitions[p] = disk;
    }
    ++p;
  }
}

}  // namespace

std::vector<Node> make_cluster(const ClusterConfig& config) {
  std::vector<Node> nodes;
  nodes.reserve(config.node_count());
  nodes.emplace_back(ZooKeeper{});
  for (std::size_t i = 1; i <= config.brokers.size(); ++i) {
    Broker broker;
    broker.id = node_id(i);
    broker.disk.partitions.assign(config.partitions.size(), {});
    if (config.is_kraft()) broker.disk.raft.emplace();
    nodes.emplace_back(std::move(broker));
  }
  while (nodes.size() < config.node_count()) {
    const NodeId id = node_id(nodes.size());
    if (config.is_producer(id)) {
      nodes.emplace_back().emplace<Producer>().id = id;
    } else if (config.is_controller(id)) {
      nodes.emplace_back().emplace<ControllerServer>().id = id;
    } else {
      nodes.emplace_back().emplace<Consumer>().id = id;
    }
  }
  for (const TopicConfig& topic : config.topics) {
    if (topic.held_records > 0) lay_held_records(config, topic, nodes);
  }
  return nodes;
}

void step(const Context& context, Node& node, const Input& input) {
  const auto take = [&](auto& held) { step(context, held, input); };
  if (!visit_some<Broker, Producer>(take, node)) std::visit(take, node);
}

void crash(const ClusterConfig&, Node& node) {
  std::visit(
      [](auto& held) {
        // A client has no disk. Its port numbers must not repeat, or it would get the answers to its last process.
        if constexpr (requires { held.memory.connections; }) {
          const auto before = std::exchange(held.memory, {});
          held.memory.connections = before.connections;
          // A new producer gets a new producer id. The model has one id for each node, so it takes the next epoch.
          if constexpr (requires { before.producer_epoch; })
            held.memory.producer_epoch =
                static_cast<std::int16_t>(std::min(before.producer_epoch + (before.started ? 1 : 0), INT16_MAX));
        } else {
          held.memory = {};
        }
      },
      node);
}

namespace {

// A new disk has a new directory id, which makes the node another voter (KIP-853).
void replace(RaftDisk& disk) {
  RaftDisk fresh;
  fresh.directory = disk.directory + 1;
  fresh.connections = disk.connections;
  fresh.processes = disk.processes;
  disk = std::move(fresh);
}

}  // namespace

void power_loss(const ClusterConfig& config, Node& node) {
  crash(config, node);
  if (RaftDisk* raft = raft_disk_of(node)) lose_unflushed(raft->log);
  Broker* broker = std::get_if<Broker>(&node);
  if (broker == nullptr) return;
  broker->disk.partitions.for_each_used([](std::size_t, PartitionDisk& disk) {
    truncate(disk.log, disk.log.flushed);
    disk.checkpoint = std::min(disk.checkpoint, disk.log.end());
  });
}

void wipe(const ClusterConfig& config, Node& node) {
  crash(config, node);
  if (RaftDisk* raft = raft_disk_of(node)) replace(*raft);
  Broker* broker = std::get_if<Broker>(&node);
  if (broker == nullptr) return;
  broker->disk.partitions.assign(config.partitions.size(), {});
  broker->disk.clean_shutdown_epoch = -1;
  broker->disk.needs_recovery = false;
}

std::uint64_t fingerprint(const Node& node) { return hash_of(node); }

QuorumMember member_of(const Node& node) {
  if (const auto* server = std::get_if<ControllerServer>(&node)) {
    return {&server->disk.raft, &server->memory.raft, &server->memory.controller};
  }
  const auto* broker = std::get_if<Broker>(&node);
  if (broker == nullptr || !broker->disk.raft || !broker->memory.kraft) return {};
  const KraftMemory& kraft = *broker->memory.kraft;
  return {&*broker->disk.raft, &kraft.raft, kraft.controller ? &*kraft.controller : nullptr};
}

const RaftDisk* raft_disk_of(const Node& node) {
  if (const auto* server = std::get_if<ControllerServer>(&node)) return &server->disk.raft;
  const auto* broker = std::get_if<Broker>(&node);
  return broker != nullptr && broker->disk.raft ? &*broker->disk.raft : nullptr;
}

RaftDisk* raft_disk_of(Node& node) { return const_cast<RaftDisk*>(raft_disk_of(std::as_const(node))); }

void share_partitions(const PartitionTable& known, Node& node) {
  const auto share = [&](QuorumController& controller) {
    controller.stable.partitions.share_with(known);
    if (controller.working) controller.working->partitions.share_with(known);
  };
  if (auto* server = std::get_if<ControllerServer>(&node)) return share(server->memory.controller);
  auto* broker = std::get_if<Broker>(&node);
  if (broker == nullptr || !broker->memory.kraft) return;
  broker->memory.kraft->image.partitions.share_with(known);
  if (broker->memory.kraft->controller) share(*broker->memory.kraft->controller);
}

NodeId quorum_leader_of(const std::vector<Node>& nodes) {
  NodeId leader = kNoNode;
  LeaderEpoch epoch = kNoEpoch;
  for (std::size_t id = 0; id < nodes.size(); ++id) {
    const RaftMemory* member = member_of(nodes[id]).memory;
    if (member == nullptr || !member->running || !is_leader(*member) || member->epoch <= epoch) continue;
    leader = node_id(id);
    epoch = member->epoch;
  }
  return leader;
}

}  // namespace model
