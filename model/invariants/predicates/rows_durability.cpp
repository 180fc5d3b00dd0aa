// What flush.messages and a group coordinator promise to keep.
#include <array>

#include "model/broker/disk.h"
#include "model/invariants/predicates/rows.h"

namespace model {
namespace {

bool flushed_records_survive(const View& view, const Told& told, Breach& breach) {
  const auto& lost = std::get<LogLost>(told.fact);
  const std::int64_t limit = flush_messages_of(view.config, told.teller, lost.partition);
  const bool is_new_disk = !broker_at(view, told.teller).disk.partitions[index(lost.partition)].created;
  return is_new_disk || lost.from - lost.to < limit || broken_at(told.teller, lost.partition, breach, [&] {
           return "a power loss cuts the log of " + name_of(view, told.teller) + " from offset " +
                  offset_text(lost.from) + " to " + offset_text(lost.to) + ", although flush.messages is " +
                  number_text(limit);
         });
}

// A power loss that takes nothing has no fact, so each return of such a log counts.
bool has_flushed_records(const View& view, const Told& told) {
  const PartitionId p = *partition_of(told.fact);
  return flush_messages_of(view.config, told.teller, p) <= log_at(view, p, told.teller).end();
}

bool commit_is_kept(const View& view, const Told& told, Breach& breach) {
  const PartitionId p = *partition_of(told.fact);
  if (current_leader(view, p) != told.teller || !is_known_to_cluster(view, told.teller)) return true;
  const Log& committed = history_of(view, p).committed;
  if (const auto* stored = std::get_if<CommitStored>(&told.fact)) {
    return stored->offset < committed.end() || broken_at(told.teller, p, breach, [&] {
             return name_of(view, told.teller) + " acknowledges a commit of " + name_of(view, stored->consumer) +
                    " at offset " + offset_text(stored->offset) + ", which the next leader need not have";
           });
  }
  const auto& loaded = std::get<CommitLoaded>(told.fact);
  const Batch* last =
      last_group_batch(committed, view.config.group_of(loaded.consumer), kNoGeneration, committed.end());
  if (last == nullptr || loaded.offset >= last->base_offset) return true;
  breach = {told.teller, true, p,
            name_of(view, told.teller) + " has forgotten the commit of " + name_of(view, loaded.consumer) +
                " at offset " + offset_text(last->base_offset),
            told.teller};
  return false;
}

const std::array kDurabilityRows{
    Invariant{
        .name = "flushed-records-survive",
        .statement = "A power loss takes fewer records from a log than flush.messages.",
        .precondition = "a replica that has flushed records takes a role",
        .facts = facts_of<LogLost>(),
        .exposed_by = facts_of<BecameLeader, BecameFollower>(),
        .occurs = has_flushed_records,
        .allows = flushed_records_survive,
        .broken_by = "flush-only-on-leader",
    },
    Invariant{
        .name = "commit-not-forgotten",
        .statement = "The current group coordinator acknowledges only replicated commits, and forgets none of them.",
        .precondition = "a coordinator stores or looks up a commit",
        .facts = facts_of<CommitStored, CommitLoaded>(),
        .exposed_by = facts_of<CommitStored, CommitLoaded>(),
        .allows = commit_is_kept,
        .broken_by = "commit-not-loaded",
        .relies_on = {Property::committed_log},
    },
};

}  // namespace

std::span<const Invariant> durability_rows() { return kDurabilityRows; }

}  // namespace model
