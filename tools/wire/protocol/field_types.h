// The types that several of Kafka's messages share.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>

#include "model/errors.h"

namespace wire {

using Bytes = std::string;
using Uuid = std::array<std::uint8_t, 16>;  // all zero: no id
using model::ErrorCode;                     // also holds Kafka's numbers that the model does not name

// A frame is malformed if all its arrays together have more elements.
inline constexpr std::size_t kMaxArrayElements = 100'000;

// A hint at the new leader (KIP-951).
struct LeaderIdAndEpoch {
  std::int32_t leader_id = -1;
  std::int32_t leader_epoch = -1;
};

struct NodeEndpoint {
  std::int32_t node_id = 0;
  std::string host{};
  std::int32_t port = 0;
  std::optional<std::string> rack{};
};

}  // namespace wire
