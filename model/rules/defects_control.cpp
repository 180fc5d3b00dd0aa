// Defects of the control plane: who is controller, whom brokers obey, whom a controller elects.
#include <array>

#include "model/rules/defects.h"
#include "model/rules/history.h"

namespace model {
namespace {

// "It is alive, so it may lead." But only members of the ISR are known to hold what was acknowledged.
ElectionChoice elect_any_live_replica(const ElectionView& view) {
  for (const NodeId replica : view.assignment) {
    if (!view.live.contains(replica)) continue;
    ElectionChoice choice{replica, {replica}};
    for (const NodeId member : view.state.isr) {
      if (member != replica && view.live.contains(member)) choice.isr.push_back(member);
    }
    return choice;
  }
  return {};
}

// "It is the preferred leader, so it leads again." But it may not have caught up.
ElectionChoice elect_preferred_if_live(const ElectionView& view) {
  const NodeId preferred = view.assignment.front();
  if (!view.live.contains(preferred)) return {};
  return {preferred, view.state.isr};
}

// "It is alive, so it holds a copy." But only the assigned brokers do.
Replicas first_isr_of_all_live(const Replicas& assignment, const Brokers& online) {
  Replicas isr;
  for (const NodeId replica : assignment) {
    if (online.contains(replica)) isr.push_back(replica);
  }
  if (isr.empty()) return isr;
  for (const NodeId broker : online) {
    if (!assignment.contains(broker)) isr.push_back(broker);
  }
  return isr;
}

constexpr std::array kControlDefects{
    Defect{"controller-epoch-skips", Modes::zookeeper, "A new controller raises /controller_epoch by two.",
           [](Rules& rules) { rules.next_controller_epoch = [](ControllerEpoch stored) { return stored + 2; }; }},
    // The first controller of a cluster still begins with 1: 0 means that there was none.
    Defect{"controller-epoch-reused", Modes::zookeeper, "A new controller keeps the previous controller's epoch.",
           [](Rules& rules) {
             rules.next_controller_epoch = [](ControllerEpoch stored) { return stored == 0 ? 1 : stored; };
           }},
    Defect{"controller-writes-unguarded", Modes::zookeeper,
           "A controller writes without asking whether it still is the controller.", before_kafka_6082},
    Defect{
        "takes-older-controller-epoch", Modes::zookeeper, "A broker obeys a controller with a stale epoch.",
        [](Rules& rules) { rules.accepts_controller_epoch = [](ControllerEpoch, ControllerEpoch) { return true; }; }},
    Defect{"takes-older-broker-epoch", Modes::zookeeper,
           "A broker accepts requests that were meant for its previous incarnation.",
           [](Rules& rules) { rules.accepts_broker_epoch = [](BrokerEpoch, BrokerEpoch) { return true; }; }},
    Defect{"no-broker-epochs", Modes::zookeeper,
           "Requests do not distinguish a restarted broker from its earlier incarnation.", before_kip_380},
    Defect{"session-ends-with-connection", Modes::zookeeper,
           "ZooKeeper ends a session when its connection breaks instead of waiting for the time-out.",
           [](Rules& rules) { rules.session_outlives_connection = false; }},
    Defect{"ephemerals-outlive-session", Modes::zookeeper,
           "ZooKeeper keeps the ephemeral znodes of a session that has expired.",
           [](Rules& rules) { rules.expiry_deletes_ephemerals = false; }},
    Defect{
        "election-keeps-leader-epoch", Modes::zookeeper, "An election gives the new leader the old leader's epoch.",
        [](Rules& rules) { rules.epoch_after_election = [](LeaderEpoch stored, ControllerEpoch) { return stored; }; }},
    Defect{"leader-epoch-from-controller-epoch", Modes::zookeeper,
           "An election uses the controller epoch as the leader epoch.",
           [](Rules& rules) {
             rules.epoch_after_election = [](LeaderEpoch, ControllerEpoch epoch) { return LeaderEpoch{epoch}; };
           }},
    Defect{"no-epoch-bump-on-removal", Modes::zookeeper,
           "The controller takes a dead follower out of the ISR without a new leader epoch.",
           [](Rules& rules) { rules.epoch_after_isr_removal = [](LeaderEpoch epoch) { return epoch; }; }},
    Defect{"one-step-failover", Modes::zookeeper,
           "A new controller elects leaders before it takes dead replicas out of the ISRs.",
           [](Rules& rules) { rules.failover_removes_dead_replicas_first = false; }},
    Defect{"election-outside-isr", Modes::zookeeper, "Any live replica may lead, though unclean election is off.",
           [](Rules& rules) { rules.elect_offline = elect_any_live_replica; }},
    Defect{"elected-leader-not-in-isr", Modes::zookeeper,
           "The preferred leader is elected whether it is in the ISR or not.",
           [](Rules& rules) { rules.elect_preferred = elect_preferred_if_live; }},
    Defect{"last-isr-member-removed", Modes::zookeeper,
           "The controller takes the last member out of an ISR when it dies.",
           [](Rules& rules) { rules.last_isr_member_stays = false; }},
    Defect{"new-partition-isr-all-live", Modes::zookeeper,
           "The first ISR of a partition is every live broker, assigned or not.",
           [](Rules& rules) { rules.first_isr = first_isr_of_all_live; }},
    Defect{
        "reassignment-completes-at-once", Modes::zookeeper,
        "A reassignment is completed without waiting for its new replicas to be in the ISR.",
        [](Rules& rules) { rules.is_reassignment_complete = [](const Replicas&, const Replicas&) { return true; }; }},
    Defect{"removed-replicas-stay-in-isr", Modes::zookeeper,
           "A reassignment deletes replicas and does not take them out of the ISR.",
           [](Rules& rules) { rules.removed_replicas_leave_isr_first = false; }},
    // Any state with a smaller leader epoch has a smaller partition epoch as well: both comparisons go.
    Defect{"obeys-old-stop-replica", Modes::zookeeper, "A broker obeys a StopReplica request of an older leader epoch.",
           [](Rules& rules) { rules.stop_replica_checks_epoch = false; }},
    Defect{"takes-older-leader-epoch", Modes::both, "A broker acts on a LeaderAndIsr with a stale leader epoch.",
           [](Rules& rules) {
             rules.is_new_leader_epoch = [](LeaderEpoch requested, LeaderEpoch local) { return requested != local; };
             rules.skips_older_partition_epoch = false;
           }},
};

}  // namespace

std::span<const Defect> control_defects() { return kControlDefects; }

}  // namespace model
