// Connections between processes, as TCP shows them: each direction keeps its order; a cut stalls a
// direction until the first retransmission after the heal; the end of a process closes its connections,
// and the peer hears of it behind the data that was sent before. The stalled data of a closed end is lost if
// none of its first eight retransmissions gets through.
//
// Each end of a connection is open or closed independently of the other. A packet takes effect when its event comes
// up: latency, and processing by what has to be done, are part of its delay. What is processed on one
// connection delays no other.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "model/ids.h"
#include "model/message.h"
#include "model/step.h"
#include "sim/kernel/cuts.h"
#include "sim/kernel/dice.h"
#include "sim/kernel/disturbances.h"
#include "sim/kernel/event_queue.h"
#include "sim/kernel/observer.h"
#include "sim/kernel/origins.h"
#include "sim/kernel/plan.h"
#include "sim/kernel/pool.h"

namespace sim {

class Transfers;

// What a packet means for the process it arrives at.
struct Arrival {
  enum class What : std::uint8_t { nothing, message, connected, disconnected };
  What what = What::nothing;
  model::NodeId node = model::kNoNode;  // where
  model::NodeId peer = model::kNoNode;
  model::ConnectionId via;
  model::DisconnectReason reason{};   // disconnected
  const model::Body* body = nullptr;  // message; until the packet is released
};

class Connections {
 public:
  static constexpr std::int32_t kNoRow = -1;  // no fault is to blame

  // Effects of faults are counted in `effects`, by row.
  Connections(const LinkSettings& links, std::uint64_t seed, std::size_t nodes, EventQueue& queue,
              std::vector<FaultEffect>& effects);

  // From now on the cause of each packet is noted there.
  void note_origins(Origins& origins) { origins_ = &origins; }
  void report_retransmissions(Observer& observer) { observer_ = &observer; }

  // --- processes and machines ---
  void start(std::int64_t now_us, model::NodeId node);  // it listens from now on
  // The process keeps running but accepts no new connections: attempts are refused.
  void stop_listening(model::NodeId node) { host(node) = Host::off; }
  // The process ends; the machine closes its connections. `row`: the fault that did it. No peer learns of the end
  // before `exit_us` have passed.
  void end_process(std::int64_t now_us, model::NodeId node, std::int32_t row, std::int64_t exit_us = 0);
  // The machine disappears without a word to its peers. They find out by their own time-outs, or by the reset that
  // answers their next packet after the machine is back.
  void lose_power(std::int64_t now_us, model::NodeId node, std::int32_t row);
  bool refuses_connections(model::NodeId node) const { return hosts_[static_cast<std::size_t>(node)] == Host::off; }
  bool has_power(model::NodeId node) const { return hosts_[static_cast<std::size_t>(node)] != Host::dark; }

  // Whether records from the server are still taking their time on this connection.
  bool is_answer_in_transfer(const model::ConnectionId& id) const;

  // --- effects of a process ---
  // One round trip later the client is told Connected, or Disconnected{refused}. While a direction is cut
  // the attempt is repeated, until it goes through or the client closes it.
  void connect(std::int64_t now_us, const model::ConnectionId& id);
  // Has no effect if `from` has closed the connection or knows that it is gone.
  void send(std::int64_t now_us, model::NodeId from, const model::ConnectionId& id, model::Body&& body);
  void close(std::int64_t now_us, model::NodeId from, const model::ConnectionId& id);

  // --- faults ---
  void cut(std::uint32_t application, std::size_t row, model::NodeId from, model::NodeId to) {
    cuts_.add(application, row, from, to);
  }
  bool any_cut() const { return cuts_.any(); }
  const Cuts& cuts() const { return cuts_; }
  // Delay and loss: a packet that is lost arrives with the sender's retransmission, and so does what was sent
  // behind it. Slow disks count as processing by the receiver.
  Disturbances& disturbances() { return disturbances_; }
  // Tears down every connection between the two that is open at both ends. What was on its way is lost, both
  // ends are told at once.
  void reset(std::int64_t now_us, std::size_t row, model::NodeId a, model::NodeId b);
  // Of cuts, delays and losses.
  bool heal_application(std::int64_t now_us, std::uint32_t application);
  bool heal_direction(std::int64_t now_us, model::NodeId from, model::NodeId to);
  bool heal_all(std::int64_t now_us);

