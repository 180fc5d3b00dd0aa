// Facts tell what happens in a run. Expectations, reports, traces and the comparison with recordings read facts only,
// never a node's memory or a log line. Each fact is told by one node, and a test compares the facts with the changes of
// the nodes' states.
//
// ZooKeeper tells what it has committed, in zxid order. Any other node tells what it believes.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <variant>

#include "model/base/bits.h"
#include "model/base/one_of.h"
#include "model/base/small_vec.h"
#include "model/base/value.h"
#include "model/config.h"
#include "model/data/znode.h"
#include "model/errors.h"
#include "model/facts/client_facts.h"
#include "model/facts/gap_facts.h"
#include "model/facts/group_facts.h"
#include "model/facts/quorum_facts.h"
#include "model/facts/record_facts.h"
#include "model/ids.h"

namespace model {

// --- committed by ZooKeeper --------------------------------------------------------------------

struct ZkSessionOpened {
  Zxid zxid = 0;
  SessionId session = 0;
  NodeId owner = kNoNode;
  Duration timeout;
  FIELDS(zxid, session, owner, timeout);
};
struct ZkSessionClosed {
  Zxid zxid = 0;
  SessionId session = 0;
  NodeId owner = kNoNode;
  bool expired = false;  // false: the client closed it
  SmallVec<Path, 2> ephemerals;
  FIELDS(zxid, session, owner, expired, ephemerals);
};
struct BrokerRegistered {
  Zxid zxid = 0;
  NodeId broker = kNoNode;
  SessionId session = 0;
  FIELDS(zxid, broker, session);
};
struct BrokerUnregistered {
  Zxid zxid = 0;
  NodeId broker = kNoNode;
  FIELDS(zxid, broker);
};
struct ControllerElected {
  Zxid zxid = 0;
  NodeId broker = kNoNode;
  ControllerEpoch epoch = 0;  // its epoch, written in the same transaction
  FIELDS(zxid, broker, epoch);
};
struct ControllerVacated {
  Zxid zxid = 0;
  NodeId broker = kNoNode;
  FIELDS(zxid, broker);
};
struct ControllerEpochChanged {
  Zxid zxid = 0;
  ControllerEpoch epoch = 0;
  NodeId broker = kNoNode;  // the broker that holds /controller; kNoNode: none
  FIELDS(zxid, epoch, broker);
};
struct TopicCreated {
  Zxid zxid = 0;
  TopicId topic{};
  FIELDS(zxid, topic);
};
struct PartitionStateChanged {
  Zxid zxid = 0;
  PartitionId partition{};
  PartitionState state;
  PartitionEpoch partition_epoch = 0;  // version of the znode
  FIELDS(zxid, partition, state, partition_epoch);
};
struct TopicConfigChanged {  // with the new configuration
  Zxid zxid = 0;
  TopicId topic{};
  std::int32_t min_insync_replicas = 1;
  bool unclean_leader_election_enable = false;
  FIELDS(zxid, topic, min_insync_replicas, unclean_leader_election_enable);
};
struct AssignmentChanged {  // a reassignment began, was replaced by another one or was completed
  Zxid zxid = 0;
  PartitionId partition{};
  Replicas replicas, adding, removing;  // the new ones
  FIELDS(zxid, partition, replicas, adding, removing);
};
struct ZnodeCreated {  // under /isr_change_notification and /admin
  Zxid zxid = 0;
  Path path;
  FIELDS(zxid, path);
};
struct ZnodeDeleted {
  Zxid zxid = 0;
  Path path;
  FIELDS(zxid, path);
};

// --- a broker's life ---------------------------------------------------------------------------

struct Halted {  // a write to a failed disk has ended the process
  NO_FIELDS();
};
struct LogRecoveryStarted {
  NO_FIELDS();
};
struct LogRecovered {
  NO_FIELDS();
};
struct StartFailed {  // the process exits: it could not register in time, or an older session owns its id
  NO_FIELDS();
};
struct Stopped {
  NO_FIELDS();
};
struct IsrCheckStarted {
  NO_FIELDS();
};
struct TopicConfigApplied {  // a broker began to use a changed configuration
  TopicId topic{};
  std::int32_t min_insync_replicas = 1;
  bool unclean_leader_election_enable = false;
  FIELDS(topic, min_insync_replicas, unclean_leader_election_enable);
};
struct ZkConnectionLost {
  NO_FIELDS();
};
struct ZkSessionExpiredSeen {
  SessionId session = 0;
  FIELDS(session);
};

// --- the controller's beliefs ------------------------------------------------------------------

struct BelievesController {
  ControllerEpoch epoch = 0;
  FIELDS(epoch);
};
struct ControllerResigned {
  ControllerEpoch epoch = 0;  // 0: it was not the controller, and only cleared its state
  FIELDS(epoch);
};
struct ControllerMoved {  // ZooKeeper refused a write of a controller whose epoch has passed
  ControllerEpoch epoch = 0;
  FIELDS(epoch);
};
// Another broker was first to create /controller (KafkaController.elect).
struct ControllerRaceLost {
  NodeId controller = kNoNode;  // the broker that holds it; kNoNode: none, it is gone already
  ZkCode error = ZkCode::ok;    // the error of its own create; ok: it saw the other one first and did not try
  FIELDS(controller, error);
};
struct ControllerSeesBrokers {
  Brokers added, deleted, bounced, live;
  FIELDS(added, deleted, bounced, live);
};
struct ElectionFailed {  // no eligible replica is alive
  PartitionId partition{};
  FIELDS(partition);
};

struct ReassignmentRefused {  // the controller's answer to an operator
  PartitionId partition{};
  ErrorCode error = ErrorCode::none;
  FIELDS(partition, error);
};

// --- roles and replication ---------------------------------------------------------------------

struct BecameLeader {
  PartitionId partition{};
  LeaderEpoch leader_epoch = kNoEpoch;
  LeaderEpoch previous_epoch = kNoEpoch;
  PartitionEpoch partition_epoch = 0;
  Offset log_end_offset = 0;
  Offset high_watermark = 0;
  Replicas isr;
  FIELDS(partition, leader_epoch, previous_epoch, partition_epoch, log_end_offset, high_watermark, isr);
};
struct BecameFollower {
  PartitionId partition{};
  NodeId leader = kNoNode;
  LeaderEpoch leader_epoch = kNoEpoch;
  PartitionEpoch partition_epoch = 0;
  Offset log_end_offset = 0;
  Offset high_watermark = 0;
  FIELDS(partition, leader, leader_epoch, partition_epoch, log_end_offset, high_watermark);
};
// A broker was told to follow a leader that its metadata does not list as alive. It keeps its role and epoch until the
// next epoch (ReplicaManager.makeFollowers).
struct LeaderUnavailable {
  PartitionId partition{};
  NodeId leader = kNoNode;
  LeaderEpoch leader_epoch = kNoEpoch;
  FIELDS(partition, leader, leader_epoch);
};
struct Truncated {
  PartitionId partition{};
  Offset from = 0;  // log end offset before
  Offset to = 0;    // and after
  LeaderEpoch leader_epoch = kNoEpoch;
  FIELDS(partition, from, to, leader_epoch);
};
struct HighWatermarkMoved {
  PartitionId partition{};
  Offset from = 0;
  Offset to = 0;
  bool as_leader = false;
  FIELDS(partition, from, to, as_leader);
};
struct RecordsAppended {
  PartitionId partition{};
  Offset base_offset = 0;
  std::int32_t count = 0;
  bool as_leader = false;
  FIELDS(partition, base_offset, count, as_leader);
};
struct IsrShrinkProposed {
  PartitionId partition{};
  Replicas isr, to;
  Offset high_watermark = 0;
  Offset log_end_offset = 0;
  FIELDS(partition, isr, to, high_watermark, log_end_offset);
};
struct IsrExpandProposed {
  PartitionId partition{};
  Replicas isr, to;
  FIELDS(partition, isr, to);
};
struct IsrCommitted {  // the leader learned that its change was committed
  PartitionId partition{};
  Replicas isr;
  PartitionEpoch partition_epoch = 0;
  FIELDS(partition, isr, partition_epoch);
};
struct IsrChangeRefused {
  PartitionId partition{};
  ErrorCode error = ErrorCode::none;
  FIELDS(partition, error);
};
// A node refused a request because of the epoch that it names: an old one, or one that the node does not know yet.
struct RequestFenced {
  NodeId sender = kNoNode;
  ErrorCode error = ErrorCode::none;
  bool has_partition = false;
  PartitionId partition{};
  std::int64_t requested = 0;  // the epoch in the request
  std::int64_t local = 0;      // the node's own epoch
  FIELDS(sender, error, has_partition, partition, requested, local);
};
// A broker accepted a LeaderAndIsr, UpdateMetadata or StopReplica request: its epochs are current.
struct ControlRequestApplied {
  NodeId controller = kNoNode;
  ControllerEpoch controller_epoch = 0;  // as the request names them
  BrokerEpoch broker_epoch = -1;
  FIELDS(controller, controller_epoch, broker_epoch);
};
// A broker deleted its replica with the log, as the controller had told it.
struct ReplicaDeleted {
  PartitionId partition{};
  LeaderEpoch leader_epoch = kNoEpoch;  // the last one that the replica knew
  Offset log_end_offset = 0;
  FIELDS(partition, leader_epoch, log_end_offset);
};
// A leader acknowledged a write with acks=all.
struct AcksAllAnswered {
  PartitionId partition{};
  Offset base_offset = 0;
  std::int32_t count = 0;
  std::int32_t isr = 0;  // members of the maximal ISR at that moment
  Offset high_watermark = 0;
  FIELDS(partition, base_offset, count, isr, high_watermark);
};
struct NotEnoughReplicas {
  PartitionId partition{};
  std::int32_t isr = 0;
  std::int32_t min_insync_replicas = 0;
  FIELDS(partition, isr, min_insync_replicas);
};

// A machine lost the records that were not flushed yet, or its whole disk. The simulation tells it, since no process
// notices.
struct LogLost {
  PartitionId partition{};
  Offset from = 0;  // log end offset before
  Offset to = 0;    // and after
  FIELDS(partition, from, to);
};

// --- the metadata log of KRaft mode ------------------------------------------------------------
//
// An observer of the log tells each committed record once, when the high watermark of a leader has passed it. If
// ZooKeeper mode has the same change, it tells the same fact as ZooKeeper: then `zxid` is the record's offset, and
// `session` the broker epoch. The facts from LeaderChange to ElrChanged are for changes that only KRaft mode has.

struct LeaderChange {  // a leader of the quorum committed the first record of its epoch
  Offset offset = 0;
  LeaderEpoch epoch = 0;
  NodeId leader = kNoNode;
  FIELDS(offset, epoch, leader);
};
struct BrokerChanged {
  Offset offset = 0;
  NodeId broker = kNoNode;
  BrokerEpoch broker_epoch = -1;
  bool fenced = false;  // the new state, as the next one
  bool in_controlled_shutdown = false;
  FIELDS(offset, broker, broker_epoch, fenced, in_controlled_shutdown);
};
struct ElrChanged {  // KIP-966
  Offset offset = 0;
  PartitionId partition{};
  Replicas eligible_leader_replicas, last_known_elr;
  FIELDS(offset, partition, eligible_leader_replicas, last_known_elr);
};

enum class QuorumRole : std::uint8_t { unattached, prospective, candidate, leader, follower, resigned };
std::string_view name_of(QuorumRole role);

// A member tells its role when the role, its epoch, its leader or its vote has changed.
struct QuorumRoleChanged {
  QuorumRole role{};
  LeaderEpoch epoch = 0;
  NodeId leader = kNoNode;
  NodeId voted = kNoNode;
  FIELDS(role, epoch, leader, voted);
  bool operator==(const QuorumRoleChanged&) const = default;
};
struct VoteAnswered {
  NodeId candidate = kNoNode;
  LeaderEpoch epoch = 0;
  bool granted = false;
  bool pre_vote = false;
  VoteRefusal reason{};
  // The ends of the candidate's log and of the voter's, which are compared epoch first.
  LeaderEpoch candidate_last_epoch = 0;
  Offset candidate_log_end_offset = 0;
  LeaderEpoch last_epoch = 0;
  Offset log_end_offset = 0;
  FIELDS(candidate, epoch, granted, pre_vote, reason, candidate_last_epoch, candidate_log_end_offset, last_epoch,
         log_end_offset);
};
struct MetadataAppended {
  Offset base_offset = 0;
  std::int32_t count = 0;
  LeaderEpoch epoch = 0;  // of the records
  bool as_leader = false;
  FIELDS(base_offset, count, epoch, as_leader);
};
struct MetadataTruncated {
  Offset from = 0;  // log end offset before
  Offset to = 0;    // and after
  FIELDS(from, to);
};
struct MetadataHighWatermarkMoved {
  Offset from = 0;
  Offset to = 0;
  bool as_leader = false;
  FIELDS(from, to, as_leader);
};
// A member made a snapshot that ends at `offset`, or replaced its log by one (`loaded`).
struct MetadataSnapshot {
  Offset offset = 0;
  LeaderEpoch epoch = 0;
  bool loaded = false;
  FIELDS(offset, epoch, loaded);
};
struct MetadataLogLost {  // as LogLost
  Offset from = 0;
  Offset to = 0;
  FIELDS(from, to);
};
// A state that Kafka takes for impossible. The process ends.
enum class QuorumFault : std::uint8_t {
  two_leaders,                      // two nodes are named as leader of one epoch
  truncation_below_high_watermark,  // the leader wants committed records to be cut off
  high_watermark_decreased,
  invalid_request,  // the answer says that the member's request was invalid
  illegal_transition,
  vote_changed,              // a voter gave two different answers
  record_contradicts_state,  // a record of the log cannot be replayed
};
std::string_view name_of(QuorumFault fault);
struct QuorumFailed {
  QuorumFault fault{};
  LeaderEpoch epoch = 0;
  FIELDS(fault, epoch);
};
struct RegistrationRefused {  // told by the broker, which will ask again
  ErrorCode error = ErrorCode::none;
  FIELDS(error);
};

// --- the observer's own ------------------------------------------------------------------------

// An invariant of the protocol is broken. Told once for each invariant, at the first place where it shows.
struct InvariantViolated {
  InvariantId invariant{};
  NodeId broker = kNoNode;  // the broker where it shows; kNoNode: it is not about one broker
  bool has_partition = false;
  PartitionId partition{};
  FIELDS(invariant, broker, has_partition, partition);
};

using Fact = OneOf<std::variant<
    ZkSessionOpened, ZkSessionClosed, BrokerRegistered, BrokerUnregistered, ControllerElected, ControllerVacated,
    ControllerEpochChanged, TopicCreated, PartitionStateChanged, ZnodeCreated, ZnodeDeleted, StartFailed, Stopped,
    IsrCheckStarted, ZkConnectionLost, ZkSessionExpiredSeen, BelievesController, ControllerResigned, ControllerMoved,
    ControllerSeesBrokers, ElectionFailed, BecameLeader, BecameFollower, LeaderUnavailable, Truncated,
    HighWatermarkMoved, RecordsAppended, IsrShrinkProposed, IsrExpandProposed, IsrCommitted, IsrChangeRefused,
    RequestFenced, NotEnoughReplicas, ControlRequestApplied, AcksAllAnswered, LogLost, ProducerStarted,
    RecordsAcknowledged, RecordsFailed, RecordLost, InvariantViolated, TopicConfigChanged, TopicConfigApplied,
    AssignmentChanged, ReassignmentRefused, ReplicaDeleted, LeaderChange, BrokerChanged, ElrChanged, QuorumRoleChanged,
    VoteAnswered, MetadataAppended, MetadataTruncated, MetadataHighWatermarkMoved, MetadataSnapshot, MetadataLogLost,
    QuorumFailed, RegistrationRefused, ConsumerStarted, FetchesFrom, ReadReplicaPreferred, RecordsConsumed,
    PositionReset, ConsumerFailed, LatestOffsetAnswered, ControllerRaceLost, VotersChanged, VoterChangeRefused,
    RecordDuplicated, RecordReordered, GapOpened, InvariantSuspended, Halted, LogRecoveryStarted, LogRecovered,
    ProducerFailed, OffsetCommitted, CoordinatorLost, CommitStored, CommitLoaded, GroupStateChanged, MemberAwaited,
    MemberRemoved, CommitChecked, PartitionAssigned, PartitionsRevoked, MemberFailed>>;
extern template class OneOf<Fact::Alternatives>;

// The same as visit_some, for the facts that come with each write.
template <typename Visit>
[[gnu::always_inline]] inline bool visit_write_fact(Visit&& visit, const Fact& fact) {
  return visit_some<RecordsAppended, HighWatermarkMoved, AcksAllAnswered, RecordsAcknowledged>(visit, fact);
}

// The partition that a fact is about.
const PartitionId* partition_of_any(const Fact& fact);
[[gnu::always_inline]] inline const PartitionId* partition_of(const Fact& fact) {
  const PartitionId* p = nullptr;
  return visit_write_fact([&](const auto& held) { p = &held.partition; }, fact) ? p : partition_of_any(fact);
}

inline constexpr std::size_t kFactKinds = Fact::kSize;
using FactSet = Bits;  // bit i: the i-th kind of fact
static_assert(kFactKinds <= kBits);

// One row per alternative, in order: the name in scenarios, traces and reports, and one sentence.
struct FactRow {
  std::string_view name;
  std::string_view meaning;
};
const std::array<FactRow, kFactKinds>& fact_rows();
inline std::string_view name_of(const Fact& fact) { return fact_rows()[fact.index()].name; }

// Index of an alternative, for tables: kFactIndex<BecameLeader>.
namespace detail {
template <typename T, typename... A>
constexpr std::size_t index_in(const std::variant<A...>*) {
  std::size_t i = 0;
  const bool found = ((std::is_same_v<T, A> ? true : (++i, false)) || ...);
  return found ? i : sizeof...(A);
}
}  // namespace detail
template <typename T>
inline constexpr std::size_t kFactIndex = detail::index_in<T>(static_cast<const Fact*>(nullptr));

}  // namespace model
