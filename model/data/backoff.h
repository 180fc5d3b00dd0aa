// How long Kafka's clients wait: ExponentialBackoff, and what ClusterConnectionStates makes of it. Brokers and
// controllers use the same classes towards each other.
#pragma once

#include <cstdint>

#include "model/base/small_vec.h"
#include "model/base/value.h"
#include "model/ids.h"
#include "model/time.h"

namespace model {

struct Backoff {
  Duration shortest, longest;
};
// base * 2^failures, a fifth more or less, at most `max`; always `max` if that is no more than the base.
Backoff backoff(Duration base, Duration max, std::int32_t failures);

// The time that an attempt to connect is given after `failed_connects` attempts in a row that got nowhere, by the
// defaults of socket.connection.setup.timeout.ms and socket.connection.setup.timeout.max.ms.
Backoff connect_timeout(std::int32_t failed_connects);
inline constexpr Duration kConnectTimeout = seconds(10);  // socket.connection.setup.timeout.ms
// Without that setting, Linux gives up after about 127 s (tcp_syn_retries in tcp(7)).
inline constexpr Duration kTcpConnectTimeout = seconds(127);

// What ClusterConnectionStates does with the two counts that a NetworkClient keeps for each node. `Connection` has
// them: `failures` raises the reconnect back-off, `failed_connects` the time-out above.
//
// The connection is gone. Returns how long to wait before the next attempt.
template <typename Connection>
Backoff count_failure(Connection& connection, bool was_connecting, Duration base, Duration max) {
  connection.failed_connects = was_connecting ? connection.failed_connects + 1 : 0;
  return backoff(base, max, connection.failures++);
}

// For each node, the attempts to connect in a row that got nowhere. Each of them doubles the time that the next one is
// given, from socket.connection.setup.timeout.ms up to socket.connection.setup.timeout.max.ms. After a long cut an
// attempt may sit in TCP's own growing pauses for many seconds before it gets through.
struct FailedConnects {
  struct Row {
    NodeId node = kNoNode;
    std::int32_t times = 0;
    FIELDS(node, times);
  };
  SmallVec<Row, 1> rows;
  FIELDS(rows);

  std::int32_t to(NodeId node) const;
  void add(NodeId node);
  void forget(NodeId node);
};

}  // namespace model
