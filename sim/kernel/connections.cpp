#include "sim/kernel/connections.h"

#include <algorithm>
#include <utility>

#include "model/base/ensure.h"
#include "sim/kernel/delays.h"
#include "sim/kernel/transfers.h"

namespace sim {
namespace {

constexpr std::size_t kChannelKinds = static_cast<std::size_t>(model::ChannelKind::client) + 1;

// A ConnectionId in one word, for one of its ends: the other end, whether that is the client, and the rest.
std::uint64_t name_at(model::NodeId node, const model::ConnectionId& id) {
  const bool is_client = node == id.client;
  const std::uint64_t peer = static_cast<std::uint64_t>(is_client ? id.server : id.client);
  return (peer << 48) | (static_cast<std::uint64_t>(is_client) << 47) | (static_cast<std::uint64_t>(id.kind) << 40) |
         (static_cast<std::uint64_t>(id.index) << 32) | id.number;
}

}  // namespace

Connections::Connections(const LinkSettings& links, std::uint64_t seed, std::size_t nodes, EventQueue& queue,
                         std::vector<FaultEffect>& effects)
    : links_(links),
      seed_(seed),
      nodes_(nodes),
      queue_(queue),
      effects_(effects),
      cuts_(nodes),
      disturbances_(links, seed, nodes, effects),
      hosts_(nodes, Host::off),
      sockets_(nodes),
      last_used_(nodes) {}

// The two streams of a link go on where the connection before has left them.
std::uint32_t Connections::find_dice(const model::ConnectionId& id) {
  const std::size_t link = static_cast<std::size_t>(id.client) * nodes_ + static_cast<std::size_t>(id.server);
  const std::uint64_t name = (link * kChannelKinds + static_cast<std::size_t>(id.kind)) * 2;
  const auto [at, is_new] = dice_of_link_.try_emplace(name, static_cast<std::uint32_t>(dice_.size()));
  if (is_new) {
    dice_.emplace_back(stream_key(seed_, StreamKind::link, name));
    dice_.emplace_back(stream_key(seed_, StreamKind::link, name + 1));
  }
  return at->second;
}

// --- finding ---------------------------------------------------------------------------------------

std::uint32_t Connections::find(model::NodeId node, std::uint64_t name) {
  std::vector<Socket>& sockets = sockets_[static_cast<std::size_t>(node)];
  for (std::size_t i = sockets.size(); i-- > 0;) {
    if (sockets[i].name != name) continue;
    std::swap(sockets[i], sockets.back());
    return sockets.back().connection;
  }
  return kNoSlot;
}

// A broker of a large cluster uses its hundreds of connections in turn, so the one that it wants is the last in line.
std::uint32_t Connections::find_open(model::NodeId node, const model::ConnectionId& id) {
  constexpr std::size_t kFew = 64;
  if (open_connections(node) <= kFew || id.client == id.server) [[likely]]
    return find(node, name_at(node, id));
  return find_among_many(node, id);
}

[[gnu::noinline]] std::uint32_t Connections::find_among_many(model::NodeId node, const model::ConnectionId& id) {
  std::vector<std::uint32_t>& last_used = last_used_[static_cast<std::size_t>(node)];
  last_used.resize(2 * nodes_, kNoSlot);
  const std::size_t side = node == id.client ? kClient : kServer;
  std::uint32_t& last = last_used[place_among_last_used(node, id)];
  if (last == kNoSlot || connections_[last].id != id || !connections_[last].sides[side].open)
    last = find(node, name_at(node, id));
  return last;
}

[[gnu::noinline, gnu::cold]] void Connections::forget(model::NodeId node, std::uint64_t name) {
  if (find(node, name) != kNoSlot) sockets_[static_cast<std::size_t>(node)].pop_back();
}

std::uint32_t Connections::new_connection(const model::ConnectionId& id) {
  std::uint32_t slot = kNoSlot;
  if (unused_.empty()) {
    slot = static_cast<std::uint32_t>(connections_.size());
    connections_.emplace_back();
  } else {
    slot = unused_.back();
    unused_.pop_back();
  }
  connections_[slot] = Connection{};
  connections_[slot].id = id;
  connections_[slot].dice = find_dice(id);
  connections_[slot].used = true;
  if (id.kind == model::ChannelKind::fetch) {
    const std::size_t link = static_cast<std::size_t>(id.client) * nodes_ + static_cast<std::size_t>(id.server);
    connections_[slot].stall_key =
        stream_key(seed_, StreamKind::stall, link) + static_cast<std::uint64_t>(links_.stall_shift.us);
  }
  return slot;
}

[[gnu::noinline, gnu::cold]] void Connections::free_if_unused(std::uint32_t connection) {
  Connection& c = connections_[connection];
  if (!c.used || c.packets != 0 || c.sides[kClient].open || c.sides[kServer].open) return;
  c.used = false;
  unused_.push_back(connection);
}

// --- packets ---------------------------------------------------------------------------------------

std::uint32_t Connections::new_packet(std::int64_t now_us, std::uint32_t connection, PacketType type,
                                      std::size_t direction, std::int64_t delay_us) {
  const std::uint32_t slot = packets_.take();
  Packet& packet = packets_[slot];
  packet.sent_us = now_us;
  packet.delay_us = delay_us;
  packet.connection = connection;
  packet.type = type;
  packet.direction = static_cast<std::uint8_t>(direction);
  ++connections_[connection].packets;
  if (origins_ != nullptr) [[unlikely]]
    origins_->note_packet(slot);
  return slot;
}

[[gnu::flatten]] void Connections::release(std::uint32_t packet) {
  const std::uint32_t connection = packets_[packet].connection;
  packets_.give_back(packet);
  --connections_[connection].packets;
  if (!connections_[connection].sides[kClient].open) free_if_unused(connection);
}

// A packet that is sent now arrives behind everything before it, or stalls.
void Connections::dispatch(std::int64_t now_us, std::uint32_t packet) {
  const Packet& sent = packets_[packet];
  Connection& c = connections_[sent.connection];
  Direction& direction = c.directions[sent.direction];
  const auto is_clear = [](const Direction& way) {
    return way.first_stalled == kNoSlot && way.unacknowledged_since == INT64_MIN;
  };
  if (cuts_.any() || disturbances_.any_way() || !is_clear(c.directions[kClient]) || !is_clear(c.directions[kServer]))
      [[unlikely]]
    return dispatch_under_faults(now_us, packet);
  direction.last_arrival = std::max(direction.last_arrival, now_us + sent.delay_us);
  queue_.push(direction.last_arrival, Wake::packet, packet);
}

[[gnu::noinline]] void Connections::dispatch_under_faults(std::int64_t now_us, std::uint32_t packet) {
  const Packet& sent = packets_[packet];
  Connection& c = connections_[sent.connection];
  Direction& direction = c.directions[sent.direction];
  if (direction.first_stalled != kNoSlot || is_cut(c, sent.direction) ||
      lacks_acknowledgements(now_us, c, sent.direction)) {
    stall(packet);
    return;
  }
  // The answer to an attempt to connect is lost with the attempt: see on_syn.
  const bool is_answer = sent.type == PacketType::accepted || sent.type == PacketType::refused;
  if (!is_answer && is_lost(c, sent.direction)) {
    stall(packet);
    schedule_retransmission(now_us, sent.connection, sent.direction);
    return;
  }
  acknowledge(now_us, sent.connection, 1U - sent.direction);
  direction.last_arrival = std::max(direction.last_arrival, arrival_us(now_us, sent));
  queue_.push(direction.last_arrival, Wake::packet, packet);
}

std::int64_t Connections::arrival_us(std::int64_t now_us, const Packet& packet) {
  const std::int64_t usual = now_us + packet.delay_us;
  if (!disturbances_.any_way()) return usual;
  const Connection& c = connections_[packet.connection];
  const std::int64_t added =
      disturbances_.draw_delay_us(node_of(c, packet.direction), node_of(c, 1U - packet.direction));
  if (added > 0) last_delayed_arrival_us_ = std::max(last_delayed_arrival_us_, usual + added);
  return usual + added;
}

void Connections::stall(std::uint32_t packet) {
  const Packet& sent = packets_[packet];
  const Connection& c = connections_[sent.connection];
  Direction& direction = connections_[sent.connection].directions[sent.direction];
  (direction.first_stalled == kNoSlot ? direction.first_stalled : packets_[direction.last_stalled].next) = packet;
  direction.last_stalled = packet;
  cuts_.count_stalled(node_of(c, sent.direction), node_of(c, 1U - sent.direction), effects_);
}

[[gnu::flatten]] void Connections::send(std::int64_t now_us, model::NodeId from, const model::ConnectionId& id,
                                        model::Body&& body) {
  const std::uint32_t connection = find_open(from, id);
  if (connection == kNoSlot) return;
  const Connection& c = connections_[connection];
  // A broker that talks to itself holds both ends: the server is the one that answers.
  std::size_t side = from == id.client ? kClient : kServer;
  if (id.client == id.server) [[unlikely]]
    side = model::is_answer(body) ? kServer : kClient;
  if (!c.sides[side].open || (side == kClient && !c.established) || c.torn) return;
  Dice& link = dice(c, side);
  const std::int64_t latency = draw_latency_us(c, side, link);
  std::int64_t processing = draw_processing_us(links_, body, link);
  if (disturbances_.any()) [[unlikely]] {
    if (is_written(body)) processing += disturbances_.draw_write_us(node_of(c, 1 - side), processing);
    if (id.kind == model::ChannelKind::quorum) processing += disturbances_.quorum_write_left_us(from, now_us);
  }
  const std::uint32_t packet = new_packet(now_us, connection, PacketType::data, side, latency + processing);
  packets_.put(packet, std::move(body));
  if (id.kind == model::ChannelKind::fetch && side == kServer) delay_by_stall(now_us, packet);
  dispatch(now_us, packet);
}

void Connections::delay_by_stall(std::int64_t now_us, std::uint32_t packet) {
  Connection& c = connections_[packets_[packet].connection];
  const std::int64_t left_us = stall_left_us(links_, c.stall_key, now_us);
  if (left_us == 0) [[likely]]
    return;
  packets_[packet].delay_us += left_us;
  c.late_answer = packet;
  c.late_answer_leaves_us = now_us + left_us;
}

// Always one draw, so that the link does not change what is drawn later.
std::int64_t Connections::draw_latency_us(const Connection& c, std::size_t direction, Dice& dice) const {
  if (links_.by_way.empty()) [[likely]]
    return dice.range(links_.latency_min.us, links_.latency_max.us);
  const auto from = static_cast<std::size_t>(node_of(c, direction));
  const auto to = static_cast<std::size_t>(node_of(c, 1 - direction));
  const Latency& way = links_.by_way[from * nodes_ + to];
  return dice.range(way.min.us, way.max.us);
}

void Connections::send_fin(std::int64_t now_us, std::uint32_t connection, std::size_t direction) {
  Connection& c = connections_[connection];
  const std::int64_t latency = draw_latency_us(c, direction, dice(c, direction));
  dispatch(now_us, new_packet(now_us, connection, PacketType::fin, direction, latency));
}

[[gnu::noinline, gnu::cold]] void Connections::close(std::int64_t now_us, model::NodeId from,
                                                     const model::ConnectionId& id) {
  const std::uint32_t connection = find(from, name_at(from, id));
  if (connection == kNoSlot) return;
  // To itself: whichever end it was that closed, the node is told once for the other one.
  close_side(now_us, connection, from == id.client ? kClient : kServer);
}

void Connections::close_side(std::int64_t now_us, std::uint32_t connection, std::size_t side) {
  Connection& c = connections_[connection];
  if (!c.sides[side].open) return;
  c.sides[side].open = false;
  c.attempt_waits = false;
  forget(node_of(c, side), name_at(node_of(c, side), c.id));
  if (c.sides[1 - side].open) send_fin(now_us, connection, side);
  free_if_unused(connection);
}

// --- connecting ------------------------------------------------------------------------------------

[[gnu::noinline, gnu::cold]] void Connections::connect(std::int64_t now_us, const model::ConnectionId& id) {
  const std::uint64_t name = name_at(id.client, id);
  ENSURE(find(id.client, name) == kNoSlot);
  const std::uint32_t connection = new_connection(id);
  connections_[connection].sides[kClient].open = true;
  connections_[connection].attempted_us = now_us;
  sockets_[static_cast<std::size_t>(id.client)].push_back({name, connection});
  attempt(now_us, connection);
}

bool Connections::attempt_is_blocked(const Connection& c) {
  return is_cut(c, kClient) || is_cut(c, kServer) || host(c.id.server) == Host::dark;
}

bool Connections::is_answer_in_transfer(const model::ConnectionId& id) const {
  return std::ranges::any_of(sockets_[static_cast<std::size_t>(id.client)], [&](const Socket& socket) {
    const Connection& c = connections_[socket.connection];
    return c.id == id && c.directions[kServer].first_in_transfer != kNoSlot;
  });
}

void Connections::wait_for_heal(Connection& c) {
  c.attempt_waits = true;
  if (c.counted_stalled) return;
  c.counted_stalled = true;
  const std::int32_t power_loss = has_power(c.id.server) ? kNoRow : dark_by_[static_cast<std::size_t>(c.id.server)];
  if (power_loss != kNoRow) ++effects_[static_cast<std::size_t>(power_loss)].stalled;
  cuts_.count_stalled(c.id.client, c.id.server, effects_);
  if (!is_cut(c, kClient)) cuts_.count_stalled(c.id.server, c.id.client, effects_);
}

[[gnu::noinline, gnu::cold]] void Connections::attempt(std::int64_t now_us, std::uint32_t connection) {
  Connection& c = connections_[connection];
  if (attempt_is_blocked(c)) {
    wait_for_heal(c);
    return;
  }
  c.attempt_waits = false;
  const std::int64_t latency = draw_latency_us(c, kClient, dice(c, kClient));
  if (is_lost(c, kClient)) return retry_attempt(now_us, connection);
  const std::uint32_t packet = new_packet(now_us, connection, PacketType::syn, kClient, latency);
  queue_.push(arrival_us(now_us, packets_[packet]), Wake::packet, packet);
}

// Runs at the server's machine. A connection to a paused process succeeds, since the kernel accepts it.
[[gnu::noinline, gnu::cold]] void Connections::on_syn(std::int64_t now_us, std::uint32_t connection) {
  Connection& c = connections_[connection];
  if (!c.sides[kClient].open) return;
  if (is_cut(c, kServer) || host(c.id.server) == Host::dark) {
    wait_for_heal(c);
    return;
  }
  if (is_lost(c, kServer)) return retry_attempt(now_us, connection);
  const bool accepts = host(c.id.server) == Host::listening;
  if (accepts) {
    c.sides[kServer].open = true;
    if (c.id.client != c.id.server) {
      sockets_[static_cast<std::size_t>(c.id.server)].push_back({name_at(c.id.server, c.id), connection});
    }
  }
  const std::int64_t latency = draw_latency_us(c, kServer, dice(c, kServer));
  dispatch(now_us,
           new_packet(now_us, connection, accepts ? PacketType::accepted : PacketType::refused, kServer, latency));
}

// --- arrivals --------------------------------------------------------------------------------------

model::NodeId Connections::receiver(std::uint32_t packet) const {
  const Packet& arriving = packets_[packet];
  if (arriving.type >= PacketType::syn) return model::kNoNode;
  const Connection& c = connections_[arriving.connection];
  const std::size_t side = 1U - arriving.direction;
  return c.sides[side].open && !is_swept_away(arriving) ? node_of(c, side) : model::kNoNode;
}

[[gnu::noinline]] bool Connections::is_in_transfer(std::int64_t now_us, std::uint32_t packet, Transfers& transfers) {
  Packet& arriving = packets_[packet];
  if (arriving.transferred || arriving.type > PacketType::fin) return false;
  Connection& c = connections_[arriving.connection];
  Direction& direction = c.directions[arriving.direction];
  if (direction.first_in_transfer != packet) {
    (direction.first_in_transfer == kNoSlot ? direction.first_in_transfer : packets_[direction.last_in_transfer].next) =
        packet;
    direction.last_in_transfer = packet;
    if (direction.first_in_transfer != packet) return true;
  }
  const model::NodeId to = receiver(packet);
  if (arriving.type != PacketType::data || to == model::kNoNode) {
    transfers.forget(packet);
  } else if (const auto left = transfers.left_us(now_us, packet, node_of(c, arriving.direction), to, arriving.body)) {
    queue_.push(now_us + left, Wake::packet, packet);
    return true;
  }
  arriving.transferred = true;
  direction.first_in_transfer = std::exchange(arriving.next, kNoSlot);
  if (direction.first_in_transfer != kNoSlot) queue_.push(now_us, Wake::packet, direction.first_in_transfer);
  return false;
}

void Connections::hold(std::uint32_t packet) {
  Packet& waiting = packets_[packet];
  if (waiting.held) return;
  waiting.held = true;
  waiting.ticket = connections_[waiting.connection].directions[waiting.direction].next_ticket++;
}

[[gnu::noinline, gnu::cold]] void Connections::redeliver(std::uint32_t packet, std::int64_t at_us) {
  const Packet& waiting = packets_[packet];
  Direction& direction = connections_[waiting.connection].directions[waiting.direction];
  if (direction.last_redelivery != INT64_MIN) at_us = std::max(at_us, direction.last_redelivery + 1);
  direction.last_redelivery = at_us;
  direction.last_arrival = std::max(direction.last_arrival, at_us);
  queue_.push(at_us, Wake::packet, packet);
}

bool Connections::must_wait(std::int64_t now_us, std::uint32_t packet) {
  const Packet& arriving = packets_[packet];
  const Direction& direction = connections_[arriving.connection].directions[arriving.direction];
  if (arriving.held ? arriving.ticket == direction.serving : direction.next_ticket == direction.serving) return false;
  hold(packet);
  redeliver(packet, now_us);
  return true;
}

Arrival Connections::plain_arrival(std::uint32_t packet) const {
  const Packet& arriving = packets_[packet];
  const Connection& c = connections_[arriving.connection];
  const Direction& way = c.directions[arriving.direction];
  const std::size_t side = 1U - arriving.direction;
  if (arriving.type != PacketType::data || way.next_ticket != way.serving || c.torn || !c.sides[side].open) [[unlikely]]
    return {};
  return {Arrival::What::message, node_of(c, side), node_of(c, arriving.direction), c.id, {}, &arriving.body};
}

Arrival Connections::arrive(std::int64_t now_us, std::uint32_t packet) {
  const Packet& arriving = packets_[packet];
  const std::uint32_t connection = arriving.connection;
  const PacketType type = arriving.type;
  const std::size_t direction = arriving.direction;
  const std::size_t side = 1 - direction;
  Connection& c = connections_[connection];
  if (arriving.held) ++c.directions[direction].serving;
  Arrival arrival;
  arrival.node = node_of(c, side);
  arrival.peer = node_of(c, direction);
  arrival.via = c.id;
  if (is_swept_away(arriving)) return arrival;
  switch (type) {
    case PacketType::data:
      if (!c.sides[side].open) {
        on_lost_data(now_us, connection, side, arriving.sent_us);
        return arrival;
      }
      arrival.what = Arrival::What::message;
      arrival.body = &arriving.body;
      return arrival;
    case PacketType::accepted:
      if (!c.sides[side].open) return arrival;
      c.established = true;
      arrival.what = Arrival::What::connected;
      return arrival;
    case PacketType::fin:
    case PacketType::torn:
    case PacketType::refused:
      if (!c.sides[side].open) return arrival;
      c.sides[side].open = false;
      forget(arrival.node, name_at(arrival.node, c.id));
      arrival.what = Arrival::What::disconnected;
      arrival.reason = type == PacketType::refused ? model::DisconnectReason::refused : model::DisconnectReason::reset;
      return arrival;
    case PacketType::syn:
      on_syn(now_us, connection);
      return arrival;
    case PacketType::syn_retry:
      c.retry_queued = false;
      if (c.sides[kClient].open) attempt(now_us, connection);
      return arrival;
    case PacketType::retransmit:
      retransmit(now_us, connection, direction);
      return arrival;
    case PacketType::unsent:
      return arrival;
  }
  return arrival;
}

}  // namespace sim
