// How a broker becomes controller, and how it learns that another one is (KafkaController.elect, maybeResign;
// KafkaZkClient.registerControllerAndIncrementControllerEpoch).
#include <utility>

#include "model/controller/steps.h"
#include "model/rules/gaps.h"

namespace model {
namespace {

NodeId holder(const ZkResponse& response) {
  const ControllerInfo* info = std::get_if<ControllerInfo>(&response.results.front().data);
  return info != nullptr ? info->broker : kNoNode;
}

// The steps of KafkaController.onControllerFailover. The last one that is added runs first.
void begin_failover(const Context& context, Broker& broker, ControllerEpoch epoch, std::int32_t version) {
  const StartupTimes& times = context.config.startup;
  const Duration reload = context.config.other_partitions.read * context.config.partitions_to_reload(epoch <= 1);
  Controller& controller = broker.memory.controller;
  controller.epoch = epoch;
  controller.epoch_version = version;
  controller.active_id = broker.id;
  controller.partitions.assign(context.config.partitions.size(), {});
  controller.topics_known.assign(context.config.topics.size(), 0);
  context.tell(BelievesController{epoch});
  schedule_first_rebalance(context, broker);
  then(broker, ResumeReassignments{true, {}});
  if (context.rules.failover_removes_dead_replicas_first) then(broker, StartPartitions{});
  const bool is_slow = !std::exchange(broker.memory.has_been_controller, true) && times.first_office_max > Duration{};
  then(broker, StartReplicas{});
  if (is_slow) then(broker, TakeTime{times.first_office_min, times.first_office_max});
  if (context.rules.recovery.failover_announces_brokers_first) then(broker, AnnounceBrokers{});
  // The requests are pipelined: the controller does not wait for an answer before it sends the next one (KAFKA-5642).
  if (reload > Duration{}) then(broker, TakeTime{reload, reload});
  then(broker, ListTopics{true});
  then(broker, ListBrokers{true});
  if (is_slow) then(broker, TakeTime{times.first_office_min / 5, times.first_office_max / 5});
  then(broker, ListNotifications{true});
}

}  // namespace

Progress enter(const Context& context, Broker& broker, ReadController&) {
  // `exists` sets the watch even if the znode is missing. Only `get` returns the broker's id.
  ask_zookeeper(context, broker, 0, zk_single(zk_read(ZkOpType::exists, paths::controller(), true)));
  ask_zookeeper(context, broker, 1, zk_single(zk_read(ZkOpType::get, paths::controller(), false)));
  return Progress::waiting;
}

Progress resume(const Context& context, Broker& broker, ReadController& step, std::uint32_t index,
                const ZkResponse& response) {
  if (index == 0) return Progress::waiting;
  Controller& controller = broker.memory.controller;
  const bool was_active = is_active(controller, broker.id);
  controller.active_id = holder(response);
  if (was_active && !is_active(controller, broker.id)) resign(context, broker);
  const bool is_vacant = controller.active_id == kNoNode;
  if (is_vacant && (step.then_elect || (step.expects_holder && !enters_gap(context, gap_of(GapId::vacancy_missed))))) {
    then(broker, ReadControllerEpoch{});
  } else if (step.then_elect && !is_active(controller, broker.id)) {
    context.tell(ControllerRaceLost{controller.active_id, ZkCode::ok});
  }
  return Progress::done;
}

Progress enter(const Context& context, Broker& broker, ReadControllerEpoch&) {
  ask_zookeeper(context, broker, 0, zk_single(zk_read(ZkOpType::get, paths::controller_epoch(), false)));
  return Progress::waiting;
}

Progress resume(const Context&, Broker& broker, ReadControllerEpoch&, std::uint32_t, const ZkResponse& response) {
  if (response.code == ZkCode::no_node) {
    then(broker, CreateControllerEpoch{});
    return Progress::done;
  }
  const ZkResult& result = response.results.front();
  then(broker, RegisterAsController{std::get<ControllerEpochInfo>(result.data).epoch, result.stat.version});
  return Progress::done;
}

Progress enter(const Context& context, Broker& broker, CreateControllerEpoch&) {
  ask_zookeeper(context, broker, 0, zk_single(zk_create(paths::controller_epoch(), ControllerEpochInfo{0}, false)));
  return Progress::waiting;
}

Progress resume(const Context&, Broker& broker, CreateControllerEpoch&, std::uint32_t, const ZkResponse& response) {
  if (response.code == ZkCode::ok) {
    then(broker, RegisterAsController{0, 0});
  } else {
    then(broker, ReadControllerEpoch{});  // another broker has created it first
  }
  return Progress::done;
}

Progress enter(const Context& context, Broker& broker, RegisterAsController& step) {
  ZkRequest request;
  request.multi = true;
  request.ops.push_back(zk_create(paths::controller(), ControllerInfo{broker.id}, true));
  request.ops.push_back(zk_set(paths::controller_epoch(),
                               ControllerEpochInfo{context.rules.next_controller_epoch(step.epoch)}, step.version));
  ask_zookeeper(context, broker, 0, std::move(request));
  return Progress::waiting;
}

Progress resume(const Context& context, Broker& broker, RegisterAsController& step, std::uint32_t,
                const ZkResponse& response) {
  const ControllerEpoch epoch = context.rules.next_controller_epoch(step.epoch);
  if (response.code == ZkCode::ok) {
    begin_failover(context, broker, epoch, write_result(response).stat.version);
  } else {
    then(broker, ConfirmRegistration{epoch, false, response.code});
  }
  return Progress::done;
}

Progress enter(const Context& context, Broker& broker, ConfirmRegistration& step) {
  const Path path = step.reading_epoch ? paths::controller_epoch() : paths::controller();
  ask_zookeeper(context, broker, 0, zk_single(zk_read(ZkOpType::get, path, false)));
  return Progress::waiting;
}

Progress resume(const Context& context, Broker& broker, ConfirmRegistration& step, std::uint32_t,
                const ZkResponse& response) {
  if (!step.reading_epoch) {
    if (holder(response) == broker.id) {
      then(broker, ConfirmRegistration{step.epoch, true, step.error});
    } else {
      context.tell(ControllerRaceLost{holder(response), step.error});
      then(broker, ReadController{false, true});  // another broker has become controller
    }
    return Progress::done;
  }
  const ZkResult& result = response.results.front();
  if (response.code == ZkCode::ok && std::get<ControllerEpochInfo>(result.data).epoch == step.epoch) {
    begin_failover(context, broker, step.epoch, result.stat.version);
  } else {
    then(broker, ReadController{false, true});
  }
  return Progress::done;
}

}  // namespace model
