// A client's connections, one to each broker (clients NetworkClient, ClusterConnectionStates). A connection is opened
// when a request needs it, and retried after a growing back-off. A request that any broker can answer goes to the least
// loaded one. Producers and consumers share this code, and each has its own kind of request.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <type_traits>

#include "model/base/small_vec.h"
#include "model/base/value.h"
#include "model/data/backoff.h"
#include "model/ids.h"
#include "model/step.h"

namespace model {

enum class LinkState : std::uint8_t { closed, backing_off, connecting, open };

template <typename Request>
struct ClientLink {
  NodeId broker = kNoNode;
  LinkState state = LinkState::closed;
  std::uint32_t connection = 0;      // ConnectionId::number while connecting or open
  std::int32_t failures = 0;         // in a row; raises the reconnect back-off
  std::int32_t failed_connects = 0;  // in a row; raises the connect time-out
  SmallVec<Request, 1> in_flight;    // in order
  FIELDS(broker, state, connection, failures, failed_connects, in_flight);
};

// What all links of one client share, for the length of one step.
struct Network {
  const Context& context;
  NodeId self;
  Duration reconnect_backoff, reconnect_backoff_max;
  std::uint32_t& connections;  // counts the connections to all brokers, so that no number is used twice
};

inline TimerKey of_broker(TimerKind kind, NodeId broker) { return {kind, static_cast<std::uint32_t>(broker)}; }

template <typename Link>
ConnectionId connection_of(NodeId self, const Link& link) {
  return {self, link.broker, ChannelKind::client, 0, link.connection};
}

// Null: there is no broker with that number.
template <typename Links>
auto* find_link(Links& links, std::uint32_t broker) {
  return broker == 0 || broker > links.size() ? nullptr : &links[broker - 1U];
}
// The link whose present connection is `via`; null: there is none, or it is in another state.
template <typename Links>
auto* find_link(Links& links, NodeId self, const ConnectionId& via, LinkState state) {
  auto* link = find_link(links, static_cast<std::uint32_t>(via.server));
  return link == nullptr || via != connection_of(self, *link) || link->state != state ? nullptr : link;
}

template <typename Links>
void add_links(const Context& context, Links& links) {
  for (std::size_t i = 1; i <= context.config.brokers.size(); ++i) {
    links.emplace_back().broker = node_id(i);
  }
}

template <typename Link>
void connect(const Network& network, Link& link) {
  link.state = LinkState::connecting;
  link.connection = ++network.connections;
  network.context.out.connects.push_back(connection_of(network.self, link));
  const Backoff timeout = connect_timeout(link.failed_connects);
  network.context.arm(of_broker(TimerKind::client_connect_timeout, link.broker), timeout.shortest, timeout.longest);
}

template <typename Link>
void note_opened(const Network& network, Link& link) {
  link.state = LinkState::open;
  link.failed_connects = 0;
  network.context.disarm(of_broker(TimerKind::client_connect_timeout, link.broker));
}

// The kernel of a paused machine still opens connections. So the reconnect back-off begins anew only when the broker
// has answered, as Kafka's does with the answer to ApiVersions (ClusterConnectionStates.ready).
template <typename Link>
void note_answered(Link& link) {
  link.failures = 0;
}

// The connection is gone, whichever side closed it. The caller has to give up the requests in flight.
template <typename Link>
void note_lost(const Network& network, Link& link) {
  const Backoff wait = count_failure(link, link.state == LinkState::connecting, network.reconnect_backoff,
                                     network.reconnect_backoff_max);
  link.state = LinkState::backing_off;
  network.context.arm(of_broker(TimerKind::client_backoff, link.broker), wait.shortest, wait.longest);
  network.context.disarm(of_broker(TimerKind::client_connect_timeout, link.broker));
}

// Whether the client has a connection or may open one. `alive` as below.
template <typename Links>
bool can_use_any(const Links& links, const Brokers& alive) {
  return std::any_of(links.begin(), links.end(), [&](const auto& link) {
    return (alive.empty() || alive.contains(link.broker)) && link.state != LinkState::backing_off;
  });
}

// NetworkClient.leastLoadedNode: of the open connections with room, the one with the fewest requests. If none is open,
// returns nullptr, and begins to connect unless an attempt or a back-off is under way. `alive`: the brokers in the last
// metadata; empty: the client only knows the bootstrap list.
template <typename Links, typename HasRoom>
auto least_loaded(const Network& network, Links& links, const Brokers& alive, HasRoom has_room)
    -> decltype(links.begin()) {
  using Link = std::remove_reference_t<decltype(*links.begin())>;
  SmallVec<Link*, 8> best, closed;
  bool connecting = false;
  for (Link& link : links) {
    if (!alive.empty() && !alive.contains(link.broker)) continue;
    connecting |= link.state == LinkState::connecting;
    if (link.state == LinkState::closed) closed.push_back(&link);
    if (link.state != LinkState::open || !has_room(link)) continue;
    if (!best.empty() && link.in_flight.size() < best.front()->in_flight.size()) best.clear();
    if (best.empty() || link.in_flight.size() == best.front()->in_flight.size()) best.push_back(&link);
  }
  const Choices& choices = network.context.choices;
  if (!best.empty()) return best[choices.below(static_cast<std::uint32_t>(best.size()))];
  if (!connecting && !closed.empty()) {
    connect(network, *closed[choices.below(static_cast<std::uint32_t>(closed.size()))]);
  }
  return nullptr;
}

}  // namespace model
