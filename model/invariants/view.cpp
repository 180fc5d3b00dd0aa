#include "model/invariants/view.h"

#include "model/invariants/rows.h"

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

// A leader has written its own removal from the voters, and `other` lacks that record. It no longer stands for election
// (QuorumState.transitionToCandidate), and votes for no shorter log. A known gap of Kafka: Raft lets it stand until the
// record is committed (Ongaro, section 4.2.2).
static bool has_left_unheard(const View& view, const RaftMemory& former, NodeId other) {
  return other != kNoNode && former.voters_at >= raft_disk_at(view, other)->log.end() &&
         !nodes_of(former.voters).contains(former.self.node);
}

bool majority_of_voters_runs(const View& view) {
  const auto has_majority = [&](const Voters& voters, NodeId whose) {
    std::size_t running = 0;
    for (const ReplicaKey& voter : voters) {
      const RaftMemory* raft = raft_at(view, voter.node);
      if (raft == nullptr || (voter.directory != 0 && voter.directory != raft->self.directory)) continue;
      if (!has_left_unheard(view, *raft, whose)) ++running;
    }
    return running > voters.size() / 2;
  };
  // Voters may have changed, and one with a new disk is none (KIP-853). Each process goes by those of its own log.
  Voters committed;
  for (const NodeId voter : view.history.quorum.voters) {
    committed.push_back({voter, 0});
    const RaftMemory* raft = view.config.quorum.kraft_version > 0 ? raft_at(view, voter) : nullptr;
    if (raft != nullptr && !raft->voters.empty() && !has_majority(raft->voters, voter)) return false;
  }
  return has_majority(committed, kNoNode);
}

const MetadataImage* published_at(const View& view, NodeId id) {
  const auto* broker = std::get_if<Broker>(&view.nodes[static_cast<std::size_t>(id)]);
  if (broker == nullptr || !broker->memory.kraft || !broker->memory.kraft->published) return nullptr;
  return &broker->memory.kraft->image;
}

bool is_election(const View& view, const Told& told) {
  const auto& changed = std::get<PartitionStateChanged>(told.fact);
  const PartitionHistory& past = history_of(view, changed.partition);
  return past.created && changed.state.leader != kNoNode && changed.state.leader_epoch > past.stored.leader_epoch &&
         changed.state.leader != past.stored.leader;
}

const PartitionId* partition_of_any(const Fact& fact) {
  return std::visit(
      [](const auto& held) -> const PartitionId* {
        if constexpr (requires { held.partition; }) {
          if constexpr (requires { held.has_partition; }) {
            if (!held.has_partition) return nullptr;
          }
          return &held.partition;
        } else {
          return nullptr;
        }
      },
      fact);
}

}  // namespace model
