#include "model/broker/broker.h"

#include <algorithm>

#include "model/base/ensure.h"
#include "model/broker/disk.h"
#include "model/client/reports.h"
#include "model/rules/rules.h"

namespace model {
namespace {

[[gnu::noinline, gnu::cold]] void start(const Context& context, Broker& broker) {
  BrokerMemory& memory = broker.memory;
  memory.phase = BrokerPhase::connecting;
  memory.partitions.assign(context.config.partitions.size(), {});
  memory.cached.assign(context.config.partitions.size(), {});
  forget_topic_configs(context, broker);
  open_disk(context, broker);
  memory.last_isr_propagation = context.clock.now();
  if (context.config.is_kraft()) return start_kraft(context, broker);
  const StartupTimes& times = context.config.startup;
  context.arm({TimerKind::zk_start}, times.connect_min, times.connect_max);
  context.arm({TimerKind::isr_check}, times.connect_min + times.isr_check_min, times.connect_max + times.isr_check_max);
}

}  // namespace

ConnectionId connect_to(const Context& context, Broker& broker, NodeId peer, ChannelKind kind, std::uint8_t index) {
  ENSURE(peer != kNoNode);
  const ConnectionId id{broker.id, peer, kind, index, ++broker.disk.connections};
  context.out.connects.push_back(id);
  return id;
}

void arm_connect_timeout(const Context& context, const Broker& broker, TimerKey key, std::int32_t failed,
                         Duration late) {
  const BrokerSettings& settings = context.config.broker(broker.id);
  const Backoff limit =
      backoff(settings.socket_connection_setup_timeout, settings.socket_connection_setup_timeout_max, failed);
  context.arm(key, limit.shortest, limit.longest + late);
}

void on_answer(const Context& context, Broker& broker, const ConnectionId& via, const Body& body) {
  if (via.kind == ChannelKind::zookeeper) return on_zk_message(context, broker, via, body);
  std::visit(overloaded{
                 [&](const FetchResponse& r) { on_fetch_answer(context, broker, via, r); },
                 [&](const OffsetsForLeaderEpochResponse& r) { on_epochs_answer(context, broker, via, r); },
                 [&](const ListOffsetsResponse& r) { on_offsets_answer(context, broker, via, r); },
                 [&](const ControlResponse& r) { on_control_answer(context, broker, via, r); },
                 [&](const AlterPartitionResponse& r) {
                   if (via.number == broker.memory.alter_partition.connection)
                     on_alter_partition_answer(context, broker, r);
                 },
                 [&](const ApiVersionsResponse&) { on_alter_partition_ready(context, broker, via); },
                 [&](const ControlledShutdownResponse& r) {
                   if (via.number == broker.memory.shutdown.connection) on_shutdown_answer(context, broker, r);
                 },
                 [](const auto&) {},
             },
             body);
}

namespace {

// False: the connection was given up meanwhile.
bool on_connected(const Context& context, Broker& broker, const ConnectionId& via) {
  if (on_kraft_connected(context, broker, via)) return true;
  switch (via.kind) {
    case ChannelKind::zookeeper:
      return on_zk_connected(context, broker, via);
    case ChannelKind::control:
      return on_sender_connected(context, broker, via);
    case ChannelKind::fetch:
      return on_fetcher_connected(context, broker, via);
    case ChannelKind::alter_partition:
      return on_alter_partition_connected(context, broker, via);
    case ChannelKind::controlled_shutdown:
      return on_shutdown_connected(context, broker, via);
    case ChannelKind::client:
    case ChannelKind::quorum:
    case ChannelKind::broker_lifecycle:
      return false;
  }
  return false;
}

// False: it was no connection that this broker had opened, or had not given up yet.
bool on_disconnected(const Context& context, Broker& broker, const ConnectionId& via) {
  if (on_kraft_disconnected(context, broker, via)) return true;
  on_client_gone(context, broker, via);
  if (via.client != broker.id) return false;
  switch (via.kind) {
    case ChannelKind::zookeeper:
      return on_zk_disconnected(context, broker, via);
    case ChannelKind::control:
      return on_sender_disconnected(context, broker, via);
    case ChannelKind::fetch:
      return on_fetcher_disconnected(context, broker, via);
    case ChannelKind::alter_partition:
      return on_alter_partition_disconnected(context, broker, via);
    case ChannelKind::controlled_shutdown:
      return on_shutdown_disconnected(context, broker, via);
    case ChannelKind::client:
    case ChannelKind::quorum:
    case ChannelKind::broker_lifecycle:
      return false;
  }
  return false;
}

bool is_of_shutdown(TimerKind kind) {
  return kind == TimerKind::shutdown_retry || kind == TimerKind::shutdown_timeout || kind == TimerKind::shutdown_steps;
}

// Takes the timers that both modes have. False: it is another one.
bool on_common_timer(const Context& context, Broker& broker, TimerKey key) {
  if (key.kind == TimerKind::isr_check) return on_isr_check_due(context, broker), true;
  if (key.kind == TimerKind::fetch_wait) return on_fetch_wait_over(context, broker, key.about), true;
  if (key.kind == TimerKind::produce_wait) return on_produce_wait_over(context, broker, key.about), true;
  if (key.kind == TimerKind::checkpoint_high_watermarks) {
    checkpoint_high_watermarks(broker);
    context.arm_on_grid(key, context.config.broker(broker.id).replica_high_watermark_checkpoint_interval);
    return true;
  }
  if (is_of_shutdown(key.kind)) return on_shutdown_timer(context, broker, key);
  return on_fetcher_timer(context, broker, key) || on_alter_partition_timer(context, broker, key) ||
         on_disk_timer(context, broker, key) || on_coordinator_timer(context, broker, key);
}

// ISR changes stay on the list until their notification is written (ReplicaManager.maybePropagateIsrChanges).
void on_notification_reply(Broker& broker, const IsrChangeInfo& changes, const ZkResponse& response) {
  if (response.code == ZkCode::ok) return;
  auto& listed = broker.memory.isr_changes;
  for (const PartitionId p : changes.partitions) {
    if (std::find(listed.begin(), listed.end(), p) == listed.end()) listed.push_back(p);
  }
}

void on_zookeeper_mode_timer(const Context& context, Broker& broker, TimerKey key) {
  if (key.kind == TimerKind::zk_start) return open_first_session(context, broker);
  if (key == kFirstSessionTimer) return on_first_session_overdue(context, broker);
  if (key.kind == TimerKind::register_broker) {
    if (broker.memory.phase == BrokerPhase::loading && load_logs(context, broker)) start_registration(context, broker);
    return;
  }
  if (key.kind == TimerKind::begin_serving) {
    broker.memory.serving = true;
    // The last request to ZooKeeper before the broker serves is for changed configurations (ZkConfigManager.startup).
    // Its next ping counts from this request.
    return zk_request(context, broker, ZkOwner::nobody, 0,
                      zk_single(zk_read(ZkOpType::children, paths::config(), false)));
  }
  if (key.kind == TimerKind::first_log) return read_log_settings(context, broker, topic_id(key.about));
  if (key.kind == TimerKind::isr_change_propagation) return on_isr_propagation_due(context, broker);
  if (key.kind == TimerKind::rebalance_check) return put_event(context, broker, AutoRebalance{});
  if (key.kind == TimerKind::take_time) return on_time_taken(context, broker);
  // Only the timers of the controller's senders are left.
  if (!on_zk_timer(context, broker, key)) on_sender_timer(context, broker, key);
}

void on_timer(const Context& context, Broker& broker, TimerKey key) {
  if (broker.memory.kraft && on_kraft_timer(context, broker, key)) return;
  if (on_common_timer(context, broker, key)) return;
  on_zookeeper_mode_timer(context, broker, key);
}

void on_act(const Context& context, Broker& broker, const Act& act) {
  if (broker.memory.kraft) return on_kraft_act(context, broker, act);
  if (std::holds_alternative<Stop>(act)) return begin_shutdown(context, broker);
  if (const Elect* elect = std::get_if<Elect>(&act)) {
    put_event(context, broker, ReplicaLeaderElection{elect->partition, elect->unclean});
  } else if (const Reassign* reassign = std::get_if<Reassign>(&act)) {
    put_event(context, broker, ApiPartitionReassignment{reassign->partition, reassign->replicas});
  }
}

}  // namespace

namespace {

[[gnu::noinline]] void take_input(const Context& context, Broker& broker, const Input& input) {
  std::visit(overloaded{
                 [&](const Started&) {},
                 [&](const Received& r) {
                   if (broker.memory.kraft) return on_kraft_received(context, broker, r.via, *r.body);
                   // A broker that is controller is connected to itself. Only the kind of the message tells which end
                   // it is for.
                   if (is_answer(*r.body)) return on_answer(context, broker, r.via, *r.body);
                   on_request(context, broker, r.via, *r.body);
                 },
                 [&](const TimerFired& t) { on_timer(context, broker, t.key); },
                 [&](const Connected& c) { on_connected(context, broker, c.via); },
                 [&](const Disconnected& d) { on_disconnected(context, broker, d.via); },
                 [&](const Act& act) { on_act(context, broker, act); },
             },
             input);
}

// Most inputs are messages about records, which a broker that serves takes alike in both modes. False: this is none of
// them.
bool take_records(const Context& context, Broker& broker, const Received& r) {
  const overloaded take{[&](const FetchResponse& answer) { on_fetch_answer(context, broker, r.via, answer); },
                        [&](const auto&) { on_request(context, broker, r.via, *r.body); }};
  return visit_some<FetchRequest, FetchResponse, ProduceRequest>(take, *r.body);
}

ServerNeed need_of(const BrokerMemory& memory) {
  using enum ShutdownProgress::Stage;
  if (memory.phase == BrokerPhase::running) return ServerNeed::nothing;
  if (memory.phase == BrokerPhase::stopping) {
    if (memory.shutdown.stage == finding_controller) return ServerNeed::controller_address;
    return memory.shutdown.stage == closing ? ServerNeed::nothing : ServerNeed::shutdown_consent;
  }
  if (memory.logs == LogState::recovering) return ServerNeed::log_recovery;
  if (memory.kraft) return memory.kraft->lifecycle.registered ? ServerNeed::metadata : ServerNeed::registration;
  return memory.zk.state == ZkClient::State::connected ? ServerNeed::nothing : ServerNeed::zookeeper_session;
}

[[gnu::noinline, gnu::cold]] void report_need(const Context& context, const Broker& broker) {
  if (context.out.exits) return;
  const ServerNeed need = need_of(broker.memory);
  Limit limit;
  if (need == ServerNeed::registration)
    limit =
        limit_of("initial.broker.registration.timeout.ms", context.config.quorum.initial_broker_registration_timeout);
  if (need == ServerNeed::zookeeper_session && broker.memory.phase == BrokerPhase::connecting)
    limit =
        limit_of("zookeeper.connection.timeout.ms", context.config.broker(broker.id).zookeeper_connection_timeout());
  report(context, ServerWaits{need, limit});
}

}  // namespace

void step(const Context& context, Broker& broker, const Input& input) {
  if (std::holds_alternative<Started>(input)) return start(context, broker);
  if (broker.memory.phase == BrokerPhase::down) return;
  const bool was_running = broker.memory.phase == BrokerPhase::running;
  const Received* received = std::get_if<Received>(&input);
  if (received == nullptr || !broker.memory.serving || !take_records(context, broker, *received))
    take_input(context, broker, input);
  if (broker.memory.requests_queued > 0) serve_queued_requests(context, broker);
  if (broker.memory.kraft) run_kraft(context, broker);
  if (!broker.memory.groups.empty()) run_coordinator(context, broker);
  remember_controller(broker);
  if (!was_running || broker.memory.phase != BrokerPhase::running) report_need(context, broker);
}

void on_zk_reply(const Context& context, Broker& broker, ZkOwner owner, std::uint32_t tag, const ZkRequest& request,
                 const ZkResponse& response) {
  switch (owner) {
    case ZkOwner::nobody:
      return;
    case ZkOwner::registration:
      return on_registration_reply(context, broker, tag, response);
    case ZkOwner::controller:
      return on_controller_reply(context, broker, tag, request, response);
    case ZkOwner::isr_change:
      if (const auto* changes = std::get_if<IsrChangeInfo>(&request.ops.front().data))
        return on_notification_reply(broker, *changes, response);
      return on_isr_write_reply(context, broker, tag, response);
    case ZkOwner::shutdown:
      return on_shutdown_reply(context, broker, response);
    case ZkOwner::topic_config:
      return on_topic_config_reply(context, broker, tag, response);
  }
}

void on_zk_watch(const Context& context, Broker& broker, const ZkEvent& event) {
  if (!on_config_watch(context, broker, event)) on_controller_watch(context, broker, event);
}

}  // namespace model
