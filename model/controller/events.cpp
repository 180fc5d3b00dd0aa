// The controller's event queue and the interpreter of its programs
// (controller/ControllerEventManager, KafkaController.process).
#include <algorithm>
#include <utility>

#include "model/controller/steps.h"
#include "model/rules/gaps.h"

namespace model {
namespace {

constexpr Duration kFirstRebalanceCheck = seconds(5);

void refuse(const Context& context, Broker& broker, const AlterPartitionReceived& event) {
  answer(context, broker, event.via, AlterPartitionResponse{ErrorCode::not_controller, {}});
}

void begin_alter_partition(const Context& context, Broker& broker, const AlterPartitionReceived& event) {
  if (!is_active(broker.memory.controller, broker.id)) return refuse(context, broker, event);
  WriteAlterPartitions step;
  step.via = event.via;
  step.request = event.request;
  then(broker, std::move(step));
}

ErrorCode check_shutdown_request(const Broker& broker, const ControlledShutdownRequest& request) {
  const Controller& controller = broker.memory.controller;
  if (!is_active(controller, broker.id)) return ErrorCode::stale_controller_epoch;
  const BrokerEpoch known = live_epoch(controller, request.broker);
  if (known == -1) return ErrorCode::broker_not_available;
  if (request.broker_epoch != -1 && request.broker_epoch < known) return ErrorCode::stale_broker_epoch;
  return ErrorCode::none;
}

// Other replicas take over the partitions that the stopping broker leads. Then it leaves the other ISRs
// (KafkaController.doControlledShutdown).
void begin_controlled_shutdown(const Context& context, Broker& broker, const ControlledShutdownReceived& event) {
  const ErrorCode error = check_shutdown_request(broker, event.request);
  if (error != ErrorCode::none) return answer(context, broker, event.via, ControlledShutdownResponse{error, {}});
  Controller& controller = broker.memory.controller;
  const NodeId stopping = event.request.broker;
  if (!controller.shutting_down.contains(stopping)) controller.shutting_down.push_back(stopping);
  ElectLeaders elect;
  elect.strategy = Strategy::controlled_shutdown;
  elect.tells_stopping_brokers = context.rules.stopping_leader_is_told;
  TakeReplicasOffline offline;
  for (const ReplicaOfPartition& replica : replicas_on(controller, {stopping})) {
    const PartitionInfo& info = controller.partitions[index(replica.partition)];
    if (info.assignment.replicas.size() < 2) continue;
    if (info.state.leader == stopping) {
      elect.todo.push_back(replica.partition);
    } else {
      offline.todo.push_back(replica);
    }
  }
  then(broker, FinishControlledShutdown{event.via, stopping});
  then(broker, offline);
  then(broker, StopFollowers{std::move(offline.todo)});
  then(broker, std::move(elect));
}

void begin_operator_election(Broker& broker, const ReplicaLeaderElection& event) {
  Controller& controller = broker.memory.controller;
  if (!is_active(controller, broker.id)) return;
  const PartitionInfo& info = controller.partitions[index(event.partition)];
  if (!info.has_state) return;
  ElectLeaders elect;
  elect.todo.push_back(event.partition);
  if (event.unclean) {
    if (is_online(controller, info.state.leader)) return;  // election_not_needed
    elect.allow_unclean = true;
  } else {
    if (info.state.leader == info.assignment.replicas.front()) return;
    elect.strategy = Strategy::preferred;
  }
  then(broker, std::move(elect));
}

// The preferred leader of a partition may not be its leader. If a broker's share of such partitions is above the limit,
// it gets all of them back that it can lead now (KafkaController.checkAndTriggerAutoLeaderRebalance).
void begin_rebalance(const Context& context, Broker& broker) {
  const Controller& controller = broker.memory.controller;
  if (!is_active(controller, broker.id)) return;
  const BrokerSettings& settings = context.config.broker(broker.id);
  context.arm({TimerKind::rebalance_check}, settings.leader_imbalance_check_interval);
  const auto is_reassigned = [](const PartitionInfo& info) { return is_being_reassigned(info.assignment); };
  if (!context.rules.rebalances_while_reassigning && has_any(controller.partitions, is_reassigned)) {
    enters_gap(context, gap_of(GapId::rebalance_waits));
    return;
  }
  ElectLeaders elect;
  elect.strategy = Strategy::preferred;
  for (const NodeId preferred : controller.live) {
    std::int32_t all = 0;
    std::vector<PartitionId> lost;
    for (std::size_t p = 0; p < controller.partitions.size(); ++p) {
      const PartitionInfo& info = controller.partitions[p];
      if (!info.has_state || info.assignment.replicas.front() != preferred) continue;
      ++all;
      if (info.state.leader != preferred) lost.push_back(partition_id(p));
    }
    const std::int32_t lost_count = static_cast<std::int32_t>(lost.size());
    if (all == 0 || lost_count * 100 <= settings.leader_imbalance_per_broker_percentage * all) continue;
    const Brokers online = online_brokers(controller);
    for (const PartitionId p : lost) {
      const PartitionInfo& info = controller.partitions[index(p)];
      const ElectionView view{info.state, info.assignment.replicas, online, controller.shutting_down, false};
      if (context.rules.elect_preferred(view).leader != kNoNode) elect.todo.push_back(p);
    }
  }
  if (context.rules.rebalance_elects_preferred) then(broker, std::move(elect));
}

void begin(const Context& context, Broker& broker, ControllerEvent& event) {
  const bool active = is_active(broker.memory.controller, broker.id);
  std::visit(overloaded{
                 [&](const ControllerStartup&) { then(broker, ReadController{true}); },
                 [&](const Reelect&) { then(broker, ReadController{true}); },
                 [&](const ControllerChange& change) {
                   then(broker, ReadController{false, !change.was_deleted});
                 },
                 [&](const Expire&) {},
                 [&](const BrokerChange&) {
                   if (active) then(broker, ListBrokers{false});
                 },
                 [&](const TopicChange&) {
                   if (active) then(broker, ListTopics{false});
                 },
                 [&](const IsrChangeNotification&) {
                   if (active) then(broker, ListNotifications{false});
                 },
                 [&](const AlterPartitionReceived& e) { begin_alter_partition(context, broker, e); },
                 [&](const ControlledShutdownReceived& e) { begin_controlled_shutdown(context, broker, e); },
                 [&](const ReplicaLeaderElection& e) { begin_operator_election(broker, e); },
                 [&](const AutoRebalance&) { begin_rebalance(context, broker); },
                 [&](const UncleanElectionEnabled&) { elect_where_needed(broker); },
                 [&](const ApiPartitionReassignment& e) {
                   begin_reassignment(context, broker, e);
                   if (active) then(broker, LookForZkReassignment{});
                 },
                 [&](const PartitionReassignmentIsrChange& e) {
                   if (active) then(broker, CheckReassignment{e.partition, true});
                 },
             },
             event);
}

// Runs steps until one waits for ZooKeeper, or until there is neither a step nor an event left.
void run_steps(const Context& context, Broker& broker) {
  Controller& controller = broker.memory.controller;
  while (!controller.current) {
    if (controller.program.empty()) {
      controller.busy = false;
      if (controller.queue.empty()) return;
      ControllerEvent event = std::move(controller.queue.front());
      controller.queue.erase(controller.queue.begin());
      controller.busy = true;
      ++controller.generation;
      begin(context, broker, event);
      continue;
    }
    ControllerStep step = std::move(controller.program.back());
    controller.program.pop_back();
    const Progress progress = std::visit([&](auto& s) { return enter(context, broker, s); }, step);
    if (progress == Progress::waiting) controller.current = std::move(step);
  }
}

}  // namespace

void then(Broker& broker, ControllerStep step) { broker.memory.controller.program.push_back(std::move(step)); }

void ask_zookeeper(const Context& context, Broker& broker, std::uint32_t index, ZkRequest request) {
  const std::uint32_t tag = (broker.memory.controller.generation << 16) | index;
  zk_request(context, broker, ZkOwner::controller, tag, std::move(request));
}

ZkRequest guarded(const Context& context, const Controller& controller, ZkOp op) {
  ZkRequest request;
  if (context.rules.controller_writes_are_guarded) {
    request.multi = true;
    request.ops.push_back(zk_check(paths::controller_epoch(), controller.epoch_version));
  }
  request.ops.push_back(std::move(op));
  return request;
}

const ZkResult& write_result(const ZkResponse& response) { return response.results.back(); }

bool is_fenced(const Context&, const ZkResponse& response) {
  return response.results.size() == 2 && response.results.front().code != ZkCode::ok;
}

void controller_moved(const Context& context, Broker& broker) {
  Controller& controller = broker.memory.controller;
  const std::vector<ControllerStep> dropped = std::exchange(controller.program, {});
  controller.batch = {};
  ++controller.generation;  // answers that still arrive are dropped
  if (const auto* shutdown = dropped.empty() ? nullptr : std::get_if<FinishControlledShutdown>(&dropped.front()))
    return answer(context, broker, shutdown->via, ControlledShutdownResponse{ErrorCode::stale_controller_epoch, {}});
  context.tell(ControllerMoved{controller.epoch});
  then(broker, ReadController{false, true});
}

void put_event(const Context& context, Broker& broker, ControllerEvent event) {
  broker.memory.controller.queue.push_back(std::move(event));
  if (!broker.memory.controller.busy) run_steps(context, broker);
}

void on_controller_reply(const Context& context, Broker& broker, std::uint32_t tag, const ZkRequest&,
                         const ZkResponse& response) {
  Controller& controller = broker.memory.controller;
  if (response.code == ZkCode::session_expired) return;  // expire_controller follows
  if ((tag >> 16) != (controller.generation & 0xffffU) || !controller.current) return;
  ControllerStep step = std::move(*controller.current);
  controller.current.reset();
  const Progress progress =
      std::visit([&](auto& s) { return resume(context, broker, s, tag & 0xffffU, response); }, step);
  if (progress == Progress::waiting) controller.current = std::move(step);
  run_steps(context, broker);
}

void on_time_taken(const Context& context, Broker& broker) {
  Controller& controller = broker.memory.controller;
  // The timer may belong to an event that was ended. Then another step waits, or none.
  if (!controller.current || !std::holds_alternative<TakeTime>(*controller.current)) return;
  controller.current.reset();
  run_steps(context, broker);
}

void on_controller_watch(const Context& context, Broker& broker, const ZkEvent& event) {
  if (event.path == paths::controller()) {
    if (event.type == ZkEventType::node_deleted && context.rules.brokers_run_for_vacancy)
      return put_event(context, broker, Reelect{});
    return put_event(context, broker, ControllerChange{event.type == ZkEventType::node_deleted});
  }
  if (event.type == ZkEventType::node_data_changed && event.path.depth() == 6) {
    // Only the states of partitions that are being reassigned are watched.
    const TopicId topic = topic_id(event.path.name(2).value);
    const PartitionId p = context.config.partition_of(topic, event.path.name(4).value);
    return put_event(context, broker, PartitionReassignmentIsrChange{p});
  }
  if (event.path == paths::broker_ids()) put_event(context, broker, BrokerChange{});
  if (event.path == paths::topics()) put_event(context, broker, TopicChange{});
  if (event.path == paths::isr_changes()) put_event(context, broker, IsrChangeNotification{});
}

void resign(const Context& context, Broker& broker) {
  Controller& controller = broker.memory.controller;
  context.tell(ControllerResigned{controller.epoch});
  context.disarm({TimerKind::rebalance_check});
  remove_all_senders(context, broker);
  controller.epoch = 0;
  controller.epoch_version = 0;
  controller.live.clear();
  controller.live_epochs.clear();
  controller.shutting_down.clear();
  controller.partitions.clear();
  controller.topics_known.clear();
  controller.batch = {};
}

// ZooKeeperClient.reinitialize clears the queue before the new session begins, since events of the old session must not
// be processed in the new one.
void expire_controller(const Context& context, Broker& broker) {
  Controller& controller = broker.memory.controller;
  for (const ControllerEvent& event : controller.queue) {
    if (const auto* shutdown = std::get_if<ControlledShutdownReceived>(&event)) {
      answer(context, broker, shutdown->via, ControlledShutdownResponse{ErrorCode::stale_controller_epoch, {}});
    } else if (const auto* reassignment = std::get_if<ApiPartitionReassignment>(&event)) {
      context.tell(ReassignmentRefused{reassignment->partition, ErrorCode::not_controller});
    }
  }
  controller.queue.clear();
  controller.program.clear();
  controller.current.reset();
  controller.busy = false;
  ++controller.generation;
  controller.active_id = kNoNode;
  resign(context, broker);
}

void stop_controller(const Context& context, Broker& broker) { expire_controller(context, broker); }

void schedule_first_rebalance(const Context& context, const Broker& broker) {
  if (!context.config.broker(broker.id).auto_leader_rebalance_enable) return;
  context.arm({TimerKind::rebalance_check}, kFirstRebalanceCheck);
}

}  // namespace model
