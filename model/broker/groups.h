// A broker coordinates the groups of each partition of __consumer_offsets that it leads (GroupCoordinator and
// GroupMetadataManager; CoordinatorRuntime since 4.0). It speaks the classic protocol. coordinator.cpp reads and writes
// the log, and rebalance.cpp keeps the membership.
#pragma once

#include <optional>
#include <vector>

#include "model/step.h"

namespace model {

struct Broker;

inline constexpr Duration kCommitTimeout = seconds(5);  // offsets.commit.timeout.ms

constexpr TimerKey group_timer(TimerKind kind, GroupId group) { return {kind, static_cast<std::uint32_t>(group)}; }

struct CoordinatedMember {
  MemberMetadata metadata{};
  std::uint32_t slot = 0;  // names its timer
  Instant last_heard{};
  // Its request that waits for the group. The member counts as waiting even after the connection has closed.
  std::optional<ConnectionId> join{}, sync{};
  bool owes_sync = false;  // in this generation (KAFKA-12890)
  MemberId replaced{};     // the previous id of a static member
  FIELDS(metadata, slot, last_heard, join, sync, owes_sync, replaced);
};

struct CoordinatedGroup {
  GroupId id{};
  PartitionId partition{};
  GroupState state = GroupState::empty;
  Generation generation = 0;
  std::vector<CoordinatedMember> members{};  // the leader comes first
  std::vector<CoordinatedMember> pending{};  // they have got an id, and have to join with it (KIP-394)
  std::int32_t issued_ids = 0;
  std::optional<Duration> delay_left{};    // during the initial delay: by how much new members may extend it
  bool has_new_member = false;             // in the present period of that delay
  NodeId awaited = kNoNode;                // as last told by MemberAwaited
  bool must_store = false;                 // the generation is written as soon as the partition is not frozen
  std::optional<Offset> stored_end{};      // the high watermark that completes that write
  std::vector<CommittedOffset> offsets{};  // at the end of the log, by partition
  std::string protocol{};                  // of the latest generation with members, or the first member's choice
  FIELDS(id, partition, state, generation, members, pending, issued_ids, delay_left, has_new_member, awaited,
         must_store, stored_end, offsets, protocol);
};

// Only a new member or a commit creates a group in Kafka. Other requests leave an empty entry here.
inline bool exists(const CoordinatedGroup& group) {
  return group.issued_ids > 0 || group.generation > 0 || !group.offsets.empty();
}

// --- coordinator.cpp -----------------------------------------------------------------------------
// Returns the sender's group, which is created if necessary. Null: this broker is not its coordinator.
CoordinatedGroup* coordinated_group(Broker& broker, const GroupSender& from);
// The broker has become the leader of a partition. It reads the whole log, not only the committed part, in no time.
void load_groups(const Context& context, Broker& broker, PartitionId p);
// Ends a step: drops the groups of lost partitions, and completes rebalances and writes.
void run_coordinator(const Context& context, Broker& broker);
// Returns false if the request must wait for a frozen partition.
bool serve_commit(const Context& context, Broker& broker, const ConnectionId& via, const OffsetCommitRequest& request);
void serve_offset_fetch(const Context& context, Broker& broker, const ConnectionId& via,
                        const OffsetFetchRequest& request);
void serve_heartbeat(const Context& context, Broker& broker, const ConnectionId& via, const HeartbeatRequest& request);

// --- rebalance.cpp -------------------------------------------------------------------------------
void serve_join(const Context& context, Broker& broker, const ConnectionId& via, const JoinGroupRequest& request);
void serve_sync(const Context& context, Broker& broker, const ConnectionId& via, const SyncGroupRequest& request);
void serve_leave(const Context& context, Broker& broker, const ConnectionId& via, const LeaveGroupRequest& request);
// Checks that the sender is a member of the present generation. Then returns the obstacle, or renews the session.
ErrorCode hear_member(const Context& context, CoordinatedGroup& group, const GroupSender& from,
                      ErrorCode obstacle = ErrorCode::none);
// Gives a loaded group its stored members, each with a fresh session.
void restore_generation(const Context& context, Broker& broker, CoordinatedGroup& group, const GroupRecord& record);
void try_complete_join(const Context& context, Broker& broker, CoordinatedGroup& group);
// The write of the generation has ended.
void on_generation_stored(const Context& context, Broker& broker, CoordinatedGroup& group, ErrorCode error);
// Answers the waiting members with not_coordinator.
void abandon_group(const Context& context, Broker& broker, CoordinatedGroup& group);
// False: it is another timer.
bool on_coordinator_timer(const Context& context, Broker& broker, TimerKey key);

}  // namespace model
