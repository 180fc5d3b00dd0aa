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
#include "model/client/libraries.h"
#include "model/client/reports.h"
#include "model/data/backoff.h"
#include "model/ids.h"
#include "model/rules/gaps.h"
#include "model/step.h"

namespace model {

template <typename Request>
struct ClientLink {
  NodeId broker = kNoNode;
  LinkState state = LinkState::closed;
  std::uint32_t connection = 0;       // ConnectionId::number while connecting or open
  std::int32_t failures = 0;          // in a row; raises the reconnect back-off
  std::int32_t failed_connects = 0;   // in a row; raises the connect time-out
  bool is_bootstrap = false;          // the client connected when it knew only its bootstrap list
  bool is_left_to_tcp = false;        // its latest attempt to connect has outlasted kConnectTimeout
  std::uint32_t idle_connection = 0;  // the number of a bootstrap connection that is no longer used; 0: none
  SmallVec<Request, 1> in_flight;     // in order
  bool is_to_coordinator = false;     // a second connection, so that a commit does not wait behind a parked fetch
  FIELDS(broker, state, connection, failures, failed_connects, is_bootstrap, is_left_to_tcp, idle_connection, in_flight,
         is_to_coordinator);
};

// What all links of one client share, for the length of one step.
struct Network {
  const Context& context;
  NodeId self;
  Duration reconnect_backoff, reconnect_backoff_max, request_timeout;
  bool connects_time_out;      // as in Rules
  std::uint32_t& connections;  // counts the connections to all brokers, so that no number is used twice
  const LibraryRules& library;
  Duration setup_timeout, setup_timeout_max, api_versions_timeout;
  const BootstrapIds& bootstrap_servers;
};
// `Client` is a producer or a consumer, with its context, config and memory.
template <typename Client>
Network network_of(Client& client) {
  const auto& config = client.config;
  return {client.context,
          client.id,
          config.reconnect_backoff,
          config.reconnect_backoff_max,
          config.request_timeout,
          client.context.rules.connects_time_out,
          client.memory.connections,
          client.library(),
          config.socket_connection_setup_timeout,
          config.socket_connection_setup_timeout_max,
          config.api_version_request_timeout,
          config.bootstrap_servers};
}

inline Limit request_limit(const Network& network) {
  const bool writes = network.context.config.is_producer(network.self);
  return limit_of(writes ? network.library.producer_timeout_key : network.library.consumer_timeout_key,
                  network.request_timeout);
}

template <typename Link>
void enter_state(const Network& network, Link& link, LinkState state, Limit limit = {}) {
  link.state = state;
  report(network.context, LinkChanged{link.broker, state, link.is_to_coordinator, limit});
}

// No broker has the number 0, which therefore names the link to the coordinator.
template <typename Link>
TimerKey timer_of(TimerKind kind, const Link& link) {
  return {kind, link.is_to_coordinator ? 0 : static_cast<std::uint32_t>(link.broker)};
}

template <typename Link>
ConnectionId connection_of(NodeId self, const Link& link) {
  return {self, link.broker, ChannelKind::client, static_cast<std::uint8_t>(link.is_to_coordinator), link.connection};
}

// Null: there is no broker with that number.
template <typename Links>
auto* find_link(Links& links, std::uint32_t broker) {
  return broker == 0 || broker > links.size() ? nullptr : &links[broker - 1U];
}
// The link is connecting, or waits for the answer to ApiVersions (ClusterConnectionStates.isPreparingConnection).
template <typename Link>
bool is_preparing(const Link& link) {
  return link.state == LinkState::connecting || link.state == LinkState::checking_api_versions;
}
template <typename Link>
bool has_connection(const Link& link) {
  return link.state == LinkState::open || is_preparing(link);
}
// The link whose present connection is `via`; null: there is none.
template <typename Links>
auto* find_link(Links& links, NodeId self, const ConnectionId& via) {
  auto* link = find_link(links, static_cast<std::uint32_t>(via.server));
  return link == nullptr || via != connection_of(self, *link) || !has_connection(*link) ? nullptr : link;
}

template <typename Links>
void add_links(const Context& context, Links& links) {
  for (std::size_t i = 1; i <= context.config.brokers.size(); ++i) {
    links.emplace_back().broker = node_id(i);
  }
}

template <typename Link>
void connect(const Network& network, Link& link) {
  link.connection = ++network.connections;
  network.context.out.connects.push_back(connection_of(network.self, link));
  link.is_left_to_tcp = false;
  Backoff timeout{network.setup_timeout, network.setup_timeout};
  Limit limit = limit_of("socket.connection.setup.timeout.ms", network.setup_timeout);
  if (!network.connects_time_out) {
    timeout = {kConnectTimeout, kConnectTimeout};
    limit = {};
  } else if (network.library.setup_timeout_grows) {
    timeout = backoff(network.setup_timeout, network.setup_timeout_max, link.failed_connects);
    if (timeout.longest >= network.setup_timeout_max)
      limit = limit_of("socket.connection.setup.timeout.max.ms", network.setup_timeout_max);
  }
  enter_state(network, link, LinkState::connecting, limit);
  network.context.arm(timer_of(TimerKind::client_connect_timeout, link), timeout.shortest, timeout.longest);
}

// The timer of the attempt has fired. Returns whether the client gives the attempt up. Before KIP-601, it leaves an
// unanswered attempt to the operating system.
template <typename Link>
bool gives_up_attempt(const Network& network, Link& link) {
  if (!is_preparing(link)) return false;
  if (network.connects_time_out || link.state != LinkState::connecting || link.is_left_to_tcp) {
    // While the known machines are silent, one attempt is nearly always under way. The client then keeps its list of
    // brokers with either recovery strategy, because it rarely finds all brokers backing off at once.
    enters_gap(network.context, gap_of(GapId::no_rebootstrap));
    return true;
  }
  link.is_left_to_tcp = true;
  enters_gap(network.context, gap_of(GapId::no_connect_timeout));
  network.context.arm(timer_of(TimerKind::client_connect_timeout, link), kTcpConnectTimeout - kConnectTimeout);
  return false;
}

// From now on the timer of the attempt limits the wait for the answer to ApiVersions.
template <typename Link>
void check_api_versions(const Network& network, Link& link) {
  if (link.state != LinkState::connecting) return;
  const bool is_usual = !network.library.has_handshake_timeout;
  enter_state(
      network, link, LinkState::checking_api_versions,
      is_usual ? request_limit(network) : limit_of("api.version.request.timeout.ms", network.api_versions_timeout));
  link.failed_connects = 0;
  network.context.send(connection_of(network.self, link), ApiVersionsRequest{});
  network.context.arm(timer_of(TimerKind::client_connect_timeout, link),
                      is_usual ? network.request_timeout : network.api_versions_timeout);
}

// The kernel of a paused machine still opens connections. So the reconnect back-off begins anew only when the broker
// has answered ApiVersions (ClusterConnectionStates.ready).
template <typename Link>
void note_ready(const Network& network, Link& link) {
  enter_state(network, link, LinkState::open, request_limit(network));
  link.failures = 0;
  network.context.disarm(timer_of(TimerKind::client_connect_timeout, link));
}

template <typename Link>
void close_idle_connection(const Network& network, Link& link) {
  if (link.idle_connection == 0) return;
  network.context.out.closes.push_back({network.self, link.broker, ChannelKind::client, 0, link.idle_connection});
  link.idle_connection = 0;
}

// Kafka's clients know their bootstrap servers as nodes -1, -2 and so on, and stop using those nodes when metadata
// names the brokers (Cluster.bootstrap). A bootstrap connection therefore never serves as the connection to a broker.
// It stays open and idle once its requests are answered.
template <typename Links>
void leave_bootstrap_servers(const Network& network, Links& links) {
  for (auto& link : links) {
    if (!link.is_bootstrap || !link.in_flight.empty()) continue;
    close_idle_connection(network, link);
    network.context.disarm(timer_of(TimerKind::client_connect_timeout, link));
    network.context.disarm(timer_of(TimerKind::client_backoff, link));
    link = {.broker = link.broker, .idle_connection = has_connection(link) ? link.connection : 0, .in_flight = {}};
    enter_state(network, link, LinkState::closed);
  }
}

// Returns whether the connection that is gone was an idle one. Its end still makes the client ask for metadata
// (DefaultMetadataUpdater.handleServerDisconnect). In the recording q07, a producer forgets a dead broker this way.
template <typename Links>
bool lose_idle_connection(Links& links, const ConnectionId& via) {
  auto* link = find_link(links, static_cast<std::uint32_t>(via.server));
  if (link == nullptr || link->idle_connection != via.number) return false;
  link->idle_connection = 0;
  return true;
}

// The connection is gone, whichever side closed it. The caller has to give up the requests in flight.
template <typename Link>
void note_lost(const Network& network, Link& link) {
  const Backoff wait = count_failure(link, link.state == LinkState::connecting, network.reconnect_backoff,
                                     network.reconnect_backoff_max);
  enter_state(network, link, LinkState::backing_off,
              wait.longest >= network.reconnect_backoff_max
                  ? limit_of("reconnect.backoff.max.ms", network.reconnect_backoff_max)
                  : limit_of("reconnect.backoff.ms", network.reconnect_backoff));
  network.context.arm(timer_of(TimerKind::client_backoff, link), wait.shortest, wait.longest);
  network.context.disarm(timer_of(TimerKind::client_connect_timeout, link));
}

// `alive`: the brokers in the last metadata; empty: the client knows only its bootstrap list.
inline bool knows_address(const Network& network, const Brokers& alive, NodeId broker) {
  return alive.empty() ? network.context.config.is_listed(network.bootstrap_servers, broker) : alive.contains(broker);
}

// Whether the client has a connection or may open one.
template <typename Links>
bool can_use_any(const Network& network, const Links& links, const Brokers& alive) {
  return std::any_of(links.begin(), links.end(), [&](const auto& link) {
    return knows_address(network, alive, link.broker) && link.state != LinkState::backing_off;
  });
}

// NetworkClient.leastLoadedNode: of the open connections with room, the one with the fewest requests. If none is open,
// returns nullptr, and begins to connect unless an attempt or a back-off is under way. Since KIP-601, that attempt goes
// to the broker that was tried least recently.
template <typename Links, typename HasRoom>
auto least_loaded(const Network& network, Links& links, const Brokers& alive, HasRoom has_room)
    -> decltype(links.begin()) {
  using Link = std::remove_reference_t<decltype(*links.begin())>;
  // A later attempt has a higher number.
  const bool prefers_oldest = network.connects_time_out && network.library.prefers_oldest_attempt;
  const auto last_attempt = [&](const Link& link) { return prefers_oldest ? link.connection : 0; };
  SmallVec<Link*, 8> best, closed;
  bool connecting = false;
  for (Link& link : links) {
    if (!knows_address(network, alive, link.broker)) continue;
    connecting |= is_preparing(link);
    if (link.state == LinkState::closed) {
      if (!closed.empty() && last_attempt(link) < last_attempt(*closed.front())) closed.clear();
      if (closed.empty() || last_attempt(link) == last_attempt(*closed.front())) closed.push_back(&link);
    }
    if (link.state != LinkState::open || !has_room(link)) continue;
    if (!best.empty() && link.in_flight.size() < best.front()->in_flight.size()) best.clear();
    if (best.empty() || link.in_flight.size() == best.front()->in_flight.size()) best.push_back(&link);
  }
  const Choices& choices = network.context.choices;
  if (!best.empty()) return best[choices.below(static_cast<std::uint32_t>(best.size()))];
  if (!connecting && !closed.empty()) {
    Link& chosen = *closed[choices.below(static_cast<std::uint32_t>(closed.size()))];
    chosen.is_bootstrap = alive.empty();
    connect(network, chosen);
  }
  return nullptr;
}

}  // namespace model