  // --- events ---
  // The packet's latency is over, but its records, or those of a packet before it, still take time. Then its event
  // comes up again.
  bool is_in_transfer(std::int64_t now_us, std::uint32_t packet, Transfers& transfers);
  const model::ConnectionId& connection_of(std::uint32_t packet) const {
    return connections_[packets_[packet].connection].id;
  }
  // Null if the packet carries no message.
  const model::Body* next_message(std::uint32_t packet) const {
    return packets_[packet].type == PacketType::data ? &packets_[packet].body : nullptr;
  }
  // The process that the packet is for; kNoNode if none will notice it.
  model::NodeId receiver(std::uint32_t packet) const;
  // The receiver is paused: the packet waits, and so does what arrives behind it until it is delivered.
  void hold(std::uint32_t packet);
  // A packet that was held comes up again at `at_us` or, to keep the order, later.
  void redeliver(std::uint32_t packet, std::int64_t at_us);
  // The packet's event comes up before that of a packet that was held: it goes behind, and true is returned.
  bool must_wait(std::int64_t now_us, std::uint32_t packet);
  // What arrive() would return for a message that has nothing to wait for, and finds its end open. Otherwise no body.
  Arrival plain_arrival(std::uint32_t packet) const;
  // Carries the packet out. It keeps its slot, hence its body, until it is released.
  Arrival arrive(std::int64_t now_us, std::uint32_t packet);
  void release(std::uint32_t packet);
  // A packet that waited for a paused process which died instead.
  void drop(std::uint32_t packet);

  // A packet or an attempt to connect waits for a retransmission, or will not arrive before `soon_us`.
  bool has_late_packets(std::int64_t soon_us) const;
  // The ProduceRequests that TCP still tries to deliver to a broker whose end of the connection is open.
  std::vector<std::pair<model::ConnectionId, const model::ProduceRequest*>> undelivered_writes(
      std::int64_t now_us) const;
  // When the last packet arrives that a delay has slowed so far, including attempts to connect. INT64_MIN: none.
  std::int64_t last_delayed_arrival_us() const { return last_delayed_arrival_us_; }
  std::size_t open_connections(model::NodeId node) const { return sockets_[static_cast<std::size_t>(node)].size(); }

  // They only load data into the processor's cache; see prefetch.h.
  void prefetch_packet(std::uint32_t packet) const;
  void prefetch_arrival(std::uint32_t packet) const;
  void prefetch_connection(model::NodeId node, const model::ConnectionId& id) const;
  void prefetch_dice(model::NodeId node, const model::ConnectionId& id) const;

 private:
  static constexpr std::size_t kClient = 0, kServer = 1;
  enum class Host : std::uint8_t { off, listening, dark };

  struct Side {
    bool open = false;
    bool vanished = false;          // lost its power, and told nobody
    std::int32_t died_by = kNoRow;  // fault row that ended its process
  };
  struct Direction {
    std::int64_t last_arrival = INT64_MIN;
    std::int64_t last_redelivery = INT64_MIN;
    std::uint32_t next_ticket = 0, serving = 0;  // packets that were held are delivered in this order
    std::uint32_t first_stalled = kNoSlot, last_stalled = kNoSlot;
    std::uint32_t first_in_transfer = kNoSlot, last_in_transfer = kNoSlot;
    bool retransmit_queued = false;
    // While the other direction is cut no acknowledgement returns: since when, and how much was sent.
    std::int64_t unacknowledged_since = INT64_MIN;
    std::int32_t unacknowledged = 0;
    std::int64_t unanswered_since = INT64_MIN;  // when the first data was sent that found the receiver without power
  };
  // Side 0 is the client; direction d is what side d sends.
  struct Connection {
    model::ConnectionId id;
    bool used = false;
    bool established = false;    // for the client
    bool attempt_waits = false;  // for a heal, to repeat the attempt
    bool retry_queued = false;
    bool torn = false;                    // by a reset: what is on its way is lost
    bool counted_stalled = false;         // the attempt
    std::int64_t attempted_us = 0;        // first
    std::uint32_t packets = 0;            // that refer to it
    std::uint32_t dice = 0;               // of dice_: the client's; the server's is behind it
    std::uint64_t stall_key = 0;          // of a follower's connection
    std::uint32_t late_answer = kNoSlot;  // the last packet that a stall has held up
    std::int64_t late_answer_leaves_us = INT64_MIN;
    std::array<Side, 2> sides;
    std::array<Direction, 2> directions;
  };
  struct Socket {
    std::uint64_t name;  // of the ConnectionId, among those of this node
    std::uint32_t connection;
  };

  static model::NodeId node_of(const Connection& c, std::size_t side) { return side == 0 ? c.id.client : c.id.server; }
  std::uint32_t find(model::NodeId node, std::uint64_t name);
  std::uint32_t find_open(model::NodeId node, const model::ConnectionId& id);
  std::uint32_t find_among_many(model::NodeId node, const model::ConnectionId& id);
  static std::size_t place_among_last_used(model::NodeId node, const model::ConnectionId& id) {
    return node == id.client ? 2 * static_cast<std::size_t>(id.server) : 2 * static_cast<std::size_t>(id.client) + 1;
  }
  const Connection* used_last(model::NodeId node, const model::ConnectionId& id) const;  // null: none is remembered
  void forget(model::NodeId node, std::uint64_t name);
  std::uint32_t new_connection(const model::ConnectionId& id);
  void free_if_unused(std::uint32_t connection);
  Dice& dice(const Connection& c, std::size_t direction) { return dice_[c.dice + direction]; }
  std::uint32_t find_dice(const model::ConnectionId& id);
  Host& host(model::NodeId node) { return hosts_[static_cast<std::size_t>(node)]; }
  bool is_cut(const Connection& c, std::size_t direction) const {
    return cuts_.is_cut(node_of(c, direction), node_of(c, 1 - direction));
  }
  bool attempt_is_blocked(const Connection& c);

