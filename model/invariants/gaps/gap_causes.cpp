#include "model/invariants/gaps/gap_causes.h"

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include "model/invariants/gaps/gap_history.h"
#include "model/invariants/gaps/old_releases.h"
#include "model/invariants/gaps/recovery.h"
#include "model/invariants/history/machine_losses.h"
#include "model/invariants/view.h"
#include "model/rules/gaps.h"

namespace model {
namespace {

// --- gaps that nodes report -----------------------------------------------------------------------

// Only another leader can have made the followers truncate.
bool has_other_led_since(const View& view, PartitionId p, NodeId broker) {
  const std::vector<NodeId>& leaders = history_of(view, p).leader_of_epoch;
  const LeaderEpoch last = std::min(leader_at(view, p, broker)->leader_epoch, static_cast<LeaderEpoch>(leaders.size()));
  for (LeaderEpoch epoch = history_of(view, p, broker).highest_epoch + 1; epoch < last; ++epoch) {
    const NodeId other = leaders[static_cast<std::size_t>(epoch)];
    if (other != kNoNode && other != broker) return true;
  }
  return false;
}

// The write has succeeded, and then the session has ended or the controller has written.
bool is_proposal_stored(const View& view, PartitionId p, NodeId leader) {
  const IsrChange& proposed = history_of(view, p, leader).proposed;
  const bool is_overwritten = history_of(view, p).stored_epoch > proposed.changes + 1;
  return proposed.stored && (is_overwritten || !view.history.brokers[static_cast<std::size_t>(leader)].is_registered);
}

// The leader has asked for a larger ISR between the answer to its last change and the metadata of that change.
bool was_ahead_of_metadata(const View& view, PartitionId p, NodeId leader) {
  const ReplicaHistory& replica = history_of(view, p, leader);
  return !replica.proposed.joining.empty() && replica.proposed.changes == replica.learned_once;
}

bool has_unassigned_eligible(const View& view, PartitionId p, NodeId /*controller*/) {
  const PartitionHistory& past = history_of(view, p);
  return !without(past.eligible_leader_replicas, target_of(past.assignment)).empty();
}

bool has_given_up_batch(const View& view, PartitionId p, NodeId producer) {
  return std::ranges::count(history_of(view, p).failed_producers, producer) > 0;
}

// A reassignment may remove a member of the ISR only if it had added that member, or if its target has been in sync.
bool may_remove_leader(const View& view, PartitionId p, NodeId /*controller*/) {
  const PartitionHistory& past = history_of(view, p);
  return has_any(past.stored.isr, [&](NodeId member) {
    return past.assignment.adding.contains(member) || past.removed.contains(member);
  });
}

bool knows_only_dead_brokers(const View& view, PartitionId /*unused*/, NodeId client) {
  return !knows_running_broker(view, client);
}

// The broker's disk has no metadata after its snapshot, and the controller still counts on the replica.
bool is_needed_beyond_snapshot(const View& view, PartitionId p, NodeId broker) {
  const PartitionHistory& past = history_of(view, p);
  const MetadataLog& log = raft_disk_at(view, broker)->log;
  const Snapshot* snapshot = latest_snapshot(log);
  return snapshot != nullptr && snapshot->id.offset == log.end() && log.end() < view.history.quorum.image.offset &&
         (past.stored.isr.contains(broker) || past.eligible_leader_replicas.contains(broker));
}

// A request that its controller still waits for is not late, whatever it contains.
bool is_outdated_by_late_request(const View& view, PartitionId /*unused*/, NodeId broker) {
  const NodeId controller = broker_at(view, broker).memory.cached_controller;
  const auto awaits_it = [&](const Sender& sender) {
    return sender.broker == broker && sender.in_flight &&
           std::holds_alternative<UpdateMetadataRequest>(sender.queue.front());
  };
  return !has_any(broker_at(view, controller).memory.controller.senders, awaits_it) &&
         !has_current_metadata(view, broker);
}

// A controller that fails to load its predecessor's state gets the same answer.
bool has_own_state(const View& view, PartitionId p, NodeId controller) {
  return history_of(view, p).stored.controller_epoch ==
         view.history.brokers[static_cast<std::size_t>(controller)].elected;
}

// The part of a gap's precondition that the judge confirms from its own history. A gap that loses records must have
// one, or else a new wrong path into the reporting function would pass for Kafka's bug.
struct RemotePrecondition {
  GapId gap{};
  bool (*holds)(const View&, PartitionId, NodeId teller) = nullptr;
};
constexpr std::array kRemotePreconditions{
    RemotePrecondition{GapId::skipped_epoch, has_other_led_since},
    RemotePrecondition{GapId::lost_isr_write, is_proposal_stored},
    RemotePrecondition{GapId::given_up_leader, may_remove_leader},
    RemotePrecondition{GapId::no_rebootstrap, knows_only_dead_brokers},
    RemotePrecondition{GapId::same_leader, has_diverged},
    RemotePrecondition{GapId::diverged_fetch, counts_diverged_follower},
    RemotePrecondition{GapId::forgotten_isr_change, was_ahead_of_metadata},
    RemotePrecondition{GapId::eligible_replicas, has_unassigned_eligible},
    RemotePrecondition{GapId::reused_sequence, has_given_up_batch},
    RemotePrecondition{GapId::restarted_sequence, has_given_up_batch},
    RemotePrecondition{GapId::unknown_creation, has_own_state},
    RemotePrecondition{GapId::late_metadata, is_outdated_by_late_request},
    RemotePrecondition{GapId::old_snapshot, is_needed_beyond_snapshot},
    RemotePrecondition{GapId::stale_isr_version, is_proposal_stored},
};

// --- elections ------------------------------------------------------------------------------------

bool could_intact_member_lead(const View& view, PartitionId p) {
  return has_any(history_of(view, p).before.isr, [&](NodeId member) {
    return !misses_what_it_lost(view, p, member) &&
           view.history.brokers[static_cast<std::size_t>(member)].is_registered &&
           broker_at(view, member).memory.phase != BrokerPhase::stopping;  // no election chooses it
  });
}

GapId gap_of_election(const View& view, PartitionId p, ElectionGround ground) {
  const PartitionState& stored = history_of(view, p).stored;
  const ReplicaHistory& replica = history_of(view, p, stored.leader);
  if (ground == ElectionGround::unclean) return GapId::unclean_election;
  if (ground == ElectionGround::last_known_leader)
    return history_of(view, p).passed_over.empty() ? GapId::last_known_leader : GapId::unregistered_replica;
  if (!misses_what_it_lost(view, p, stored.leader)) return GapId::none;
  if (ground == ElectionGround::eligible) return replica.registered_since ? GapId::none : GapId::eligible_but_dead;
  if (ground != ElectionGround::in_sync || has_eligible_leader_replicas(view)) return GapId::none;
  const bool had_no_choice = is_loss_unnoticed(replica, stored.controller_epoch) || !could_intact_member_lead(view, p);
  return had_no_choice ? GapId::power_loss : GapId::none;
}

// --- other facts ----------------------------------------------------------------------------------

bool has_deposed_controller(const View& view) {
  for (std::size_t id = 1; id <= view.config.brokers.size(); ++id) {
    const Controller& controller = broker_at(view, node_id(id)).memory.controller;
    if (is_active(controller, node_id(id)) && controller.epoch < view.history.controller_epoch) return true;
  }
  return false;
}

// A request is late if its controller no longer waits for the answer, or waits for the answer to a newer request.
bool has_late_metadata(const View& view, NodeId broker, const ControlRequestApplied& told) {
  const auto& senders = broker_at(view, told.controller).memory.controller.senders;
  const auto sender = std::find_if(senders.begin(), senders.end(), [&](const Sender& s) { return s.broker == broker; });
  if (sender == senders.end() || !sender->in_flight) return !knows_live_brokers(view, broker);
  const auto* awaited = std::get_if<UpdateMetadataRequest>(&sender->queue.front());
  return awaited != nullptr && !(awaited->live_brokers == broker_at(view, broker).memory.cached_live) &&
         !knows_live_brokers(view, broker);
}

void open_gaps_of_config(History& history, const View& view, NodeId broker, const TopicConfigApplied& told) {
  for (std::size_t i = 0; i < view.config.topics[index(told.topic)].assignment.size(); ++i) {
    const PartitionId p = view.config.partition_of(told.topic, static_cast<std::int32_t>(i));
    const Partition* leader = leader_at(view, p, broker);
    if (leader == nullptr || leader->high_watermark == log_at(view, p, broker).end()) continue;
    const auto members = static_cast<std::int32_t>(leader->isr.size());
    if (told.min_insync_replicas <= members && members < history_of(view, p, broker).min_insync_replicas)
      open_gap(history, view, gap_of(GapId::high_watermark_rests, p));
  }
}

bool has_led_with_other_disk(const View& view, NodeId member) {
  return raft_disk_at(view, member)->directory > 1 &&
         std::ranges::count(view.history.quorum.leader_of_epoch, member) > 0;
}

// The member voted for itself, and has records of the voter that won that epoch.
bool has_followed_winner(const View& view, NodeId member) {
  const RaftDisk& disk = *raft_disk_at(view, member);
  const std::vector<NodeId>& leaders = view.history.quorum.leader_of_epoch;
  const auto epoch = static_cast<std::size_t>(disk.election.epoch);
  return disk.processes > 1 && disk.election.voted.node == member &&
         last_fetched_epoch(disk.log) == disk.election.epoch && epoch < leaders.size() && leaders[epoch] != member;
}

}  // namespace

void note_reported_gap(History& history, const View& view, NodeId teller, const GapOpened& gap) {
  const std::span rows(kRemotePreconditions);
  const auto row = std::ranges::find(rows, gap.gap, &RemotePrecondition::gap);
  ENSURE(row != rows.end() || row_of(gap.gap).reason == LossReason::none);
  if (row != rows.end() && !row->holds(view, gap.partition, teller)) {
    // The facts of a step come after its gaps, so the failure may still be told.
    if (gap.gap == GapId::reused_sequence) history.partitions[index(gap.partition)].reusing_producers.push_back(teller);
    return;
  }
  const bool is_about_teller = row_of(gap.gap).scope == GapScope::node && gap.broker == kNoNode;
  open_reported_gap(history, view, is_about_teller ? gap_of(gap.gap, teller) : gap);
}

void open_gaps_of_election(History& history, const View& view, PartitionId p, ElectionGround ground) {
  if (const GapId gap = gap_of_election(view, p, ground); gap != GapId::none) open_gap(history, view, gap_of(gap, p));
  const PartitionHistory& past = history_of(view, p);
  const ReplicaAssignment& assignment = past.assignment;
  const bool begins_isr = ground != ElectionGround::in_sync && !assignment.removing.contains(past.stored.leader);
  if (begins_isr && is_being_reassigned(assignment)) open_gap(history, view, gap_of(GapId::reassignment_unclean, p));
}

void open_gaps_of_leader(History& history, const View& view, NodeId broker, const BecameLeader& told) {
  const PartitionId p = told.partition;
  const ReplicaHistory& replica = history_of(view, p, broker);
  const bool is_deposed = told.leader_epoch < history_of(view, p).stored.leader_epoch;
  if (replica.deleted && is_deposed) open_gap(history, view, gap_of(GapId::revived_replica, p));
  const bool is_told_old_isr =
      replica.highest_epoch == kNoEpoch && replica.proposed.stored && told.partition_epoch <= replica.proposed.changes;
  if (is_told_old_isr) open_gap(history, view, gap_of(GapId::cached_isr, p));
  if (!misses_what_it_lost(view, p, broker)) return;
  const bool is_unnoticed = is_loss_unnoticed(replica, history.controller_epoch) ||
                            find_open_gap(history, gap_of(GapId::elected_off_disk, p)) != nullptr;
  if (is_unnoticed && current_leader(view, p) == broker) open_gap(history, view, gap_of(GapId::power_loss, p));
  // Before KIP-380 a new process also obeys a request that was meant for the previous process.
  const bool is_misled = is_deposed && !view.config.is_kraft() && has_gap(view.rules, GapId::unseen_restart);
  if (is_misled || (is_unnoticed && told.leader_epoch <= replica.lost_in_epoch))
    open_gap(history, view, gap_of(GapId::reused_epoch, p));
}

void open_gaps_of_commit(History& history, const View& view, PartitionId p, NodeId broker) {
  const PartitionHistory& past = history_of(view, p);
  const Partition* leader = leader_at(view, p, broker);
  if (leader == nullptr) return;
  if (!view.config.is_kraft()) {
    if (past.removed.empty() || without(past.stored.isr, leader->replicas).empty()) return;
    const bool knows_only_target = has_any(past.removed, [&](NodeId old) { return !leader->replicas.contains(old); });
    if (knows_only_target) open_gap(history, view, gap_of(GapId::reassignment, p));
    return;
  }
  if (std::cmp_greater_equal(leader->isr.size(), past.min_insync_replicas) || !has_eligible_leader_replicas(view))
    return;
  if (published_min_insync_replicas(view, p, broker) < past.min_insync_replicas) {
    open_gap(history, view, gap_of(GapId::raised_min_isr, p));
  }
}

void open_gaps_of_assignment(History& history, const View& view, PartitionId p) {
  const PartitionHistory& past = history_of(view, p);
  if (without(past.given_up, past.stored.isr) != past.given_up)
    open_gap(history, view, gap_of(GapId::given_up_replica, p));
  // The controller has reported this too early, if the replica's removal was not committed yet.
  if (without(past.never_in_sync, past.eligible_leader_replicas) != past.never_in_sync &&
      find_open_gap(history, gap_of(GapId::removed_but_eligible, p)) != nullptr)
    open_gap(history, view, gap_of(GapId::eligible_replicas, p));
  if (view.config.is_kraft() || !has_gap(view.rules, GapId::zombie_reassignment)) return;
  const Replicas unassigned = without(without(past.stored.isr, past.assignment.replicas), past.given_up);
  if (!unassigned.empty() && has_deposed_controller(view))
    open_gap(history, view, gap_of(GapId::zombie_reassignment, p));
}

void open_gaps_of_isr(History& history, const View& view, PartitionId p) {
  const PartitionHistory& past = history_of(view, p);
  const NodeId id = current_leader(view, p);
  if (id == kNoNode || broker_at(view, id).memory.phase != BrokerPhase::stopping) return;
  const auto is_removed = [&](NodeId member) {
    return past.removed.contains(member) && leader_at(view, p, id)->replicas.contains(member);
  };
  if (has_any(without(past.stored.isr, past.before.isr), is_removed))
    open_gap(history, view, gap_of(GapId::removed_but_admitted, p));
}

void open_gaps_of_fact(History& history, const View& view, const Told& told) {
  if (const auto* request = std::get_if<ControlRequestApplied>(&told.fact)) {
    if (has_late_metadata(view, told.teller, *request))
      open_gap(history, view, gap_of(GapId::late_metadata, told.teller));
  } else if (const auto* given_up = std::get_if<RecordsFailed>(&told.fact)) {
    PartitionHistory& past = history.partitions[index(given_up->partition)];
    if (!has_given_up_batch(view, given_up->partition, told.teller)) past.failed_producers.push_back(told.teller);
    if (std::erase(past.reusing_producers, told.teller) > 0)
      open_reported_gap(history, view, gap_of(GapId::reused_sequence, given_up->partition));
  } else if (const auto* config = std::get_if<TopicConfigApplied>(&told.fact)) {
    open_gaps_of_config(history, view, told.teller, *config);
  } else if (const auto* failed = std::get_if<QuorumFailed>(&told.fact)) {
    if (failed->fault == QuorumFault::two_leaders && has_led_with_other_disk(view, told.teller))
      open_gap(history, view, gap_of(GapId::voter_disk, told.teller));
    if (failed->fault == QuorumFault::invalid_request && has_followed_winner(view, told.teller))
      open_gap(history, view, gap_of(GapId::restarted_loser, told.teller));
  }
}

}  // namespace model
