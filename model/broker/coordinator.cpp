// The group coordinator's use of __consumer_offsets (GroupMetadataManager.storeOffsets, storeGroup and
// doLoadGroupsAndOffsets).
#include <algorithm>
#include <map>
#include <utility>

#include "model/broker/broker.h"
#include "model/rules/rules.h"

namespace model {
namespace {

bool keeps_groups(const ClusterConfig& config, PartitionId p) { return config.topic_of(p).name == kOffsetsTopic; }

bool is_below_min_isr(const Context& context, Broker& broker, PartitionId p) {
  return std::ssize(broker.partition(p).isr) < effective_min_isr(context.config, context.rules, broker, p);
}

// Returns whether the offset differs from the one in the list.
bool merge_offset(std::vector<CommittedOffset>& offsets, const CommittedOffset& next) {
  const auto at = std::ranges::lower_bound(offsets, next.partition, {}, &CommittedOffset::partition);
  if (at != offsets.end() && at->partition == next.partition) return std::exchange(*at, next) != next;
  offsets.insert(at, next);
  return true;
}

ParkedProduce::Wait append_record(const Context& context, Broker& broker, CoordinatedGroup& group, GroupRecord record) {
  const PartitionId p = group.partition;
  if (!context.rules.recovery.commit_is_appended_below_min_isr && is_below_min_isr(context, broker, p))
    return {p, true, ErrorCode::not_enough_replicas};
  const ParkedProduce::Wait wait = append_own_batch(context, broker,
                                                    {p,
                                                     {.count = 1,
                                                      .first_value = record.generation,
                                                      .first_sequence = Batch::kOfGroup,
                                                      .producer_epoch = static_cast<std::int16_t>(group.id)}});
  if (wait.error != ErrorCode::none) return wait;
  record.offset = wait.base_offset;
  record.group = group.id;
  for (const CommittedOffset& offset : std::exchange(record.offsets, {})) {
    if (merge_offset(group.offsets, offset)) record.offsets.push_back(offset);
  }
  broker.log(p).group_records.push_back(std::move(record));
  complete_parked_requests(context, broker, p);
  return wait;
}

void await_replication(const Context& context, Broker& broker, const ConnectionId& via, ParkedProduce::Kind kind,
                       PartitionId p) {
  ParkedProduce parked{{}, kind};
  parked.waits.push_back({p, false, ErrorCode::request_timed_out, broker.log(p).end() - 1, broker.log(p).end()});
  park(context, broker, *find_served(broker, via), std::move(parked), TimerKind::produce_wait, kCommitTimeout);
}

// A new coordinator loads its whole log, because its high watermark may be behind that of its predecessor.
Offset known_end(const Partition& partition) { return std::max(partition.high_watermark, partition.epoch_start); }

void store_generation(const Context& context, Broker& broker, CoordinatedGroup& group) {
  const Partition& partition = broker.partition(group.partition);
  if (!partition.frozen && std::exchange(group.must_store, false)) {
    GroupRecord record{.generation = group.generation, .protocol = group.protocol};
    for (const CoordinatedMember& member : group.members) record.members.push_back(member.metadata);
    const ParkedProduce::Wait wait = append_record(context, broker, group, std::move(record));
    if (wait.error != ErrorCode::none)
      return on_generation_stored(context, broker, group, ErrorCode::coordinator_not_available);
    group.stored_end = wait.required;
    context.arm(group_timer(TimerKind::group_store, group.id), kCommitTimeout);
  }
  if (!group.stored_end || partition.high_watermark < *group.stored_end) return;
  const bool has_too_few =
      !context.rules.recovery.commit_is_appended_below_min_isr && is_below_min_isr(context, broker, group.partition);
  on_generation_stored(context, broker, group, has_too_few ? ErrorCode::coordinator_not_available : ErrorCode::none);
}

template <typename IsLost>
void drop_groups(const Context& context, Broker& broker, IsLost is_lost) {
  for (CoordinatedGroup& group : broker.memory.groups) {
    if (is_lost(group)) abandon_group(context, broker, group);
  }
  std::erase_if(broker.memory.groups, is_lost);
}

// GroupCoordinator.validateOffsetCommit
ErrorCode check_committer(const Context& context, CoordinatedGroup& group, NodeId client, const GroupSender& from) {
  if (from.generation == kNoGeneration && group.state == GroupState::empty) return ErrorCode::none;
  const bool awaits_sync = group.state == GroupState::completing_rebalance;
  ErrorCode error = hear_member(context, group, from, awaits_sync ? ErrorCode::rebalance_in_progress : ErrorCode::none);
  if (!context.rules.recovery.commits_are_fenced) error = ErrorCode::none;
  context.tell(CommitChecked{group.partition, group.id, client, from.generation, error});
  return error;
}

}  // namespace

CoordinatedGroup* coordinated_group(Broker& broker, const GroupSender& from) {
  if (broker.partition(from.offsets).role != Role::leader) return nullptr;
  std::vector<CoordinatedGroup>& groups = broker.memory.groups;
  const auto known = std::ranges::find(groups, from.group, &CoordinatedGroup::id);
  return known != groups.end() ? &*known : &groups.emplace_back(CoordinatedGroup{from.group, from.offsets});
}

void load_groups(const Context& context, Broker& broker, PartitionId p) {
  drop_groups(context, broker, [&](const CoordinatedGroup& group) { return group.partition == p; });
  std::map<GroupId, const GroupRecord*> generations;
  for (const GroupRecord& record : broker.log(p).group_records) {
    if (record.generation != kNoGeneration) generations[record.group] = &record;
    if (!context.rules.recovery.coordinator_loads_older_epochs) continue;
    CoordinatedGroup& group = *coordinated_group(broker, {p, record.group});
    for (const CommittedOffset& offset : record.offsets) merge_offset(group.offsets, offset);
  }
  for (const auto& [id, record] : generations)
    restore_generation(context, broker, *coordinated_group(broker, {p, id}), *record);
}

void run_coordinator(const Context& context, Broker& broker) {
  while (true) {
    const std::size_t answers = context.out.sends.size();
    drop_groups(context, broker, [&](const CoordinatedGroup& group) {
      return broker.partition(group.partition).role != Role::leader ||
             broker.memory.shutdown.stage == ShutdownProgress::Stage::closing;
    });
    for (CoordinatedGroup& group : broker.memory.groups) {
      try_complete_join(context, broker, group);
      store_generation(context, broker, group);
    }
    if (context.out.sends.size() == answers) return;
    serve_queued_requests(context, broker);
  }
}

bool serve_commit(const Context& context, Broker& broker, const ConnectionId& via, const OffsetCommitRequest& request) {
  const PartitionId p = request.from.offsets;
  CoordinatedGroup* group = coordinated_group(broker, request.from);
  if (group != nullptr && broker.partition(p).frozen) return false;
  const ErrorCode error =
      group == nullptr ? ErrorCode::not_coordinator : check_committer(context, *group, via.client, request.from);
  // Pins may choose the coordinator by a partition of an ordinary topic, which must not get these records.
  if (error != ErrorCode::none || !keeps_groups(context.config, p)) {
    answer(context, broker, via, OffsetCommitResponse{error, error == ErrorCode::unknown_member_id && !exists(*group)});
    return true;
  }
  const ParkedProduce::Wait wait = append_record(context, broker, *group, {.offsets = request.offsets});
  if (wait.error != ErrorCode::none || broker.partition(p).high_watermark >= wait.required ||
      !context.rules.recovery.commit_waits_for_high_watermark) {
    answer_as_coordinator(context, broker, via, ParkedProduce::Kind::commit, wait);
  } else {
    await_replication(context, broker, via, ParkedProduce::Kind::commit, p);
  }
  return true;
}

void answer_as_coordinator(const Context& context, Broker& broker, const ConnectionId& via, ParkedProduce::Kind kind,
                           const ParkedProduce::Wait& wait) {
  ErrorCode error = wait.error;
  if (error == ErrorCode::not_leader_or_follower) {
    error = ErrorCode::not_coordinator;
  } else if (error != ErrorCode::none &&
             (error != ErrorCode::request_timed_out || context.rules.recovery.commit_is_appended_below_min_isr)) {
    error = ErrorCode::coordinator_not_available;
  }
  if (kind == ParkedProduce::Kind::heartbeat) return answer(context, broker, via, HeartbeatResponse{error});
  if (error == ErrorCode::none) context.tell(CommitStored{wait.partition, via.client, wait.base_offset});
  answer(context, broker, via, OffsetCommitResponse{error});
}

void serve_heartbeat(const Context& context, Broker& broker, const ConnectionId& via, const HeartbeatRequest& request) {
  CoordinatedGroup* group = coordinated_group(broker, request.from);
  if (group == nullptr) return answer(context, broker, via, HeartbeatResponse{ErrorCode::not_coordinator});
  ErrorCode error = hear_member(context, *group, request.from);
  if (error == ErrorCode::none && group->state == GroupState::preparing_rebalance)
    error = ErrorCode::rebalance_in_progress;
  // The new coordinator answers only when its pending writes are committed (waitForPendingWrites).
  if (error == ErrorCode::none && context.rules.recovery.commit_is_appended_below_min_isr &&
      known_end(broker.partition(group->partition)) < broker.log(group->partition).end())
    return await_replication(context, broker, via, ParkedProduce::Kind::heartbeat, group->partition);
  answer(context, broker, via, HeartbeatResponse{error});
}

void serve_offset_fetch(const Context& context, Broker& broker, const ConnectionId& via,
                        const OffsetFetchRequest& request) {
  const PartitionId p = request.from.offsets;
  const Partition& partition = broker.partition(p);
  if (partition.role != Role::leader)
    return answer(context, broker, via, OffsetFetchResponse{ErrorCode::not_coordinator});
  if (!keeps_groups(context.config, p)) return answer(context, broker, via, OffsetFetchResponse{});
  const RecoveryRules& rules = context.rules.recovery;
  // This request waits for pending writes too. Here the client asks again meanwhile.
  if (rules.commit_is_appended_below_min_isr && known_end(partition) < broker.log(p).end() &&
      is_below_min_isr(context, broker, p))
    return answer(context, broker, via, OffsetFetchResponse{ErrorCode::coordinator_not_available});
  OffsetFetchResponse response;
  Offset last = kUnknownOffset;
  for (const GroupRecord& record : broker.log(p).group_records) {
    if (record.offset >= known_end(partition) || record.group != request.from.group ||
        record.generation != kNoGeneration)
      continue;
    if (record.offset < partition.epoch_start && !rules.coordinator_loads_older_epochs) continue;
    for (const CommittedOffset& offset : record.offsets) merge_offset(response.offsets, offset);
    last = record.offset;
  }
  context.tell(CommitLoaded{p, via.client, last});
  answer(context, broker, via, std::move(response));
}

}  // namespace model
