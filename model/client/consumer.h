// A consuming application and its client (clients KafkaConsumer, AbstractFetch, FetchCollector,
// OffsetFetcher, SubscriptionState; KIP-320, KIP-392). It reads one topic. It looks up its first
// position, validates the position after a change of the leader, and reads from the replica that the leader prefers.
// The application takes records as soon as they arrive, and polls again at once unless it is stalled. Fetch sessions
// and isolation levels are not modelled. group.h describes its commits, and membership.h its part in rebalances.
#pragma once

#include <cstdint>

#include "model/base/small_vec.h"
#include "model/client/link.h"
#include "model/config.h"
#include "model/facts/facts.h"
#include "model/ids.h"
#include "model/message.h"
#include "model/step.h"

namespace model {

struct ConsumerRequest {
  enum class Kind : std::uint8_t {
    fetch,
    metadata,
    list_offsets,
    offsets_for_leader_epoch,
    find_coordinator,
    join_group,
    offset_commit,
    offset_fetch,
    sync_group,
    heartbeat,
    leave_group
  };
  Kind kind{};
  SmallVec<FetchPartition, 1> partitions;  // what a fetch asked; else the one partition, with the position at that time
  Instant sent;
  std::int32_t revocations = 0;  // Membership::revocations at that time
  FIELDS(kind, partitions, sent, revocations);
};
using ConsumerLink = ClientLink<ConsumerRequest>;

inline bool has_in_flight(const ConsumerLink& link, ConsumerRequest::Kind kind) {
  // A fetch stands behind the questions about positions, of which there may be thousands.
  for (std::size_t i = link.in_flight.size(); i-- > 0;) {
    if (link.in_flight[i].kind == kind) return true;
  }
  return false;
}

// SubscriptionState.FetchStates. INITIALIZING and AWAIT_RESET are one state here.
enum class PositionState : std::uint8_t { awaits_reset, awaits_validation, fetching, unassigned };

struct ConsumerPartition {
  // From the metadata. An entry with a smaller epoch is ignored.
  NodeId leader = kNoNode;
  LeaderEpoch leader_epoch = kNoEpoch;

  PositionState state = PositionState::awaits_reset;
  ResetReason reset_reason{};             // why, if the state is awaits_reset
  Offset position = kUnknownOffset;       // offset of the next record for the application
  LeaderEpoch position_epoch = kNoEpoch;  // epoch of the record before it; kNoEpoch: not known
  // The leader for which the position was validated last, or is being validated.
  NodeId position_leader = kNoNode;
  LeaderEpoch position_leader_epoch = kNoEpoch;

  bool waits = false;             // its reset or validation waits for the timer position_retry
  NodeId preferred = kNoNode;     // preferred read replica, until the timer preferred_replica_lease
  NodeId expired = kNoNode;       // the read replica whose lease has run out last
  NodeId fetches_from = kNoNode;  // the broker that it fetched from last
  Offset committing = kUnknownOffset, committed = kUnknownOffset;  // last sent, and last acknowledged
  FIELDS(leader, leader_epoch, state, reset_reason, position, position_epoch, position_leader, position_leader_epoch,
         waits, preferred, expired, fetches_from, committing, committed);
};

// A consumer's dealings with its coordinator.
struct GroupSession {
  NodeId coordinator = kNoNode;  // kNoNode: the client has to find it
  bool commits = false;          // a commit is due
  bool waits = false;            // for the back-off before the next request to find the coordinator
  bool needs_offsets = false;    // it has not learned its last commit yet
  bool is_failing = false;       // it has told CoordinatorLost
  Instant commit_due_since{};
  bool commits_without_id = false;  // that commit has outlived the membership
  ConsumerLink link{};
  FIELDS(coordinator, commits, commit_due_since, commits_without_id, waits, needs_offsets, is_failing, link);
};

// `revoking`: the member commits before it gives up its partitions.
enum class MemberStage : std::uint8_t { unsubscribed, joining, syncing, stable, revoking, leaving };

struct Membership {
  MemberStage stage = MemberStage::unsubscribed;
  MemberId id{};
  Generation generation = kNoGeneration;
  std::vector<MemberAssignment> assignments{};  // that it has made as the group's leader
  std::int32_t revocations = 0;                 // an answer that was asked for before a revocation is outdated
  bool heartbeat_due = false;
  bool closes = false;           // the application has called close()
  bool has_missed_poll = false;  // in a pause that has just ended
  FIELDS(stage, id, generation, assignments, revocations, heartbeat_due, closes, has_missed_poll);
};

struct ConsumerMemory {
  bool started = false;
  bool joined = false;           // its group lets it read; true from the start if it has no group
  bool failed = false;           // the application has ended with an exception
  bool is_stalled = false;       // the application does not poll, but the client's own threads run
  bool takes_last_poll = false;  // its stall has begun without records in hand, so it still takes the next ones
  bool metadata_needed = false;
  bool metadata_backing_off = false;
  std::int32_t equal_metadata = 0;  // how many answers in a row have brought nothing new
  GroupSession group;
  Membership member;
  std::uint32_t connections = 0;
  Brokers brokers;                            // in the last metadata; empty: it only knows the bootstrap list
  SmallVec<ConsumerPartition, 2> partitions;  // by number; empty before the first metadata
  SmallVec<ConsumerLink, 2> links;            // by broker, from broker 1
  FIELDS(started, joined, failed, is_stalled, takes_last_poll, metadata_needed, metadata_backing_off, equal_metadata,
         group, member, connections, brokers, partitions, links);
};

struct Consumer {
  NodeId id{};
  ConsumerMemory memory;
  FIELDS(id, memory);
};

// Whether the consumer fetches nothing until its coordinator has answered.
bool is_held_by_group(const ConsumerConfig& config, const ConsumerMemory& memory);

// The process has been paused for that long. Its next step draws the consequences.
void note_pause(const ClusterConfig& config, Consumer& consumer, Duration length);

void step(const Context& context, Consumer& consumer, const Input& input);

}  // namespace model
