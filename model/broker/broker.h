// A broker: what it keeps on disk, what it holds in memory, and the functions that its parts call on each other.
// Each part is a file of its own:
//   broker.cpp              dispatch of inputs, start; connections that the broker opens
//   requests.cpp            connections that the broker serves, one request at a time each
// Replicas:
//   control.cpp             LeaderAndIsr, UpdateMetadata, StopReplica; how a replica changes its role
//   leader.cpp              writes, and the high watermark
//   fetch_service.cpp       fetches, and other questions about a log
//   fetch_session.cpp       partitions that fetches leave out while nothing happens to them
//   quota.cpp               the rate of throttled replicas
//   read_replica.cpp        the replica that a consumer is told to read from
//   metadata_service.cpp    answers from the metadata cache: leaders, and coordinators of groups
//   coordinator.cpp         the records of consumer groups (groups.h)
//   rebalance.cpp           the members of consumer groups
//   disk.cpp                flushes, and log recovery
//   isr.cpp                 when the ISR shrinks or expands; the change written to ZooKeeper
//   alter_partition.cpp     the change committed through the controller
//   fetcher.cpp             replica fetchers
//   truncation.cpp          where a follower's log is cut
//   topic_configs.cpp       changes of topic configurations
// To the controller:
//   controller_channel.cpp  the connection that AlterPartition, registrations and heartbeats use
//   shutdown.cpp            controlled shutdown, and how a broker closes down
// Only in ZooKeeper mode:
//   zk_client.cpp           the ZooKeeper session
//   registration.cpp        /brokers/ids/N, session expiry
//   ../controller/*.cpp     the controller that every broker carries
// Only in KRaft mode (kraft.h):
//   kraft.cpp               which part an input is for
//   lifecycle.cpp           registration, heartbeats, controlled shutdown
//   metadata_publisher.cpp  the metadata log, read and applied
#pragma once

#include <algorithm>
#include <optional>
#include <variant>
#include <vector>

#include "model/base/id_index.h"
#include "model/base/small_vec.h"
#include "model/base/sparse_vec.h"
#include "model/broker/controller_channel.h"
#include "model/broker/fetches.h"
#include "model/broker/groups.h"
#include "model/broker/kraft.h"
#include "model/broker/partition.h"
#include "model/broker/quota.h"
#include "model/broker/zk_client.h"
#include "model/controller/controller.h"
#include "model/message.h"
#include "model/step.h"

namespace model {

// --- a connection that the broker serves --------------------------------------------------------

struct ParkedFetch {
  FetchRequest request;
  FIELDS(request);
};
// acks=all: it is answered when every partition is decided.
struct ParkedProduce {
  struct Wait {
    PartitionId partition{};
    bool decided = false;
    ErrorCode error = ErrorCode::request_timed_out;  // what a time-out returns
    Offset base_offset = kUnknownOffset;
    Offset required = 0;  // the high watermark that acknowledges it
    FIELDS(partition, decided, error, base_offset, required);
  };
  SmallVec<Wait, 1> waits;
  enum class Kind : std::uint8_t { produce, commit, heartbeat };
  Kind kind = Kind::produce;  // of the request
  FIELDS(waits, kind);
};
// The controller's event loop or a consumer group has the request and will answer it.
struct ParkedEvent {
  NO_FIELDS();
};
// A partition of the request is frozen. The request is tried again when the partition's lock is free.
struct Blocked {
  NO_FIELDS();
};
using Parked = std::variant<std::monostate, ParkedFetch, ParkedProduce, ParkedEvent, Blocked>;

struct Served {
  bool used = false;  // slots are stable: timers name them
  ConnectionId via;
  Parked parked;            // the request that is being served, if its answer has to wait
  std::vector<Body> queue;  // the requests after it; if it is Blocked, the front is the blocked request itself
  FetchSession session;
  FIELDS(used, via, parked, queue, session);
};

// Finds the slot of a connection, first where the last one of that node was: a broker may have hundreds. What it
// remembers is no part of the state, since it changes no answer.
class SlotFinder {
 public:
  NO_FIELDS();
  // The only slot for which `is_right` holds; null: there is none.
  template <typename Slots, typename IsRight>
  auto* find(Slots& slots, NodeId node, IsRight&& is_right) {
    const auto at = static_cast<std::size_t>(node);
    if (at < last_.size() && last_[at] < slots.size() && is_right(slots[last_[at]])) return &slots[last_[at]];
    return search(slots, at, is_right);
  }

