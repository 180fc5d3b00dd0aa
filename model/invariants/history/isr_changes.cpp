#include "model/invariants/history/isr_changes.h"

#include <utility>

#include "model/invariants/gaps/gap_history.h"
#include "model/invariants/history/machine_losses.h"
#include "model/invariants/view.h"

namespace model {
namespace {

// In KRaft mode a change that completes a reassignment is stored without the replicas that this one removes
// (PartitionChangeBuilder.completeReassignmentIfNeeded).
bool is_carried_out_by(const IsrChange& change, const PartitionHistory& past, const PartitionStateChanged& told) {
  if (change.changes < 0 || told.partition_epoch != change.changes + 1) return false;
  if (told.state.isr == change.isr) return true;
  const Replicas removed = without(change.isr, past.assignment.replicas);
  return !change.joining.empty() && without(change.joining, told.state.isr).empty() &&
         told.state.isr == without(change.isr, removed);
}

// A leader admits a replica because it has seen the replica hold what is committed. It cannot see what the machine lost
// after that fetch.
void note_admitted(History& history, const View& view, PartitionId p, NodeId member) {
  PartitionHistory& past = history.partitions[index(p)];
  ReplicaHistory& replica = replica_of(past, member);
  const ReplicaHistory* leader = past.before.leader == kNoNode ? nullptr : &replica_of(past, past.before.leader);
  const bool was_seen = leader == nullptr || !(leader->proposed.bereft.contains(member) ||
                                               (!leader->proposed.stored && leader->abandoned.bereft.contains(member)));
  if (replica.registered_since && was_seen) replica.lost_end = 0;
  // Before KIP-497 a leader also admits a broker that is not registered. No controller sees that one go again.
  if (replica.lost_end == 0) replica.noticed_under = 0;
  if (!was_seen) open_gap(history, view, gap_of(GapId::admitted_after_loss, p));
}

// After these errors a leader asks for no other change, and keeps this one pending
// (Partition.handleAlterPartitionError).
bool leaves_pending(ErrorCode error) {
  return error == ErrorCode::unknown_topic_or_partition || error == ErrorCode::fenced_leader_epoch ||
         error == ErrorCode::invalid_update_version || error == ErrorCode::invalid_request ||
         error == ErrorCode::new_leader_elected;
}

}  // namespace

void note_isr_proposed(PartitionHistory& past, const View& view, PartitionId p, NodeId leader, const Replicas& isr,
                       const Replicas& to) {
  ReplicaHistory& replica = replica_of(past, leader);
  const Partition* partition = leader_at(view, p, leader);
  replica.last_asked_isr = to;
  replica.proposed = {
      partition != nullptr ? partition->partition_epoch : past.stored_epoch, to, without(to, isr), {}, false};
  // The fetch that earned the proposal was on its way when the machine lost its records.
  for (const NodeId member : replica.proposed.joining) {
    if (replica_of(past, member).lost_end > 0 && is_last_fetch_from_before_loss(view, p, leader, member))
      replica.proposed.bereft.push_back(member);
  }
}

void note_isr_stored(History& history, const View& view, const PartitionStateChanged& told) {
  PartitionHistory& past = history.partitions[index(told.partition)];
  if (!past.created) return;
  if (const NodeId id = past.before.leader; id != kNoNode) {
    ReplicaHistory& leader = replica_of(past, id);
    if (is_carried_out_by(leader.proposed, past, told)) {
      leader.proposed.stored = true;
    } else if (is_carried_out_by(leader.abandoned, past, told) && !leader.abandoned.joining.empty()) {
      open_gap(history, view, gap_of(GapId::forgotten_isr_change, told.partition));
    }
  }
  for (const NodeId member : without(past.stored.isr, past.before.isr)) {
    if (member != past.stored.leader) note_admitted(history, view, told.partition, member);
  }
}

void note_isr_learned(History& history, NodeId leader, const IsrCommitted& told) {
  ReplicaHistory& replica = replica_of(history.partitions[index(told.partition)], leader);
  const bool has_forgotten = told.partition_epoch == replica.proposed.changes &&
                             find_open_gap(history, gap_of(GapId::forgotten_isr_change, told.partition)) != nullptr;
  if (has_forgotten) abandon_isr_change(replica);
  replica.learned_once = replica.learned_once == told.partition_epoch ? -1 : told.partition_epoch;
}

void note_isr_refused(History& history, const View& view, NodeId leader, const IsrChangeRefused& told) {
  const PartitionId p = told.partition;
  PartitionHistory& past = history.partitions[index(p)];
  ReplicaHistory& replica = replica_of(past, leader);
  // A deposed controller may not know a topic that its successor has created.
  const bool is_from_deposed = broker_at(view, leader).memory.alter_partition.controller != history.controller;
  if (told.error == ErrorCode::unknown_topic_or_partition && is_from_deposed)
    open_gap(history, view, gap_of(GapId::pending_isr_change, p));
  if (view.config.is_kraft()) {
    // An earlier copy of the request can arrive when the replica is eligible again.
    if (told.error != ErrorCode::ineligible_replica) return;
    if (replica.proposed.stored) open_gap(history, view, gap_of(GapId::forgotten_isr_change, p));
    return abandon_isr_change(replica);
  }
  // Only a leader that does not know the stored state can be refused like that. A deposed leader gets a new epoch.
  if (!leaves_pending(told.error) || current_leader(view, p) != leader) return;
  // A controller that knows the stored ISR confirms a repeated request for it.
  const bool is_confirmable =
      replica.proposed.stored && find_open_gap(history, gap_of(GapId::unknown_isr_change, p)) == nullptr;
  if (!is_confirmable && leader_at(view, p, leader)->partition_epoch < past.stored_epoch)
    open_gap(history, view, gap_of(GapId::pending_isr_change, p));
}

void abandon_isr_change(ReplicaHistory& leader) {
  IsrChange last = std::exchange(leader.proposed, {});
  if (last.changes >= 0 && !last.stored) leader.abandoned = std::move(last);
}

}  // namespace model
