// What must work again when the faults are over and things had time to settle. Judged at the end of a run that leaves
// no process paused and no link cut.
#include <algorithm>
#include <array>

#include "model/data/first_isr.h"
#include "model/invariants/liveness.h"
#include "model/invariants/rows.h"
#include "model/rules/rules.h"
#include "model/zookeeper/tree.h"

namespace model {
namespace {

const ZooKeeper& zookeeper(const View& view) { return std::get<ZooKeeper>(view.nodes.front()); }

template <typename Visit>
bool all_live_brokers(const View& view, Visit&& visit) {
  for (std::size_t id = 1; id <= view.config.brokers.size(); ++id) {
    const auto broker = node_id(id);
    if (is_alive(view, broker) && !visit(broker)) return false;
  }
  return true;
}

Duration rebalance_time(const ClusterConfig& config) {
  return failover_time(config) + longest(config, &BrokerSettings::leader_imbalance_check_interval) + seconds(5);
}
Duration delivery_time(const ClusterConfig& config) {
  Duration most;
  for (const ProducerConfig& producer : config.producers) most = std::max(most, producer.delivery_timeout);
  return most + seconds(5);
}

// --- the controller -------------------------------------------------------------------------------

// The acting controller is the one of the highest epoch, and every live broker follows it.
bool one_quorum_controller_acts(const View& view, Breach& breach) {
  NodeId acting = kNoNode;
  LeaderEpoch epoch = -1;
  for (std::size_t id = 0; id < view.nodes.size(); ++id) {
    const auto node = node_id(id);
    const QuorumController* controller = controller_at(view, node);
    if (controller == nullptr || controller->claim_epoch <= epoch) continue;
    acting = node;
    epoch = controller->claim_epoch;
  }
  if (acting == kNoNode) {
    breach.what = "no controller acts, although a majority of the quorum is alive";
    return !can_be_controlled(view);
  }
  return all_live_brokers(view, [&](NodeId id) {
    if (raft_at(view, id)->epoch == epoch) return true;
    breach.broker = id;
    breach.what = name_of(view, id) + " has heard of controller epoch " + std::to_string(raft_at(view, id)->epoch) +
                  ", not of " + std::to_string(epoch);
    return false;
  });
}

// Before KIP-380 the controller misses a broker that goes and registers again between two looks, and tells it nothing.
bool has_bounced_unseen(const View& view, NodeId id) {
  return broker_at(view, id).memory.controller_epoch == 0 &&
         view.history.brokers[static_cast<std::size_t>(id)].registrations > 1 &&
         has_known_gap(view, "older-incarnations-fenced");
}

bool one_controller_acts(const View& view, Breach& breach) {
  if (view.config.is_kraft()) return one_quorum_controller_acts(view, breach);
  std::int32_t acting = 0;
  const bool agreed = all_live_brokers(view, [&](NodeId id) {
    const BrokerMemory& memory = broker_at(view, id).memory;
    if (is_active(memory.controller, id) && memory.controller.epoch == view.history.controller_epoch) ++acting;
    if (memory.controller_epoch == view.history.controller_epoch || has_bounced_unseen(view, id)) return true;
    breach.broker = id;
    breach.what = name_of(view, id) + " has heard of controller epoch " + std::to_string(memory.controller_epoch) +
                  ", not of " + std::to_string(view.history.controller_epoch);
    return false;
  });
  if (acting == 1 && agreed) return true;
  if (acting == 1) return false;
  const bool anybody = !all_live_brokers(view, [](NodeId) { return false; });
  if (!anybody) return true;
  breach.broker = view.history.controller;
  breach.what = acting == 0 ? "no broker acts as controller" : std::to_string(acting) + " brokers act as controller";
  return false;
}

bool notifications_are_gone(const View& view, Breach& breach) {
  if (!zookeeper(view).memory.running || all_live_brokers(view, [](NodeId) { return false; })) return true;
  const std::size_t left = children_of(zookeeper(view).disk.tree, paths::isr_changes()).size();
  if (left == 0) return true;
  breach.what = std::to_string(left) + " notifications of ISR changes are still there";
  return false;
}

// --- partitions -----------------------------------------------------------------------------------

// KRaft mode: the last change of a partition without a leader only assigned a replica to its new disk. That elects
// nobody (ReplicationControlManager.handleAssignReplicasToDirs): a known gap of Kafka.
bool has_only_got_its_disk(const View& view, const PartitionHistory& past, NodeId member) {
  if (!view.config.is_kraft() || !view.rules.kraft.leads_only_from_known_disk) return false;
  return past.before.leader == kNoNode && past.stored.leader == kNoNode && past.before.isr == past.stored.isr &&
         raft_disk_at(view, member)->directory > 1;
}

bool partition_is_led(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  if (!past.created || current_leader(view, p) != kNoNode) return true;
  // A reassignment may remove the replica that leads: one that an earlier reassignment had added, or one that has to go
  // when no replica of the target can be elected. The controller still takes the partition for online, and elects no
  // leader before another broker dies or another controller is elected: a known gap of Kafka
  // (KafkaController.stopRemovedReplicasOfReassignedPartition).
  if (past.leader_moved_away || view.history.writes.partitions[index(p)].leader_was_to_go) return true;
  // The next controller keeps such a leader if its broker lives, and sends it no order. KRaft mode: see note_election.
  if (past.given_up.contains(past.stored.leader)) return true;
  // A reassignment that takes the place of another one deletes the replicas that the other had added, even the last one
  // in sync (KafkaController.updateCurrentReassignment).
  // A reassignment that begins while the partition has no leader elects none, though it may bring back a member of the
  // ISR. The controller elects when the next broker comes or goes (KafkaController.onPartitionReassignment).
  const bool is_awaited = !view.config.is_kraft();
  const bool can_lead = std::any_of(past.stored.isr.begin(), past.stored.isr.end(), [&](NodeId member) {
    return is_alive(view, member) && past.assignment.replicas.contains(member) &&
           !(is_awaited && past.assignment.adding.contains(member)) && !has_only_got_its_disk(view, past, member);
  });
  if (!can_lead) return true;  // offline because every member of the ISR is dead: as it must be
  breach.broker = past.stored.leader;
  breach.what = past.stored.leader == kNoNode
                    ? "no leader is stored, although a member of the ISR is alive"
                    : name_of(view, past.stored.leader) + " is stored as leader and does not act as one";
  return false;
}

// The scenario has stopped the replica's fetcher. That ends with the first leader epoch, or with the broker's process.
bool is_still_held_back(const View& view, PartitionId p, NodeId replica) {
  const Partition* follower = replica_at(view, p, replica);
  return starts_behind(view.config, p, replica) && history_of(view, p).stored.leader_epoch == 0 &&
         follower != nullptr && follower->fetch_state == FetchState::failed;
}

// Nobody may ask of this replica that it catches up with the partition's leader and joins the ISR.
bool may_stay_behind(const View& view, PartitionId p, NodeId leader, NodeId replica) {
  if (!is_alive(view, replica) || has_missed_its_leader(view, p, replica)) return true;
  if (history_of(view, p).stored.isr.contains(replica)) return false;
  if (is_still_held_back(view, p, replica)) return true;
  // A leader whose list of live brokers is old does not admit a replica that this list lacks. It gets a new list when a
  // broker comes or goes.
  const bool is_missed = view.history.brokers[static_cast<std::size_t>(leader)].metadata_is_late &&
                         !broker_at(view, leader).memory.cached_live.contains(replica);
  return is_missed || has_ineligible_member(view, p);
}

bool replicas_are_in_sync(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  const NodeId leader = current_leader(view, p);
  if (leader == kNoNode || is_stuck(view, p) || is_being_copied(view, p)) return true;
  for (const NodeId replica : past.assignment.replicas) {
    if (may_stay_behind(view, p, leader, replica)) continue;
    breach.broker = replica;
    if (!past.stored.isr.contains(replica)) {
      breach.what = name_of(view, replica) + " is alive but is not in the ISR";
      return false;
    }
    const Offset committed = past.committed.end();
    const Offset held =
        view.logs.agree_until(p, kCommitted, past.committed, replica, log_at(view, p, replica), committed);
    if (held >= committed || epochs_are_reused(view, p)) continue;
    breach.what = name_of(view, replica) + " holds committed records only below offset " + std::to_string(held) +
                  " of " + std::to_string(committed);
    return false;
  }
  return true;
}

bool no_change_is_pending(const View& view, PartitionId p, Breach& breach) {
  const NodeId id = current_leader(view, p);
  if (id == kNoNode || leader_at(view, p, id)->pending == PendingIsr::none) return true;
  if (is_stuck(view, p) || !can_be_controlled(view) || is_being_copied(view, p)) return true;
  breach.broker = id;
  breach.what = name_of(view, id) + " still waits for an answer to its change of the ISR";
  return false;
}

// An unclean election does not complete a reassignment, though its leader is alone in the ISR then. The next change of
// the partition does (PartitionChangeBuilder.build elects after completeReassignmentIfNeeded). With ZooKeeper it did
// while the controller watched the znode of the ISR, before KIP-497 (KafkaController.updateCurrentReassignment).
bool was_just_begun_anew(const View& view, const PartitionHistory& past) {
  if (!view.config.is_kraft() && view.rules.isr_channel == IsrChannel::zookeeper) return false;
  return past.before.leader != past.stored.leader && !past.before.isr.contains(past.stored.leader);
}

// KRaft mode: a second reassignment removes a replica that the first one adds. The controller then waits for it in an
// ISR from which it has just taken it (PartitionReassignmentReplicas.maybeCompleteReassignment). A known gap of Kafka.
bool adds_what_it_removes(const View& view, const ReplicaAssignment& assignment) {
  return view.config.is_kraft() && std::any_of(assignment.adding.begin(), assignment.adding.end(),
                                               [&](NodeId id) { return assignment.removing.contains(id); });
}

bool reassignment_has_ended(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  if (!is_being_reassigned(past.assignment) || current_leader(view, p) == kNoNode) return true;
  // The answer to the controller's own write got lost: it does not know that the new replicas are in the ISR.
  if (is_stuck(view, p) || past.change_unknown || was_just_begun_anew(view, past)) return true;
  if (is_being_copied(view, p) || adds_what_it_removes(view, past.assignment) || has_ineligible_member(view, p))
    return true;
  for (const NodeId replica : target_of(past.assignment)) {
    if (may_stay_behind(view, p, past.stored.leader, replica)) return true;
  }
  breach.broker = view.history.controller;
  breach.what = "the reassignment is not complete, although every new replica's broker is alive";
  return false;
}

// The controller counts the partitions that a broker should lead and does not. It acts when their share is above
// leader.imbalance.per.broker.percentage.
bool preferred_leaders_lead(const View& view, Breach& breach) {
  // Before KAFKA-10149 the controller elects no preferred leader while any partition is being reassigned.
  const auto is_reassigned = [](const PartitionHistory& past) { return is_being_reassigned(past.assignment); };
  const bool waits = !view.config.is_kraft() && !view.rules.rebalances_while_reassigning;
  if (waits && has_any(view.history.partitions, is_reassigned)) return true;
  return all_live_brokers(view, [&](NodeId id) {
    const BrokerSettings& settings = view.config.broker(id);
    std::int64_t preferred = 0, missing = 0;
    for (std::size_t p = 0; p < view.history.partitions.size(); ++p) {
      const PartitionHistory& past = view.history.partitions[p];
      if (is_stuck(view, partition_id(p))) continue;
      if (!past.created || past.assignment.replicas.empty() || past.assignment.replicas.front() != id) continue;
      ++preferred;
      if (past.stored.leader != id && past.stored.leader != kNoNode && past.stored.isr.contains(id)) ++missing;
    }
    if (missing * 100 <= preferred * settings.leader_imbalance_per_broker_percentage) return true;
    if (!settings.auto_leader_rebalance_enable) return true;
    breach.broker = id;
    breach.what = name_of(view, id) + " is in the ISR of " + std::to_string(missing) +
                  " partitions that it should lead and does not";
    return false;
  });
}

// --- clients --------------------------------------------------------------------------------------

// A producer that still sends always has records without an answer: only those older than delivery.timeout.ms count.
// One that is in flight behind a younger one expires after that.
bool every_record_has_an_outcome(const View& view, Breach& breach) {
  for (std::size_t i = 0; i < view.config.producers.size(); ++i) {
    if (view.history.writes.other_clock[i]) continue;
    const Duration longest_wait = view.config.producers[i].delivery_timeout + seconds(2);
    std::int64_t open = 0;
    all_open_batches(view, i, [&](const ProducerBatch& batch) {
      if (view.history.writes.moment.now.us - batch.created.us > longest_wait.us) open += batch.count;
      return true;
    });
    if (open == 0) continue;
    breach.broker = view.config.producer_id(i);
    breach.what = name_of(view, breach.broker) + " has " + std::to_string(open) + (open == 1 ? " record" : " records") +
                  " without any answer after delivery.timeout.ms";
    return false;
  }
  return true;
}

const std::array kLivenessRows{
    Invariant{
        .name = "one-controller",
        .statement = "One live broker acts as controller, and every live broker has heard its epoch.",
        .precondition = kQuiet,
        .kind = InvariantKind::liveness,
        .holds_everywhere = one_controller_acts,
        .settles = failover_time,
        .broken_by = "vacancy-ignored",
    },
    Invariant{
        .name = "partition-led",
        .statement = "A partition with a live member of its ISR has a leader that knows that it leads.",
        .precondition = kQuiet,
        .kind = InvariantKind::liveness,
        .holds = partition_is_led,
        .settles = failover_time,
        .broken_by = "broker-failure-ignored",
    },
    Invariant{
        .name = "isr-recovers",
        .statement = "Every live replica of a partition with a leader is in its ISR and holds what is committed.",
        .precondition = kQuiet,
        .kind = InvariantKind::liveness,
        .holds = replicas_are_in_sync,
        .settles = isr_time,
        .broken_by = "never-rejoins-isr",
    },
    Invariant{
        .name = "no-change-pending",
        .statement = "Every change of an ISR that a leader has asked for gets an answer.",
        .precondition = kQuiet,
        .kind = InvariantKind::liveness,
        .holds = no_change_is_pending,
        .settles = isr_time,
        .broken_by = "alter-partition-not-retried",
    },
    Invariant{
        .name = "reassignment-ends",
        .statement = "A reassignment whose new replicas are alive is completed.",
        .precondition = kQuiet,
        .kind = InvariantKind::liveness,
        .holds = reassignment_has_ended,
        .settles = isr_time,
        .broken_by = "reassignment-not-resumed",
    },
    Invariant{
        .name = "notifications-drain",
        .statement = "The controller deletes the notifications of ISR changes.",
        .precondition = kQuiet,
        .kind = InvariantKind::liveness,
        .modes = Modes::zookeeper,
        .holds_everywhere = notifications_are_gone,
        .settles = failover_time,
        .broken_by = "isr-notifications-kept",
    },
    Invariant{
        .name = "preferred-leaders",
        .statement = "With auto.leader.rebalance.enable, preferred leaders that are in sync lead again.",
        .precondition = "the faults have been over for longer than leader.imbalance.check.interval.seconds",
        .kind = InvariantKind::liveness,
        .holds_everywhere = preferred_leaders_lead,
        .settles = rebalance_time,
        .was_tested = copies_at_once,
        .is_periodic = true,
        .broken_by = "no-preferred-election",
    },
    Invariant{
        .name = "outcome-known",
        .statement = "Every record that a producer sent is acknowledged or given up within delivery.timeout.ms.",
        .precondition = "the faults have been over for longer than delivery.timeout.ms",
        .kind = InvariantKind::liveness,
        .holds_everywhere = every_record_has_an_outcome,
        .settles = delivery_time,
        .broken_by = "produce-never-times-out",
    },
};

}  // namespace

std::span<const Invariant> liveness_rows() { return kLivenessRows; }

}  // namespace model
