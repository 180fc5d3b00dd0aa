// Moves a partition to other brokers (KafkaController.onPartitionReassignment, KIP-455). The topic's znode has the
// progress, so that a later controller can continue. The phases are Kafka's:
//
//   U  The znode gets the old and the new replicas, and says which of them are being added and removed. Replicas that
//   only
//      an older reassignment was adding are deleted at once.
//   A  As long as a replica of the target is not in the ISR: the partition gets a new leader epoch. With it the leader
//      learns of the new replicas, and they begin to fetch.
//   B  When all of them are in the ISR: a replica of the target becomes leader, the old replicas leave the ISR and
//   delete
//      their logs, and the znode gets the target alone.
//
// If the target is the present assignment, only phase B runs. It gives the partition a new leader epoch and changes no
// replica.
#include "model/controller/steps.h"
#include "model/rules/gaps.h"

namespace model {
namespace {

PartitionInfo& info_of(Broker& broker, PartitionId p) { return broker.memory.controller.partitions[index(p)]; }

// KafkaController.validateReplicas: the new replicas must be alive, the old ones need not be.
ErrorCode check(const Broker& broker, PartitionId p, const ReplicaAssignment& wanted) {
  const Controller& controller = broker.memory.controller;
  if (controller.partitions[index(p)].assignment.replicas.empty()) return ErrorCode::unknown_topic_or_partition;
  for (const NodeId replica : wanted.adding) {
    if (!is_online(controller, replica)) return ErrorCode::invalid_replica_assignment;
  }
  return ErrorCode::none;
}

// The replicas leave the ISR, then their brokers delete them (stopRemovedReplicasOfReassignedPartition).
void remove_replicas(const Context& context, Broker& broker, PartitionId p, const Replicas& replicas) {
  then(broker, DeleteReplicas{p, replicas});
  if (!context.rules.removed_replicas_leave_isr_first) return;
  TakeReplicasOffline offline;
  for (const NodeId replica : replicas) offline.todo.push_back({p, replica});
  then(broker, std::move(offline));
}

// The assignments of all partitions of the topic, since they are in one znode.
TopicInfo topic_with(const Context& context, const Controller& controller, const WriteAssignment& step) {
  const TopicId topic = context.config.partitions[index(step.partition)].topic;
  TopicInfo info;
  for (std::size_t p = 0; p < controller.partitions.size(); ++p) {
    if (context.config.partitions[p].topic != topic) continue;
    info.assignment.push_back(p == index(step.partition) ? step.assignment : controller.partitions[p].assignment);
  }
  return info;
}

}  // namespace

ZkRequest read_state(const Context& context, const Controller& controller, PartitionId p) {
  const bool watched = context.rules.isr_channel == IsrChannel::zookeeper &&
                       is_being_reassigned(controller.partitions[index(p)].assignment);
  return zk_single(zk_read(ZkOpType::get, state_path(context, p), watched));
}

void begin_reassignment(const Context& context, Broker& broker, const ApiPartitionReassignment& event) {
  const PartitionId p = event.partition;
  if (!is_active(broker.memory.controller, broker.id)) {
    return context.tell(ReassignmentRefused{p, ErrorCode::not_controller});
  }
  const ReplicaAssignment now = info_of(broker, p).assignment;
  const ReplicaAssignment wanted = reassigned_to(now, event.target);
  const ErrorCode error = check(broker, p, wanted);
  if (error != ErrorCode::none) return context.tell(ReassignmentRefused{p, error});
  then(broker, CheckReassignment{p, false});
  if (wanted == now) return;
  if (without(now.adding, wanted.replicas).contains(info_of(broker, p).state.leader))
    enters_gap(context, gap_of(GapId::given_up_leader, p));
  const bool keeps_origin = context.rules.recovery.new_target_keeps_original_replicas || !is_being_reassigned(now);
  remove_replicas(context, broker, p, without(now.replicas, keeps_origin ? wanted.replicas : target_of(wanted)));
  then(broker, WriteAssignment{p, wanted});
}

// /admin stands for its child reassign_partitions.
Progress enter(const Context& context, Broker& broker, LookForZkReassignment&) {
  ask_zookeeper(context, broker, 0, zk_single(zk_read(ZkOpType::exists, Path{} / Word::admin, false)));
  return Progress::waiting;
}

Progress enter(const Context& context, Broker& broker, WriteAssignment& step) {
  const Controller& controller = broker.memory.controller;
  const Path path = paths::topic(context.config.partitions[index(step.partition)].topic);
  ask_zookeeper(context, broker, 0,
                guarded(context, controller, zk_set(path, topic_with(context, controller, step), kAnyVersion)));
  return Progress::waiting;
}

Progress resume(const Context& context, Broker& broker, WriteAssignment& step, std::uint32_t,
                const ZkResponse& response) {
  if (is_fenced(context, response)) {
    controller_moved(context, broker);
  } else {
    ReplicaAssignment& assignment = info_of(broker, step.partition).assignment;
    for (const NodeId added : without(step.assignment.replicas, assignment.replicas))
      set_phase(broker.memory.controller, {step.partition, added}, ReplicaPhase::unknown);
    assignment = step.assignment;
    info_of(broker, step.partition).is_completing = false;
  }
  return Progress::done;
}

Progress enter(const Context& context, Broker& broker, CheckReassignment& step) {
  const PartitionInfo& info = info_of(broker, step.partition);
  if (is_being_reassigned(info.assignment)) {
    ask_zookeeper(context, broker, 0, read_state(context, broker.memory.controller, step.partition));
    return Progress::waiting;
  }
  // The partition has reached its target already.
  if (!step.only_complete || info.is_completing) then(broker, CompleteReassignment{step.partition});
  return Progress::done;
}

Progress resume(const Context& context, Broker& broker, CheckReassignment& step, std::uint32_t,
                const ZkResponse& response) {
  const ReplicaAssignment& assignment = info_of(broker, step.partition).assignment;
  const PartitionState* state =
      response.code == ZkCode::ok ? std::get_if<PartitionState>(&response.results.front().data) : nullptr;
  if (state != nullptr && context.rules.is_reassignment_complete(target_of(assignment), state->isr)) {
    if (step.only_complete) {
      then(broker, CheckReassignment{step.partition, false});  // onPartitionReassignment reads the state again
    } else {
      then(broker, CompleteReassignment{step.partition});
    }
  } else if (!step.only_complete) {
    then(broker, StartNewReplicas{step.partition, assignment.adding});
    BumpLeaderEpoch bump;
    bump.todo.push_back(step.partition);
    then(broker, std::move(bump));
  }
  return Progress::done;
}

// NewReplica of the ReplicaStateMachine: the new replicas get a LeaderAndIsr of their own, after the one of phase A.
Progress enter(const Context& context, Broker& broker, StartNewReplicas& step) {
  Controller& controller = broker.memory.controller;
  for (const NodeId replica : step.replicas) {
    if (phase_of(controller, {step.partition, replica}) != ReplicaPhase::unknown) continue;
    set_phase(controller, {step.partition, replica}, ReplicaPhase::fresh);
    if (!info_of(broker, step.partition).has_state) continue;
    add_leader_and_isr(controller, {replica}, step.partition, true);
    send_batch(context, broker);
  }
  return Progress::done;
}

Progress enter(const Context& context, Broker& broker, CompleteReassignment& step) {
  PartitionInfo& info = info_of(broker, step.partition);
  for (const NodeId added : info.assignment.adding) bring_online(broker.memory.controller, {step.partition, added});
  send_batch(context, broker);
  const Replicas removing = info.assignment.removing;
  const ReplicaAssignment completed{target_of(info.assignment), {}, {}};
  info.assignment = completed;
  info.is_completing = true;
  then(broker, AnnouncePartition{step.partition});
  then(broker, LookForZkReassignment{});
  then(broker, WriteAssignment{step.partition, completed});
  remove_replicas(context, broker, step.partition, removing);
  if (!info.has_state) return Progress::done;
  const NodeId leader = info.state.leader;
  if (completed.replicas.contains(leader) && is_online(broker.memory.controller, leader)) {
    BumpLeaderEpoch bump;
    bump.todo.push_back(step.partition);
    then(broker, std::move(bump));
  } else {
    ElectLeaders elect;
    elect.strategy = Strategy::reassigned;
    elect.todo.push_back(step.partition);
    then(broker, std::move(elect));
  }
  return Progress::done;
}

// A replica has not gone offline if the controller found a successor's state. It may still be in the ISR then.
Progress enter(const Context& context, Broker& broker, DeleteReplicas& step) {
  Controller& controller = broker.memory.controller;
  for (const NodeId replica : step.replicas) {
    const bool is_offline = phase_of(controller, {step.partition, replica}) == ReplicaPhase::offline;
    if (!is_offline && context.rules.removed_replicas_leave_isr_first) continue;
    add_stop_replica(controller, replica, step.partition, true);
  }
  send_batch(context, broker);
  return Progress::done;
}

Progress enter(const Context& context, Broker& broker, AnnouncePartition& step) {
  Controller& controller = broker.memory.controller;
  add_metadata(controller, controller.live, step.partition);
  send_batch(context, broker);
  return Progress::done;
}

Progress enter(const Context& context, Broker& broker, ResumeReassignments& step) {
  const std::vector<PartitionInfo>& partitions = broker.memory.controller.partitions;
  if (step.all && !context.rules.failover_resumes_reassignments) return Progress::done;
  for (std::size_t p = partitions.size(); p-- > 0;) {
    const ReplicaAssignment& assignment = partitions[p].assignment;
    if (!is_being_reassigned(assignment) && !partitions[p].is_completing) continue;
    bool waits = step.all;
    for (const NodeId replica : target_of(assignment)) waits = waits || step.brokers.contains(replica);
    if (waits) then(broker, CheckReassignment{partition_id(p), false});
  }
  return Progress::done;
}

}  // namespace model
