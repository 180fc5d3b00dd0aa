// A broker's ZooKeeper client (ZooKeeper ClientCnxn under kafka.zookeeper.ZooKeeperClient and
// KafkaZkClient.retryRequestsUntilConnected). It has one session, a connection, pings and time-outs. When it connects
// again after a loss, it repeats requests without an answer and restores its watches.
//
// The client never decides by itself that its session has expired. It learns that from the server when it connects
// again.
#pragma once

#include "model/base/queue.h"
#include "model/base/small_vec.h"
#include "model/ids.h"
#include "model/message.h"
#include "model/step.h"

namespace model {

struct Broker;

// The part of the broker that waits for a reply.
enum class ZkOwner : std::uint8_t {
  registration,
  controller,
  isr_change,
  topic_config,
  nobody,  // the broker does not use the reply
  shutdown,
};

struct ZkPending {
  bool sent = false;
  ZkOwner owner{};
  std::uint32_t tag = 0;  // chosen by the owner, who gets it back with the reply
  ZkRequest request;
  FIELDS(sent, owner, tag, request);
};

struct ZkClient {
  enum class State : std::uint8_t { off, connecting, handshake, connected, waiting };
  State state = State::off;
  SessionId session = 0;
  Duration timeout;  // negotiated; the requested one before that
  Zxid last_zxid = 0;
  std::int32_t next_xid = 1;
  std::uint32_t connection = 0;  // number of the current or last connection
  Instant last_send;
  Instant last_heard;
  Queue<ZkPending, 1> pending;  // in order
  SmallVec<ZkOp, 2> watches;    // op type exists/get/children and path of each watch that is armed
  FIELDS(state, session, timeout, last_zxid, next_xid, connection, last_send, last_heard, pending, watches);
};

// Opens a session with a new client object. The watches of the old session are gone. Requests that were queued since
// the old session ended wait for the new one.
void open_session(const Context& context, Broker& broker);
// Sends closeSession, so that ZooKeeper deletes the ephemerals of the session at once. The connection stays open until
// the process ends, but replies are ignored.
void close_session(const Context& context, Broker& broker);

// Queues a request. on_zk_reply gets its reply exactly once, with `owner` and `tag`, unless the session is closed
// first. The reply is the server's answer, or session_expired.
void zk_request(const Context& context, Broker& broker, ZkOwner owner, std::uint32_t tag, ZkRequest request);
inline ZkRequest zk_single(ZkOp op) {
  ZkRequest request;
  request.ops.push_back(std::move(op));
  return request;
}
inline ZkOp zk_read(ZkOpType type, const Path& path, bool watch) {
  ZkOp op;
  op.type = type;
  op.path = path;
  op.watch = watch;
  return op;
}
inline ZkOp zk_check(const Path& path, std::int32_t version) {
  ZkOp op;
  op.type = ZkOpType::check;
  op.path = path;
  op.version = version;
  return op;
}
inline constexpr std::int32_t kAnyVersion = -1;
inline ZkOp zk_set(const Path& path, ZnodeData data, std::int32_t version) {
  ZkOp op;
  op.type = ZkOpType::set;
  op.path = path;
  op.data = std::move(data);
  op.version = version;
  return op;
}
inline ZkOp zk_create(const Path& path, ZnodeData data, bool ephemeral, bool sequential = false) {
  ZkOp op;
  op.type = ZkOpType::create;
  op.path = path;
  op.data = std::move(data);
  op.ephemeral = ephemeral;
  op.sequential = sequential;
  return op;
}
inline ZkOp zk_delete(const Path& path, std::int32_t version = -1) {
  ZkOp op;
  op.type = ZkOpType::remove;
  op.path = path;
  op.version = version;
  return op;
}

// The znode of a partition's state.
inline Path state_path(const Context& context, PartitionId p) {
  const PartitionConfig& config = context.config.partitions[index(p)];
  return paths::partition_state(config.topic, config.number);
}

// Each returns true if the input was for the client.
bool on_zk_connected(const Context& context, Broker& broker, const ConnectionId& via);
bool on_zk_disconnected(const Context& context, Broker& broker, const ConnectionId& via);
bool on_zk_timer(const Context& context, Broker& broker, TimerKey key);
void on_zk_message(const Context& context, Broker& broker, const ConnectionId& via, const Body& body);

}  // namespace model
