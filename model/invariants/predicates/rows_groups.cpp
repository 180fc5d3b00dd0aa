// What the generations of a consumer group promise.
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
};

}  // namespace

std::span<const Invariant> group_rows() { return kGroupRows; }

}  // namespace model
