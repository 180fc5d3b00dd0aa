// The timeouts by which one node gives up another, a part of Rules (rules.h). model/invariants/timeouts checks them.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "model/time.h"

namespace model {

enum class TimeoutId : std::uint8_t {
  zookeeper_session,
  broker_session,
  replica_lag,
  quorum_fetch,
  check_quorum,
  member_session,
  read_replica_lease,
};
inline constexpr std::size_t kTimeouts = static_cast<std::size_t>(TimeoutId::read_replica_lease) + 1;

struct TimeoutRules {
  bool idle_follower_is_in_sync = true;  // KAFKA-7152: a follower at the leader's log end never lags
  // By TimeoutId: how much longer a node waits than it should. Only planted defects set it.
  std::array<std::int8_t, kTimeouts> error_percent{};
  bool operator==(const TimeoutRules&) const = default;

  Duration applied(TimeoutId timeout, Duration configured) const {
    return configured + configured * error_percent[static_cast<std::size_t>(timeout)] / 100;
  }
};

}  // namespace model
