// A broker's life in KRaft mode, as the active controller sees it: registration, heartbeats, controlled shutdown
// (server/BrokerLifecycleManager). One request is outstanding at a time. The broker looks up the leader of the quorum
// only when it connects. It learns that another node leads from an answer, a disconnect or a time-out. So a request has
// to time out well within a session (KAFKA-14392, KAFKA-19294).
#include <algorithm>

#include "model/broker/broker.h"
#include "model/rules/rules.h"

namespace model {
namespace {

constexpr Duration kReconnectBackoff = milliseconds(50);
constexpr Duration kWhileStarting = milliseconds(10);
constexpr Duration kFirstWhileShuttingDown = milliseconds(50);
constexpr Duration kResendMin = milliseconds(100);
constexpr Duration kAssignAgain = milliseconds(500);
constexpr Duration kControlledShutdownMax = seconds(300);

BrokerLifecycle& lifecycle_of(Broker& broker) { return broker.memory.kraft->lifecycle; }

// For how long a request is sent again, to one controller after the other (retryTimeoutMs).
Duration retry_timeout(const Context& context) {
  const QuorumSettings& settings = context.config.quorum;
  const HeartbeatTimeout rule = context.rules.kraft.heartbeat_timeout;
  if (rule == HeartbeatTimeout::heartbeat_interval) return settings.broker_heartbeat_interval;
  return rule == HeartbeatTimeout::half_session ? settings.broker_session_timeout / 2 : settings.broker_session_timeout;
}

// For how long the broker waits for one answer.
Duration request_timeout(const Context& context, const Broker& broker) {
  const Duration socket_timeout = context.config.broker(broker.id).controller_socket_timeout;
  if (context.rules.kraft.heartbeat_timeout == HeartbeatTimeout::socket_timeout) return socket_timeout;
  return std::min(socket_timeout, retry_timeout(context));
}

void communicate(const Context& context, Broker& broker);

void schedule(const Context& context, Broker& broker, Duration min, Duration max) {
  BrokerLifecycle& lifecycle = lifecycle_of(broker);
  if (lifecycle.next_at_once) return communicate(context, broker);
  context.arm({TimerKind::lifecycle_send}, min, max);
}

void after_failure(const Context& context, Broker& broker) {
  BrokerLifecycle& lifecycle = lifecycle_of(broker);
  if (context.rules.kraft.heartbeat_timeout == HeartbeatTimeout::heartbeat_interval) {
    lifecycle.next_at_once = false;
    return context.arm({TimerKind::lifecycle_send}, context.config.quorum.broker_heartbeat_interval);
  }
  const Duration session = context.config.quorum.broker_session_timeout;
  Duration delay = kResendMin;
  for (std::int32_t i = 0; i < lifecycle.failed_attempts && delay < session; ++i) delay = delay * 2;
  delay = std::min(delay, session);
  ++lifecycle.failed_attempts;
  schedule(context, broker, delay * 98 / 100, std::min(delay * 102 / 100, session));
}

// The controller is lost: the outstanding request is sent again, to the next one.
void turn_to_next_controller(const Context& context, Broker& broker) {
  LifecycleChannel& channel = lifecycle_of(broker).channel;
  channel.sent = false;
  if (channel.in_flight) context.arm({TimerKind::lifecycle_send}, kReconnectBackoff, kReconnectBackoff);
}

void send_request(const Context& context, Broker& broker) {
  const KraftMemory& kraft = *broker.memory.kraft;
  const BrokerLifecycle& lifecycle = kraft.lifecycle;
  const ConnectionId via = connection_of(broker, ChannelKind::broker_lifecycle);
  if (!lifecycle.registered) {
    context.send(via, BrokerRegistrationRequest{broker.id, lifecycle.incarnation, lifecycle.previous_broker_epoch,
                                                broker.disk.raft->directory});
  } else {
    const Offset read = kraft.caught_up ? kraft.image.offset - 1 : kUnknownOffset;
    context.send(via, BrokerHeartbeatRequest{broker.id, broker.memory.broker_epoch, read, !lifecycle.ready_to_unfence,
                                             lifecycle.wants_shutdown});
  }
  lifecycle_of(broker).channel.sent = true;
  context.arm({TimerKind::lifecycle_timeout}, request_timeout(context, broker));
}

// Sends the outstanding request, connects first if the channel is closed, or gives the request up.
void send_outstanding(const Context& context, Broker& broker) {
  LifecycleChannel& channel = lifecycle_of(broker).channel;
  if (!channel.in_flight || channel.sent) return;
  const Duration limit = retry_timeout(context);
  if (context.clock.has_elapsed(channel.asked, limit - milliseconds(1))) {
    channel.in_flight = false;
    return after_failure(context, broker);
  }
  if (channel.state == LifecycleChannel::State::open) return send_request(context, broker);
  // The thread that sends may sleep for a request time-out before it looks for what has timed out.
  if (channel.state == LifecycleChannel::State::closed &&
      !connect_to_controller(context, broker, ChannelKind::broker_lifecycle, request_timeout(context, broker))) {
    return context.arm({TimerKind::lifecycle_send}, kControllerUnknown);
  }
  context.arm({TimerKind::lifecycle_send}, limit);  // until then it may be connected
}

void communicate(const Context& context, Broker& broker) {
  BrokerLifecycle& lifecycle = lifecycle_of(broker);
  if (lifecycle.channel.in_flight) {
    lifecycle.next_at_once = true;
    return;
  }
  lifecycle.next_at_once = false;
  lifecycle.channel.in_flight = true;
  lifecycle.channel.asked = context.clock.now();
  context.disarm({TimerKind::lifecycle_send});
  send_outstanding(context, broker);
}

// False: no request was outstanding, or the request has to go to another controller.
bool is_answered(const Context& context, Broker& broker, ErrorCode error) {
  LifecycleChannel& channel = lifecycle_of(broker).channel;
  if (!channel.sent) return false;
  if (error == ErrorCode::not_controller) {
    leave_controller(context, broker, ChannelKind::broker_lifecycle);
    turn_to_next_controller(context, broker);
    return false;
  }
  channel.in_flight = false;
  channel.sent = false;
  context.disarm({TimerKind::lifecycle_timeout});
  return true;
}

void shut_down(const Context& context, Broker& broker) {
  BrokerLifecycle& lifecycle = lifecycle_of(broker);
  lifecycle.state = BrokerState::shutting_down;
  if (lifecycle.channel.state != LifecycleChannel::State::closed) {
    context.out.closes.push_back(connection_of(broker, ChannelKind::broker_lifecycle));
  }
  lifecycle.channel = {};
  for (const TimerKind kind : {TimerKind::lifecycle_send, TimerKind::lifecycle_timeout, TimerKind::lifecycle_give_up,
                               TimerKind::register_broker, TimerKind::begin_serving, TimerKind::assign_directories}) {
    context.disarm({kind});
  }
  close_down(context, broker);
}

void on_shutdown_heartbeat(const Context& context, Broker& broker, const BrokerHeartbeatResponse& response) {
  BrokerLifecycle& lifecycle = lifecycle_of(broker);
  if (response.should_shut_down) return shut_down(context, broker);
  const Duration next =
      lifecycle.had_shutdown_answer ? context.config.quorum.broker_heartbeat_interval : kFirstWhileShuttingDown;
  lifecycle.had_shutdown_answer = true;
  schedule(context, broker, next, next);
}

}  // namespace

void start_lifecycle(const Context& context, Broker& broker) {
  lifecycle_of(broker).state = BrokerState::starting;
  lifecycle_of(broker).previous_broker_epoch = broker.disk.clean_shutdown_epoch;
  context.arm({TimerKind::lifecycle_give_up}, context.config.quorum.initial_broker_registration_timeout);
  communicate(context, broker);
}

void finish_startup(const Context& context, Broker& broker) {
  const KraftMemory& kraft = *broker.memory.kraft;
  if (!kraft.published || kraft.lifecycle.state != BrokerState::recovery) return;
  context.arm({TimerKind::begin_serving}, context.config.startup.ready_min, context.config.startup.ready_max);
}

void set_ready_to_unfence(const Context& context, Broker& broker) {
  lifecycle_of(broker).ready_to_unfence = true;
  communicate(context, broker);
}

bool on_lifecycle_connected(const Context& context, Broker& broker, const ConnectionId& via) {
  if (!on_controller_connected(context, broker, via, request_timeout(context, broker))) return false;
  if (lifecycle_of(broker).channel.in_flight) context.disarm({TimerKind::lifecycle_send});
  // Only a scenario that runs "without" the handshake has an open channel by now.
  if (lifecycle_of(broker).channel.state == LifecycleChannel::State::open) send_outstanding(context, broker);
  return true;
}

void on_lifecycle_ready(const Context& context, Broker& broker, const ConnectionId& via) {
  if (!on_controller_ready(context, broker, via)) return;
  if (lifecycle_of(broker).channel.in_flight) context.disarm({TimerKind::lifecycle_send});
  send_outstanding(context, broker);
}

bool on_lifecycle_disconnected(const Context& context, Broker& broker, const ConnectionId& via) {
  const LifecycleChannel& channel = lifecycle_of(broker).channel;
  if (via.number != channel.connection || channel.state == LifecycleChannel::State::closed) return false;
  lose_controller(context, broker, ChannelKind::broker_lifecycle);
  turn_to_next_controller(context, broker);
  return true;
}

bool on_lifecycle_timer(const Context& context, Broker& broker, TimerKey key) {
  LifecycleChannel& channel = lifecycle_of(broker).channel;
  if (key.kind == TimerKind::lifecycle_send) {
    if (channel.in_flight) return send_outstanding(context, broker), true;
    communicate(context, broker);
    return true;
  }
  if (key.kind == TimerKind::lifecycle_timeout) {
    if (channel.state == LifecycleChannel::State::closed) return true;
    leave_controller(context, broker, ChannelKind::broker_lifecycle);
    turn_to_next_controller(context, broker);
    return true;
  }
  if (key.kind == TimerKind::lifecycle_give_up) {
    context.tell(StartFailed{});
    context.out.exits = true;
    return true;
  }
  if (key.kind != TimerKind::shutdown_timeout) return false;
  shut_down(context, broker);  // without the controller's consent
  return true;
}

void on_registration_answer(const Context& context, Broker& broker, const BrokerRegistrationResponse& response) {
  BrokerLifecycle& lifecycle = lifecycle_of(broker);
  if (!is_answered(context, broker, response.error)) return;
  if (response.error != ErrorCode::none) {
    context.tell(RegistrationRefused{response.error});
    return after_failure(context, broker);
  }
  lifecycle.failed_attempts = 0;
  lifecycle.registered = true;
  broker.memory.broker_epoch = response.broker_epoch;
  context.disarm({TimerKind::lifecycle_give_up});
  communicate(context, broker);
}

// The broker repeats the request until the metadata has the new directories, so it does not need the answer. In Kafka
// the request has a connection of its own (AssignmentsManager).
void assign_directories(const Context& context, Broker& broker) {
  const SmallVec<PartitionId, 2> partitions = logs_elsewhere(broker);
  const BrokerRegistration* registration = find_broker(broker.memory.kraft->image, broker.id);
  if (partitions.empty()) return;
  const bool is_refused =
      registration == nullptr ||
      (context.rules.kraft.directory_reports == DirectoryReports::once_registered && !lifecycle_of(broker).registered);
  if (!is_refused && lifecycle_of(broker).channel.state == LifecycleChannel::State::open) {
    context.send(
        connection_of(broker, ChannelKind::broker_lifecycle),
        AssignReplicasToDirsRequest{broker.id, registration->broker_epoch, broker.disk.raft->directory, partitions});
  }
  if (context.rules.recovery.directory_report_is_repeated) context.arm({TimerKind::assign_directories}, kAssignAgain);
}

void on_heartbeat_answer(const Context& context, Broker& broker, const BrokerHeartbeatResponse& response) {
  BrokerLifecycle& lifecycle = lifecycle_of(broker);
  if (!is_answered(context, broker, response.error)) return;
  if (response.error != ErrorCode::none) return after_failure(context, broker);
  lifecycle.failed_attempts = 0;
  const Duration interval = context.config.quorum.broker_heartbeat_interval;
  switch (lifecycle.state) {
    case BrokerState::starting:
      if (response.is_caught_up) {
        lifecycle.state = BrokerState::recovery;
        finish_startup(context, broker);
      }
      return schedule(context, broker, kWhileStarting, kWhileStarting);
    case BrokerState::recovery:
      if (!response.is_fenced) {
        lifecycle.state = BrokerState::running;
        broker.memory.phase = BrokerPhase::running;
        return schedule(context, broker, interval, interval + context.config.startup.heartbeat_late_max);
      }
      return schedule(context, broker, interval, interval);
    case BrokerState::running:  // a fenced broker keeps running: leader epochs decide what it may do
      return schedule(context, broker, interval, interval);
    case BrokerState::pending_controlled_shutdown:
      return on_shutdown_heartbeat(context, broker, response);
    case BrokerState::not_running:
    case BrokerState::shutting_down:
      return;
  }
}

void begin_kraft_shutdown(const Context& context, Broker& broker) {
  BrokerMemory& memory = broker.memory;
  if (memory.phase == BrokerPhase::stopping) return;
  if (memory.phase == BrokerPhase::connecting) {  // it has not registered yet
    context.tell(Stopped{});
    context.out.exits = true;
    return;
  }
  BrokerLifecycle& lifecycle = lifecycle_of(broker);
  memory.phase = BrokerPhase::stopping;
  const bool is_controlled = context.config.broker(broker.id).controlled_shutdown_enable;
  if (lifecycle.state != BrokerState::running || !is_controlled) return shut_down(context, broker);
  lifecycle.state = BrokerState::pending_controlled_shutdown;
  lifecycle.wants_shutdown = true;
  context.arm({TimerKind::shutdown_timeout}, kControlledShutdownMax);
  communicate(context, broker);
}

bool is_in_controlled_shutdown(const Broker& broker) { return broker.memory.kraft->lifecycle.wants_shutdown; }

}  // namespace model
