// What the end of a process, a power loss and a reset do to connections.
#include <algorithm>
#include <utility>

#include "sim/kernel/connections.h"

namespace sim {

// A follower has one request in flight, so at most one answer can be late. A reset has already dropped that answer.
void Connections::lose_late_answer(std::int64_t now_us, model::NodeId node, const Connection& c) {
  if (c.id.server == node && c.late_answer_leaves_us > now_us && !c.torn)
    packets_[c.late_answer].type = PacketType::unsent;
}

void Connections::end_process(std::int64_t now_us, model::NodeId node, std::int32_t row, std::int64_t exit_us) {
  host(node) = Host::off;
  // In the order of names: that of the table depends on who talked last.
  std::vector<Socket> sockets = sockets_[static_cast<std::size_t>(node)];
  std::sort(sockets.begin(), sockets.end(), [&](const Socket& a, const Socket& b) {
    return connections_[a.connection].id < connections_[b.connection].id;
  });
  for (const Socket& socket : sockets) {
    Connection& c = connections_[socket.connection];
    if (row != kNoRow) ++effects_[static_cast<std::size_t>(row)].reset;
    lose_late_answer(now_us, node, c);
    for (const std::size_t side : {kClient, kServer}) {
      if (node_of(c, side) == node) c.sides[side].died_by = row;
    }
    if (c.id.client == c.id.server) c.sides[kServer].open = false;  // nobody is left to be told
    const std::size_t own = c.id.client == node ? kClient : kServer;
    c.directions[own].last_arrival = std::max(c.directions[own].last_arrival, now_us + exit_us);
    close_side(now_us, socket.connection, own);
  }
}

void Connections::lose_power(std::int64_t now_us, model::NodeId node, std::int32_t row) {
  host(node) = Host::dark;
  dark_by_.resize(hosts_.size(), kNoRow);
  dark_by_[static_cast<std::size_t>(node)] = row;
  const std::vector<Socket> sockets = std::exchange(sockets_[static_cast<std::size_t>(node)], {});
  for (const Socket& socket : sockets) {
    Connection& c = connections_[socket.connection];
    if (row != kNoRow) ++effects_[static_cast<std::size_t>(row)].reset;
    lose_late_answer(now_us, node, c);
    c.attempt_waits = false;
    for (const std::size_t side : {kClient, kServer}) {
      if (node_of(c, side) != node) continue;
      c.sides[side] = Side{false, true, row};
      // What it had sent into a cut was in its memory only.
      drop_stalled(c.directions[side]);
    }
    free_if_unused(socket.connection);
  }
  // So was what it still repeated for connections that it had closed.
  for (Connection& c : connections_) {
    for (const std::size_t side : {kClient, kServer}) {
      if (!c.used || node_of(c, side) != node || c.directions[side].first_stalled == kNoSlot) continue;
      c.sides[side] = Side{false, true, row};
      drop_stalled(c.directions[side]);
    }
  }
}

void Connections::reset(std::int64_t now_us, std::size_t row, model::NodeId a, model::NodeId b) {
  if (a == b) return;
  for (std::uint32_t i = 0; i < connections_.size(); ++i) {
    const Connection& c = connections_[i];
    const bool is_between = (c.id.client == a && c.id.server == b) || (c.id.client == b && c.id.server == a);
    if (!c.used || !is_between || c.torn || !c.sides[kClient].open || !c.sides[kServer].open) continue;
    connections_[i].torn = true;
    ++effects_[row].reset;
    for (const std::size_t direction : {kClient, kServer}) {
      queue_.push(now_us, Wake::packet, new_packet(now_us, i, PacketType::torn, direction, 0));
      drop_stalled(connections_[i].directions[direction]);
    }
  }
}

void Connections::drop(std::uint32_t packet) {
  const Packet& dropped = packets_[packet];
  const Side& side = connections_[dropped.connection].sides[1U - dropped.direction];
  if (dropped.type == PacketType::data && side.died_by != kNoRow) {
    ++effects_[static_cast<std::size_t>(side.died_by)].lost;
  }
  release(packet);
}

}  // namespace sim