 private:
  template <typename Slots, typename IsRight>
  [[gnu::noinline, gnu::cold]] auto* search(Slots& slots, std::size_t at, IsRight is_right) {
    auto* found = std::find_if(slots.begin(), slots.end(), is_right);
    if (found == slots.end()) return static_cast<decltype(found)>(nullptr);
    if (at >= last_.size()) last_.resize(at + 1);
    last_[at] = static_cast<std::uint32_t>(found - slots.begin());
    return found;
  }

  std::vector<std::uint32_t> last_;  // by NodeId
};

// --- AlterPartition ------------------------------------------------------------------------------

// The channel that carries ISR changes, with the changes themselves (server/DefaultAlterPartitionManager).
struct AlterPartitionChannel : ControllerChannel {
  using Extends = ControllerChannel;
  bool in_flight = false;                   // a request was sent and is not answered
  bool backing_off = false;                 // no request is sent until alter_partition_retry fires
  SmallVec<AlterPartitionItem, 1> waiting;  // to be sent; at most one item for a partition
  SmallVec<AlterPartitionItem, 1> sent;     // those of the request in flight
  IdIndex<PartitionId> queued;              // the partitions of `waiting` and `sent`
  FIELDS(state, controller, connection, in_flight, backing_off, waiting, sent, queued, failed_connects);
};

struct ShutdownProgress {
  enum class Stage : std::uint8_t { running, asking, backing_off, closing, finding_controller };
  Stage stage = Stage::running;
  std::int32_t attempts_left = 0;
  NodeId controller = kNoNode;
  std::uint32_t connection = 0;
  FIELDS(stage, attempts_left, controller, connection);
};

struct CachedLeader {
  bool known = false;
  NodeId leader = kNoNode;
  LeaderEpoch leader_epoch = kNoEpoch;
  FIELDS(known, leader, leader_epoch);
};

enum class BrokerPhase : std::uint8_t {
  down,        // no process
  connecting,  // waits for its first ZooKeeper session
  loading,     // session open, not registered
  running,
  stopping,
};

enum class LogState : std::uint8_t { closed, recovering, loaded };

struct BrokerDisk {
  SparseVec<PartitionDisk> partitions;    // by PartitionId
  std::uint32_t connections = 0;          // port numbers do not repeat across restarts
  std::optional<RaftDisk> raft;           // KRaft mode
  BrokerEpoch clean_shutdown_epoch = -1;  // of the process before, if it ended by a controlled shutdown (KIP-966)
  bool needs_recovery = false;            // a process has opened the logs and has not closed them
  FIELDS(partitions, connections, raft, clean_shutdown_epoch, needs_recovery);
};

struct BrokerMemory {
  BrokerPhase phase = BrokerPhase::down;
  ZkClient zk;
  bool registered_before = false;    // this process has registered
  SessionId registered_session = 0;  // the latest session in which it has
  BrokerEpoch broker_epoch = -1;
  ControllerEpoch controller_epoch = 0;  // highest seen in a control request; 0 after a restart
  bool checkpointing = false;
  bool counts_unflushed = false;  // some log has a flush.messages
  LogState logs = LogState::closed;
  Instant logs_loaded;
  // What this process has done before takes less time.
  bool has_created_log = false;
  bool has_been_controller = false;
  bool serving = false;              // requests are processed
  std::int32_t requests_queued = 0;  // over all connections

  // Metadata cache: the last UpdateMetadata wins.
  NodeId cached_controller = kNoNode;
  Brokers cached_live;
  std::vector<CachedLeader> cached;  // by PartitionId
  // Only a real application asks for replicas and ISRs, so this list is empty without one. KRaft has the image.
  std::vector<UpdateMetadataPartition> cached_states;

  SparseVec<Partition> partitions;  // by PartitionId
  SmallVec<Served, 2> served;
  SmallVec<Fetcher, 2> fetchers;
  SlotFinder served_slots, fetcher_slots;
  Quota leader_quota, follower_quota;
  AlterPartitionChannel alter_partition;
  ShutdownProgress shutdown;

  bool isr_check_started = false;
  // Direct ISR writes (up to 2.6).
  bool isr_check_blocked = false;        // the checking thread waits for ZooKeeper...
  std::int32_t isr_checks_missed = 0;    // ...and this many checks have become due since
  std::int32_t isr_check_next = 0;       // the partition at which the blocked check continues
  SmallVec<PartitionId, 2> isr_changes;  // to be announced by a notification
  Instant last_isr_change;
  Instant last_isr_propagation;

