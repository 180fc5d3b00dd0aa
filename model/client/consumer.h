// A consuming application and its client (clients KafkaConsumer with assign(), AbstractFetch, FetchCollector,
// OffsetFetcher, SubscriptionState; KIP-320, KIP-392). It reads all partitions of a topic. It looks up its first
// position, validates the position after a change of the leader, and reads from the replica that the leader prefers.
// The application takes records as soon as they arrive, and polls again at once. Fetch sessions and isolation levels
// are not modelled. group.h describes its commits.
#pragma once

#include <cstdint>

#include "model/base/small_vec.h"
#include "model/client/commits.h"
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
    offset_fetch
  };
  Kind kind{};
  SmallVec<FetchPartition, 1> partitions;  // what a fetch asked; else the one partition, with the position at that time
  Instant sent;
  FIELDS(kind, partitions, sent);
};
using ConsumerLink = ClientLink<ConsumerRequest>;

// SubscriptionState.FetchStates. INITIALIZING and AWAIT_RESET are one state here.
enum class PositionState : std::uint8_t { awaits_reset, awaits_validation, fetching };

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
  NodeId fetches_from = kNoNode;  // the broker that it fetched from last
  FIELDS(leader, leader_epoch, state, reset_reason, position, position_epoch, position_leader, position_leader_epoch,
         waits, preferred, fetches_from);
};

// A consumer's membership in a group. The application commits its offsets before it polls again
// (KafkaConsumer.commitSync). The client returns no records while it has no coordinator or has to join again
// (AbstractCoordinator.ensureCoordinatorReady, ConsumerCoordinator.rejoinNeededOrPending).
struct GroupMember {
  NodeId coordinator = kNoNode;  // kNoNode: the client has to find it
  bool joins = false;            // it has to join again, since the racks of its partitions have changed (KIP-881)
  bool commits = false;          // it has read records whose offsets are not committed
  bool waits = false;            // for the back-off before the next request to find the coordinator
  // If ConsumerConfig::stores_commits():
  bool needs_offsets = false;  // it has not learned its last commit yet
  bool is_failing = false;     // it has told CoordinatorLost
  std::int32_t acknowledged = kNoCommit;
  ConsumerLink link{};
  FIELDS(coordinator, joins, commits, waits, needs_offsets, is_failing, acknowledged, link);
};

struct ConsumerMemory {
  bool started = false;
  bool joined = false;  // its group lets it read; true from the start if it has no group
  bool failed = false;  // the application has ended with an exception
  bool metadata_needed = false;
  bool metadata_backing_off = false;
  std::int32_t equal_metadata = 0;  // how many answers in a row have brought nothing new
  GroupMember group;
  std::uint32_t connections = 0;
  Brokers brokers;                            // in the last metadata; empty: it only knows the bootstrap list
  SmallVec<ConsumerPartition, 2> partitions;  // by number; empty before the first metadata
  SmallVec<ConsumerLink, 2> links;            // by broker, from broker 1
  FIELDS(started, joined, failed, metadata_needed, metadata_backing_off, equal_metadata, group, connections, brokers,
         partitions, links);
};

struct Consumer {
  NodeId id{};
  ConsumerMemory memory;
  Commits commits{};  // outlives the process
  FIELDS(id, memory, commits);
};

// Whether the consumer fetches nothing until its coordinator has answered.
bool is_held_by_group(const ConsumerConfig& config, const ConsumerMemory& memory);

void step(const Context& context, Consumer& consumer, const Input& input);

}  // namespace model
