// What must work again when the faults are over and things had time to settle. It is judged at the end of every
// stretch of time in which no process is paused and no link is cut.
#include <algorithm>
#include <array>

#include "model/invariants/liveness.h"
#include "model/invariants/predicates/rows.h"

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
    return false;
  }
  return all_live_brokers(view, [&](NodeId id) {
    if (raft_at(view, id)->epoch == epoch) return true;
    breach.broker = id;
    breach.what = name_of(view, id) + " has heard of controller epoch " + std::to_string(raft_at(view, id)->epoch) +
                  ", not of " + std::to_string(epoch);
    return false;
  });
}

bool one_controller_acts(const View& view, Breach& breach) {
  if (view.config.is_kraft()) return one_quorum_controller_acts(view, breach);
  std::int32_t acting = 0;
  all_live_brokers(view, [&](NodeId id) {
    const Controller& controller = broker_at(view, id).memory.controller;
    if (is_active(controller, id) && controller.epoch == view.history.controller_epoch) ++acting;
    return true;
  });
  const bool agreed = all_live_brokers(view, [&](NodeId id) {
    const BrokerMemory& memory = broker_at(view, id).memory;
    if (memory.controller_epoch == view.history.controller_epoch) return true;
    breach.broker = id;
    breach.what = name_of(view, id) + " has heard of controller epoch " + std::to_string(memory.controller_epoch) +
                  ", not of " + std::to_string(view.history.controller_epoch);
    return false;
  });
  if (acting == 1 && agreed) return true;
  if (acting == 1) return false;
  if (!has_running_broker(view)) return true;
  breach.broker = view.history.controller;
  breach.what = acting == 0 ? "no broker acts as controller" : std::to_string(acting) + " brokers act as controller";
  return false;
}

// The controller needs a few round trips to read and delete a notification.
bool has_fresh_notification(const View& view) {
  return !Clock(view.history.writes.moment.now).has_elapsed(view.history.notified_at, seconds(1));
}

bool notifications_are_gone(const View& view, Breach& breach) {
  if (!has_running_broker(view)) return true;
  const std::size_t left = children_of(zookeeper(view).disk.tree, paths::isr_changes()).size();
  if (left == 0) return true;
  breach.what = std::to_string(left) + " notifications of ISR changes are still there";
  return false;
}

// --- partitions -----------------------------------------------------------------------------------

// The replicas from which a leader is elected without an unclean election (KIP-966).
const Replicas& candidates_of(const PartitionHistory& past) {
  if (!past.stored.isr.empty()) return past.stored.isr;
  return past.eligible_leader_replicas.empty() ? past.last_known_elr : past.eligible_leader_replicas;
}

// A preferred election comes long after the last fault.
bool has_fresh_leader(const View& view) {
  return !Clock(view.history.writes.moment.now).has_elapsed(view.history.elected_at, kCommitSpreads);
}

bool partition_is_led(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  if (!past.created || current_leader(view, p) != kNoNode) return true;
  const bool can_lead = has_any(candidates_of(past), [&](NodeId replica) {
    return past.assignment.replicas.contains(replica) && is_alive(view, replica);
  });
  if (!can_lead) return true;  // offline because every candidate is dead: as it must be
  breach.broker = past.stored.leader;
  breach.what = past.stored.leader == kNoNode
                    ? std::string("no leader is stored, although ") +
                          (past.stored.isr.empty() ? "a replica that may be elected" : "a member of the ISR") +
                          " is alive"
                    : name_of(view, past.stored.leader) + " is stored as leader and does not act as one";
  return false;
}

bool replicas_are_in_sync(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  const NodeId leader = current_leader(view, p);
  if (leader == kNoNode) return true;
  for (const NodeId replica : past.assignment.replicas) {
    if (!is_able_to_follow(view, p, replica)) continue;
    breach.broker = replica;
    if (!past.stored.isr.contains(replica)) {
      breach.what = name_of(view, replica) + " is alive but is not in the ISR";
      return false;
    }
    const Offset committed = past.committed.end();
    const Offset held =
        view.logs.agree_until(p, kCommitted, past.committed, replica, log_at(view, p, replica), committed);
    if (held >= committed) continue;
    breach.what = name_of(view, replica) + " holds committed records only below offset " + std::to_string(held) +
                  " of " + std::to_string(committed);
    return false;
  }
  return true;
}

bool no_change_is_pending(const View& view, PartitionId p, Breach& breach) {
  const NodeId id = current_leader(view, p);
  if (id == kNoNode || leader_at(view, p, id)->pending == PendingIsr::none) return true;
  breach.broker = id;
  breach.what = name_of(view, id) + " still waits for an answer to its change of the ISR";
  return false;
}

