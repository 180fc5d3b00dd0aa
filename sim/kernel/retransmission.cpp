// TCP's persistence: what is sent again, and when. A cut of one direction holds up both: what arrives is not
// acknowledged, so the sender repeats what has long arrived.
#include <algorithm>
#include <utility>

#include "sim/kernel/connections.h"

namespace sim {
namespace {

constexpr std::int32_t kInitialCongestionWindow = 10;  // segments (RFC 6928); small requests are one each
// Linux repeats the data of a closed socket eight times (tcp_orphan_retries), and gives up when the timer fires again.
// The intervals double, so that is after this many first intervals, or 102 s by default.
constexpr std::int64_t kOrphanIntervals = (1 << 9) - 1;

// kernel/time/timer.c with 250 ticks a second: 64 slots a level, each level eight times as coarse.
std::int64_t timer_slot_us(std::int64_t interval_us) {
  std::int64_t slot = 4'000;
  while (interval_us >= 63 * slot) slot *= 8;
  return slot;
}

// Two connections are late by different times. Large node ids are mixed in; for small ones that is 0.
std::uint64_t name_of_stream(const model::ConnectionId& id) {
  const auto client = static_cast<std::uint64_t>(id.client), server = static_cast<std::uint64_t>(id.server);
  const std::uint64_t low = ((client & 0xffU) << 56) | ((server & 0xffU) << 48) |
                            (static_cast<std::uint64_t>(id.kind) << 40) | (static_cast<std::uint64_t>(id.index) << 32) |
                            id.number;
  return low ^ mix(((client >> 8) << 8) | (server >> 8));
}

}  // namespace

std::int64_t next_retransmission(const LinkSettings& links, std::int64_t sent_us, std::int64_t now_us,
                                 std::uint64_t key) {
  std::int64_t interval = std::max<std::int64_t>(links.retransmit_first.us, 1);
  Dice lateness(key);
  std::int64_t at = sent_us + interval;
  while (at <= now_us) {
    interval = std::max(interval, std::min(2 * interval, links.retransmit_max.us));
    at += interval;
    if (links.timer_wheel) at += lateness.range(0, timer_slot_us(interval));
  }
  return at;
}

std::int64_t next_attempt(const LinkSettings& links, std::int64_t attempted_us, std::int64_t now_us,
                          std::uint64_t key) {
  std::int64_t interval = std::max<std::int64_t>(links.syn_retry.us, 1);
  Dice lateness(key);
  std::int64_t at = attempted_us + interval;
  for (std::int32_t repeats = 1; at <= now_us; ++repeats) {
    // The first interval after the linear ones is still that long: 1 1 1 1, 1 2 4 ...
    if (repeats > links.syn_linear) interval = std::max(interval, std::min(2 * interval, links.retransmit_max.us));
    at += interval;
    if (links.timer_wheel) at += lateness.range(0, timer_slot_us(interval));
  }
  return at;
}

// No retransmission is scheduled while a direction is cut, since it would have no effect. The next one is computed when
// the cut heals.
void Connections::path_opened(std::int64_t now_us) {
  for (std::uint32_t i = 0; i < connections_.size(); ++i) {
    if (!connections_[i].used) continue;
    schedule_retransmission(now_us, i, 0);
    schedule_retransmission(now_us, i, 1);
    schedule_attempt(now_us, i);
  }
}

// Data arrives while only the other direction is cut, but its acknowledgements do not: after the first
// time-out, or a full congestion window, the sender repeats what has long arrived and sends no new data.
bool Connections::lacks_acknowledgements(std::int64_t now_us, Connection& c, std::size_t direction) const {
  Direction& sending = c.directions[direction];
  if (!is_cut(c, 1 - direction)) {
    sending.unacknowledged_since = INT64_MIN;
    return false;
  }
  if (sending.unacknowledged_since == INT64_MIN) {
    sending.unacknowledged_since = now_us;
    sending.unacknowledged = 0;
  }
  return now_us - sending.unacknowledged_since >= links_.retransmit_first.us ||
         ++sending.unacknowledged > kInitialCongestionWindow;
}

// An acknowledgement arrives: data that waited for it is sent now.
void Connections::acknowledge(std::int64_t now_us, std::uint32_t connection, std::size_t direction) {
  Direction& sending = connections_[connection].directions[direction];
  if (sending.unacknowledged_since == INT64_MIN || is_cut(connections_[connection], direction)) return;
  release_stalled(now_us, sending);
}

void Connections::drop_stalled(Direction& direction) {
  for (std::uint32_t packet = std::exchange(direction.first_stalled, kNoSlot); packet != kNoSlot;) {
    drop(std::exchange(packet, packets_[packet].next));
  }
}

void Connections::release_stalled(std::int64_t now_us, Direction& direction) {
  direction.unacknowledged_since = INT64_MIN;
  std::uint32_t packet = direction.first_stalled;
  direction.first_stalled = direction.last_stalled = kNoSlot;
  while (packet != kNoSlot) {
    const std::uint32_t behind = packets_[packet].next;
    packets_[packet].next = kNoSlot;
    direction.last_arrival = std::max(direction.last_arrival, arrival_us(now_us, packets_[packet]));
    queue_.push(direction.last_arrival, Wake::packet, packet);
    packet = behind;
  }
}

bool Connections::is_held_up(const Connection& c, std::size_t direction) const {
  if (is_cut(c, direction)) return true;
  return c.directions[direction].unacknowledged_since != INT64_MIN && is_cut(c, 1 - direction);
}

std::int64_t Connections::stalled_since_us(const Direction& direction) const {
  const bool repeats = direction.unacknowledged_since != INT64_MIN;
  return repeats ? direction.unacknowledged_since : packets_[direction.first_stalled].sent_us;
}

bool Connections::has_given_up(std::int64_t now_us, const Connection& c, std::size_t direction) const {
  const Direction& sending = c.directions[direction];
  return !c.sides[direction].open && sending.first_stalled != kNoSlot &&
         now_us - stalled_since_us(sending) >= kOrphanIntervals * links_.retransmit_first.us;
}

void Connections::report_retransmission(const Connection& c, std::int64_t sent_us, std::int64_t repeated_us) const {
  if (observer_ != nullptr && c.sides[kClient].open)
    observer_->on_retransmission({Time{sent_us}, Time{repeated_us}, c.id.client, c.id.server});
}

void Connections::schedule_retransmission(std::int64_t now_us, std::uint32_t connection, std::size_t direction) {
  const Connection& c = connections_[connection];
  Direction& stalled = connections_[connection].directions[direction];
  if (stalled.first_stalled == kNoSlot || stalled.retransmit_queued || is_held_up(c, direction)) return;
  stalled.retransmit_queued = true;
  const std::int64_t since = stalled_since_us(stalled);
  const std::uint64_t key = mix(seed_ ^ mix(name_of_stream(c.id) ^ static_cast<std::uint64_t>(since)) ^ direction);
  const std::int64_t at = next_retransmission(links_, since, now_us, key);
  report_retransmission(c, since, at);
  queue_.push(at, Wake::packet, new_packet(now_us, connection, PacketType::retransmit, direction, 0));
}

void Connections::schedule_attempt(std::int64_t now_us, std::uint32_t connection) {
  const Connection& c = connections_[connection];
  if (c.attempt_waits && !attempt_is_blocked(c)) retry_attempt(now_us, connection);
}

void Connections::retry_attempt(std::int64_t now_us, std::uint32_t connection) {
  Connection& c = connections_[connection];
  if (c.retry_queued) return;
  c.retry_queued = true;
  const std::uint64_t key = mix(seed_ ^ mix(name_of_stream(c.id) ^ static_cast<std::uint64_t>(c.attempted_us)));
  const std::int64_t at = next_attempt(links_, c.attempted_us, now_us, key);
  report_retransmission(c, c.attempted_us, at);
  queue_.push(at, Wake::packet, new_packet(now_us, connection, PacketType::syn_retry, 0, 0));
}

// The first stalled packet gets through, and with it the ones behind it.
[[gnu::noinline, gnu::cold]] void Connections::retransmit(std::int64_t now_us, std::uint32_t connection,
                                                          std::size_t direction) {
  Direction& stalled = connections_[connection].directions[direction];
  stalled.retransmit_queued = false;
  if (is_held_up(connections_[connection], direction)) return;
  if (has_given_up(now_us, connections_[connection], direction)) {
    // The FIN stays, and stands for the reset or the timeout by which the peer learns of the end.
    for (std::uint32_t packet = stalled.first_stalled; packet != kNoSlot; packet = packets_[packet].next) {
      if (packets_[packet].type == PacketType::data) packets_[packet].type = PacketType::unsent;
    }
  }
  if (is_lost(connections_[connection], direction)) return schedule_retransmission(now_us, connection, direction);
  release_stalled(now_us, stalled);
  acknowledge(now_us, connection, 1 - direction);
}

[[gnu::noinline, gnu::cold]] void Connections::on_lost_data(std::int64_t now_us, std::uint32_t connection,
                                                            std::size_t receiving_side, std::int64_t sent_us) {
  Connection& c = connections_[connection];
  const Side& side = c.sides[receiving_side];
  const bool is_dark = host(node_of(c, receiving_side)) == Host::dark;
  std::int64_t& unanswered_since = c.directions[1 - receiving_side].unanswered_since;
  const bool is_repetition = !is_dark && sent_us == unanswered_since;
  if (side.died_by != kNoRow && !is_repetition) ++effects_[static_cast<std::size_t>(side.died_by)].lost;
  if (!side.vanished || !c.sides[1 - receiving_side].open) return;
  if (!is_dark) return send_fin(now_us, connection, receiving_side);
  if (unanswered_since == INT64_MIN) unanswered_since = sent_us;
}

// A peer keeps repeating what it sent to a machine without power. The first repetition that finds the machine running
// again is answered with a reset, and until then the peer sends nothing new (tests/rehearsals/power-returns.json).
void Connections::start(std::int64_t now_us, model::NodeId node) {
  if (std::exchange(host(node), Host::listening) != Host::dark) return;
  for (std::uint32_t i = 0; i < connections_.size(); ++i) {
    for (std::size_t sender = 0; sender < 2; ++sender) {
      Connection& c = connections_[i];
      Direction& way = c.directions[sender];
      const bool repeats = c.used && c.sides[sender].open && way.unanswered_since != INT64_MIN;
      if (!repeats || node_of(c, 1 - sender) != node) continue;
      const std::uint32_t repetition = new_packet(way.unanswered_since, i, PacketType::data, sender, 0);
      if (way.first_stalled == kNoSlot) way.last_stalled = repetition;
      packets_[repetition].next = std::exchange(way.first_stalled, repetition);
    }
  }
  path_opened(now_us);
}

bool Connections::has_late_packets(std::int64_t soon_us) const {
  const auto is_late = [&](const Direction& way) { return way.first_stalled != kNoSlot || way.last_arrival > soon_us; };
  return std::any_of(connections_.begin(), connections_.end(), [&](const Connection& c) {
    return c.used && (c.retry_queued || is_late(c.directions[0]) || is_late(c.directions[1]));
  });
}

std::vector<std::pair<model::ConnectionId, const model::ProduceRequest*>> Connections::undelivered_writes(
    std::int64_t now_us) const {
  std::vector<std::pair<model::ConnectionId, const model::ProduceRequest*>> writes;
  for (const Packet& packet : packets_.slots()) {
    const auto* request = std::get_if<model::ProduceRequest>(&packet.body);
    if (request == nullptr || packet.type != PacketType::data || is_swept_away(packet)) continue;
    const Connection& c = connections_[packet.connection];
    if (c.sides[kServer].open && !has_given_up(now_us, c, kClient)) writes.emplace_back(c.id, request);
  }
  return writes;
}

bool Connections::heal_application(std::int64_t now_us, std::uint32_t application) {
  bool any = cuts_.heal_id(application);
  any |= disturbances_.end(application);
  path_opened(now_us);
  return any;
}

bool Connections::heal_direction(std::int64_t now_us, model::NodeId from, model::NodeId to) {
  bool any = cuts_.heal_direction(from, to);
  any |= disturbances_.end_way(from, to);
  path_opened(now_us);
  return any;
}

bool Connections::heal_all(std::int64_t now_us) {
  bool any = cuts_.heal_all();
  any |= disturbances_.end_all_ways();
  path_opened(now_us);
  return any;
}

}  // namespace sim
