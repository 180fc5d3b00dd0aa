// Controlled shutdown (server/KafkaServer.controlledShutdown, shutdown): the broker asks the controller to move its
// leaders, then closes its parts in order. In KRaft mode it asks with its heartbeats (lifecycle.cpp).
#include "model/broker/broker.h"
#include "model/rules/rules.h"

namespace model {
namespace {

using Stage = ShutdownProgress::Stage;

ConnectionId channel_id(const Broker& broker) {
  const ShutdownProgress& progress = broker.memory.shutdown;
  return {broker.id, progress.controller, ChannelKind::controlled_shutdown, 0, progress.connection};
}

}  // namespace

// Requests are no longer processed. The process ends a moment later.
void close_down(const Context& context, Broker& broker) {
  ShutdownProgress& progress = broker.memory.shutdown;
  progress.stage = Stage::closing;
  if (progress.controller != kNoNode) context.out.closes.push_back(channel_id(broker));
  context.disarm({TimerKind::shutdown_timeout});
  context.out.stops_listening = true;
  close_served_connections(context, broker);
  broker.memory.partitions.for_each_used(
      [&](std::size_t p, const Partition&) { stop_fetching(context, broker, partition_id(p)); });
  drop_idle_fetchers(context, broker);
  checkpoint_high_watermarks(broker);
  broker.disk.partitions.for_each_used(
      [](std::size_t, PartitionDisk& disk) { disk.recovery_point = disk.log.flushed = disk.log.end(); });
  if (broker.memory.logs == LogState::loaded) broker.disk.needs_recovery = false;
  // The next process will tell the controller that this one has lost no records. That is only known if its logs were
  // open.
  if (broker.memory.kraft && broker.memory.kraft->published)
    broker.disk.clean_shutdown_epoch = broker.memory.broker_epoch;
  context.arm({TimerKind::shutdown_steps}, context.config.startup.stop_min, context.config.startup.stop_max);
}

namespace {

void attempt_failed(const Context& context, Broker& broker) {
  ShutdownProgress& progress = broker.memory.shutdown;
  if (progress.stage != Stage::asking) return;
  context.disarm({TimerKind::shutdown_timeout});
  // After the last attempt, the broker stops without the controller's consent.
  if (--progress.attempts_left <= 0 && context.rules.recovery.shutdown_skips_last_backoff)
    return close_down(context, broker);
  progress.stage = Stage::backing_off;
  context.arm({TimerKind::shutdown_retry}, context.config.broker(broker.id).controlled_shutdown_retry_backoff);
}

void ask_controller(const Context& context, Broker& broker, NodeId controller) {
  ShutdownProgress& progress = broker.memory.shutdown;
  const BrokerSettings& settings = context.config.broker(broker.id);
  progress.stage = Stage::asking;
  progress.controller = controller;
  if (progress.controller == kNoNode) return attempt_failed(context, broker);
  // Not a ControllerChannel: each attempt has a client of its own, and one timer limits the connection and the answer.
  progress.connection = connect_to(context, broker, progress.controller, ChannelKind::controlled_shutdown).number;
  context.arm({TimerKind::shutdown_timeout}, settings.controller_socket_timeout);
}

void ask(const Context& context, Broker& broker) {
  if (broker.memory.shutdown.attempts_left <= 0) return close_down(context, broker);
  if (context.rules.recovery.shutdown_uses_cached_controller)
    return ask_controller(context, broker, broker.memory.cached_controller);
  broker.memory.shutdown.stage = Stage::finding_controller;
  zk_request(context, broker, ZkOwner::shutdown, 0, zk_single(zk_read(ZkOpType::get, paths::controller(), false)));
}

void finish(const Context& context, Broker& broker) {
  if (broker.memory.zk.state != ZkClient::State::off) {
    stop_controller(context, broker);
    close_session(context, broker);
    const StartupTimes& times = context.config.startup;
    return context.arm({TimerKind::shutdown_steps}, times.stop_min, times.stop_max);
  }
  // The broker stops first. Then the raft member resigns, if it is a voter, and run_kraft ends the process.
  if (broker.memory.kraft) return begin_raft_shutdown(context, raft_of(broker));
  broker.memory.shutdown.stage = Stage::running;
  context.tell(Stopped{});
  context.out.exits = true;
}

}  // namespace

void begin_shutdown(const Context& context, Broker& broker) {
  BrokerMemory& memory = broker.memory;
  if (memory.phase == BrokerPhase::stopping) return;
  const bool was_running = memory.phase == BrokerPhase::running;
  memory.phase = BrokerPhase::stopping;
  const BrokerSettings& settings = context.config.broker(broker.id);
  memory.shutdown.attempts_left = settings.controlled_shutdown_max_retries;
  const bool asks = settings.controlled_shutdown_enable && settings.controlled_shutdown_max_retries > 0;
  if (!was_running || !asks) return close_down(context, broker);
  ask(context, broker);
}

bool on_shutdown_connected(const Context& context, Broker& broker, const ConnectionId& via) {
  ShutdownProgress& progress = broker.memory.shutdown;
  if (via.number != progress.connection || progress.stage != Stage::asking) return false;
  context.send(via, ControlledShutdownRequest{broker.id, broker.memory.broker_epoch});
  return true;
}

bool on_shutdown_disconnected(const Context& context, Broker& broker, const ConnectionId& via) {
  if (via.number != broker.memory.shutdown.connection) return false;
  attempt_failed(context, broker);
  return true;
}

bool on_shutdown_timer(const Context& context, Broker& broker, TimerKey key) {
  ShutdownProgress& progress = broker.memory.shutdown;
  if (key.kind == TimerKind::shutdown_retry) {
    if (progress.stage == Stage::backing_off) ask(context, broker);
  } else if (key.kind == TimerKind::shutdown_timeout) {
    if (progress.stage == Stage::asking) context.out.closes.push_back(channel_id(broker));
    attempt_failed(context, broker);
  } else {
    finish(context, broker);  // shutdown_steps
  }
  return true;
}

void on_shutdown_reply(const Context& context, Broker& broker, const ZkResponse& response) {
  // KafkaServer.shutdown swallows the exception, and continues without the controller's consent.
  if (response.code == ZkCode::session_expired) return close_down(context, broker);
  ask_controller(
      context, broker,
      response.code == ZkCode::ok ? std::get<ControllerInfo>(response.results.front().data).broker : kNoNode);
}

void on_shutdown_answer(const Context& context, Broker& broker, const ControlledShutdownResponse& response) {
  if (broker.memory.shutdown.stage != Stage::asking) return;
  if (response.error == ErrorCode::none && response.remaining.empty()) return close_down(context, broker);
  context.out.closes.push_back(channel_id(broker));
  attempt_failed(context, broker);
}

}  // namespace model
