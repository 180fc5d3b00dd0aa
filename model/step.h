// The interface between the protocol and its drivers. A driver owns the nodes, the time and the connections. It calls
// step() with one input and carries out the effects. The driver is the scheduler with its virtual time, or a test.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

#include "model/base/value.h"
#include "model/config.h"
#include "model/facts/facts.h"
#include "model/ids.h"
#include "model/message.h"
#include "model/time.h"

namespace model {

struct ClientReports;
class ReplayCache;
struct Rules;
struct Throttles;

enum class TimerKind : std::uint8_t {
  // ZooKeeper server
  zk_expire,  // wake-up at the next expiry bucket
  // ZooKeeper client in a broker
  zk_start,
  zk_ping,
  zk_read_timeout,
  zk_connect_timeout,
  zk_reconnect,
  // broker
  register_broker,
  begin_serving,
  isr_check,
  checkpoint_high_watermarks,
  isr_change_propagation,
  shutdown_retry,
  shutdown_steps,
  fetch_wait,       // a parked fetch; about = slot of the connection
  produce_wait,     // a parked produce
  fetcher_timeout,  // request or connect timeout of a fetcher; about = slot of the fetcher
  fetch_backoff,    // delayed partition; about = partition
  alter_partition_timeout,
  alter_partition_retry,
  shutdown_timeout,
  // controller
  sender_timeout,
  sender_backoff,  // about = broker
  rebalance_check,
  // client
  produce_next,
  client_timeout,
  client_backoff,
  client_connect_timeout,
  metadata_refresh,
  delivery_timeout,
  metadata_timeout,
  produce_retry,   // a batch that waits out its retry back-off; about = its slot
  produce_linger,  // about = partition number
  producer_id_retry,
  // metadata quorum
  quorum_start,       // a process starts; about = 0: its raft member, 1: its first request, 2: its answers to requests
  quorum_election,    // election timeout of Unattached, Prospective, Candidate, Resigned
  quorum_fetch,       // a Follower has not heard from its leader for too long
  quorum_check,       // a Leader has had no fetches from a majority for too long
  quorum_begin,       // a Leader sends the next BeginQuorumEpoch
  quorum_backoff,     // a Candidate that has lost tries again
  quorum_request,     // a request is overdue; about = node; the timer for its answer has another name (raft/peers.cpp)
  quorum_retry,       // about = node: it may be asked again
  quorum_reconnect,   // about = node: the back-off of its connection is over, or the attempt to connect took too long
  quorum_linger,      // a Leader appends the prepared records
  quorum_fetch_wait,  // a parked Fetch; about = slot
  quorum_shutdown,    // a resigned leader stops waiting for its voters
  quorum_clean,       // retention deletes snapshots
  quorum_commit,      // the state machine reads records that were committed after it had run
  // broker in KRaft mode
  lifecycle_send,     // the next registration or heartbeat
  lifecycle_timeout,  // time-out of that request, or of its connection
  lifecycle_give_up,  // initial.broker.registration.timeout.ms
  // active controller in KRaft mode
  fence_stale_brokers,
  write_no_op,
  elect_preferred,
  elect_unclean,
  take_time,  // a new controller has done the work that is not modelled, as reading other partitions
  // consumer
  preferred_replica_lease,  // about = partition number: it reads from the leader again
  position_retry,           // about = partition number: its reset or validation may be tried again
  group_join,               // 0: its first metadata is due; 1: its group lets it read; 2: it may look for a coordinator
  // broker in ZooKeeper mode
  first_log,  // a process reads the settings for its first log; about = topic
  // broker in KRaft mode
  assign_directories,  // a broker tells the controller on which disk its logs are
  // broker
  fetcher_throttled,  // a throttle has left a fetcher nothing to ask for; about = slot of the fetcher
  flush_logs,
  log_recovery,
  // consumer
  auto_commit,
  group_heartbeat,
  group_session,  // no heartbeat has succeeded for session.timeout.ms
  consumer_close,
  // group coordinator
  member_session,   // about = the member's slot
  group_rebalance,  // about = group: the initial delay or the rebalance timeout is over
  group_store,      // about = group: its generation was not replicated in time
  // consumer
  poll_interval,  // a stalled application has not polled for max.poll.interval.ms
  kinds,
};
std::string_view name_of(TimerKind kind);
// Whether the thread of a quorum member handles the timer.
constexpr bool is_of_raft_thread(TimerKind kind) {
  return kind > TimerKind::quorum_start && kind < TimerKind::quorum_commit;
}

struct TimerKey {
  TimerKind kind{};
  std::uint32_t about = 0;
  FIELDS(kind, about);
  auto operator<=>(const TimerKey&) const = default;
};

enum class DisconnectReason : std::uint8_t {
  refused,  // no process listens there
  reset,    // the peer's process died or closed the connection
};

// --- inputs ------------------------------------------------------------------------------------

struct Started {
  NO_FIELDS();
};
struct Received {
  ConnectionId via;
  const Body* body = nullptr;
};
struct TimerFired {
  TimerKey key;
};
// The client end of a connection is open.
struct Connected {
  ConnectionId via;
};
// The connection is gone. Both ends are told.
struct Disconnected {
  ConnectionId via;
  DisconnectReason reason{};
};

// Acts of an operator. Elect and Reassign go to the active controller. Stop goes to the process itself. The
// others go to ZooKeeper or, in KRaft mode, to the active controller, which does not know MoveController and
// ExpireSession.
struct Elect {
  PartitionId partition{};
  bool unclean = false;
  FIELDS(partition, unclean);
};
struct MoveController {  // deletes /controller
  NO_FIELDS();
};
struct CreateTopic {
  TopicId topic{};
  FIELDS(topic);
};
struct Stop {  // SIGTERM: controlled shutdown
  NO_FIELDS();
};
struct ExpireSession {  // the sessions of this node expire at once
  NodeId owner = kNoNode;
  FIELDS(owner);
};
struct AlterConfig {  // kafka-configs --alter --add-config; a setting that is not given stays as it is
  TopicId topic{};
  std::optional<std::int32_t> min_insync_replicas;
  std::optional<bool> unclean_leader_election_enable;
  FIELDS(topic, min_insync_replicas, unclean_leader_election_enable);
  bool operator==(const AlterConfig&) const = default;
};
struct Reassign {  // kafka-reassign-partitions --execute
  PartitionId partition{};
  Replicas replicas;
  FIELDS(partition, replicas);
};
// KRaft mode only, to the active controller: kafka-metadata-quorum add-controller, remove-controller (KIP-853).
struct ChangeVoter {
  NodeId node = kNoNode;
  bool add = false;
  FIELDS(node, add);
};
// To a consumer: its application stops calling poll(), or calls it again.
struct Stall {
  bool begins = false;
  FIELDS(begins);
};
using Act =
    std::variant<Elect, MoveController, CreateTopic, Stop, ExpireSession, AlterConfig, Reassign, ChangeVoter, Stall>;

using Input = std::variant<Started, Received, TimerFired, Connected, Disconnected, Act>;

// --- effects -----------------------------------------------------------------------------------

struct Send {
  template <typename B>
  Send(const ConnectionId& connection, B&& content) : via(connection), body(std::forward<B>(content)) {}
  ConnectionId via;
  Body body;
  bool needs_destructor() const { return body.needs_destructor(); }
};
// Arms a timer. It fires once, after a time between min and max that the driver chooses. If the key is armed already,
// the new timer replaces the old one.
//
// on_grid: the delay counts from the instant at which this key was last due, not from now. If that is in the past, the
// timer fires at once. This is a fixed-rate task: it keeps its phase when the process is paused, and then catches up
// (ScheduledThreadPoolExecutor.scheduleAtFixedRate).
struct Arm {
  TimerKey key;
  Duration min, max;
  bool on_grid = false;
};
using Facts = SmallVec<Fact, 1>;
struct Effects {
  SmallVec<Send, 1> sends;
  SmallVec<Arm, 1> arms;
  SmallVec<TimerKey, 1> disarms;
  SmallVec<ConnectionId, 1> connects;  // by the client end
  SmallVec<ConnectionId, 1> closes;    // by either end
  Facts facts;
  SmallVec<GapOpened, 1> gaps;   // only for the judge; they are not part of the fingerprint (enters_gap)
  bool stops_listening = false;  // from now on connection attempts are refused
  bool writes_election = false;  // the step has written and synced the quorum-state file
  bool exits = false;            // the process ends by its own will
  void clear() {
    sends.clear();
    arms.clear();
    disarms.clear();
    connects.clear();
    closes.clear();
    facts.clear();
    gaps.clear();
    stops_listening = false;
    writes_election = false;
    exits = false;
  }
};

// Answers what a real node leaves open: which partition a producer prefers, or in which order a hash set is walked. The
// scheduler answers with random numbers.
struct Choices {
  std::uint32_t (*pick)(void* source, std::uint32_t n) = nullptr;  // 0 <= answer < n
  void* source = nullptr;
  std::uint32_t below(std::uint32_t n) const { return n < 2 || pick == nullptr ? 0 : pick(source, n); }
};

// What every handler may read, and where it puts its effects. The effects of one step are carried out in this order:
// closes, connects, disarms, arms, sends.
struct Context {
  const Rules& rules;
  const ClusterConfig& config;
  const Clock& clock;
  const Choices& choices;
  Effects& out;
  const Throttles* throttles = nullptr;  // null: no replica is ever throttled
  ReplayCache* replays = nullptr;        // saves time and changes no result; may be null
  ClientReports* reports = nullptr;      // null: nobody reads them (client/reports.h)

  template <typename B>
  void send(const ConnectionId& via, B&& body) const {
    out.sends.emplace_back(via, std::forward<B>(body));
  }
  void arm(TimerKey key, Duration after) const { out.arms.emplace_back(key, after, after, false); }
  void arm(TimerKey key, Duration min, Duration max) const { out.arms.emplace_back(key, min, max, false); }
  void arm_on_grid(TimerKey key, Duration period) const { out.arms.emplace_back(key, period, period, true); }
  void disarm(TimerKey key) const { out.disarms.emplace_back(key.kind, key.about); }
  template <typename F>
  void tell(F&& fact) const {
    out.facts.emplace_back(std::forward<F>(fact));
  }
};

}  // namespace model