  // Topic configurations as last read from ZooKeeper, by TopicId; empty if the scenario never changes any.
  std::vector<TopicSettings> topic_settings;

  Controller controller;
  std::optional<KraftMemory> kraft;  // in KRaft mode; then neither `zk` nor `controller` is used
  std::vector<CoordinatedGroup> groups;
  std::uint32_t member_slots = 0;  // how many members of groups this process has known
  FIELDS(phase, zk, registered_before, registered_session, broker_epoch, controller_epoch, checkpointing,
         counts_unflushed, logs, logs_loaded, has_created_log, has_been_controller, serving, requests_queued,
         cached_controller, cached_live, cached, cached_states, partitions, served, fetchers, served_slots,
         fetcher_slots, leader_quota, follower_quota, alter_partition, shutdown, isr_check_started, isr_check_blocked,
         isr_checks_missed, isr_check_next, isr_changes, last_isr_change, last_isr_propagation, topic_settings,
         controller, kraft, groups, member_slots);
};

struct Broker {
  NodeId id{};
  BrokerDisk disk;
  BrokerMemory memory;
  FIELDS(id, disk, memory);

  Partition& partition(PartitionId p) { return memory.partitions[index(p)]; }
  Log& log(PartitionId p) { return disk.partitions[index(p)].log; }
  const Log& log(PartitionId p) const { return disk.partitions[index(p)].log; }
};

void step(const Context& context, Broker& broker, const Input& input);

// --- broker.cpp ----------------------------------------------------------------------------------
void on_answer(const Context& context, Broker& broker, const ConnectionId& via, const Body& body);
// The ZooKeeper client has a reply for `owner`, or an event for the part that watches the znode.
void on_zk_reply(const Context& context, Broker& broker, ZkOwner owner, std::uint32_t tag, const ZkRequest& request,
                 const ZkResponse& response);
void on_zk_watch(const Context& context, Broker& broker, const ZkEvent& event);
// Begins to open a connection to `peer`. Connected or Disconnected will follow.
ConnectionId connect_to(const Context& context, Broker& broker, NodeId peer, ChannelKind kind, std::uint8_t index = 0);
// Arms the connection setup timeout, which doubles with each consecutive failure to reach that node
// (ClusterConnectionStates). Fetchers and the controller's senders always pass 0: they close their client after a
// failure, and that resets the count. `late`: how much later the timeout may be noticed.
void arm_connect_timeout(const Context& context, const Broker& broker, TimerKey key, std::int32_t failed = 0,
                         Duration late = {});

// --- requests.cpp --------------------------------------------------------------------------------
void on_request(const Context& context, Broker& broker, const ConnectionId& via, const Body& body);
void on_client_gone(const Context& context, Broker& broker, const ConnectionId& via);
// Null: its client is gone.
inline Served* find_served(Broker& broker, const ConnectionId& via) {
  return broker.memory.served_slots.find(broker.memory.served, via.client,
                                         [&](const Served& served) { return served.via == via; });
}
inline std::uint32_t slot_of(const Broker& broker, const Served& served) {
  return static_cast<std::uint32_t>(&served - broker.memory.served.begin());
}
// The request that is being served is done, and the connection is free for the next one.
void end_request(const Context& context, Broker& broker, Served& served);
template <typename Answer>
void answer(const Context& context, Broker& broker, const ConnectionId& via, Answer&& body) {
  Served* served = find_served(broker, via);
  if (served == nullptr) return;
  context.send(via, std::forward<Answer>(body));
  end_request(context, broker, *served);
}
// Keeps the request that is being served until it is answered or `kind` fires after `limit`.
template <typename Request>
void park(const Context& context, Broker& broker, Served& served, Request&& request, TimerKind kind, Duration limit) {
  served.parked = std::forward<Request>(request);
  context.arm({kind, slot_of(broker, served)}, limit);
}
// A partition is no longer frozen: the requests that waited for it are tried again.
void unblock_requests(Broker& broker);
// Serves the queued requests that can be served now. Called at the end of every step.
void serve_queued_requests(const Context& context, Broker& broker);
void close_served_connections(const Context& context, Broker& broker);

// --- control.cpp ---------------------------------------------------------------------------------
// Reads the topic's configuration for a new log.
void read_log_settings(const Context& context, Broker& broker, TopicId topic);
// Gives a replica the role that LeaderAndIsr or, in KRaft mode, the metadata names (Partition.makeLeader,
// makeFollower). The role stays if the replica knows a later partition epoch. In KRaft mode `item` may have the leader
// epoch that the replica knows already: then only the assignment and the ISR change.
void make_leader(const Context& context, Broker& broker, const LeaderAndIsrPartition& item);
// may_fetch: the broker knows where to reach the leader.
void make_follower(const Context& context, Broker& broker, const LeaderAndIsrPartition& item, bool may_fetch);
// Removes the replica from memory and from the disk.
void delete_replica(const Context& context, Broker& broker, PartitionId p);
void start_checkpoints(const Context& context, Broker& broker);  // of high watermarks; has an effect once
void checkpoint_high_watermarks(Broker& broker);
// LeaderAndIsr and StopReplica return false if they must wait for a frozen partition.
bool on_leader_and_isr(const Context& context, Broker& broker, const ConnectionId& via,
                       const LeaderAndIsrRequest& request);
void on_update_metadata(const Context& context, Broker& broker, const ConnectionId& via,
                        const UpdateMetadataRequest& request);
bool on_stop_replica(const Context& context, Broker& broker, const ConnectionId& via,
                     const StopReplicaRequest& request);

// --- leader.cpp ----------------------------------------------------------------------------------
// Returns false if the request must wait for a frozen partition.
bool serve_produce(const Context& context, Broker& broker, const ConnectionId& via, const ProduceRequest& request);
// Appends with acks=1. The caller then has to complete the parked requests.
ParkedProduce::Wait append_own_batch(const Context& context, Broker& broker, const ProduceData& data);
// Moves the high watermark as far as the replicas allow. If it moved, completes the parked requests that waited for it.
void advance_high_watermark(const Context& context, Broker& broker, PartitionId p);
// Only moves the high watermark. Returns true if it moved; then the caller has to complete the parked requests.
bool maybe_advance_high_watermark(const Context& context, Broker& broker, PartitionId p);
// Whether that call would move it.
bool can_advance_high_watermark(const Context& context, Broker& broker, PartitionId p);
// Answers the parked requests on a partition that can be answered now: first produces, then fetches, as Kafka does
// after an append (ReplicaManager.appendRecords).
void complete_parked_requests(const Context& context, Broker& broker, PartitionId p);
// Produces can be answered after a move of the high watermark or a change of the role.
void complete_parked_produces(const Context& context, Broker& broker, PartitionId p);
void on_produce_wait_over(const Context& context, Broker& broker, std::uint32_t slot);
std::int32_t effective_min_isr(const ClusterConfig& config, const Rules& rules, const Broker& broker, PartitionId p);

// --- fetch_service.cpp ---------------------------------------------------------------------------
// Returns false if the request must wait for a frozen partition.
bool serve_fetch(const Context& context, Broker& broker, Served& served, const FetchRequest& request);
// Fetches can be answered when there is enough to read, or when they fail.
void complete_parked_fetches(const Context& context, Broker& broker, PartitionId p);
void on_fetch_wait_over(const Context& context, Broker& broker, std::uint32_t slot);
void serve_epochs(const Context& context, Broker& broker, const ConnectionId& via,
                  const OffsetsForLeaderEpochRequest& request);
void serve_list_offsets(const Context& context, Broker& broker, const ConnectionId& via,
                        const ListOffsetsRequest& request);

// --- fetch_session.cpp ---------------------------------------------------------------------------
// The request with the partitions that have woken since the last answer. `anew`: all are woken.
FetchRequest with_woken(Broker& broker, Served& served, const FetchRequest& request, bool anew);
// Marks the partitions of an answer that rest from now on.
void let_rest(Broker& broker, Served& served, const FetchRequest& request, FetchResponse& response);
// Brings the times of a resting follower up to the last fetch of its session.
void note_resting_fetches(const Broker& broker, Remote& remote);
// Ends the rest of one follower or of all. It comes before every change of a leader's log, high watermark, ISR or role.
void wake_follower(Broker& broker, PartitionId p, Remote& remote);
inline void wake_followers(Broker& broker, PartitionId p) {
  for (Remote& remote : broker.partition(p).remotes) {
    if (remote.rest) wake_follower(broker, p, remote);
  }
}
void end_fetch_session(Broker& broker, Served& served);

// --- read_replica.cpp ----------------------------------------------------------------------------
// The replica that a consumer should read from instead, by replica.selector.class; kNoNode: this one.
NodeId preferred_read_replica(const Context& context, Broker& broker, const FetchRequest& request,
                              const FetchPartition& asked);

// --- metadata_service.cpp ------------------------------------------------------------------------
void serve_metadata(const Context& context, Broker& broker, const ConnectionId& via, const MetadataRequest& request);
void serve_describe(const Context& context, Broker& broker, const ConnectionId& via, const DescribeRequest& request);
void serve_find_coordinator(const Context& context, Broker& broker, const ConnectionId& via,
                            const FindCoordinatorRequest& request);

// --- coordinator.cpp -----------------------------------------------------------------------------
// Answers a commit or a heartbeat that has waited for the high watermark.
void answer_as_coordinator(const Context& context, Broker& broker, const ConnectionId& via, ParkedProduce::Kind kind,
                           const ParkedProduce::Wait& wait);

// --- topic_configs.cpp ---------------------------------------------------------------------------
// The settings that the broker goes by: those with which the topic was created, or those that it has read since.
TopicSettings settings_of(const ClusterConfig& config, const Broker& broker, TopicId topic);
void forget_topic_configs(const Context& context, Broker& broker);  // at the start
void read_topic_configs(const Context& context, Broker& broker);    // with every session
bool on_config_watch(const Context& context, Broker& broker, const ZkEvent& event);
void on_topic_config_reply(const Context& context, Broker& broker, std::uint32_t tag, const ZkResponse& response);

// --- isr.cpp -------------------------------------------------------------------------------------
// By this broker's metadata the replica is alive and may be in an ISR. In KRaft mode the broker
// epoch of its last fetch must also be the one in the metadata (KIP-903).
bool is_isr_eligible(const Rules& rules, const Broker& broker, const Remote& remote);
void maybe_expand_isr(const Context& context, Broker& broker, PartitionId p, NodeId replica);
void run_isr_check(const Context& context, Broker& broker);
void on_isr_check_due(const Context& context, Broker& broker);
void on_isr_write_reply(const Context& context, Broker& broker, std::uint32_t tag, const ZkResponse& response);
void on_isr_propagation_due(const Context& context, Broker& broker);

// --- alter_partition.cpp -------------------------------------------------------------------------
// Asks the controller for the ISR that the leader of `p` proposes now.
void submit_alter_partition(const Context& context, Broker& broker, PartitionId p);
void on_alter_partition_answer(const Context& context, Broker& broker, const AlterPartitionResponse& response);
bool on_alter_partition_connected(const Context& context, Broker& broker, const ConnectionId& via);
void on_alter_partition_ready(const Context& context, Broker& broker, const ConnectionId& via);  // after ApiVersions
bool on_alter_partition_disconnected(const Context& context, Broker& broker, const ConnectionId& via);
bool on_alter_partition_timer(const Context& context, Broker& broker, TimerKey key);

// --- fetcher.cpp ---------------------------------------------------------------------------------
// The replica is a follower and knows its leader. `previous_leader`: the leader that it knew before; kNoNode after a
// start.
void start_fetching(const Context& context, Broker& broker, PartitionId p, NodeId previous_leader);
void stop_fetching(const Context& context, Broker& broker, PartitionId p);
void drop_idle_fetchers(const Context& context, Broker& broker);
// Every fetcher that waits for no answer sends its next request.
void run_fetchers(const Context& context, Broker& broker);
bool on_fetcher_connected(const Context& context, Broker& broker, const ConnectionId& via);
bool on_fetcher_disconnected(const Context& context, Broker& broker, const ConnectionId& via);
bool on_fetcher_timer(const Context& context, Broker& broker, TimerKey key);
void on_fetch_answer(const Context& context, Broker& broker, const ConnectionId& via, const FetchResponse& response);
void on_epochs_answer(const Context& context, Broker& broker, const ConnectionId& via,
                      const OffsetsForLeaderEpochResponse& response);
void on_offsets_answer(const Context& context, Broker& broker, const ConnectionId& via,
                       const ListOffsetsResponse& response);

// --- truncation.cpp ------------------------------------------------------------------------------
void truncate_replica(const Context& context, Broker& broker, PartitionId p, Offset to);
// `leader`: what the leader answered about the end of our last epoch. Returns true if the logs agree now.
bool truncate_by_epoch_end(const Context& context, Broker& broker, PartitionId p, const EpochEnd& leader);

// --- shutdown.cpp --------------------------------------------------------------------------------
void begin_shutdown(const Context& context, Broker& broker);  // SIGTERM in ZooKeeper mode
// Stops serving requests and fetching at once.
void close_down(const Context& context, Broker& broker);
bool on_shutdown_connected(const Context& context, Broker& broker, const ConnectionId& via);
bool on_shutdown_disconnected(const Context& context, Broker& broker, const ConnectionId& via);
bool on_shutdown_timer(const Context& context, Broker& broker, TimerKey key);
// Before KAFKA-9189: ZooKeeper has answered who the controller is.
void on_shutdown_reply(const Context& context, Broker& broker, const ZkResponse& response);
void on_shutdown_answer(const Context& context, Broker& broker, const ControlledShutdownResponse& response);

// --- registration.cpp ----------------------------------------------------------------------------
void on_session_opened(const Context& context, Broker& broker);
void on_session_expired(const Context& context, Broker& broker);
// A new process exits if it gets no session within zookeeper.connection.timeout.ms
// (ZooKeeperClient.waitUntilConnected).
inline constexpr TimerKey kFirstSessionTimer{TimerKind::zk_connect_timeout, 1};
void open_first_session(const Context& context, Broker& broker);
void on_first_session_overdue(const Context& context, Broker& broker);
void start_registration(const Context& context, Broker& broker);
void on_registration_reply(const Context& context, Broker& broker, std::uint32_t tag, const ZkResponse& response);

// --- kraft.cpp -----------------------------------------------------------------------------------
// These take each kind of input in KRaft mode. The bool functions return false if broker.cpp has to take it.
void start_kraft(const Context& context, Broker& broker);
void on_kraft_received(const Context& context, Broker& broker, const ConnectionId& via, const Body& body);
bool on_kraft_connected(const Context& context, Broker& broker, const ConnectionId& via);
bool on_kraft_disconnected(const Context& context, Broker& broker, const ConnectionId& via);
bool on_kraft_timer(const Context& context, Broker& broker, TimerKey key);
void on_kraft_act(const Context& context, Broker& broker, const Act& act);
// At the end of every step: the broker and the controller read what was committed, then raft does what its role wants.
void run_kraft(const Context& context, Broker& broker);
inline Raft raft_of(Broker& broker) { return {broker.id, *broker.disk.raft, broker.memory.kraft->raft}; }

// --- lifecycle.cpp -------------------------------------------------------------------------------
void start_lifecycle(const Context& context, Broker& broker);  // registers as soon as a controller is known
// Begins to serve if the metadata is published and the controller has found the broker caught up. Called after each of
// the two.
void finish_startup(const Context& context, Broker& broker);
void set_ready_to_unfence(const Context& context, Broker& broker);
bool on_lifecycle_connected(const Context& context, Broker& broker, const ConnectionId& via);
void on_lifecycle_ready(const Context& context, Broker& broker, const ConnectionId& via);  // after ApiVersions
bool on_lifecycle_disconnected(const Context& context, Broker& broker, const ConnectionId& via);
bool on_lifecycle_timer(const Context& context, Broker& broker, TimerKey key);
void on_registration_answer(const Context& context, Broker& broker, const BrokerRegistrationResponse& response);
void on_heartbeat_answer(const Context& context, Broker& broker, const BrokerHeartbeatResponse& response);
// Tells the controller which logs are on this broker's disk, until the metadata says so
// (TimerKind::assign_directories).
void assign_directories(const Context& context, Broker& broker);
void begin_kraft_shutdown(const Context& context, Broker& broker);  // SIGTERM in KRaft mode
// A broker in a controlled shutdown no longer fetches for a replica without a leader, or outside the ISR.
bool is_in_controlled_shutdown(const Broker& broker);

// --- metadata_publisher.cpp ----------------------------------------------------------------------
// Reads what was committed since the last call and applies it to the replicas (BrokerMetadataPublisher,
// ReplicaManager.applyDelta).
void load_metadata(const Context& context, Broker& broker);
// The partitions whose log is on another disk by the metadata than the one it is on.
SmallVec<PartitionId, 2> logs_elsewhere(const Broker& broker);
// The replica's broker epoch by the published metadata (KIP-903); -1: the replica is not active.
BrokerEpoch published_broker_epoch(const Broker& broker, NodeId replica);

}  // namespace model
