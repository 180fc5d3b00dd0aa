#include "model/invariants/view.h"

#include "model/invariants/predicates/rows.h"

namespace model {

const RaftDisk* raft_disk_at(const View& view, NodeId id) {
  return raft_disk_of(view.nodes[static_cast<std::size_t>(id)]);
}

const RaftMemory* raft_at(const View& view, NodeId id) {
  const RaftMemory* memory = member_of(view.nodes[static_cast<std::size_t>(id)]).memory;
  return memory != nullptr && memory->running ? memory : nullptr;
}

const QuorumController* controller_at(const View& view, NodeId id) {
  return member_of(view.nodes[static_cast<std::size_t>(id)]).controller;
}

const MetadataImage* published_at(const View& view, NodeId id) {
  const auto* broker = std::get_if<Broker>(&view.nodes[static_cast<std::size_t>(id)]);
  if (broker == nullptr || !broker->memory.kraft || !broker->memory.kraft->published) return nullptr;
  return &broker->memory.kraft->image;
}

std::int32_t published_min_insync_replicas(const View& view, PartitionId p, NodeId id) {
  const MetadataImage* image = published_at(view, id);
  return image == nullptr ? 0
                          : image->topics[index(view.config.partitions[index(p)].topic)].settings.min_insync_replicas;
}

bool is_known_to_cluster(const View& view, NodeId broker) {
  const auto& kraft = broker_at(view, broker).memory.kraft;
  return !kraft || kraft->lifecycle.incarnation == view.history.brokers[static_cast<std::size_t>(broker)].incarnation;
}

bool is_election(const View& view, const Told& told) {
  const auto& changed = std::get<PartitionStateChanged>(told.fact);
  const PartitionHistory& past = history_of(view, changed.partition);
  return past.created && changed.state.leader != kNoNode && changed.state.leader_epoch > past.stored.leader_epoch &&
         changed.state.leader != past.stored.leader;
}

}  // namespace model
