// How long a receiver works on a message before it takes effect.
#pragma once

#include "model/message.h"
#include "sim/kernel/dice.h"
#include "sim/kernel/plan.h"

namespace sim {

// One draw from `dice`, or none.
std::int64_t draw_processing_us(const LinkSettings& links, const model::Body& body, Dice& dice);

// The receiver writes it to its disk before it takes effect: a transaction of ZooKeeper, records to append.
bool is_written(const model::Body& body);

// The thread that answers a follower stalls once in each such period, as on a busy machine. The period is an estimate.
// It is short enough for a hundred seeds to show the loss of an acks=1 record in a leader's crash.
inline constexpr std::int64_t kStallPeriodUs = 1 << 17;
// Returns how much of a stall is left at that time. The stalls depend only on `key` and the time, so their share of
// the time is the same under any load.
std::int64_t stall_left_us(const LinkSettings& links, std::uint64_t key, std::int64_t now_us);

}  // namespace sim
