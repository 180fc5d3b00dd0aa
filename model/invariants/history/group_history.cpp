#include "model/invariants/history/group_history.h"

#include <algorithm>

#include "model/invariants/view.h"

namespace model {
namespace {

struct GroupFold {
  GroupHistory& history;
  const View& view;
  NodeId teller;

  Instant now() const { return view.history.writes.moment.now; }
  void note_change(Duration after = {}) const {
    history.changed.us = std::max(history.changed.us, now().us + after.us);
  }
  void reach(PartitionId p, Offset position) const {
    Offset& reached = history.reached[{view.config.group_of(teller), p}];
    reached = std::max(reached, position);
  }

  void start(GroupMemberHistory& member) const {
    const ConsumerConfig& config = view.config.consumer(teller);
    member = {};
    note_change(config.group_join);
    const std::size_t count = config.subscribes ? 0 : view.config.topics[index(config.topic)].assignment.size();
    for (std::size_t number = 0; number < count; ++number) {
      const PartitionId p = view.config.partition_of(config.topic, static_cast<std::int32_t>(number));
      member.owned[p] = {kUnknownOffset, now()};
      reach(p, config.seek.value_or(0));
    }
  }

  // A member that reads without an assignment becomes a second owner.
  void read(GroupMemberHistory& member, const RecordsConsumed& told) const {
    OwnedPartition& owned = member.owned[told.partition];
    const bool is_first = progress_of(view.history.readers, view.config, teller, told.partition).last_epoch == kNoEpoch;
    if (is_first || owned.committed == told.base_offset) owned.unchanged_since = now();
    reach(told.partition, told.base_offset + told.count);
  }

  void of_member(GroupMemberHistory& member, const Fact& fact) const {
    if (const auto* consumed = std::get_if<RecordsConsumed>(&fact)) {
      read(member, *consumed);
    } else if (const auto* committed = std::get_if<OffsetCommitted>(&fact)) {
      member.owned[committed->partition] = {committed->offset, now()};
    } else if (const auto* reset = std::get_if<PositionReset>(&fact)) {
      if (reset->reason != ResetReason::committed) return reach(reset->partition, reset->to);
      member.owned[reset->partition] = {reset->to, now()};
    } else if (const auto* assigned = std::get_if<PartitionAssigned>(&fact)) {
      member.owned[assigned->partition] = {kUnknownOffset, now()};
    } else if (std::holds_alternative<PartitionsRevoked>(fact)) {
      member = {};
    } else if (std::holds_alternative<ConsumerStarted>(fact)) {
      start(member);
    } else if (std::holds_alternative<ConsumerFailed>(fact) || std::holds_alternative<MemberFailed>(fact)) {
      note_change(view.config.consumer(teller).session_timeout);
    }
  }

  void of_server(const Fact& fact) const {
    if (const auto* loaded = std::get_if<CommitLoaded>(&fact)) {
      if (!history.members.contains(loaded->consumer)) return;
      history.members[loaded->consumer].offered.push_back(stored_offsets(
          log_at(view, loaded->partition, teller), view.config.group_of(loaded->consumer), loaded->offset + 1));
    } else if (const auto* checked = std::get_if<CommitChecked>(&fact)) {
      if (checked->error != ErrorCode::none && history.members.contains(checked->consumer))
        history.members[checked->consumer].was_refused = true;
    } else if (const auto* leads = std::get_if<BecameLeader>(&fact)) {
      if (leads->leader_epoch == 0 || view.config.topic_of(leads->partition).name == kOffsetsTopic) note_change();
    }
  }
};

}  // namespace

bool is_checked_member(const ClusterConfig& config, const ConsumerConfig& consumer) {
  return consumer.has_group_id() && config.topic_of(consumer.offsets_partition()).name == kOffsetsTopic &&
         !config.has_application();
}

GroupOffsets stored_offsets(const Log& log, GroupId group, Offset end) {
  GroupOffsets offsets;
  for (const GroupRecord& record : log.group_records) {
    if (record.group != group || record.offset >= end) continue;
    for (const CommittedOffset& commit : record.offsets) offsets[commit.partition] = commit.offset;
  }
  return offsets;
}

GroupHistory make_group_history(const ClusterConfig& config) {
  GroupHistory history;
  for (std::size_t i = 0; i < config.consumers.size(); ++i) {
    if (is_checked_member(config, config.consumers[i])) history.members[config.consumer_id(i)] = {};
  }
  return history;
}

void observe(GroupHistory& history, const View& view, const Told& told) {
  const GroupFold fold{history, view, told.teller};
  if (view.config.is_broker(told.teller)) return fold.of_server(told.fact);
  const auto member = history.members.find(told.teller);
  if (member != history.members.end()) fold.of_member(member->second, told.fact);
}

}  // namespace model