bool reassignment_has_ended(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  if (!is_being_reassigned(past.assignment) || current_leader(view, p) == kNoNode) return true;
  for (const NodeId replica : target_of(past.assignment)) {
    if (!is_able_to_follow(view, p, replica)) return true;
  }
  breach.broker = view.history.controller;
  breach.what = "the reassignment is not complete, although every new replica's broker is alive";
  return false;
}

// The controller counts the partitions that a broker should lead and does not. It acts when their share is above
// leader.imbalance.per.broker.percentage.
bool preferred_leaders_lead(const View& view, Breach& breach) {
  return all_live_brokers(view, [&](NodeId id) {
    const BrokerSettings& settings = view.config.broker(id);
    std::int64_t preferred = 0, missing = 0;
    for (std::size_t p = 0; p < view.history.partitions.size(); ++p) {
      const PartitionHistory& past = view.history.partitions[p];
      if (!past.created || past.assignment.replicas.empty() || past.assignment.replicas.front() != id) continue;
      ++preferred;
      if (past.stored.leader == id || past.stored.leader == kNoNode || !past.stored.isr.contains(id)) continue;
      // The periodic check itself may have given the partition its first leader. The next check then moves it.
      const std::optional<Instant>& able = view.history.writes.partitions[p].able_since;
      const Clock clock(view.history.writes.moment.now);
      if (able && !clock.has_elapsed(*able, settings.leader_imbalance_check_interval)) continue;
      if (missing++ == 0) breach.partition = partition_id(p);
    }
    if (missing * 100 <= preferred * settings.leader_imbalance_per_broker_percentage) return true;
    if (!settings.auto_leader_rebalance_enable) return true;
    breach.broker = id;
    breach.has_partition = true;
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
        .relies_on = {Property::controller, Property::node_view},
    },
    Invariant{
        .name = "partition-led",
        .statement = "A partition has a leader that knows that it leads, if a member of its ISR is alive. With an "
                     "empty ISR, the same holds for an eligible replica, and then for the last known leader.",
        .precondition = kQuiet,
        .kind = InvariantKind::liveness,
        .holds = partition_is_led,
        .settles = failover_time,
        .is_under_way = has_fresh_leader,
        .broken_by = "broker-failure-ignored",
        .relies_on = {Property::controller, Property::node_view, Property::leadership},
    },
    Invariant{
        .name = "isr-recovers",
        .statement = "Every live replica of a partition with a leader is in its ISR and holds what is committed.",
        .precondition = kQuiet,
        .kind = InvariantKind::liveness,
        .holds = replicas_are_in_sync,
        .settles = isr_time,
        .broken_by = "never-rejoins-isr",
        .relies_on = {Property::log_agreement, Property::controller, Property::node_view, Property::isr_changes,
                      Property::replication},
    },
    Invariant{
        .name = "no-change-pending",
        .statement = "Every change of an ISR that a leader has asked for gets an answer.",
        .precondition = kQuiet,
        .kind = InvariantKind::liveness,
        .holds = no_change_is_pending,
        .settles = isr_time,
        .broken_by = "alter-partition-not-retried",
        .relies_on = {Property::controller, Property::node_view, Property::isr_changes, Property::replication},
    },
    Invariant{
        .name = "reassignment-ends",
        .statement = "A reassignment whose new replicas are alive is completed.",
        .precondition = kQuiet,
        .kind = InvariantKind::liveness,
        .holds = reassignment_has_ended,
        .settles = isr_time,
        .broken_by = "reassignment-not-resumed",
        .relies_on = {Property::controller, Property::node_view, Property::isr_changes, Property::controllers_isr,
                      Property::replication, Property::reassignment},
    },
    Invariant{
        .name = "notifications-drain",
        .statement = "The controller deletes the notifications of ISR changes.",
        .precondition = kQuiet,
        .kind = InvariantKind::liveness,
        .modes = Modes::zookeeper,
        .holds_everywhere = notifications_are_gone,
        .settles = failover_time,
        .is_under_way = has_fresh_notification,
        .broken_by = "isr-notifications-kept",
        .relies_on = {Property::controller},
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
        .relies_on = {Property::controller, Property::node_view, Property::isr_changes, Property::controllers_isr,
                      Property::leader_balance},
    },
    Invariant{
        .name = "outcome-known",
        .statement = "Every record that a producer sent is acknowledged or given up within delivery.timeout.ms.",
        .precondition = "the faults have been over for longer than delivery.timeout.ms",
        .kind = InvariantKind::liveness,
        .holds_everywhere = every_record_has_an_outcome,
        .settles = delivery_time,
        .broken_by = "produce-never-times-out",
        .relies_on = {Property::expiry},
    },
};

}  // namespace

std::span<const Invariant> liveness_rows() { return kLivenessRows; }

}  // namespace model
