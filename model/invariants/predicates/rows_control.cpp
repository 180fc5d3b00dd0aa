// What is stored of a partition, the controller, epochs.
#include <algorithm>
#include <array>

#include "model/invariants/history/elections.h"
#include "model/invariants/predicates/rows.h"
#include "model/rules/rules.h"

namespace model {
namespace {

const BrokerHistory& broker_history(const View& view, NodeId id) {
  return view.history.brokers[static_cast<std::size_t>(id)];
}

std::string epoch_text(std::int64_t epoch) { return std::to_string(epoch); }

// --- the controller -------------------------------------------------------------------------------

bool controller_epoch_grows(const View& view, const Told& told, Breach& breach) {
  const auto& changed = std::get<ControllerEpochChanged>(told.fact);
  const ControllerEpoch before = view.history.controller_epoch;
  if (changed.epoch == before + 1 || (before == 0 && changed.epoch == 0)) return true;
  breach.broker = changed.broker;
  breach.what = "/controller_epoch went from " + epoch_text(before) + " to " + epoch_text(changed.epoch);
  return false;
}

bool controller_epoch_has_one_owner(const View& view, const Told& told, Breach& breach) {
  const auto& elected = std::get<ControllerElected>(told.fact);
  const auto epoch = static_cast<std::size_t>(elected.epoch);
  const auto& owners = view.history.controller_of_epoch;
  if (epoch >= owners.size() || owners[epoch] == kNoNode || owners[epoch] == elected.broker) return true;
  breach.broker = elected.broker;
  breach.what = name_of(view, elected.broker) + " is elected with controller epoch " + epoch_text(elected.epoch) +
                ", which " + name_of(view, owners[epoch]) + " has had";
  return false;
}

// A leader that writes its ISR itself names the epoch of the controller that made it leader. That epoch may have passed
// without harm: the version of the partition's znode guards the write.
bool is_leaders_own_write(const View& view, const PartitionStateChanged& changed) {
  const PartitionHistory& past = history_of(view, changed.partition);
  const PartitionState& state = changed.state;
  if (view.rules.isr_channel != IsrChannel::zookeeper || state.leader == kNoNode) return false;
  return state.leader == past.stored.leader && state.leader_epoch == past.stored.leader_epoch &&
         state.isr == past.replicas[static_cast<std::size_t>(state.leader)].last_asked_isr;
}

bool zombie_controller_writes_nothing(const View& view, const Told& told, Breach& breach) {
  const auto& changed = std::get<PartitionStateChanged>(told.fact);
  if (changed.state.controller_epoch >= view.history.controller_epoch || is_leaders_own_write(view, changed)) {
    return true;
  }
  breach = {kNoNode, true, changed.partition, {}};
  const auto epoch = static_cast<std::size_t>(std::max(0, changed.state.controller_epoch));
  if (epoch < view.history.controller_of_epoch.size()) breach.broker = view.history.controller_of_epoch[epoch];
  breach.what = "a write of controller epoch " + epoch_text(changed.state.controller_epoch) +
                " took effect although epoch " + epoch_text(view.history.controller_epoch) + " had begun";
  return false;
}

bool controller_requests_are_fenced(const View& view, const Told& told, Breach& breach) {
  const auto& applied = std::get<ControlRequestApplied>(told.fact);
  const ControllerEpoch highest = broker_history(view, told.teller).highest_controller_epoch;
  if (applied.controller_epoch >= highest) return true;
  breach.broker = told.teller;
  breach.what = name_of(view, told.teller) + " acts on a request with controller epoch " +
                epoch_text(applied.controller_epoch) + " from " + name_of(view, applied.controller) +
                " after a request with epoch " + epoch_text(highest);
  return false;
}

bool older_incarnations_are_fenced(const View& view, const Told& told, Breach& breach) {
  const auto& applied = std::get<ControlRequestApplied>(told.fact);
  const BrokerEpoch own = broker_at(view, told.teller).memory.broker_epoch;
  if (applied.broker_epoch >= own) return true;
  breach.broker = told.teller;
  breach.what = name_of(view, told.teller) + " acts on a request meant for its registration " +
                epoch_text(applied.broker_epoch) + "; it is registered as " + epoch_text(own);
  return false;
}

bool ephemerals_have_sessions(const View& view, Breach& breach) {
  const auto& server = std::get<ZooKeeper>(view.nodes.front());
  for (const Znode& node : server.disk.tree.nodes) {
    const SessionId owner = node.stat.ephemeral_owner;
    if (owner == 0) continue;
    const auto& sessions = server.disk.sessions;
    if (std::any_of(sessions.begin(), sessions.end(), [&](const ZkSession& open) { return open.id == owner; })) {
      continue;
    }
    const auto* registration = std::get_if<BrokerInfo>(&node.data);
    const auto* controller = std::get_if<ControllerInfo>(&node.data);
    if (registration != nullptr) breach.broker = registration->broker;
    if (controller != nullptr) breach.broker = controller->broker;
    breach.what = "ZooKeeper keeps " + std::string(controller != nullptr ? "/controller" : "the registration") +
                  " of " + name_of(view, breach.broker) + ", whose session has ended";
    return false;
  }
  return true;
}

// --- elections ------------------------------------------------------------------------------------

bool leader_epoch_has_one_leader(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  const auto owner_of = [&](LeaderEpoch epoch) {
    const auto at = static_cast<std::size_t>(epoch);
    return epoch >= 0 && at < past.leader_of_epoch.size() ? past.leader_of_epoch[at] : kNoNode;
  };
  const NodeId stored = past.stored.leader;
  if (stored != kNoNode && owner_of(past.stored.leader_epoch) != stored) {
    breach.broker = stored;
    breach.what = name_of(view, stored) + " is stored as leader of epoch " + epoch_text(past.stored.leader_epoch) +
                  ", which has been " + name_of(view, owner_of(past.stored.leader_epoch)) + "'s";
    return false;
  }
  // Every broker that has ever taken a role has a history.
  for (std::size_t id = past.replicas.next_used(1); id < past.replicas.size(); id = past.replicas.next_used(id + 1)) {
    const auto broker = node_id(id);
    const Partition* leader = leader_at(view, p, broker);
    if (leader == nullptr || owner_of(leader->leader_epoch) == broker) continue;
    breach.broker = broker;
    breach.what = name_of(view, broker) + " acts as leader of epoch " + epoch_text(leader->leader_epoch) +
                  ", which was stored for " + name_of(view, owner_of(leader->leader_epoch));
    return false;
  }
  return true;
}

bool stored_epochs_grow(const View& view, const Told& told, Breach& breach) {
  const auto& changed = std::get<PartitionStateChanged>(told.fact);
  const PartitionHistory& past = history_of(view, changed.partition);
  if (!past.created) return true;
  if (changed.state.leader_epoch >= past.stored.leader_epoch && changed.partition_epoch == past.stored_epoch + 1) {
    return true;
  }
  breach = {changed.state.leader, true, changed.partition, {}};
  breach.what = "stored leader epoch " + epoch_text(past.stored.leader_epoch) + " became " +
                epoch_text(changed.state.leader_epoch) + ", partition epoch " + epoch_text(past.stored_epoch) +
                " became " + epoch_text(changed.partition_epoch);
  return false;
}

bool leader_epochs_are_fenced(const View& view, const Told& told, Breach& breach) {
  const PartitionId p = *partition_of(told.fact);
  const auto* leads = std::get_if<BecameLeader>(&told.fact);
  const LeaderEpoch epoch = leads != nullptr ? leads->leader_epoch : std::get<BecameFollower>(told.fact).leader_epoch;
  const LeaderEpoch highest = history_of(view, p).replicas[static_cast<std::size_t>(told.teller)].highest_epoch;
  if (epoch >= highest) return true;
  breach = {told.teller, true, p, {}};
  breach.what = name_of(view, told.teller) + " takes a role in leader epoch " + epoch_text(epoch) +
                " after a role in epoch " + epoch_text(highest);
  return false;
}

bool election_is_clean(const View& view, const Told& told, Breach& breach) {
  const auto& changed = std::get<PartitionStateChanged>(told.fact);
  const PartitionState& state = changed.state;
  if (state.leader == kNoNode) return true;
  const ElectionGround ground = ground_of_election(view, told.teller, changed);
  if (ground == ElectionGround::in_sync || ground == ElectionGround::eligible) return true;
  breach = {state.leader, true, changed.partition, {}};
  if (ground == ElectionGround::none || ground == ElectionGround::too_early) {
    breach.what = name_of(view, state.leader) + " is elected in epoch " + epoch_text(state.leader_epoch) +
                  (ground == ElectionGround::none ? " from outside the ISR, and unclean election is off"
                                                  : " from outside the ISR, although another replica has all records");
    return false;
  }
  if (state.isr.size() == 1 && state.isr.front() == state.leader) return true;
  breach.what =
      name_of(view, state.leader) + " is elected from outside the ISR, and is not the only member of the new ISR";
  return false;
}

// --- the ISR --------------------------------------------------------------------------------------

bool leader_is_in_isr(const View& view, PartitionId p, Breach& breach) {
  const PartitionState& stored = history_of(view, p).stored;
  if (stored.leader == kNoNode || stored.isr.contains(stored.leader)) return true;
  breach.broker = stored.leader;
  breach.what = name_of(view, stored.leader) + " leads in epoch " + epoch_text(stored.leader_epoch) +
                ", and the stored ISR does not name it";
  return false;
}

bool isr_is_not_empty(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  if (!past.created || !past.stored.isr.empty()) return true;
  // With eligible leader replicas it may be empty: they, or the last known leader, have the records (KIP-966).
  if (!past.eligible_leader_replicas.empty() || !past.last_known_elr.empty()) return true;
  breach.what = "the stored ISR of leader epoch " + epoch_text(past.stored.leader_epoch) +
                " is empty, so no replica can ever be elected cleanly";
  return false;
}

bool isr_is_assigned(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  for (const NodeId member : past.stored.isr) {
    if (past.assignment.replicas.contains(member)) continue;
    breach.broker = member;
    breach.what = "the stored ISR names " + name_of(view, member) + ", which is not assigned to the partition";
    return false;
  }
  return true;
}

bool reassignment_has_waited(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  if (is_being_reassigned(past.assignment)) return true;
  for (const NodeId replica : past.never_in_sync) {
    if (!past.assignment.replicas.contains(replica)) continue;
    breach.broker = replica;
    breach.what = "the reassignment is complete, although its new replica on " + name_of(view, replica) +
                  " has never been in the ISR";
    return false;
  }
  return true;
}

// --- preconditions --------------------------------------------------------------------------------

bool is_after_the_first(const View& view, const Told&) { return view.history.controller_epoch >= 1; }
bool is_a_change(const View& view, const Told& told) {
  return history_of(view, std::get<PartitionStateChanged>(told.fact).partition).created;
}
bool changes_leader_epoch(const View& view, const Told& told) {
  const auto& changed = std::get<PartitionStateChanged>(told.fact);
  const PartitionHistory& past = history_of(view, changed.partition);
  return past.created && changed.state.leader != kNoNode && changed.state.leader_epoch > past.stored.leader_epoch;
}
// A broker that was controller has not noticed yet that another one is.
bool has_zombie_controller(const View& view, const Told&) {
  for (std::size_t id = 1; id <= view.config.brokers.size(); ++id) {
    const auto broker = node_id(id);
    const Controller& controller = broker_at(view, broker).memory.controller;
    if (broker_at(view, broker).memory.phase != BrokerPhase::down && is_active(controller, broker) &&
        controller.epoch < view.history.controller_epoch) {
      return true;
    }
  }
  return false;
}
bool comes_from_a_newer_controller(const View& view, const Told& told) {
  const ControllerEpoch highest = broker_history(view, told.teller).highest_controller_epoch;
  return highest > 0 && std::get<ControlRequestApplied>(told.fact).controller_epoch > highest;
}
bool has_registered_before(const View& view, const Told& told) {
  return broker_history(view, told.teller).registrations > 1;
}
bool has_acted_before(const View& view, const Told& told) {
  const PartitionHistory& past = history_of(view, *partition_of(told.fact));
  return past.replicas[static_cast<std::size_t>(told.teller)].highest_epoch != kNoEpoch;
}
bool owned_ephemerals(const View&, const Told& told) {
  return !std::get<ZkSessionClosed>(told.fact).ephemerals.empty();
}
bool loses_a_member(const View& view, const Told& told) {
  const auto& changed = std::get<PartitionStateChanged>(told.fact);
  return changed.state.isr.size() < history_of(view, changed.partition).stored.isr.size();
}
bool gains_a_member(const View& view, const Told& told) {
  const auto& changed = std::get<PartitionStateChanged>(told.fact);
  const PartitionHistory& past = history_of(view, changed.partition);
  return past.created && changed.state.isr.size() > past.stored.isr.size();
}

bool ends_reassignment(const View& view, const Told& told) {
  const auto& changed = std::get<AssignmentChanged>(told.fact);
  return changed.adding.empty() && !history_of(view, changed.partition).assignment.adding.empty();
}

const std::array kControlRows{
    Invariant{
        .name = "controller-epoch-grows",
        .statement = "Every controller election raises /controller_epoch by one.",
        .precondition = "another controller is elected",
        .modes = Modes::zookeeper,
        .facts = facts_of<ControllerEpochChanged>(),
        .exposed_by = facts_of<ControllerEpochChanged>(),
        .occurs = is_after_the_first,
        .allows = controller_epoch_grows,
        .broken_by = "controller-epoch-skips",
        .is_absolute = true,
    },
    Invariant{
        .name = "one-controller-per-epoch",
        .statement = "No two brokers are elected controller with the same controller epoch.",
        .precondition = "another controller is elected",
        .modes = Modes::zookeeper,
        .facts = facts_of<ControllerElected>(),
        .exposed_by = facts_of<ControllerElected>(),
        .occurs = is_after_the_first,
        .allows = controller_epoch_has_one_owner,
        .broken_by = "controller-epoch-reused",
        .is_absolute = true,
    },
    Invariant{
        .name = "zombie-controller-writes-nothing",
        .statement = "Once a controller epoch has begun, no write of an older controller takes effect.",
        .precondition = "a partition's state is written while a deposed controller still acts",
        .facts = facts_of<PartitionStateChanged>(),
        .exposed_by = facts_of<PartitionStateChanged>(),
        .occurs = has_zombie_controller,
        .allows = zombie_controller_writes_nothing,
        .broken_by = "controller-writes-unguarded",
        .is_absolute = true,
    },
    Invariant{
        .name = "controller-requests-fenced",
        .statement = "No broker acts on a request whose controller epoch is older than one it has seen.",
        .precondition = "a broker hears from a newer controller",
        .modes = Modes::zookeeper,
        .facts = facts_of<ControlRequestApplied>(),
        .exposed_by = facts_of<ControlRequestApplied>(),
        .occurs = comes_from_a_newer_controller,
        .allows = controller_requests_are_fenced,
        .broken_by = "takes-older-controller-epoch",
        .is_absolute = true,
    },
    Invariant{
        .name = "older-incarnations-fenced",
        .statement = "No broker acts on a request that was meant for its previous registration.",
        .precondition = "a broker that has registered again hears from the controller",
        .modes = Modes::zookeeper,
        .facts = facts_of<ControlRequestApplied>(),
        .exposed_by = facts_of<ControlRequestApplied>(),
        .occurs = has_registered_before,
        .allows = older_incarnations_are_fenced,
        .broken_by = "takes-older-broker-epoch",
        .is_absolute = true,
    },
    Invariant{
        .name = "ephemerals-end-with-session",
        .statement =
            "Every ephemeral znode belongs to an open session, so no dead broker stays registered or controller.",
        .precondition = "a session that owned ephemeral znodes ends",
        .modes = Modes::zookeeper,
        .facts = facts_of<ZkSessionClosed, BrokerRegistered, ControllerElected>(),
        .exposed_by = facts_of<ZkSessionClosed>(),
        .occurs = owned_ephemerals,
        .holds_everywhere = ephemerals_have_sessions,
        .broken_by = "ephemerals-outlive-session",
        .is_absolute = true,
    },
    Invariant{
        .name = "one-leader-per-epoch",
        .statement = "Each leader epoch of a partition has one leader, and only the stored leader acts as leader.",
        .precondition = "a leader is elected in a new epoch",
        .facts = facts_of<PartitionStateChanged, BecameLeader>(),
        .exposed_by = facts_of<PartitionStateChanged>(),
        .occurs = changes_leader_epoch,
        .holds = leader_epoch_has_one_leader,
        .broken_by = "election-keeps-leader-epoch",
        .is_absolute = true,
    },
    Invariant{
        .name = "stored-epochs-grow",
        .statement =
            "A partition's stored leader epoch never decreases, and each change raises its partition epoch by one.",
        .precondition = "a partition's state changes",
        .facts = facts_of<PartitionStateChanged>(),
        .exposed_by = facts_of<PartitionStateChanged>(),
        .occurs = is_a_change,
        .allows = stored_epochs_grow,
        .broken_by = "leader-epoch-from-controller-epoch",
        .is_absolute = true,
    },
    Invariant{
        .name = "leader-epochs-fenced",
        .statement = "No broker takes a role in a leader epoch older than one it has acted in.",
        .precondition = "a broker takes another role",
        .facts = facts_of<BecameLeader, BecameFollower>(),
        .exposed_by = facts_of<BecameLeader, BecameFollower>(),
        .occurs = has_acted_before,
        .allows = leader_epochs_are_fenced,
        .broken_by = "takes-older-leader-epoch",
        .is_absolute = true,
    },
    Invariant{
        .name = "clean-election",
        .statement = "A leader comes from the ISR or is eligible. Otherwise no such replica can lead, unclean election "
                     "is on or the leader is the last known leader, and the new ISR has only the leader.",
        .precondition = "a leader is elected in a new epoch",
        .facts = facts_of<PartitionStateChanged>(),
        .exposed_by = facts_of<PartitionStateChanged>(),
        .occurs = changes_leader_epoch,
        .allows = election_is_clean,
        .broken_by = "election-outside-isr",
        .relies_on = {Property::election},
    },
    Invariant{
        .name = "leader-in-isr",
        .statement = "The stored leader of a partition is a member of its stored ISR.",
        .precondition = "a leader is elected in a new epoch",
        .facts = facts_of<PartitionStateChanged>(),
        .exposed_by = facts_of<PartitionStateChanged>(),
        .occurs = changes_leader_epoch,
        .holds = leader_is_in_isr,
        .broken_by = "elected-leader-not-in-isr",
        .relies_on = {Property::election},
    },
    Invariant{
        .name = "isr-never-empty",
        .statement = "The stored ISR of a partition always has a member.",
        .precondition = "an ISR loses a member",
        .facts = facts_of<PartitionStateChanged, ElrChanged>(),
        .exposed_by = facts_of<PartitionStateChanged>(),
        .occurs = loses_a_member,
        .holds = isr_is_not_empty,
        .broken_by = "last-isr-member-removed",
        .relies_on = {Property::last_candidate},
    },
    Invariant{
        .name = "isr-assigned",
        .statement = "Every member of the stored ISR is assigned to the partition.",
        .precondition = "an ISR gains a member",
        .facts = facts_of<PartitionStateChanged, AssignmentChanged>(),
        .exposed_by = facts_of<PartitionStateChanged>(),
        .occurs = gains_a_member,
        .holds = isr_is_assigned,
        .broken_by = "new-partition-isr-all-live",
        .relies_on = {Property::assignment},
    },
    Invariant{
        .name = "reassignment-waits",
        .statement = "A reassignment is complete only after each replica that it adds has been in the ISR.",
        .precondition = "a reassignment that adds a replica ends",
        .facts = facts_of<AssignmentChanged>(),
        .exposed_by = facts_of<AssignmentChanged>(),
        .occurs = ends_reassignment,
        .holds = reassignment_has_waited,
        .broken_by = "reassignment-completes-at-once",
    },
};

}  // namespace

std::span<const Invariant> control_rows() { return kControlRows; }

}  // namespace model
