#include "model/invariants/history/elections.h"

#include <algorithm>
#include <utility>

#include "model/invariants/view.h"
#include "model/rules/gaps.h"
#include "model/rules/rules.h"

namespace model {
namespace {

// KRaft mode: the record that admits the last new replica to the ISR may also elect it, since it completes the
// reassignment (PartitionChangeBuilder.completeReassignmentIfNeeded). So may any admission under a leader whose new
// disk the partition does not know (PartitionChangeBuilder.tryElection).
bool is_elected_as_it_joins(const View& view, const PartitionStateChanged& changed) {
  const PartitionHistory& past = history_of(view, changed.partition);
  if (!view.config.is_kraft() || past.stored.leader == kNoNode) return false;
  const ReplicaHistory& leader = past.replicas[static_cast<std::size_t>(past.stored.leader)];
  // An unclean election can choose the replica of a refused change, but it drops the other members of that change.
  const auto is_dropped = [&](NodeId member) {
    return !changed.state.isr.contains(member) && target_of(past.assignment).contains(member);
  };
  const auto admits = [&](const IsrChange& change) {
    return change.changes + 1 == changed.partition_epoch && change.joining.contains(changed.state.leader) &&
           !has_any(change.isr, is_dropped);
  };
  if (!admits(leader.proposed) && !admits(leader.abandoned)) return false;
  const bool needs_all = view.rules.kraft.reassignment_needs == ReassignmentNeeds::all_targets;
  return !needs_all || raft_disk_at(view, past.stored.leader)->directory > 1 ||
         without(past.assignment.replicas, changed.state.isr).empty();
}

// The controller writes the changes of partitions before the record that fences their broker, in one batch.
bool changes_registration(const View& view, NodeId teller, Offset offset, NodeId broker) {
  const MetadataLog& log = raft_disk_at(view, teller)->log;
  const std::size_t at = first_batch_at(log, offset);
  if (at >= log.batches.size() || log.batches[at].base_offset > offset) return true;  // only a snapshot has it
  return has_any(log.batches[at].records, [&](const MetadataRecord& record) {
    const auto* changed = std::get_if<BrokerRegistrationChangeRecord>(&record);
    const auto* registered = std::get_if<RegisterBrokerRecord>(&record);
    return (changed != nullptr && changed->broker == broker) || (registered != nullptr && registered->broker == broker);
  });
}

// True only if the controller that wrote the change certainly knew that the replica could lead.
bool could_lead(const View& view, NodeId teller, const PartitionStateChanged& changed, NodeId replica) {
  const BrokerHistory& broker = view.history.brokers[static_cast<std::size_t>(replica)];
  const ReplicaAssignment& assignment = history_of(view, changed.partition).assignment;
  if (!broker.is_registered || !assignment.replicas.contains(replica) || assignment.removing.contains(replica))
    return false;
  if (view.config.is_kraft()) {
    return !broker.is_stopping && raft_disk_at(view, replica)->directory == 1 &&
           !changes_registration(view, teller, changed.zxid, replica);
  }
  const NodeId id = view.history.controller;
  if (id == kNoNode) return false;
  const Controller& controller = broker_at(view, id).memory.controller;
  return is_active(controller, id) && controller.epoch == changed.state.controller_epoch &&
         controller.live.contains(replica) && !controller.shutting_down.contains(replica);
}

bool is_eligible_replica_awaited(const View& view, const PartitionHistory& past, NodeId leader) {
  // Before this fix, a broker that reports a new disk clears the eligible leader replicas.
  if (!view.rules.kraft.assigned_directory_keeps_elr) return false;
  return has_any(past.entitled, [&](NodeId replica) {
    return replica != leader && !view.history.brokers[static_cast<std::size_t>(replica)].started_uncleanly;
  });
}

}  // namespace

bool has_eligible_leader_replicas(const View& view) {
  return view.config.is_kraft() && view.rules.kraft.eligible_leader_replicas &&
         view.history.quorum.image.eligible_leader_replicas_version > 0;
}

ElectionGround ground_of_election(const View& view, NodeId teller, const PartitionStateChanged& changed) {
  const PartitionHistory& past = history_of(view, changed.partition);
  const NodeId leader = changed.state.leader;
  if (!past.created || past.stored.isr.contains(leader) || is_elected_as_it_joins(view, changed))
    return ElectionGround::in_sync;
  // The registration of the last member of the ISR can empty the ISR and elect the last known leader in one record.
  const auto registers_uncleanly = [&](NodeId member) {
    return view.history.brokers[static_cast<std::size_t>(member)].started_uncleanly &&
           changes_registration(view, teller, changed.zxid, member);
  };
  const bool is_last_known =
      past.last_known_elr.contains(leader) && std::ranges::all_of(past.stored.isr, registers_uncleanly);
  // Before KAFKA-19522, the record that takes a broker's eligibility can also elect the broker as the last known
  // leader.
  const bool loses_eligibility = is_last_known && has_gap(view.rules, GapId::stopping_leader) &&
                                 view.history.brokers[static_cast<std::size_t>(leader)].started_uncleanly;
  if (past.eligible_leader_replicas.contains(leader) && !loses_eligibility) return ElectionGround::eligible;
  if (is_last_known && !is_eligible_replica_awaited(view, past, leader)) return ElectionGround::last_known_leader;
  if (!past.unclean_configured && past.unclean_requests == 0)
    return is_last_known ? ElectionGround::too_early : ElectionGround::none;
  const Replicas& complete = past.stored.isr.empty() ? past.eligible_leader_replicas : past.stored.isr;
  const auto is_able = [&](NodeId replica) { return replica != leader && could_lead(view, teller, changed, replica); };
  return has_any(complete, is_able) ? ElectionGround::too_early : ElectionGround::unclean;
}

void note_entitled(PartitionHistory& past, const View& view, PartitionId p) {
  if (!has_eligible_leader_replicas(view)) return;
  // Kafka caps min.insync.replicas by the number of replicas of the topic's first partition.
  const PartitionId first = view.config.partition_of(view.config.partitions[index(p)].topic, 0);
  const std::size_t enough =
      std::min({static_cast<std::size_t>(past.min_insync_replicas), past.assignment.replicas.size(),
                history_of(view, first).assignment.replicas.size()});
  for (const NodeId member : without(past.before.isr, past.entitled)) past.entitled.push_back(member);
  if (past.stored.isr.size() >= enough) {
    const auto registered = std::ranges::count_if(past.stored.isr, [&](NodeId member) {
      return !view.history.brokers[static_cast<std::size_t>(member)].started_uncleanly;
    });
    past.passed_over = std::cmp_less(registered, enough) ? without(past.entitled, past.stored.isr) : Replicas{};
  }
  past.entitled = past.stored.isr.size() >= enough ? Replicas{} : without(past.entitled, past.stored.isr);
}

}  // namespace model
