#include "model/client/group.h"

#include <bit>
#include <utility>

#include "model/rules/rules.h"

namespace model {
namespace {

constexpr TimerKey kCoordinatorRetry{TimerKind::group_join, 2};

PartitionId nth_partition(const Reader& reader, std::size_t number) {
  return reader.context.config.partition_of(reader.config.topic, static_cast<std::int32_t>(number));
}

void take_coordinator(Reader& reader, const FindCoordinatorResponse& answer) {
  if (answer.error != ErrorCode::none) return lose_coordinator(reader, answer.error);
  GroupMember& group = reader.memory.group;
  group.coordinator = answer.coordinator;
  if (!reader.config.stores_commits() || group.link.broker == answer.coordinator) return;
  close_coordinator_link(reader);
  group.link.broker = answer.coordinator;
  group.link.is_to_coordinator = true;
}

void take_commit(Reader& reader, const OffsetCommitResponse& answer) {
  GroupMember& group = reader.memory.group;
  if (answer.error != ErrorCode::none) {
    group.commits |= reader.config.stores_commits();
    return lose_coordinator(reader, answer.error);
  }
  group.commits &= reader.config.stores_commits();
  group.is_failing = false;
  const std::int32_t before = std::exchange(group.acknowledged, reader.commits.latest());
  for (std::size_t i = 0; i < reader.memory.partitions.size(); ++i) {
    const Offset offset = reader.commits.at(group.acknowledged, i).offset;
    if (offset != reader.commits.at(before, i).offset)
      reader.context.tell(OffsetCommitted{nth_partition(reader, i), offset});
  }
}

// A partition without a commit is left to auto.offset.reset. follow_leader() has the others validated.
void resume_from(Reader& reader, const OffsetFetchResponse& answer) {
  if (answer.error != ErrorCode::none) return lose_coordinator(reader, answer.error);
  GroupMember& group = reader.memory.group;
  group.needs_offsets = group.is_failing = false;
  group.acknowledged = answer.commit;
  for (std::size_t i = 0; i < reader.memory.partitions.size(); ++i) {
    const CommittedPosition committed = reader.commits.at(answer.commit, i);
    if (committed.offset == kUnknownOffset) continue;
    ConsumerPartition& partition = reader.memory.partitions[i];
    reader.context.tell(
        PositionReset{nth_partition(reader, i), kUnknownOffset, committed.offset, ResetReason::committed});
    partition.position = committed.offset;
    partition.position_epoch = committed.epoch;
    partition.state = PositionState::fetching;
  }
}

// The member gets the same partitions again, but forgets its preferred read replicas.
void take_join(Reader& reader, const JoinGroupResponse& answer) {
  if (answer.error != ErrorCode::none) return lose_coordinator(reader, answer.error);
  reader.memory.group.joins = false;
  for (std::size_t i = 0; i < reader.memory.partitions.size(); ++i) {
    const PartitionId id = nth_partition(reader, i);
    forget_preferred(reader, reader.memory.partitions[i], id);
  }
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

bool is_held_by_group(const ConsumerConfig& config, const ConsumerMemory& memory) {
  const GroupMember& group = memory.group;
  if (!config.group_offsets) return false;
  if (config.stores_commits())
    return group.needs_offsets || (!config.enable_auto_commit && (group.commits || !group.link.in_flight.empty()));
  const ConsumerLink* link = find_link(memory.links, static_cast<std::uint32_t>(group.coordinator));
  return group.commits || group.joins || link == nullptr || link->state != LinkState::open;
}

void start_commits(Reader& reader) {
  if (!reader.config.stores_commits()) return;
  reader.memory.group.needs_offsets = !reader.config.seek;
  if (reader.config.enable_auto_commit) on_group_timer(reader, {TimerKind::auto_commit});
}

std::optional<ConsumerRequest::Kind> next_group_request(const Reader& reader) {
  const GroupMember& group = reader.memory.group;
  if (reader.config.stores_commits() && reader.memory.partitions.empty()) return std::nullopt;
  if (group.needs_offsets) return ConsumerRequest::Kind::offset_fetch;
  if (group.commits) return ConsumerRequest::Kind::offset_commit;
  return group.joins ? std::optional(ConsumerRequest::Kind::join_group) : std::nullopt;
}

OffsetCommitRequest next_commit(Reader& reader) {
  if (!reader.config.stores_commits()) return {reader.config.offsets_partition()};
  reader.memory.group.commits = false;
  std::vector<CommittedPosition> positions;
  for (const ConsumerPartition& partition : reader.memory.partitions) {
    // librdkafka stores an offset only for a record that the application has got.
    const bool has_none = reader.library().commits_only_read_offsets && partition.position_epoch == kNoEpoch;
    positions.push_back(has_none ? reader.commits.at(reader.memory.group.acknowledged, positions.size())
                                 : CommittedPosition{partition.position, partition.position_epoch});
  }
  return {reader.config.offsets_partition(), reader.commits.add(positions)};
}

void take_group_answer(Reader& reader, const Body& body) {
  if (const auto* found = std::get_if<FindCoordinatorResponse>(&body)) take_coordinator(reader, *found);
  if (const auto* joined = std::get_if<JoinGroupResponse>(&body)) take_join(reader, *joined);
  if (const auto* committed = std::get_if<OffsetCommitResponse>(&body)) take_commit(reader, *committed);
  if (const auto* fetched = std::get_if<OffsetFetchResponse>(&body)) resume_from(reader, *fetched);
}

void on_group_timer(Reader& reader, TimerKey key) {
  constexpr Duration kPollLoop = milliseconds(10);  // the application polls no more often
  GroupMember& group = reader.memory.group;
  if (key == kCoordinatorRetry) group.waits = false;
  if (key.kind != TimerKind::auto_commit || reader.memory.failed) return;
  if (reader.library().zero_interval_stops_commits && reader.config.auto_commit_interval == Duration{}) return;
  group.commits = !group.needs_offsets;
  reader.context.arm(key, std::max(reader.config.auto_commit_interval, kPollLoop));
}

void lose_coordinator(Reader& reader, ErrorCode error) {
  GroupMember& group = reader.memory.group;
  group.coordinator = kNoNode;
  group.waits = true;
  const Backoff wait = backoff(reader.config.retry_backoff, reader.config.retry_backoff_max, 0);
  reader.context.arm(kCoordinatorRetry, wait.shortest, wait.longest);
  if (reader.config.stores_commits() && !std::exchange(group.is_failing, true))
    reader.context.tell(CoordinatorLost{reader.config.offsets_partition(), error});
}

void close_coordinator_link(Reader& reader) {
  ConsumerLink& link = reader.memory.group.link;
  if (has_connection(link)) reader.context.out.closes.push_back(connection_of(reader.id, link));
  link = {};
}

void look_at_racks(Reader& reader, const Brokers& before) {
  const ConsumerConfig& config = reader.config;
  if (!config.group_offsets || config.stores_commits() || config.client_rack.empty() || before.empty()) return;
  if (!reader.context.rules.members_rejoin_for_racks) return;
  for (const Replicas& replicas : reader.context.config.topics[index(config.topic)].assignment) {
    for (const NodeId replica : replicas) {
      reader.memory.group.joins |= before.contains(replica) != reader.memory.brokers.contains(replica);
    }
  }
}

}  // namespace model
