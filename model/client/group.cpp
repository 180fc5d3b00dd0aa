#include "model/client/group.h"

#include <bit>
#include <utility>

#include "model/client/membership.h"
#include "model/rules/rules.h"

namespace model {
namespace {

constexpr TimerKey kCoordinatorRetry{TimerKind::group_join, 2};

// The consumer of a recording polls without a timeout, so it gets no record until its coordinator has answered.
void hold_recorded_member(Reader& reader) {
  reader.memory.group.needs_offsets = true;
  ++reader.memory.member.revocations;
}

void take_coordinator(Reader& reader, const FindCoordinatorResponse& answer) {
  if (answer.error != ErrorCode::none) return lose_coordinator(reader, answer.error);
  GroupSession& group = reader.memory.group;
  group.coordinator = answer.coordinator;
  if (reader.config.subscribes && !reader.library().expires_itself) renew_own_session(reader);
  if (group.link.broker == answer.coordinator) return;
  close_coordinator_link(reader);
  group.link.broker = answer.coordinator;
  group.link.is_to_coordinator = true;
}

void take_commit(Reader& reader, const ConsumerRequest& request, const OffsetCommitResponse& answer) {
  GroupSession& group = reader.memory.group;
  group.commits_without_id = false;
  if (answer.error != ErrorCode::none) {
    group.commits = true;
    if (request.revocations == reader.memory.member.revocations) take_group_error(reader, answer.error);
    if (answer.error == ErrorCode::rebalance_in_progress) group.commits = false;
    return;
  }
  group.is_failing = false;
  for (std::size_t i = 0; i < reader.memory.partitions.size(); ++i) {
    ConsumerPartition& partition = reader.memory.partitions[i];
    if (std::exchange(partition.committed, partition.committing) != partition.committing)
      reader.context.tell(OffsetCommitted{nth_partition(reader, i), partition.committed});
  }
}

// A partition without a commit is left to auto.offset.reset. follow_leader() has the others validated.
void resume_from(Reader& reader, const OffsetFetchResponse& answer) {
  if (answer.error != ErrorCode::none) return lose_coordinator(reader, answer.error);
  GroupSession& group = reader.memory.group;
  group.needs_offsets = group.is_failing = false;
  for (std::size_t i = 0; i < reader.memory.partitions.size(); ++i) {
    const PartitionId id = nth_partition(reader, i);
    ConsumerPartition& partition = reader.memory.partitions[i];
    const auto committed = std::ranges::lower_bound(answer.offsets, id, {}, &CommittedOffset::partition);
    if (committed == answer.offsets.end() || committed->partition != id ||
        partition.state != PositionState::awaits_reset)
      continue;
    reader.context.tell(PositionReset{id, kUnknownOffset, committed->offset, ResetReason::committed});
    partition.position = partition.committing = partition.committed = committed->offset;
    partition.position_epoch = committed->leader_epoch;
    partition.state = PositionState::fetching;
    // Metadata.updateLastSeenEpochIfNewer: a leader of an older epoch must not validate this position.
    if (partition.leader_epoch == kNoEpoch || committed->leader_epoch <= partition.leader_epoch) continue;
    partition.leader_epoch = committed->leader_epoch;
    partition.leader = kNoNode;
    reader.memory.metadata_needed = true;
  }
}

std::vector<CommittedOffset> offsets_to_commit(Reader& reader) {
  reader.memory.group.commits = false;
  std::vector<CommittedOffset> offsets;
  for (std::size_t i = 0; i < reader.memory.partitions.size(); ++i) {
    ConsumerPartition& partition = reader.memory.partitions[i];
    const bool has_none = partition.position == kUnknownOffset ||
                          (reader.library().commits_only_read_offsets && partition.position_epoch == kNoEpoch);
    const Offset ahead = reader.context.rules.recovery.commit_is_the_position ? 0 : 1;
    partition.committing = has_none ? partition.committed : partition.position + ahead;
    if (!has_none) offsets.push_back({nth_partition(reader, i), partition.position_epoch, partition.committing});
  }
  return offsets;
}

}  // namespace

// Java's String.hashCode works on UTF-16.
std::int32_t partition_for_group(std::string_view id, std::int32_t partitions) {
  std::uint32_t hash = 0;
  for (std::size_t i = 0; i < id.size();) {
    const auto first = static_cast<unsigned char>(id[i++]);
    const int length = std::countl_one(first);
    std::uint32_t code = first & (0x7fU >> length);
    for (int more = 1; more < length && i < id.size(); ++more)
      code = code << 6U | (static_cast<unsigned char>(id[i++]) & 0x3fU);
    if (code > 0xffff) hash = hash * 31 + 0xd7c0 + (code >> 10U);
    hash = hash * 31 + (code > 0xffff ? 0xdc00 + (code & 0x3ffU) : code);
  }
  const std::uint32_t magnitude = (hash >> 31U == 0 ? hash : -hash) & 0x7fffffffU;
  return static_cast<std::int32_t>(magnitude) % partitions;
}

bool has_open_commit(const GroupSession& group) {
  return group.commits || has_in_flight(group.link, ConsumerRequest::Kind::offset_commit);
}

bool is_held_by_group(const ConsumerConfig& config, const ConsumerMemory& memory) {
  if (config.subscribes && memory.member.stage != MemberStage::stable) return true;
  return memory.group.needs_offsets || (config.commits_each_poll() && has_open_commit(memory.group));
}

void start_commits(Reader& reader) {
  if (!reader.config.group_offsets) return;
  if (reader.config.subscribes) reader.memory.member.stage = MemberStage::joining;
  reader.memory.group.needs_offsets = !reader.config.seek;
  on_group_timer(reader, {TimerKind::auto_commit});
}

void arm_auto_commit(Reader& reader) {
  constexpr Duration kPollLoop = milliseconds(10);  // the application polls no more often
  reader.context.arm({TimerKind::auto_commit}, std::max(reader.config.auto_commit_interval, kPollLoop));
}

std::optional<ConsumerRequest::Kind> next_group_request(const Reader& reader) {
  using enum ConsumerRequest::Kind;
  const GroupSession& group = reader.memory.group;
  const Membership& member = reader.memory.member;
  if (reader.memory.partitions.empty()) return std::nullopt;
  if (group.commits_without_id &&
      !reader.context.clock.has_elapsed(group.commit_due_since, reader.config.session_timeout))
    return offset_commit;
  const bool polls = !reader.memory.is_stalled;
  if (member.stage == MemberStage::joining) return polls ? std::optional(join_group) : std::nullopt;
  if (member.stage == MemberStage::syncing) return sync_group;
  if (member.stage == MemberStage::leaving) return leave_group;
  const bool can_commit = polls || (reader.library().commits_in_background && reader.config.enable_auto_commit);
  if (group.commits && can_commit && !group.needs_offsets && !has_in_flight(group.link, offset_commit))
    return offset_commit;
  if (member.heartbeat_due && !has_in_flight(group.link, heartbeat)) return heartbeat;
  return group.needs_offsets && polls ? std::optional(offset_fetch) : std::nullopt;
}

Body group_request_body(Reader& reader, ConsumerRequest::Kind kind) {
  using enum ConsumerRequest::Kind;
  const ConsumerConfig& config = reader.config;
  Membership& member = reader.memory.member;
  const GroupSender from{config.offsets_partition(), reader.context.config.group_of(reader.id), member.generation,
                         member.id, config.group_instance_id};
  if (kind == find_coordinator) return FindCoordinatorRequest{from.offsets};
  if (kind == offset_commit) return OffsetCommitRequest{from, offsets_to_commit(reader)};
  if (kind == offset_fetch) return OffsetFetchRequest{from};
  if (kind == join_group)
    return JoinGroupRequest{from, config.session_timeout, config.max_poll_interval, subscription_of(reader)};
  if (kind == sync_group) return SyncGroupRequest{from, member.assignments};
  if (kind == leave_group && !member.closes) forget_membership(reader);
  if (kind == leave_group) return LeaveGroupRequest{from};
  member.heartbeat_due = false;
  return HeartbeatRequest{from};
}

void take_group_answer(Reader& reader, const ConsumerRequest& request, const Body& body) {
  if (const auto* found = std::get_if<FindCoordinatorResponse>(&body)) take_coordinator(reader, *found);
  if (const auto* committed = std::get_if<OffsetCommitResponse>(&body)) take_commit(reader, request, *committed);
  if (request.revocations != reader.memory.member.revocations) return;
  if (const auto* fetched = std::get_if<OffsetFetchResponse>(&body)) resume_from(reader, *fetched);
  take_member_answer(reader, body);
}

void on_group_timer(Reader& reader, TimerKey key) {
  GroupSession& group = reader.memory.group;
  if (key == kCoordinatorRetry) group.waits = false;
  if (key.kind != TimerKind::auto_commit || reader.memory.failed || reader.config.commits_each_poll()) return;
  if (reader.library().zero_interval_stops_commits && reader.config.auto_commit_interval == Duration{}) return;
  if (!is_held_by_group(reader.config, reader.memory) && !std::exchange(group.commits, true))
    group.commit_due_since = reader.context.clock.now();
  arm_auto_commit(reader);
}

void lose_coordinator(Reader& reader, ErrorCode error) {
  if (error != ErrorCode::network_exception) report(reader.context, ErrorLogged{error});
  GroupSession& group = reader.memory.group;
  group.coordinator = kNoNode;
  group.waits = true;
  if (!reader.context.rules.recovery.commits_outlive_coordinator) reader.context.disarm({TimerKind::auto_commit});
  Membership& member = reader.memory.member;
  member.heartbeat_due = reader.config.subscribes;
  if (!reader.config.has_group_id()) hold_recorded_member(reader);
  if (member.stage == MemberStage::syncing) member.stage = MemberStage::joining;
  const Backoff wait = backoff(reader.config.retry_backoff, reader.config.retry_backoff_max, 0);
  reader.context.arm(kCoordinatorRetry, wait.shortest, wait.longest);
  if (reader.config.has_group_id() && !std::exchange(group.is_failing, true))
    reader.context.tell(CoordinatorLost{reader.config.offsets_partition(), error});
}

void close_coordinator_link(Reader& reader) {
  ConsumerLink& link = reader.memory.group.link;
  if (has_connection(link)) reader.context.out.closes.push_back(connection_of(reader.id, link));
  reader.memory.group.commits = has_open_commit(reader.memory.group);
  link = {};
}

void look_at_racks(Reader& reader, const Brokers& before) {
  const ConsumerConfig& config = reader.config;
  const bool leads =
      config.has_group_id() ? !reader.memory.member.assignments.empty() : config.group_offsets.has_value();
  if (!leads || config.client_rack.empty() || before.empty()) return;
  if (!reader.context.rules.members_rejoin_for_racks || !reader.library().rejoins_for_racks) return;
  for (const Replicas& replicas : reader.context.config.topics[index(config.topic)].assignment) {
    for (const NodeId replica : replicas) {
      if (before.contains(replica) == reader.memory.brokers.contains(replica)) continue;
      if (config.subscribes) return request_rejoin(reader);
      for (std::size_t i = 0; i < reader.memory.partitions.size(); ++i)
        forget_preferred(reader, reader.memory.partitions[i], nth_partition(reader, i));
      return hold_recorded_member(reader);
    }
  }
}

}  // namespace model
