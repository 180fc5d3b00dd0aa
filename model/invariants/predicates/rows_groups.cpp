// What a consumer group promises at every moment: its generations fence old members, and a partition changes its owner
// without skipped or repeated records. rows_group_progress.cpp has the promises that take time.
#include <algorithm>
#include <array>

#include "model/invariants/predicates/rows.h"

namespace model {
namespace {

bool has_one_owner(const View& view, const Told& told, Breach& breach) {
  const auto& assigned = std::get<PartitionAssigned>(told.fact);
  const auto owners = view.history.readers.owners.find({assigned.group, assigned.generation});
  if (owners == view.history.readers.owners.end() || !owners->second.contains(assigned.partition)) return true;
  const NodeId first = owners->second.at(assigned.partition);
  const ConsumerConfig& consumer = view.config.consumer(told.teller);
  // Two processes with one group.instance.id are one member.
  if (first == told.teller || (!consumer.group_instance_id.empty() &&
                               consumer.group_instance_id == view.config.consumer(first).group_instance_id))
    return true;
  return broken_at(told.teller, consumer.offsets_partition(), breach, [&] {
    return name_of(view, first) + " and " + name_of(view, told.teller) + " both get " +
           view.config.name_of(assigned.partition) + " in generation " + number_text(assigned.generation);
  });
}

bool is_shared(const View& view, const Told& told) { return view.config.members_with(told.teller).size() > 1; }

bool is_of_old_generation(const View& view, const Told& told) {
  const auto& checked = std::get<CommitChecked>(told.fact);
  const auto latest = view.history.readers.generations.find({told.teller, checked.group});
  return latest != view.history.readers.generations.end() && checked.generation < latest->second;
}

bool stale_commit_is_refused(const View& view, const Told& told, Breach& breach) {
  const auto& checked = std::get<CommitChecked>(told.fact);
  if (checked.error != ErrorCode::none || !is_of_old_generation(view, told)) return true;
  return broken_at(told.teller, checked.partition, breach, [&] {
    return name_of(view, told.teller) + " accepts a commit of " + name_of(view, checked.consumer) +
           " from generation " + number_text(checked.generation) + ", although generation " +
           number_text(view.history.readers.generations.at({told.teller, checked.group})) + " has begun";
  });
}

// Null: the teller is no checked member.
const GroupMemberHistory* member_of(const View& view, const Told& told) {
  const auto member = view.history.groups.members.find(told.teller);
  return member == view.history.groups.members.end() ? nullptr : &member->second;
}

bool is_of_member(const View& view, const Told& told) { return member_of(view, told) != nullptr; }

bool commit_follows_reads(const View& view, const Told& told, Breach& breach) {
  const auto* reset = std::get_if<PositionReset>(&told.fact);
  if (!is_of_member(view, told) || (reset != nullptr && reset->reason != ResetReason::committed)) return true;
  const PartitionId p = *partition_of(told.fact);
  const Offset commit = reset != nullptr ? reset->to : std::get<OffsetCommitted>(told.fact).offset;
  const auto known = view.history.groups.reached.find({view.config.group_of(told.teller), p});
  const Offset reached = known == view.history.groups.reached.end() ? 0 : known->second;
  return commit <= reached || broken_at(told.teller, p, breach, [&] {
           return name_of(view, told.teller) + (reset != nullptr ? " continues at" : " commits") + " offset " +
                  offset_text(commit) + ", but its group has read only the records below " + offset_text(reached);
         });
}

bool is_resumption(const View& view, const Told& told) {
  return is_of_member(view, told) && std::get<PositionReset>(told.fact).reason == ResetReason::committed;
}

bool resumes_at_commit(const View& view, const Told& told, Breach& breach) {
  const auto& reset = std::get<PositionReset>(told.fact);
  const GroupMemberHistory* member = member_of(view, told);
  const bool has_commit = reset.reason == ResetReason::committed;
  if (member == nullptr || (!has_commit && reset.reason != ResetReason::no_position)) return true;
  const auto agrees = [&](const GroupOffsets& stored) {
    return stored.contains(reset.partition) ? has_commit && stored.at(reset.partition) == reset.to : !has_commit;
  };
  return has_any(member->offered, agrees) || broken_at(told.teller, reset.partition, breach, [&] {
           return name_of(view, told.teller) + " begins at offset " + offset_text(reset.to) +
                  (has_commit ? ", which is not its group's commit"
                              : " by auto.offset.reset, without regard to its group's commit");
         });
}

bool has_read(const View& view, NodeId consumer, PartitionId p) {
  return progress_of(view.history.readers, view.config, consumer, p).last_epoch != kNoEpoch;
}

// A member that is too late for the rebalance cannot commit any more.
bool is_handover(const View& view, const Told& told) {
  const GroupMemberHistory* member = member_of(view, told);
  return member != nullptr && !std::get<PartitionsRevoked>(told.fact).lost && !member->was_refused &&
         std::ranges::any_of(member->owned,
                             [&](const auto& owned) { return has_read(view, told.teller, owned.first); });
}

bool handover_is_committed(const View& view, const Told& told, Breach& breach) {
  if (!is_handover(view, told)) return true;
  for (const auto& [p, owned] : member_of(view, told)->owned) {
    const Offset next = progress_of(view.history.readers, view.config, told.teller, p).next;
    if (!has_read(view, told.teller, p) || owned.committed >= next) continue;
    return broken_at(told.teller, p, breach, [&] {
      return name_of(view, told.teller) + " gives up the partition without a commit of its position " +
             offset_text(next);
    });
  }
  return true;
}

const std::array kGroupRows{
    Invariant{
        .name = "one-owner-per-generation",
        .statement = "In one generation of a group, at most one member gets each partition.",
        .precondition = "a group with several consumers assigns a partition",
        .facts = facts_of<PartitionAssigned>(),
        .exposed_by = facts_of<PartitionAssigned>(),
        .occurs = is_shared,
        .allows = has_one_owner,
        .broken_by = "sync-keeps-old-assignment",
        .relies_on = {Property::committed_log},
    },
    Invariant{
        .name = "stale-commit-refused",
        .statement = "A coordinator refuses a commit of an older generation than its own.",
        .precondition = "a member commits after a later generation has begun",
        .facts = facts_of<CommitChecked>(),
        .exposed_by = facts_of<CommitChecked>(),
        .occurs = is_of_old_generation,
        .allows = stale_commit_is_refused,
        .broken_by = "commit-not-fenced",
    },
    Invariant{
        .name = "commit-skips-nothing",
        .statement = "A group's commit is never beyond the records that the group has read.",
        .precondition = "a consumer commits an offset",
        .facts = facts_of<OffsetCommitted, PositionReset>(),
        .exposed_by = facts_of<OffsetCommitted>(),
        .occurs = is_of_member,
        .allows = commit_follows_reads,
        .broken_by = "commit-one-ahead",
    },
    Invariant{
        .name = "resumes-at-commit",
        .statement = "A partition's next owner begins at the group's stored commit, and uses auto.offset.reset only if "
                     "there is none.",
        .precondition = "a consumer continues at a commit",
        .facts = facts_of<PositionReset>(),
        .exposed_by = facts_of<PositionReset>(),
        .occurs = is_resumption,
        .allows = resumes_at_commit,
        .broken_by = "member-ignores-commits",
    },
    Invariant{
        .name = "handover-repeats-nothing",
        .statement = "A member commits what it has read before it hands its partitions over, unless the coordinator "
                     "refuses that.",
        .precondition = "a member that has read records takes part in a rebalance",
        .facts = facts_of<PartitionsRevoked>(),
        .exposed_by = facts_of<PartitionsRevoked>(),
        .occurs = is_handover,
        .allows = handover_is_committed,
        .broken_by = "member-revokes-without-commit",
    },
};

}  // namespace

std::span<const Invariant> group_rows() { return kGroupRows; }

}  // namespace model