  std::uint32_t new_packet(std::int64_t now_us, std::uint32_t connection, PacketType type, std::size_t direction,
                           std::int64_t delay_us);
  void dispatch(std::int64_t now_us, std::uint32_t packet);
  void dispatch_under_faults(std::int64_t now_us, std::uint32_t packet);
  void delay_by_stall(std::int64_t now_us, std::uint32_t packet);
  void lose_late_answer(std::int64_t now_us, model::NodeId node, const Connection& c);
  void stall(std::uint32_t packet);
  std::int64_t arrival_us(std::int64_t now_us, const Packet& packet);
  bool is_lost(const Connection& c, std::size_t direction) {
    return disturbances_.any_way() && disturbances_.draw_loss(node_of(c, direction), node_of(c, 1 - direction));
  }
  bool is_swept_away(const Packet& packet) const {
    return connections_[packet.connection].torn && packet.type != PacketType::torn && !packet.held;
  }
  void drop_stalled(Direction& direction);
  void retry_attempt(std::int64_t now_us, std::uint32_t connection);
  std::int64_t draw_latency_us(const Connection& c, std::size_t direction, Dice& dice) const;
  void send_fin(std::int64_t now_us, std::uint32_t connection, std::size_t direction);
  void close_side(std::int64_t now_us, std::uint32_t connection, std::size_t side);
  void attempt(std::int64_t now_us, std::uint32_t connection);
  void wait_for_heal(Connection& c);
  void on_syn(std::int64_t now_us, std::uint32_t connection);
  void retransmit(std::int64_t now_us, std::uint32_t connection, std::size_t direction);
  void report_retransmission(const Connection& c, std::int64_t sent_us, std::int64_t repeated_us) const;
  void path_opened(std::int64_t now_us);
  bool lacks_acknowledgements(std::int64_t now_us, Connection& c, std::size_t direction) const;
  void acknowledge(std::int64_t now_us, std::uint32_t connection, std::size_t direction);
  void release_stalled(std::int64_t now_us, Direction& direction);
  bool is_held_up(const Connection& c, std::size_t direction) const;
  std::int64_t stalled_since_us(const Direction& direction) const;  // the direction must have a stalled packet
  // Whether the sender has closed its end, and TCP no longer repeats the stalled data.
  bool has_given_up(std::int64_t now_us, const Connection& c, std::size_t direction) const;
  void schedule_retransmission(std::int64_t now_us, std::uint32_t connection, std::size_t direction);
  void schedule_attempt(std::int64_t now_us, std::uint32_t connection);
  void on_lost_data(std::int64_t now_us, std::uint32_t connection, std::size_t receiving_side, std::int64_t sent_us);

  const LinkSettings& links_;
  std::uint64_t seed_;
  std::size_t nodes_;
  EventQueue& queue_;
  std::vector<FaultEffect>& effects_;
  Cuts cuts_;
  Disturbances disturbances_;
  std::int64_t last_delayed_arrival_us_ = INT64_MIN;
  PacketPool packets_;
  std::vector<Host> hosts_;
  std::vector<std::int32_t> dark_by_;  // by NodeId: the fault row of the last power loss; empty before the first
  std::vector<Connection> connections_;
  std::vector<std::uint32_t> unused_;
  std::vector<std::vector<Socket>> sockets_;  // by node, most recently used last
  // By node with many sockets, then by peer and side: the connection that was used last.
  std::vector<std::vector<std::uint32_t>> last_used_;
  std::vector<Dice> dice_;                               // two for each (client, server, kind) that has connected
  std::map<std::uint64_t, std::uint32_t> dice_of_link_;  // places in dice_, by the name of the link
  Origins* origins_ = nullptr;
  Observer* observer_ = nullptr;
};

// Both are measured from the first transmission; the result is after `now`.
// Data: 200 ms after it was sent, then at doubling intervals.
std::int64_t next_retransmission(const LinkSettings& links, std::int64_t sent_us, std::int64_t now_us,
                                 std::uint64_t key);
// Connection attempts: linear at first, then at doubling intervals.
std::int64_t next_attempt(const LinkSettings& links, std::int64_t attempted_us, std::int64_t now_us, std::uint64_t key);

}  // namespace sim
