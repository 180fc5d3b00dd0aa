// Connections to the other members, in the two layers that Kafka has. NetworkClient sends one request at a time to each
// node. RequestManager knows which answer it still waits for, and when a node may be asked again.
#include <algorithm>
#include <utility>

#include "model/data/backoff.h"
#include "model/raft/member.h"
#include "model/rules/rules.h"

namespace model {
namespace {

constexpr Duration kPeerReconnectBackoff = milliseconds(50), kReconnectBackoffMax = milliseconds(500);

// A timer of a node is about a number of its own: bit 8 tells a request that was sent from one that was only made, and
// the node's number fills the bits around it.
constexpr std::uint32_t kSent = 0x100;
TimerKey about(TimerKind kind, NodeId node) {
  const auto number = static_cast<std::uint32_t>(node);
  return {kind, (number & 0xffU) | ((number & ~0xffU) << 1)};
}
NodeId node_of(TimerKey key) { return node_id((key.about & 0xffU) | ((key.about >> 1) & ~0xffU)); }
TimerKey since_made(NodeId node) { return about(TimerKind::quorum_request, node); }
TimerKey since_sent(NodeId node) {
  TimerKey key = since_made(node);
  key.about |= kSent;
  return key;
}

const Peer* find_peer(const RaftMemory& memory, NodeId node) {
  const Peer* at =
      std::find_if(memory.peers.begin(), memory.peers.end(), [node](const Peer& peer) { return peer.node == node; });
  return at == memory.peers.end() ? nullptr : at;
}

Peer* find_peer(RaftMemory& memory, NodeId node) { return const_cast<Peer*>(find_peer(std::as_const(memory), node)); }

Peer* find_peer(Raft raft, const ConnectionId& via) {
  if (via.client != raft.id) return nullptr;
  Peer* peer = find_peer(raft.memory, via.server);
  return peer != nullptr && peer->connection == via.number ? peer : nullptr;
}

Peer& peer_of(RaftMemory& memory, NodeId node) {
  if (Peer* peer = find_peer(memory, node)) return *peer;
  Peer& peer = memory.peers.emplace_back();
  peer.node = node;
  return peer;
}

ConnectionId id_of(Raft raft, const Peer& peer) {
  return {raft.id, peer.node, ChannelKind::quorum, 0, peer.connection};
}

bool in_flight(const Peer& peer) { return peer.awaited != 0 && !peer.overdue; }

void arm_reconnect(const Context& context, const Peer& peer, Backoff wait) {
  context.arm(about(TimerKind::quorum_reconnect, peer.node), wait.shortest, wait.longest);
}

// The sending thread notices time-outs when it wakes. It may sleep for as long as a request may take
// (InterBrokerSendThread, NetworkClient.poll), so a time-out may be noticed so much later.
Duration longest_sleep(const Context& context) { return context.config.quorum.controller_quorum_request_timeout; }

void connect(const Context& context, Raft raft, Peer& peer) {
  peer.link = Peer::Link::connecting;
  peer.connection = ++raft.disk.connections;
  context.out.connects.push_back(id_of(raft, peer));
  const Backoff limit = connect_timeout(peer.failed_connects);
  arm_reconnect(context, peer, {limit.shortest, limit.longest + longest_sleep(context)});
}

void send_now(const Context& context, Raft raft, Peer& peer, Body body) {
  peer.on_wire = peer.awaited;
  context.send(id_of(raft, peer), std::move(body));
  const Duration limit = context.config.quorum.controller_quorum_request_timeout;
  context.arm(since_sent(peer.node), limit, limit + longest_sleep(context));
}

// Sends the request that waits, if there is one. The caller knows that the connection is open and free.
void send_waiting(const Context& context, Raft raft, Peer& peer) {
  if (peer.waiting.empty()) return;
  send_now(context, raft, peer, std::move(peer.waiting.front()));
  peer.waiting.clear();
}

void stop_awaiting(const Context& context, Peer& peer) {
  peer.awaited = 0;
  peer.overdue = false;
  peer.waiting.clear();
  if (peer.request_timer) disarm(context, since_made(peer.node));
  peer.request_timer = false;
}

// The connection is gone, and its requests with it. The back-off is that of connections, not the shorter one of
// RequestManager.
void lose(const Context& context, Peer& peer) {
  if (peer.on_wire != 0) disarm(context, since_sent(peer.node));
  peer.on_wire = 0;
  stop_awaiting(context, peer);
  arm_reconnect(context, peer,
                count_failure(peer, peer.link == Peer::Link::connecting, kPeerReconnectBackoff, kReconnectBackoffMax));
  peer.link = Peer::Link::backing_off;
}

void back_off(const Context& context, Peer& peer) {
  stop_awaiting(context, peer);
  peer.retry_backoff = true;
  peer.paced = false;
  context.arm(about(TimerKind::quorum_retry, peer.node), context.config.quorum.controller_quorum_retry_backoff);
}

bool take_answer(const Context& context, Raft raft, NodeId from, const Body& body) {
  return std::visit(
      overloaded{
          [&](const VoteResponse& answer) { return on_vote_answer(context, raft, from, answer); },
          [&](const BeginQuorumEpochResponse& answer) { return on_begin_epoch_answer(context, raft, from, answer); },
          [&](const EndQuorumEpochResponse& answer) { return on_end_epoch_answer(context, raft, from, answer); },
          [&](const QuorumFetchResponse& answer) { return on_fetch_answer(context, raft, from, answer); },
          [&](const FetchSnapshotResponse& answer) { return on_snapshot_answer(context, raft, from, answer); },
          [&](const ApiVersionsResponse&) { return on_new_voter_answer(context, raft, from), true; },
          [](const auto&) { return true; },
      },
      body);
}

}  // namespace

bool is_ready(const RaftMemory& memory, NodeId node) {
  const Peer* peer = find_peer(memory, node);
  if (peer == nullptr) return true;
  return peer->link != Peer::Link::backing_off && !peer->retry_backoff && !in_flight(*peer);
}

bool is_backing_off(const RaftMemory& memory, NodeId node) {
  const Peer* peer = find_peer(memory, node);
  return peer != nullptr && ((peer->retry_backoff && !peer->paced) || peer->link == Peer::Link::backing_off);
}

bool is_awaited(const RaftMemory& memory, NodeId node) {
  const Peer* peer = find_peer(memory, node);
  return peer != nullptr && in_flight(*peer);
}

bool is_overdue(const RaftMemory& memory, NodeId node) {
  const Peer* peer = find_peer(memory, node);
  return peer != nullptr && peer->overdue;
}

void ask(const Context& context, Raft raft, NodeId node, Body body) {
  Peer& peer = peer_of(raft.memory, node);
  stop_awaiting(context, peer);
  peer.awaited = ++raft.memory.requests;
  peer.asked_in = raft.memory.epoch;
  if (peer.link == Peer::Link::open && peer.on_wire == 0) return send_now(context, raft, peer, std::move(body));
  peer.waiting.push_back(std::move(body));
  peer.request_timer = true;
  context.arm(since_made(node), context.config.quorum.controller_quorum_request_timeout);
  if (peer.link == Peer::Link::closed && raft.memory.asks) connect(context, raft, peer);
}

void pace(const Context& context, Raft raft, NodeId node) {
  Peer& peer = peer_of(raft.memory, node);
  back_off(context, peer);
  peer.paced = true;
}

void hold_requests(Raft raft) { raft.memory.asks = false; }

void let_requests_go(const Context& context, Raft raft) {
  raft.memory.asks = true;
  for (Peer& peer : raft.memory.peers) {
    if (!peer.waiting.empty()) connect(context, raft, peer);
  }
}

void forget_requests(const Context& context, Raft raft) {
  if (!context.rules.quorum.drops_answers_of_older_roles) return;
  for (Peer& peer : raft.memory.peers) {
    stop_awaiting(context, peer);
    if (peer.retry_backoff) disarm(context, about(TimerKind::quorum_retry, peer.node));
    peer.retry_backoff = false;
  }
}

NodeId find_bootstrap_voter(const Context& context, Raft raft) {
  const RaftMemory& memory = raft.memory;
  if (std::any_of(memory.peers.begin(), memory.peers.end(), in_flight)) return kNoNode;
  Replicas others = context.config.bootstrap_servers();
  others.remove(raft.id);
  const auto ready = [&](NodeId node) { return is_ready(memory, node); };
  if (std::none_of(others.begin(), others.end(), ready)) return kNoNode;
  std::size_t at = context.choices.below(static_cast<std::uint32_t>(others.size()));
  while (!ready(others[at])) at = (at + 1) % others.size();
  return others[at];
}

void on_raft_answer(const Context& context, Raft raft, const ConnectionId& via, const Body& body) {
  if (!raft.memory.running) return;
  Peer* peer = find_peer(raft, via);
  if (peer != nullptr && peer->link == Peer::Link::checking_api_versions) {
    peer->link = Peer::Link::open;
    peer->failures = 0;
    disarm(context, about(TimerKind::quorum_reconnect, peer->node));
    return send_waiting(context, raft, *peer);
  }
  if (peer == nullptr || peer->on_wire == 0) return;
  const std::uint32_t request = std::exchange(peer->on_wire, 0U);
  disarm(context, since_sent(via.server));
  if (peer->awaited == request) {
    const bool handled = take_answer(context, raft, via.server, body);
    if (!raft.memory.running) return;
    peer = find_peer(raft, via);  // others may have been added
    if (peer->awaited == request) {
      handled ? stop_awaiting(context, *peer) : back_off(context, *peer);
    }
  }
  send_waiting(context, raft, *peer);
}

void on_raft_connected(const Context& context, Raft raft, const ConnectionId& via) {
  Peer* peer = find_peer(raft, via);
  if (peer == nullptr || peer->link != Peer::Link::connecting) return;
  peer->link = Peer::Link::checking_api_versions;
  peer->failed_connects = 0;
  context.send(via, ApiVersionsRequest{});
  const Duration limit = context.config.quorum.controller_quorum_request_timeout;
  arm_reconnect(context, *peer, {limit, limit + longest_sleep(context)});
}

void on_raft_disconnected(const Context& context, Raft raft, const ConnectionId& via) {
  if (via.server == raft.id) return forget_parked(context, raft, via);
  if (Peer* peer = find_peer(raft, via)) {
    if (peer->link != Peer::Link::closed && peer->link != Peer::Link::backing_off) lose(context, *peer);
  }
}

void on_peer_timer(const Context& context, Raft raft, TimerKey key) {
  Peer* peer = find_peer(raft.memory, node_of(key));
  if (peer == nullptr) return;
  if (key.kind == TimerKind::quorum_retry) {
    peer->retry_backoff = false;
  } else if (key.kind == TimerKind::quorum_reconnect) {
    if (peer->link == Peer::Link::backing_off) {
      peer->link = Peer::Link::closed;
    } else {  // connecting, or waiting for the answer to ApiVersions
      context.out.closes.push_back(id_of(raft, *peer));
      lose(context, *peer);
    }
  } else if ((key.about & kSent) != 0) {
    context.out.closes.push_back(id_of(raft, *peer));
    lose(context, *peer);
  } else if (peer->request_timer) {
    peer->request_timer = false;
    // A request that was sent may still be answered. One that was never sent has failed.
    if (peer->waiting.empty()) {
      peer->overdue = true;
    } else {
      back_off(context, *peer);
    }
  }
}

std::optional<bool> take_common_fields(const Context& context, Raft raft, const CommonFields& common) {
  const RaftMemory& memory = raft.memory;
  if (common.epoch < memory.epoch && context.rules.quorum.drops_answers_of_older_epochs) return true;
  if (common.error == ErrorCode::unknown_leader_epoch) return true;
  if (common.epoch > memory.epoch || common.error == ErrorCode::fenced_leader_epoch ||
      common.error == ErrorCode::not_leader_or_follower) {
    learn(context, raft, common.leader, common.epoch);
    return true;
  }
  if (common.leader != kNoNode && leader_of(memory) == kNoNode) {
    if (!learn(context, raft, common.leader, common.epoch) || common.error != ErrorCode::none) return true;
  }
  // After invalid_voter_key a real member asks again at once, as fast as the network allows.
  if (common.error == ErrorCode::broker_not_available || common.error == ErrorCode::invalid_voter_key) return false;
  if (common.error == ErrorCode::invalid_request) {
    fail(context, raft, QuorumFault::invalid_request);
    return true;
  }
  return std::nullopt;
}

}  // namespace model
