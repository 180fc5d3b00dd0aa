// What a broker has derived from a replica's log still agrees with that log. voters-match-disk and metadata-is-the-log
// check the same for the metadata log.
#include <algorithm>
#include <array>
#include <map>

#include "model/invariants/predicates/rows.h"

namespace model {
namespace {

// A restart removes the entries beyond the log's end (LogLoader.load), and keeps the others as they are.
bool epoch_cache_matches(const Log& log) { return log.epochs.empty() || log.epochs.back().start <= log.end(); }

bool fetch_position_matches(const Partition& replica, const Log& log) {
  return replica.fetch_state != FetchState::fetching ||
         (replica.fetch_offset == log.end() &&
          (replica.last_fetched_epoch == kNoEpoch || replica.last_fetched_epoch == log.latest_epoch()));
}

bool group_offsets_match(const CoordinatedGroup& group, const Log& log) {
  std::map<PartitionId, CommittedOffset> stored;
  for (const GroupRecord& record : log.group_records) {
    if (record.group != group.id) continue;
    for (const CommittedOffset& offset : record.offsets) stored[offset.partition] = offset;
  }
  return std::ranges::equal(group.offsets, stored, {}, {}, [](const auto& entry) { return entry.second; });
}

bool replica_matches_disk(const View& view, const Told& told, Breach& breach) {
  const PartitionId p = *partition_of(told.fact);
  const Partition* replica = replica_at(view, p, told.teller);
  if (replica == nullptr) return true;
  const Log& log = log_at(view, p, told.teller);
  const auto is_stale = [&](const CoordinatedGroup& group) {
    return group.partition == p && replica->role == Role::leader && !group_offsets_match(group, log);
  };
  std::string what;
  if (!epoch_cache_matches(log)) {
    what = "a cached epoch " + number_text(log.latest_epoch()) + " from offset " + offset_text(log.epochs.back().start);
  } else if (!fetch_position_matches(*replica, log)) {
    what = "the fetch offset " + offset_text(replica->fetch_offset) + " after epoch " +
           number_text(replica->last_fetched_epoch);
  } else if (has_any(broker_at(view, told.teller).memory.groups, is_stale)) {
    what = "committed offsets of a group";
  }
  return what.empty() || broken_at(told.teller, p, breach, [&] {
           return name_of(view, told.teller) + " has " + what +
                  ", which it would not derive from its log up to offset " + offset_text(log.end());
         });
}

constexpr FactSet kDerivations = facts_of<Truncated, BecameLeader, BecameFollower, CommitLoaded>();

const std::array kDerivedStateRows{
    Invariant{
        .name = "replica-matches-disk",
        .statement = "A replica's cache of leader epochs, its fetch position and the committed offsets of its groups "
                     "are what the broker would derive from the replica's log after a restart.",
        .precondition = "a replica takes a role or truncates its log",
        .facts = kDerivations,
        .exposed_by = kDerivations,
        .allows = replica_matches_disk,
        .broken_by = "truncation-keeps-epoch-cache",
    },
};

}  // namespace

std::span<const Invariant> derived_state_rows() { return kDerivedStateRows; }

}  // namespace model
