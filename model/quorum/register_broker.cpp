// A broker's process registers (controller/ClusterControlManager.registerBroker).
#include "model/quorum/quorum_controller.h"
#include "model/rules/gaps.h"
#include "model/rules/rules.h"

namespace model {
namespace {

// The model numbers a broker's incarnations in order. Kafka's are random, so its controller cannot make this test.
void note_gaps_of_registration(const ControllerContext& c, const BrokerRegistration& known,
                               const RegisterBrokerRecord& record) {
  const bool is_late_copy = record.incarnation == known.incarnation && record.broker_epoch != known.broker_epoch;
  if (record.incarnation < known.incarnation ||
      (is_late_copy && c.context.rules.kraft.repeated_registration != RepeatedRegistration::changes_nothing))
    enters_gap(c.context, gap_of(GapId::late_registration, record.broker));
  if (record.fenced && !known.fenced) enters_gap(c.context, gap_of(GapId::restart_keeps_leadership, record.broker));
}

// Whether the broker is the replica that the partition waits for.
bool is_candidate(const PartitionRegistration& partition, NodeId broker) {
  return partition.isr.contains(broker) || partition.eligible_leader_replicas.contains(broker) ||
         partition.last_known_elr.contains(broker);
}

}  // namespace

// The broker epoch is the offset after the last record that this controller wrote before the request. The records that
// take the old incarnation out of ISRs come before the registration, so the registration's own offset may be higher. If
// only the first records reach the log, no harm is done: the broker registers again.
void on_register_broker(const ControllerContext& c, const ConnectionId& via, const BrokerRegistrationRequest& request) {
  const KraftRules& rules = c.context.rules.kraft;
  const BrokerRegistration* known = find_broker(c.image(), request.broker);
  const bool is_new = known == nullptr || known->incarnation != request.incarnation;
  if (is_new && rules.duplicate_registration_is_refused && has_valid_session(c, request.broker)) {
    return c.context.send(via, BrokerRegistrationResponse{ErrorCode::duplicate_broker_registration, -1});
  }
  RegisterBrokerRecord record{request.broker, request.incarnation, c.image().offset, true, false, request.directory};
  Records records;
  if (!is_new) {  // the same process asks again: since KAFKA-16952 its registration stays as it is
    if (rules.repeated_registration == RepeatedRegistration::changes_nothing) record.broker_epoch = known->broker_epoch;
    if (rules.repeated_registration != RepeatedRegistration::begins_anew) {
      record.fenced = known->fenced;
      record.in_controlled_shutdown = known->in_controlled_shutdown;
    }
  } else if (known != nullptr && !rules.new_registration_has_new_epoch) {
    record.broker_epoch = known->broker_epoch;
  } else if (known != nullptr && rules.new_incarnation_leaves_isr) {
    add_shutdown(c, request.broker, request.previous_broker_epoch == known->broker_epoch, records);
  }
  if (known != nullptr) note_gaps_of_registration(c, *known, record);
  records.push_back(record);
  const std::optional<Offset> written = write(c, records);
  answer(c, via, written, BrokerRegistrationResponse{ErrorCode::none, record.broker_epoch});
  if (written) begin_contact(c, record);
}

// A broker came back with a new disk before its session had expired. Its logs are empty, so it must not lead: they
// count as offline until the broker has registered with the new disk
// (ReplicationControlManager.handleAssignReplicasToDirs).
void on_assign_directories(const ControllerContext& c, const ConnectionId& via,
                           const AssignReplicasToDirsRequest& request) {
  const BrokerRegistration* sender = sender_of(c, via, request.broker, request.broker_epoch,
                                               AssignReplicasToDirsResponse{ErrorCode::stale_broker_epoch});
  if (sender == nullptr) return;
  Records records;
  for (const PartitionId p : request.partitions) {
    const PartitionRegistration& partition = c.image().partitions[index(p)];
    if (!partition.assignment.replicas.contains(request.broker)) continue;
    if (directory_of(partition, request.broker) == request.directory) continue;
    // With it goes whatever else is due: a reassignment may be complete by now.
    PartitionTarget target = target_of(partition);
    target.knows_elr = c.context.rules.kraft.assigned_directory_keeps_elr;
    PartitionChangeRecord change = build_change(c, p, target).value_or(PartitionChangeRecord{});
    change.partition = p;
    change.directory = ReplicaKey{request.broker, request.directory};
    // Before KAFKA-19522 the broker may lead already, as the last known leader. This change then deposes it.
    const bool has_other_leader = partition.leader != kNoNode && partition.leader != request.broker;
    if (!has_other_leader && change.leader.value_or(partition.leader) == kNoNode &&
        is_candidate(partition, request.broker))
      enters_gap(c.context, gap_of(GapId::new_disk, p));
    // add_logs_offline builds its change from the state before this one.
    const bool goes_offline = sender->directory != request.directory && partition.isr.contains(request.broker);
    if (goes_offline && (change.leader || change.assignment || change.eligible_leader_replicas))
      enters_gap(c.context, gap_of(GapId::elected_off_disk, p));
    records.push_back(change);
  }
  if (!records.empty() && sender->directory != request.directory) add_logs_offline(c, request.broker, records);
  answer(c, via, write(c, records), AssignReplicasToDirsResponse{});
}

}  // namespace model
