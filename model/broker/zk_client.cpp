#include "model/broker/zk_client.h"

#include <algorithm>
#include <utility>

#include "model/broker/broker.h"

namespace model {
namespace {

constexpr TimerKey kPing{TimerKind::zk_ping, 0};
// If a message has woken an idle send thread, the thread wakes once more, one second before its ping is due.
constexpr TimerKey kEarlyPing{TimerKind::zk_ping, 1};
constexpr TimerKey kReadTimeout{TimerKind::zk_read_timeout, 0};
constexpr TimerKey kZkConnectTimer{TimerKind::zk_connect_timeout, 0};
constexpr TimerKey kReconnect{TimerKind::zk_reconnect, 0};

constexpr Duration kReconnectMin = milliseconds(1'000);  // StaticHostProvider.next, at the end of the server list
constexpr Duration kReconnectMax = milliseconds(2'000);  // ClientCnxn.startConnect: plus up to a second
constexpr Duration kWakeUpMargin = milliseconds(1'000);
constexpr Duration kOversleepMin = milliseconds(1), kOversleepMax = milliseconds(4);
constexpr Duration kPingIntervalMax = milliseconds(10'000);  // ClientCnxn.MAX_SEND_PING_INTERVAL
constexpr std::int32_t kSetWatchesXid = -8;

Duration read_timeout(const ZkClient& zk) { return zk.timeout * 2 / 3; }
Duration ping_interval(const ZkClient& zk) { return zk.timeout / 3; }

ConnectionId current(const Broker& broker) {
  return {broker.id, kZooKeeper, ChannelKind::zookeeper, 0, broker.memory.zk.connection};
}

// Every message that the client sends delays its next ping. The send thread sleeps for a third of the session timeout
// and slightly longer, so the pings of an idle client drift. If a message wakes the thread after more than a second
// without sending, it pings one second earlier (ClientCnxn.SendThread.run).
void note_sent(const Context& context, ZkClient& zk) {
  zk.last_send = context.clock.now();
  context.arm(kPing, ping_interval(zk) + kOversleepMin, ping_interval(zk) + kOversleepMax);
  if (ping_interval(zk) > kWakeUpMargin * 2) context.arm(kEarlyPing, ping_interval(zk) - kWakeUpMargin);
}
template <typename B>
void send(const Context& context, Broker& broker, B&& body) {
  context.send(current(broker), std::forward<B>(body));
  note_sent(context, broker.memory.zk);
}

void send_pending(const Context& context, Broker& broker, ZkPending& pending) {
  pending.sent = true;
  pending.request.xid = broker.memory.zk.next_xid++;
  send(context, broker, pending.request);
}

void disarm_all(const Context& context) {
  for (const TimerKey key : {kPing, kEarlyPing, kReadTimeout, kZkConnectTimer, kReconnect}) context.disarm(key);
}

void connect(const Context& context, Broker& broker) {
  ZkClient& zk = broker.memory.zk;
  zk.connection = connect_to(context, broker, kZooKeeper, ChannelKind::zookeeper).number;
  zk.state = ZkClient::State::connecting;
  context.arm(kZkConnectTimer, zk.timeout);  // divided by the number of servers, which is 1
}

// The connection is lost or was given up. Requests without an answer are sent again, in order, although the server may
// have carried them out (KafkaZkClient.retryRequestsUntilConnected).
void wait_to_reconnect(const Context& context, Broker& broker) {
  ZkClient& zk = broker.memory.zk;
  if (zk.state == ZkClient::State::connected) context.tell(ZkConnectionLost{});
  disarm_all(context);
  for (ZkPending& pending : zk.pending) pending.sent = false;
  zk.state = ZkClient::State::waiting;
  context.arm(kReconnect, kReconnectMin, kReconnectMax);
}
void close_and_wait(const Context& context, Broker& broker) {
  context.out.closes.push_back(current(broker));
  wait_to_reconnect(context, broker);
}

bool has_connection(const ZkClient& zk) {
  return zk.state == ZkClient::State::connecting || zk.state == ZkClient::State::handshake ||
         zk.state == ZkClient::State::connected;
}

void heard(const Context& context, ZkClient& zk) {
  zk.last_heard = context.clock.now();
  context.arm(kReadTimeout, read_timeout(zk));
}

bool is_silent(const Context& context, const ZkClient& zk) {
  return context.clock.has_elapsed(zk.last_heard, read_timeout(zk) - milliseconds(1));
}

// Before it pings, the send thread checks when it last heard from the server. So a process that was paused for long
// drops the connection instead of pinging, and cannot save its session that way.
void ping_or_give_up(const Context& context, Broker& broker) {
  if (is_silent(context, broker.memory.zk)) {
    close_and_wait(context, broker);
  } else {
    send(context, broker, ZkPing{});
  }
}

// Every message that arrives wakes the send thread, which may ping.
void ping_if_idle(const Context& context, Broker& broker) {
  const ZkClient& zk = broker.memory.zk;
  const Duration due = std::clamp(ping_interval(zk) - kWakeUpMargin, kWakeUpMargin, kPingIntervalMax);
  if (zk.state == ZkClient::State::connected && context.clock.has_elapsed(zk.last_send, due)) {
    send(context, broker, ZkPing{});
  }
}

// --- the session --------------------------------------------------------------------------------

void on_expired(const Context& context, Broker& broker) {
  ZkClient& zk = broker.memory.zk;
  context.out.closes.push_back(current(broker));
  const SessionId session = std::exchange(zk.session, 0);
  zk.watches.clear();
  // An owner may send a new request when it gets its reply. That request belongs to the next session.
  const Queue<ZkPending, 1> failed = std::exchange(zk.pending, {});
  context.tell(ZkSessionExpiredSeen{session});
  ZkResponse expired;
  expired.code = ZkCode::session_expired;
  for (const ZkPending& pending : failed) {
    on_zk_reply(context, broker, pending.owner, pending.tag, pending.request, expired);
  }
  on_session_expired(context, broker);
}

void send_set_watches(const Context& context, Broker& broker) {
  const ZkClient& zk = broker.memory.zk;
  ZkRequest request;
  request.xid = kSetWatchesXid;
  request.relative_zxid = zk.last_zxid;
  ZkOp mark;
  mark.type = ZkOpType::set_watches;
  request.ops.push_back(std::move(mark));
  for (const ZkOp& watch : zk.watches) request.ops.push_back(watch);
  send(context, broker, std::move(request));
}

void on_handshake_answer(const Context& context, Broker& broker, const ZkConnectResponse& response) {
  ZkClient& zk = broker.memory.zk;
  if (response.session == 0) {
    on_expired(context, broker);
    return;
  }
  const bool is_new = zk.session == 0;
  zk.session = response.session;
  zk.timeout = response.timeout;
  zk.state = ZkClient::State::connected;
  context.disarm(kZkConnectTimer);
  heard(context, zk);
  note_sent(context, zk);  // the handshake
  if (!is_new && !zk.watches.empty()) send_set_watches(context, broker);
  for (ZkPending& pending : zk.pending) send_pending(context, broker, pending);
  if (is_new) on_session_opened(context, broker);
}

// --- answers and events -------------------------------------------------------------------------

// If `exists` has found the znode, its watch is kept as one on the data (ZooKeeper.ExistsWatchRegistration). Only then
// does a client that connects again learn of a change that it has missed.
void register_watch(ZkClient& zk, const ZkRequest& request, const ZkResponse& response) {
  if (!request.ops.front().watch) return;
  const ZkOp& read = request.ops.front();
  if (response.code == ZkCode::no_node && read.type != ZkOpType::exists) return;
  const bool found = response.code == ZkCode::ok;
  const ZkOpType type = found && read.type == ZkOpType::exists ? ZkOpType::get : read.type;
  const bool known = std::any_of(zk.watches.begin(), zk.watches.end(),
                                 [&](const ZkOp& watch) { return watch.type == type && watch.path == read.path; });
  if (!known) zk.watches.push_back(zk_read(type, read.path, true));
}

void on_response(const Context& context, Broker& broker, const ZkResponse& response) {
  ZkClient& zk = broker.memory.zk;
  zk.last_zxid = std::max(zk.last_zxid, response.zxid);
  // Only the connection is closed. The next handshake will tell whether the session has expired.
  if (response.code == ZkCode::session_expired) return close_and_wait(context, broker);
  ZkPending* at = std::find_if(zk.pending.begin(), zk.pending.end(), [&](const ZkPending& pending) {
    return pending.sent && pending.request.xid == response.xid;
  });
  if (at == zk.pending.end()) return;  // of set_watches
  const ZkPending answered = zk.pending.take(at);
  register_watch(zk, answered.request, response);
  on_zk_reply(context, broker, answered.owner, answered.tag, answered.request, response);
}

bool is_fired_by(const ZkOp& watch, const ZkEvent& event) {
  if (watch.path != event.path) return false;
  if (event.type == ZkEventType::node_deleted) return true;
  return (event.type == ZkEventType::node_children_changed) == (watch.type == ZkOpType::children);
}

void on_event(const Context& context, Broker& broker, const ZkEvent& event) {
  ZkClient& zk = broker.memory.zk;
  ZkOp* kept = std::remove_if(zk.watches.begin(), zk.watches.end(),
                              [&](const ZkOp& watch) { return is_fired_by(watch, event); });
  if (kept == zk.watches.end()) return;  // the watch is gone already (ZKWatchManager.materialize)
  zk.watches.erase(kept, zk.watches.end());
  on_zk_watch(context, broker, event);
}

}  // namespace

void open_session(const Context& context, Broker& broker) {
  ZkClient& zk = broker.memory.zk;
  zk.last_zxid = 0;
  zk.timeout = context.config.broker(broker.id).zookeeper_session_timeout;
  connect(context, broker);
}

void close_session(const Context& context, Broker& broker) {
  ZkClient& zk = broker.memory.zk;
  if (zk.state == ZkClient::State::connected) {
    ZkOp op;
    op.type = ZkOpType::close_session;
    ZkRequest request = zk_single(std::move(op));
    // The connection stays open until the process ends. If it were closed now, the request would be lost.
    context.send(current(broker), std::move(request));
  } else if (has_connection(zk)) {
    context.out.closes.push_back(current(broker));
  }
  disarm_all(context);
  zk.state = ZkClient::State::off;
}

void zk_request(const Context& context, Broker& broker, ZkOwner owner, std::uint32_t tag, ZkRequest request) {
  ZkClient& zk = broker.memory.zk;
  ZkPending& pending = zk.pending.push_back(ZkPending{false, owner, tag, std::move(request)});
  if (zk.state == ZkClient::State::connected) send_pending(context, broker, pending);
}

bool on_zk_connected(const Context& context, Broker& broker, const ConnectionId& via) {
  ZkClient& zk = broker.memory.zk;
  if (zk.state != ZkClient::State::connecting || via != current(broker)) return true;
  zk.state = ZkClient::State::handshake;
  context.arm(kZkConnectTimer, zk.timeout);  // begins again here (ClientCnxnSocket.updateLastSendAndHeard)
  const Duration asked = context.config.broker(broker.id).zookeeper_session_timeout;
  context.send(via, ZkConnectRequest{zk.session, asked, zk.last_zxid});
  return true;
}

bool on_zk_disconnected(const Context& context, Broker& broker, const ConnectionId& via) {
  if (via == current(broker) && has_connection(broker.memory.zk)) wait_to_reconnect(context, broker);
  return true;
}

bool on_zk_timer(const Context& context, Broker& broker, TimerKey key) {
  ZkClient& zk = broker.memory.zk;
  const bool connected = zk.state == ZkClient::State::connected;
  if (key == kReconnect) {
    if (zk.state == ZkClient::State::waiting) connect(context, broker);
  } else if (key == kZkConnectTimer) {
    if (has_connection(zk) && !connected) close_and_wait(context, broker);
  } else if (key == kReadTimeout) {
    if (!connected) return true;
    if (is_silent(context, zk)) {
      close_and_wait(context, broker);
    } else {
      context.arm(kReadTimeout, context.clock.time_left(zk.last_heard, read_timeout(zk)));
    }
  } else if (key == kPing) {
    if (connected) ping_or_give_up(context, broker);
  } else if (key == kEarlyPing) {
    // A message has woken the thread, and the client has sent none for more than a second.
    const Duration since_margin = ping_interval(zk) - kWakeUpMargin * 2 - microseconds(1);
    if (connected && !context.clock.has_elapsed(zk.last_heard, since_margin)) send(context, broker, ZkPing{});
  } else {
    return false;
  }
  return true;
}

void on_zk_message(const Context& context, Broker& broker, const ConnectionId& via, const Body& body) {
  ZkClient& zk = broker.memory.zk;
  if (via != current(broker)) return;
  if (const auto* answer = std::get_if<ZkConnectResponse>(&body)) return on_handshake_answer(context, broker, *answer);
  if (zk.state != ZkClient::State::connected) return;
  heard(context, zk);
  if (const auto* response = std::get_if<ZkResponse>(&body)) {
    on_response(context, broker, *response);
  } else if (const auto* event = std::get_if<ZkEvent>(&body)) {
    on_event(context, broker, *event);
  }
  ping_if_idle(context, broker);
}

}  // namespace model
