#include "model/invariants/isr_changes.h"

#include <algorithm>
#include <utility>

#include "model/invariants/excuses.h"
#include "model/invariants/view.h"
#include "model/rules/rules.h"

namespace model {
namespace {

ReplicaHistory& replica_of(PartitionHistory& past, NodeId id) { return past.replicas[static_cast<std::size_t>(id)]; }

// In KRaft mode a change that completes a reassignment is stored without the replicas that this one removes
// (PartitionChangeBuilder.completeReassignmentIfNeeded).
bool is_carried_out_by(const IsrChange& change, const PartitionHistory& past, const PartitionStateChanged& told) {
  if (change.changes < 0 || told.partition_epoch != change.changes + 1) return false;
  if (told.state.isr == change.isr) return true;
  const Replicas removed = without(change.isr, past.assignment.replicas);
  return !change.joining.empty() && without(change.joining, told.state.isr).empty() &&
         told.state.isr == without(change.isr, removed);
}

void take_for_void(PartitionHistory& past, const View& view, NodeId leader, const IsrChange& carried_out) {
  replica_of(past, leader).unaware_of = carried_out.joining;
  const LossReason why = view.config.is_kraft() ? LossReason::forgotten_isr_change : LossReason::lost_isr_write;
  for (const NodeId member : carried_out.joining) leave_behind(past, leader, member, why);
}

// After these errors a leader asks for no other change, and keeps this one pending
// (Partition.handleAlterPartitionError).
bool leaves_pending(ErrorCode error) {
  return error == ErrorCode::unknown_topic_or_partition || error == ErrorCode::fenced_leader_epoch ||
         error == ErrorCode::invalid_update_version || error == ErrorCode::invalid_request ||
         error == ErrorCode::new_leader_elected;
}

// With ZooKeeper a leader does not learn within its epoch what it has missed. In KRaft mode the metadata log tells it.
bool stays_pending(const PartitionHistory& past, const View& view, NodeId broker, const IsrChangeRefused& told) {
  if (view.config.is_kraft() || !leaves_pending(told.error)) return false;
  const Partition* leader = leader_at(view, told.partition, broker);
  const bool is_behind = leader != nullptr && leader->partition_epoch < past.stored_epoch;
  return is_behind || told.error == ErrorCode::unknown_topic_or_partition;
}

// The controller writes `told` over a change of the ISR that it has written itself and takes for failed: it lost its
// connection to ZooKeeper, and its second try met the first (KafkaZkClient.retryRequestsUntilConnected).
bool overwrites_unknown_change(const PartitionHistory& past, const View& view, const PartitionStateChanged& told) {
  const NodeId id = view.history.controller;
  if (view.config.is_kraft() || view.rules.isr_channel == IsrChannel::zookeeper || id == kNoNode) return false;
  const auto& known = broker_at(view, id).memory.controller.partitions;
  if (index(told.partition) >= known.size()) return false;
  const PartitionInfo& info = known[index(told.partition)];
  return info.has_state && info.partition_epoch + 1 < told.partition_epoch &&
         info.state.leader_epoch == past.before.leader_epoch;
}

}  // namespace

void note_isr_proposed(PartitionHistory& past, const View& view, PartitionId p, NodeId leader, const Replicas& isr,
                       const Replicas& to) {
  ReplicaHistory& replica = replica_of(past, leader);
  const Partition* partition = leader_at(view, p, leader);
  replica.stuck_pending = false;
  replica.last_asked_isr = to;
  replica.proposed = {
      partition != nullptr ? partition->partition_epoch : past.stored_epoch, to, without(to, isr), {}, false};
  // The fetch that earned the proposal was on its way when the machine lost its records.
  for (const NodeId member : replica.proposed.joining) {
    if (misses_it_unnoticed(view, p, member) && broker_at(view, member).memory.phase == BrokerPhase::down)
      replica.proposed.bereft.push_back(member);
  }
}

void note_isr_stored(PartitionHistory& past, const View& view, const PartitionStateChanged& told) {
  if (past.before.leader == kNoNode) return;
  if (overwrites_unknown_change(past, view, told)) past.change_unknown = true;
  ReplicaHistory& leader = replica_of(past, past.before.leader);
  if (is_carried_out_by(leader.proposed, past, told)) leader.proposed.stored = true;
  const IsrChange refused = std::exchange(leader.refused, {});  // no copy of it fits a later partition epoch
  if (is_carried_out_by(refused, past, told) && !leader.proposed.stored) leader.forgotten = refused;
  if (is_carried_out_by(leader.forgotten, past, told)) {
    take_for_void(past, view, past.before.leader, leader.forgotten);
  } else if (told.partition_epoch > leader.forgotten.changes && leader.unaware_of.empty()) {
    leader.forgotten = {};  // another change took its place
  }
}

void note_isr_learnt(PartitionHistory& past, const View& view, NodeId id, const IsrCommitted& told) {
  ReplicaHistory& leader = replica_of(past, id);
  leader.must_look_again = !view.rules.isr_answer_moves_high_watermark;  // KAFKA-13091
  const bool is_void = view.config.is_kraft() && told.partition_epoch == leader.proposed.changes;
  if (is_void && !(told.isr == leader.proposed.isr)) {
    leader.forgotten = std::exchange(leader.proposed, {});
    if (leader.forgotten.stored) take_for_void(past, view, id, leader.forgotten);
    return;
  }
  leader.proposed = {};
  if (told.partition_epoch > leader.forgotten.changes) forget_isr_changes(leader);
  past.change_unknown = false;
}

void note_isr_refused(PartitionHistory& past, const View& view, NodeId broker, const IsrChangeRefused& told) {
  ReplicaHistory& leader = replica_of(past, broker);
  leader.stuck_pending = stays_pending(past, view, broker, told);
  // After these errors the leader returns to the ISR before.
  const bool is_void = told.error == ErrorCode::operation_not_attempted || told.error == ErrorCode::ineligible_replica;
  leader.must_look_again = is_void;
  if (view.config.is_kraft()) {
    if (told.error == ErrorCode::ineligible_replica && !leader.proposed.stored) leader.refused = leader.proposed;
    if (is_void) leader.proposed = {};
    return;
  }
  if (!leader.proposed.stored) return;
  past.change_unknown = true;
  if (view.rules.isr_channel == IsrChannel::zookeeper) take_for_void(past, view, broker, leader.proposed);
}

void forget_isr_changes(ReplicaHistory& replica) {
  replica.proposed = replica.forgotten = {};
  replica.unaware_of.clear();
}

void outlive_isr_changes(ReplicaHistory& replica) {
  IsrChange last = std::exchange(replica.proposed, {});
  if (last.changes >= 0 && !last.stored) replica.forgotten = std::move(last);
}

void begin_isr_changes(ReplicaHistory& replica, PartitionEpoch known) {
  if (replica.forgotten.changes < 0 || replica.forgotten.changes != known) return forget_isr_changes(replica);
  replica.proposed = {};
}

}  // namespace model
