// The partition and replica state machines (controller/PartitionStateMachine, ReplicaStateMachine). The controller
// reads the states of partitions, decides, and writes the new states back. A write is guarded by the controller epoch
// and by the version of the znode: if the leader has changed the ISR meanwhile, the controller reads and decides again.
//
// An election runs in this order; the other steps that change states differ in next_round, decide, written and retry:
//   enter            the event loop (events.cpp) begins the step ElectLeaders
//   next_round       takes the partitions of the step
//   begin_reading    asks ZooKeeper for their states
//   resume           takes each reply, here and below, and passes it to resume_round
//   decide           when all states are read: the new state of each partition, by the election in `choose`
//   begin_writing    asks ZooKeeper to write the new states
//   written          for each state that was stored: puts requests to the brokers into a batch
//   retry            for each state that was not, because the znode had another version: puts the partition back
//   next_round       takes the partitions that were put back; without any, sends the batch, and the step is over
#include <algorithm>
#include <optional>
#include <type_traits>
#include <utility>

#include "model/controller/steps.h"
#include "model/data/first_isr.h"
#include "model/rules/gaps.h"

namespace model {
namespace {

void remember(Controller& controller, PartitionId p, const PartitionState& state, PartitionEpoch version) {
  PartitionInfo& info = controller.partitions[index(p)];
  info.has_state = true;
  info.state = state;
  info.partition_epoch = version;
}

}  // namespace

ReplicaPhase phase_of(const Controller& controller, const ReplicaOfPartition& item) {
  for (const ReplicaInPhase& entry : controller.partitions[index(item.partition)].replica_phases) {
    if (entry.replica == item.replica) return entry.phase;
  }
  return ReplicaPhase::online;
}

void set_phase(Controller& controller, const ReplicaOfPartition& item, ReplicaPhase phase) {
  std::vector<ReplicaInPhase>& phases = controller.partitions[index(item.partition)].replica_phases;
  std::erase_if(phases, [&](const ReplicaInPhase& entry) { return entry.replica == item.replica; });
  if (phase != ReplicaPhase::online) phases.push_back({item.replica, phase});
}

void bring_online(Controller& controller, const ReplicaOfPartition& item) {
  const ReplicaPhase before = phase_of(controller, item);
  if (before == ReplicaPhase::unknown) return;
  set_phase(controller, item, ReplicaPhase::online);
  if (before != ReplicaPhase::fresh && controller.partitions[index(item.partition)].has_state)
    add_leader_and_isr(controller, {item.replica}, item.partition, false);
}

// --- NewPartition -> OnlinePartition ---------------------------------------------------------------

namespace {

PartitionState initial_state(const Context& context, const Controller& controller, PartitionId p) {
  PartitionState state;
  state.leader_epoch = 0;
  state.controller_epoch = controller.epoch;
  const Replicas* given = given_isr(context.config, p);
  const Replicas& candidates = given != nullptr ? *given : controller.partitions[index(p)].assignment.replicas;
  state.isr = context.rules.first_isr(candidates, online_brokers(controller));
  if (!state.isr.empty()) {
    state.leader = state.isr.front();
  } else if (given != nullptr) {
    state.isr = {given->front()};  // the partition stands for an old one whose last leader is down
  }
  return state;
}

// The replicas that the scenario keeps out of the ISR have to know their partition too.
Replicas first_recipients(const Context& context, const Controller& controller, PartitionId p,
                          const PartitionState& state) {
  if (given_isr(context.config, p) == nullptr) return state.isr;
  Replicas online;
  for (const NodeId replica : controller.partitions[index(p)].assignment.replicas) {
    if (is_online(controller, replica)) online.push_back(replica);
  }
  return online;
}

ZkOp creation(const Context& context, const CreatePartitions& step, std::size_t i) {
  const PartitionConfig& config = context.config.partitions[index(step.partitions[i])];
  if (step.level == 0) return zk_create(paths::partitions(config.topic), {}, false);
  if (step.level == 1) return zk_create(paths::partition(config.topic, config.number), {}, false);
  return zk_create(paths::partition_state(config.topic, config.number), step.states[i], false);
}

void ask_creations(const Context& context, Broker& broker, const CreatePartitions& step) {
  for (std::size_t i = 0; i < step.partitions.size(); ++i) {
    ask_zookeeper(context, broker, static_cast<std::uint32_t>(i),
                  guarded(context, broker.memory.controller, creation(context, step, i)));
  }
}

}  // namespace

Progress enter(const Context& context, Broker& broker, CreatePartitions& step) {
  const Controller& controller = broker.memory.controller;
  // Without a live replica a new partition stays new.
  std::erase_if(step.partitions, [&](PartitionId p) { return initial_state(context, controller, p).isr.empty(); });
  if (step.partitions.empty()) return Progress::done;
  for (const PartitionId p : step.partitions) step.states.push_back(initial_state(context, controller, p));
  ask_creations(context, broker, step);
  return Progress::waiting;
}

Progress resume(const Context& context, Broker& broker, CreatePartitions& step, std::uint32_t index_of_answer,
                const ZkResponse& response) {
  if (is_fenced(context, response)) {
    controller_moved(context, broker);
    return Progress::done;
  }
  Controller& controller = broker.memory.controller;
  if (step.level == 2 && response.code == ZkCode::node_exists)
    enters_gap(context, gap_of(GapId::unknown_creation, step.partitions[index_of_answer]));
  if (step.level == 2 && response.code == ZkCode::ok) {
    const PartitionId p = step.partitions[index_of_answer];
    const PartitionState& state = step.states[index_of_answer];
    remember(controller, p, state, 0);
    PartitionInfo& info = controller.partitions[index(p)];
    info.phase = state.leader == kNoNode ? PartitionPhase::offline : PartitionPhase::online;
    add_leader_and_isr(controller, first_recipients(context, controller, p, state), p, true);
  }
  if (++step.answers < step.partitions.size()) return Progress::waiting;
  if (step.level == 2) {
    send_batch(context, broker);
    return Progress::done;
  }
  ++step.level;
  step.answers = 0;
  ask_creations(context, broker, step);
  return Progress::waiting;
}

// --- rounds of reading and writing states -----------------------------------------------------------

namespace {

void begin_reading(const Context& context, Broker& broker, StateRound& round, std::vector<ReplicaOfPartition> items) {
  round = {};
  round.items = std::move(items);
  round.states.resize(round.items.size());
  round.versions.assign(round.items.size(), -1);
  for (std::size_t i = 0; i < round.items.size(); ++i) {
    ask_zookeeper(context, broker, static_cast<std::uint32_t>(i),
                  read_state(context, broker.memory.controller, round.items[i].partition));
  }
}

// All states are read. `decide` returns the new state of each partition, or nullopt if it stays as it is. Returns false
// if there is no state to write.
template <typename Decide>
bool begin_writing(const Context& context, Broker& broker, StateRound& round, Decide&& decide) {
  const Controller& controller = broker.memory.controller;
  StateRound writes;
  writes.writing = true;
  for (std::size_t i = 0; i < round.items.size(); ++i) {
    const PartitionState& read = round.states[i];
    if (round.versions[i] < 0 || read.controller_epoch > controller.epoch) continue;  // gone, or a newer controller's
    const std::optional<PartitionState> wanted = decide(round.items[i], read, round.versions[i]);
    if (!wanted) continue;
    const Path path = state_path(context, round.items[i].partition);
    ask_zookeeper(context, broker, static_cast<std::uint32_t>(writes.items.size()),
                  guarded(context, controller, zk_set(path, *wanted, round.versions[i])));
    writes.items.push_back(round.items[i]);
    writes.states.push_back(*wanted);
  }
  round = std::move(writes);
  return !round.items.empty();
}

// What a step that works in rounds has to define. next_round chooses the states to read next. decide returns the new
// state, or nullopt if it stays as it is. written is called for a state that was stored, retry for one that was not,
// because the leader had changed it meanwhile.
Progress next_round(const Context& context, Broker& broker, TakeReplicasOffline& step);
Progress next_round(const Context& context, Broker& broker, ElectLeaders& step);
Progress next_round(const Context& context, Broker& broker, BumpLeaderEpoch& step);
std::optional<PartitionState> decide(const Context& context, Controller& controller, const TakeReplicasOffline& step,
                                     const ReplicaOfPartition& item, const PartitionState& read,
                                     PartitionEpoch version);
std::optional<PartitionState> decide(const Context& context, Controller& controller, const ElectLeaders& step,
                                     const ReplicaOfPartition& item, const PartitionState& read,
                                     PartitionEpoch version);
std::optional<PartitionState> decide(const Context& context, Controller& controller, const BumpLeaderEpoch& step,
                                     const ReplicaOfPartition& item, const PartitionState& read,
                                     PartitionEpoch version);
void written(Controller& controller, const TakeReplicasOffline& step, const ReplicaOfPartition& item,
             const PartitionState& state, PartitionEpoch version);
void written(Controller& controller, const ElectLeaders& step, const ReplicaOfPartition& item,
             const PartitionState& state, PartitionEpoch version);
void written(Controller& controller, const BumpLeaderEpoch& step, const ReplicaOfPartition& item,
             const PartitionState& state, PartitionEpoch version);
void retry(TakeReplicasOffline& step, const ReplicaOfPartition& item);
void retry(ElectLeaders& step, const ReplicaOfPartition& item);
void retry(BumpLeaderEpoch& step, const ReplicaOfPartition& item);

template <typename Step>
Progress resume_round(const Context& context, Broker& broker, Step& step, std::uint32_t index_of_answer,
                      const ZkResponse& response) {
  StateRound& round = step.round;
  if (!round.writing) {
    if (response.code == ZkCode::ok) {
      round.states[index_of_answer] = std::get<PartitionState>(response.results.front().data);
      round.versions[index_of_answer] = response.results.front().stat.version;
    }
    if (++round.answers < round.items.size()) return Progress::waiting;
    const auto decision = [&](const ReplicaOfPartition& item, const PartitionState& read, PartitionEpoch version) {
      return decide(context, broker.memory.controller, step, item, read, version);
    };
    if constexpr (std::is_same_v<Step, BumpLeaderEpoch>) {
      // The state machines skip a successor's partition. This step is outside them, and its failure ends the event.
      Controller& controller = broker.memory.controller;
      if (round.states.front().controller_epoch > controller.epoch) controller.program.clear();
    }
    if (begin_writing(context, broker, round, decision)) return Progress::waiting;
    return next_round(context, broker, step);
  }
  if (is_fenced(context, response)) {
    controller_moved(context, broker);
    return Progress::done;
  }
  const ReplicaOfPartition& item = round.items[index_of_answer];
  if (response.code == ZkCode::ok) {
    written(broker.memory.controller, step, item, round.states[index_of_answer], write_result(response).stat.version);
  } else if (response.code == ZkCode::bad_version) {
    retry(step, item);  // the leader has changed the ISR meanwhile
  }
  if (++round.answers < round.items.size()) return Progress::waiting;
  return next_round(context, broker, step);
}

// --- replicas -> OfflineReplica --------------------------------------------------------------------

void replica_is_out(Controller& controller, const ReplicaOfPartition& item, const PartitionState& state,
                    PartitionEpoch version) {
  remember(controller, item.partition, state, version);
  set_phase(controller, item, ReplicaPhase::offline);
  const PartitionInfo& info = controller.partitions[index(item.partition)];
  add_leader_and_isr(controller, without(info.assignment.replicas, {item.replica}), item.partition, false);
}

// The last member stays in the ISR, although the partition has no leader: an empty ISR would not say which replica has
// the data.
std::optional<PartitionState> decide(const Context& context, Controller& controller, const TakeReplicasOffline&,
                                     const ReplicaOfPartition& item, const PartitionState& read,
                                     PartitionEpoch version) {
  PartitionState state = read;
  state.controller_epoch = controller.epoch;  // brokers get this epoch even if nothing is written
  if (!read.isr.contains(item.replica)) {
    replica_is_out(controller, item, state, version);
    return std::nullopt;
  }
  if (read.leader == item.replica) state.leader = kNoNode;
  if (read.isr.size() > 1 || !context.rules.last_isr_member_stays) state.isr.remove(item.replica);
  state.leader_epoch = context.rules.epoch_after_isr_removal(read.leader_epoch);
  return state;
}

void written(Controller& controller, const TakeReplicasOffline&, const ReplicaOfPartition& item,
             const PartitionState& state, PartitionEpoch version) {
  replica_is_out(controller, item, state, version);
}

void retry(TakeReplicasOffline& step, const ReplicaOfPartition& item) { step.todo.push_back(item); }

// A round takes the partitions of one replica, since writes for two replicas of the same partition would conflict.
// Kafka takes the replicas in the order of a hash map, so any of them may be next.
Progress next_round(const Context& context, Broker& broker, TakeReplicasOffline& step) {
  if (step.todo.empty()) {
    send_batch(context, broker);
    return Progress::done;
  }
  const std::uint32_t at = context.choices.below(static_cast<std::uint32_t>(step.todo.size()));
  const NodeId replica = step.todo[at].replica;
  std::vector<ReplicaOfPartition> items;
  for (const ReplicaOfPartition& item : step.todo) {
    if (item.replica == replica) items.push_back(item);
  }
  std::erase_if(step.todo, [&](const ReplicaOfPartition& item) { return item.replica == replica; });
  for (const ReplicaOfPartition& item : items)
    add_stop_replica(broker.memory.controller, replica, item.partition, false);
  begin_reading(context, broker, step.round, std::move(items));
  return Progress::waiting;
}

}  // namespace

Progress enter(const Context& context, Broker& broker, TakeReplicasOffline& step) {
  Controller& controller = broker.memory.controller;
  for (const ReplicaOfPartition& item : std::exchange(step.todo, {})) {
    if (phase_of(controller, item) == ReplicaPhase::unknown) continue;
    if (controller.partitions[index(item.partition)].has_state) {
      step.todo.push_back(item);
    } else {
      set_phase(controller, item, ReplicaPhase::offline);
    }
  }
  return next_round(context, broker, step);
}

Progress resume(const Context& context, Broker& broker, TakeReplicasOffline& step, std::uint32_t index_of_answer,
                const ZkResponse& response) {
  return resume_round(context, broker, step, index_of_answer, response);
}

// --- Online/Offline -> OnlinePartition -------------------------------------------------------------

namespace {

bool is_unclean_allowed(const Context& context, const Controller& controller, PartitionId p) {
  const TopicId topic = context.config.partitions[index(p)].topic;
  if (controller.topic_settings.empty()) return context.config.topics[index(topic)].unclean_leader_election_enable;
  return controller.topic_settings[index(topic)].unclean_leader_election_enable;
}

ElectionChoice choose(const Context& context, const Controller& controller, const ElectLeaders& step, PartitionId p,
                      const PartitionState& read) {
  const PartitionInfo& info = controller.partitions[index(p)];
  const bool unclean = step.allow_unclean || is_unclean_allowed(context, controller, p);
  const Brokers online = online_brokers(controller);
  const ElectionView view{read, info.assignment.replicas, online, controller.shutting_down, unclean};
  switch (step.strategy) {
    case Strategy::offline:
      return context.rules.elect_offline(view);
    case Strategy::preferred:
      return context.rules.elect_preferred(view);
    case Strategy::controlled_shutdown:
      return context.rules.elect_controlled_shutdown(view);
    case Strategy::reassigned:
      return context.rules.elect_reassigned(view);
  }
  return {};
}

Replicas recipients(const Controller& controller, const ElectLeaders& step, PartitionId p) {
  Replicas to;
  for (const NodeId replica : controller.partitions[index(p)].assignment.replicas) {
    const bool only_online = step.strategy == Strategy::offline || !step.tells_stopping_brokers;
    const bool told = only_online ? is_online(controller, replica) : is_live(controller, replica);
    if (told) to.push_back(replica);
  }
  return to;
}

std::optional<PartitionState> decide(const Context& context, Controller& controller, const ElectLeaders& step,
                                     const ReplicaOfPartition& item, const PartitionState& read, PartitionEpoch) {
  const ElectionChoice choice = choose(context, controller, step, item.partition, read);
  if (choice.leader == kNoNode) {
    const auto can_lead = [&](NodeId replica) { return read.isr.contains(replica) && is_online(controller, replica); };
    const Replicas& target = controller.partitions[index(item.partition)].assignment.replicas;
    if (step.strategy == Strategy::reassigned && !has_any(target, can_lead))
      enters_gap(context, gap_of(GapId::given_up_leader, item.partition));
    context.tell(ElectionFailed{item.partition});
    return std::nullopt;
  }
  const LeaderEpoch leader_epoch = context.rules.epoch_after_election(read.leader_epoch, controller.epoch);
  return PartitionState{choice.leader, leader_epoch, choice.isr, controller.epoch};
}

void written(Controller& controller, const ElectLeaders& step, const ReplicaOfPartition& item,
             const PartitionState& state, PartitionEpoch version) {
  remember(controller, item.partition, state, version);
  controller.partitions[index(item.partition)].phase = PartitionPhase::online;
  add_leader_and_isr(controller, recipients(controller, step, item.partition), item.partition, false);
}

void retry(ElectLeaders& step, const ReplicaOfPartition& item) { step.todo.push_back(item.partition); }

// Reads the states of the partitions that are left, once each.
template <typename Step>
Progress next_partitions(const Context& context, Broker& broker, Step& step) {
  if (step.todo.empty()) {
    send_batch(context, broker);
    return Progress::done;
  }
  std::vector<ReplicaOfPartition> items;
  for (const PartitionId p : step.todo) items.push_back({p, kNoNode});
  step.todo.clear();
  begin_reading(context, broker, step.round, std::move(items));
  return Progress::waiting;
}

Progress next_round(const Context& context, Broker& broker, ElectLeaders& step) {
  return next_partitions(context, broker, step);
}

}  // namespace

Progress enter(const Context& context, Broker& broker, ElectLeaders& step) { return next_round(context, broker, step); }

Progress resume(const Context& context, Broker& broker, ElectLeaders& step, std::uint32_t index_of_answer,
                const ZkResponse& response) {
  return resume_round(context, broker, step, index_of_answer, response);
}

// --- only a new leader epoch (KafkaController.updateLeaderEpochAndSendRequest) -----------------------

namespace {

std::optional<PartitionState> decide(const Context&, Controller& controller, const BumpLeaderEpoch&,
                                     const ReplicaOfPartition&, const PartitionState& read, PartitionEpoch) {
  PartitionState state = read;
  ++state.leader_epoch;
  state.controller_epoch = controller.epoch;
  return state;
}

void written(Controller& controller, const BumpLeaderEpoch&, const ReplicaOfPartition& item,
             const PartitionState& state, PartitionEpoch version) {
  remember(controller, item.partition, state, version);
  const ReplicaAssignment& assignment = controller.partitions[index(item.partition)].assignment;
  add_leader_and_isr(controller, origin_of(assignment), item.partition, false);
  add_leader_and_isr(controller, assignment.adding, item.partition, true);
}

void retry(BumpLeaderEpoch& step, const ReplicaOfPartition& item) { step.todo.push_back(item.partition); }

Progress next_round(const Context& context, Broker& broker, BumpLeaderEpoch& step) {
  return next_partitions(context, broker, step);
}

}  // namespace

Progress enter(const Context& context, Broker& broker, BumpLeaderEpoch& step) {
  return next_round(context, broker, step);
}

Progress resume(const Context& context, Broker& broker, BumpLeaderEpoch& step, std::uint32_t index_of_answer,
                const ZkResponse& response) {
  return resume_round(context, broker, step, index_of_answer, response);
}

}  // namespace model
