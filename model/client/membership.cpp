#include "model/client/membership.h"

#include <algorithm>
#include <cstdlib>
#include <tuple>

#include "model/client/group.h"
#include "model/rules/rules.h"

namespace model {
namespace {

void revoke(Reader& reader, bool is_lost) {
  Membership& member = reader.memory.member;
  if (owns_partitions(member)) reader.context.tell(PartitionsRevoked{reader.config.group, member.generation, is_lost});
  member.stage = member.closes ? MemberStage::leaving : MemberStage::joining;
  ++member.revocations;
  for (ConsumerPartition& partition : reader.memory.partitions)
    partition = {
        .leader = partition.leader, .leader_epoch = partition.leader_epoch, .state = PositionState::unassigned};
}

void lose_membership(Reader& reader, bool keeps_id) {
  revoke(reader, true);
  reader.memory.member.generation = kNoGeneration;
  if (!keeps_id) reader.memory.member.id = {};
}

// A commit that waits for a coordinator is sent later, when the member id is gone. The coordinator then fences a static
// member (rd_kafka_defer_offset_commit; tests/rehearsals/groups/drawn-1046.json).
void expire_own_session(Reader& reader) {
  GroupSession& group = reader.memory.group;
  const auto has_read_on = [](const ConsumerPartition& partition) {
    return partition.position_epoch != kNoEpoch && partition.position != partition.committed;
  };
  group.commits_without_id = group.commits && !reader.config.group_instance_id.empty() &&
                             std::ranges::any_of(reader.memory.partitions, has_read_on);
  lose_membership(reader, false);
}

void take_join(Reader& reader, const JoinGroupResponse& answer) {
  Membership& member = reader.memory.member;
  if (answer.error != ErrorCode::none && answer.error != ErrorCode::member_id_required)
    return take_group_error(reader, answer.error);
  member.id = answer.member;
  if (answer.error != ErrorCode::none) return;
  member.generation = answer.generation;
  member.assignments.clear();
  if (answer.leader == answer.member) member.assignments = assign_ranges(reader.context.config, answer.members);
  member.stage = MemberStage::syncing;
}

void take_assignment(Reader& reader, const SyncGroupResponse& answer) {
  ConsumerMemory& memory = reader.memory;
  memory.member.stage = answer.error == ErrorCode::none ? MemberStage::stable : MemberStage::joining;
  if (answer.error != ErrorCode::none) return take_group_error(reader, answer.error);
  char* rest = nullptr;
  const std::size_t first = std::strtoul(answer.assignment.c_str(), &rest, 10);
  const std::size_t end = std::min<std::size_t>(std::strtoul(rest, nullptr, 10), memory.partitions.size());
  for (std::size_t i = first; i < end; ++i) {
    memory.partitions[i].state = PositionState::awaits_reset;
    reader.context.tell(PartitionAssigned{nth_partition(reader, i), reader.config.group, memory.member.generation});
  }
  memory.group.needs_offsets =
      first < end && (reader.context.rules.recovery.every_assignment_reads_commits || memory.member.generation == 1);
  memory.group.commits = memory.group.commits_without_id = memory.member.heartbeat_due = false;
  reader.context.arm({TimerKind::group_heartbeat}, reader.config.heartbeat_interval);
  renew_own_session(reader);
  if (reader.library().rebalance_restarts_commits) arm_auto_commit(reader);
}

}  // namespace

const std::string& subscription_of(const Reader& reader) {
  return reader.context.config.topics[index(reader.config.topic)].name;
}

std::vector<MemberAssignment> assign_ranges(const ClusterConfig& config, std::vector<MemberMetadata> members) {
  std::ranges::sort(members, {}, [](const MemberMetadata& one) {
    return std::tuple(std::string_view(one.subscription), one.group_instance_id.empty(),
                      std::string_view(one.group_instance_id), one.id);
  });
  std::vector<MemberAssignment> assignments;
  while (assignments.size() < members.size()) {
    const std::string& name = members[assignments.size()].subscription;
    const auto topic = std::ranges::find(config.topics, name, &TopicConfig::name);
    const std::int64_t partitions = topic == config.topics.end() ? 0 : std::ssize(topic->assignment);
    const std::int64_t sharers = std::ranges::count(members, name, &MemberMetadata::subscription);
    const auto start = [&](std::int64_t i) {
      return std::to_string(partitions / sharers * i + std::min(i, partitions % sharers));
    };
    for (std::int64_t i = 0; i < sharers; ++i)
      assignments.push_back({members[assignments.size()].id, start(i) + " " + start(i + 1)});
  }
  return assignments;
}

void take_member_answer(Reader& reader, const Body& body) {
  const MemberStage stage = reader.memory.member.stage;
  if (const auto* joined = std::get_if<JoinGroupResponse>(&body); joined != nullptr && stage == MemberStage::joining)
    take_join(reader, *joined);
  if (const auto* synced = std::get_if<SyncGroupResponse>(&body); synced != nullptr && stage == MemberStage::syncing)
    take_assignment(reader, *synced);
  if (std::holds_alternative<LeaveGroupResponse>(body) && reader.memory.member.closes) reader.context.out.exits = true;
  const auto* heard = std::get_if<HeartbeatResponse>(&body);
  if (heard == nullptr) return;
  if (heard->error == ErrorCode::none || heard->error == ErrorCode::rebalance_in_progress) renew_own_session(reader);
  if (heard->error != ErrorCode::none) take_group_error(reader, heard->error);
}

void take_group_error(Reader& reader, ErrorCode error) {
  if (error == ErrorCode::rebalance_in_progress) return request_rejoin(reader);
  report(reader.context, ErrorLogged{error});
  if (error == ErrorCode::unknown_member_id && reader.memory.member.stage == MemberStage::stable &&
      !reader.context.rules.recovery.expelled_member_rejoins) {
    reader.memory.group.commits = false;
    return;
  }
  if (error == ErrorCode::unknown_member_id || error == ErrorCode::illegal_generation)
    return lose_membership(reader, error == ErrorCode::illegal_generation);
  if (error != ErrorCode::fenced_instance_id && error != ErrorCode::invalid_session_timeout)
    return lose_coordinator(reader, error);
  lose_membership(reader, false);
  reader.memory.failed = true;
  reader.context.tell(MemberFailed{reader.config.group, error});
}

void on_member_timer(Reader& reader, TimerKey key) {
  if (key.kind == TimerKind::consumer_close) reader.context.out.exits = true;
  if (key.kind == TimerKind::poll_interval && reader.memory.is_stalled) exceed_poll_interval(reader);
  if (!owns_partitions(reader.memory.member) || reader.memory.failed) return;
  if (key.kind == TimerKind::group_session && reader.library().expires_itself) expire_own_session(reader);
  if (key.kind != TimerKind::group_heartbeat) return;
  reader.memory.member.heartbeat_due = true;
  reader.context.arm(key, reader.config.heartbeat_interval);
}

void renew_own_session(Reader& reader) {
  reader.context.arm({TimerKind::group_session}, reader.config.session_timeout);
}

void request_rejoin(Reader& reader) {
  ConsumerMemory& memory = reader.memory;
  if (memory.member.stage != MemberStage::stable) return;
  memory.member.stage = MemberStage::revoking;
  ++memory.member.revocations;
  memory.group.commits |= !std::exchange(memory.group.needs_offsets, false) && reader.config.enable_auto_commit &&
                          reader.context.rules.recovery.commits_before_revoking;
}

void close_member(Reader& reader) {
  constexpr Duration kCloseTimeout = seconds(30);  // DEFAULT_CLOSE_TIMEOUT_MS
  if (std::exchange(reader.memory.member.closes, true)) return;
  reader.context.arm({TimerKind::consumer_close}, reader.memory.failed ? Duration{} : kCloseTimeout);
  owns_partitions(reader.memory.member) ? request_rejoin(reader) : revoke(reader, false);
}

void set_stalled(Reader& reader, bool is_stalled) {
  // An application stalls while it processes records, and so before their commit. Processing takes no time otherwise,
  // so the last poll may be committed already. librdkafka's automatic commits do not wait for the processing.
  const auto is_uncommitted = [](const ConsumerPartition& partition) {
    return partition.position_epoch != kNoEpoch && partition.position != partition.committing;
  };
  const bool commits_anyway = reader.library().commits_in_background && reader.config.enable_auto_commit;
  reader.memory.takes_last_poll = is_stalled && reader.config.has_group_id() && !commits_anyway &&
                                  !has_any(reader.memory.partitions, is_uncommitted);
  reader.memory.is_stalled = is_stalled;
  if (!is_stalled) return reader.context.disarm({TimerKind::poll_interval});
  if (reader.config.subscribes) reader.context.arm({TimerKind::poll_interval}, reader.config.max_poll_interval);
}

void exceed_poll_interval(Reader& reader) {
  Membership& member = reader.memory.member;
  member.has_missed_poll = false;
  if (member.id == MemberId{} || member.stage == MemberStage::leaving) return;
  report(reader.context, PollIntervalExceeded{});
  revoke(reader, true);
  member.stage = MemberStage::leaving;
}

void forget_membership(Reader& reader) { lose_membership(reader, false); }

void advance_member(Reader& reader) {
  const ConsumerMemory& memory = reader.memory;
  if (memory.member.stage == MemberStage::revoking && !has_open_commit(memory.group) && !memory.is_stalled)
    revoke(reader, false);
  if (memory.member.stage != MemberStage::leaving) return;
  if (memory.member.id != MemberId{} && reader.config.group_instance_id.empty() && memory.group.coordinator != kNoNode)
    return;
  if (!memory.member.closes) return forget_membership(reader);
  reader.context.out.exits = true;
}

}  // namespace model
