// Committed records stay, whichever replica leads.
#include <algorithm>
#include <array>

#include "model/invariants/predicates/rows.h"

namespace model {
namespace {

bool leader_is_complete(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  const NodeId id = current_leader(view, p);
  if (id == kNoNode) return true;
  const Offset committed = past.committed.end();
  const Log& log = log_at(view, p, id);
  if (log.end() >= committed) return true;
  return broken_at(id, breach, [&, id, committed] {
    return name_of(view, id) + " leads in epoch " + std::to_string(past.stored.leader_epoch) + " with a log up to " +
           offset_text(log.end()) + "; offsets below " + offset_text(committed) + " had been committed";
  });
}

bool committed_is_not_rewritten(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  if (!may_have_changed(view, past.stored.leader)) return true;
  const NodeId id = current_leader(view, p);
  if (id == kNoNode) return true;
  const Log& log = log_at(view, p, id);
  const Offset end = std::min(past.committed.end(), log.end());
  const Offset held = view.logs.agree_until(p, kCommitted, past.committed, id, log, end);
  if (held >= end) return true;
  return broken_at(id, breach, [&, id, held] {
    return name_of(view, id) + " leads with a different record at offset " + offset_text(held) +
           " than the one that had been committed there";
  });
}

bool truncation_is_bounded(const View& view, const Told& told, Breach& breach) {
  const auto& cut = std::get<Truncated>(told.fact);
  const PartitionHistory& past = history_of(view, cut.partition);
  const Offset held = past.replicas[static_cast<std::size_t>(told.teller)].committed_held;
  if (cut.to >= std::min(held, cut.from)) return true;
  // The answer may be from before those records were committed. That does no harm to a replica that cannot be elected.
  const bool may_lead = past.stored.isr.contains(told.teller) || past.eligible_leader_replicas.contains(told.teller);
  if (cut.leader_epoch < past.stored.leader_epoch && !may_lead) return true;
  // Only records that its leader has too count here: a leader that lacks them breaks another invariant.
  const Partition* follower = replica_at(view, cut.partition, told.teller);
  if (follower == nullptr || follower->leader == kNoNode) return true;
  const Log& log = log_at(view, cut.partition, follower->leader);
  const Offset leader_held =
      view.logs.agree_until(cut.partition, kCommitted, past.committed, follower->leader, log, kNoBound);
  if (cut.to >= std::min(held, leader_held)) return true;
  breach = {told.teller, true, cut.partition, {}};
  breach.what = name_of(view, told.teller) + " truncates its log from " + offset_text(cut.from) + " to " +
                offset_text(cut.to) + ", although it held the committed records below " +
                offset_text(std::min(held, leader_held)) + " as its leader does";
  return false;
}

// A deposed leader may take writes as long as it commits no record that its successor lacks.
bool zombies_commit_nothing(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  if (past.stored.leader == kNoNode) return true;
  return all_replicas(view, p, [&](NodeId id) {
    const Partition* zombie = leader_at(view, p, id);
    if (zombie == nullptr || zombie->leader_epoch >= past.stored.leader_epoch) [[likely]]
      return true;
    if (id == past.stored.leader) return true;
    const Log& log = log_at(view, p, id);
    const Offset bound = std::min(zombie->high_watermark, log.end());
    const Offset held =
        view.logs.agree_until(p, id, log, past.stored.leader, log_at(view, p, past.stored.leader), bound);
    if (held >= bound) return true;
    breach.lacking = past.stored.leader;
    return broken_at(id, breach, [&, id, zombie, bound, held] {
      return name_of(view, id) + " still acts as leader of epoch " + std::to_string(zombie->leader_epoch) +
             " and has high watermark " + offset_text(bound) + "; " + name_of(view, past.stored.leader) +
             ", which leads, has these records only below " + offset_text(held);
    });
  });
}

// --- preconditions --------------------------------------------------------------------------------

bool cuts_something(const View&, const Told& told) {
  const auto& cut = std::get<Truncated>(told.fact);
  return cut.to < cut.from;
}
// The leader changes while the last one still acts as leader.
bool leaves_a_zombie(const View& view, const Told& told) {
  const auto& changed = std::get<PartitionStateChanged>(told.fact);
  const PartitionHistory& past = history_of(view, changed.partition);
  return is_election(view, told) && past.stored.leader != kNoNode &&
         leader_at(view, changed.partition, past.stored.leader) != nullptr;
}

const std::array kCommittedRows{
    Invariant{
        .name = "leader-complete",
        .statement = "A leader's log reaches beyond every committed record.",
        .precondition = "another leader is elected",
        .facts = facts_of<BecameLeader, PartitionStateChanged, Truncated, LogLost, HighWatermarkMoved>(),
        .exposed_by = facts_of<PartitionStateChanged>(),
        .occurs = is_election,
        .holds = leader_is_complete,
        .broken_by = "election-outside-isr",
        .relies_on = {Property::committed_log},
    },
    Invariant{
        .name = "no-committed-rewrite",
        .statement = "A committed offset never holds a different record in a later leader's log.",
        .precondition = "another leader is elected",
        .facts = facts_of<BecameLeader, PartitionStateChanged, RecordsAppended, HighWatermarkMoved>(),
        .exposed_by = facts_of<PartitionStateChanged>(),
        .occurs = is_election,
        .holds = committed_is_not_rewritten,
        .broken_by = "election-outside-isr",
        .relies_on = {Property::committed_log},
    },
    Invariant{
        .name = "truncation-bound",
        .statement = "A follower never truncates a committed record that its leader has.",
        .precondition = "a follower truncates records",
        .facts = facts_of<Truncated>(),
        .exposed_by = facts_of<Truncated>(),
        .occurs = cuts_something,
        .allows = truncation_is_bounded,
        .broken_by = "truncates-to-high-watermark",
        .relies_on = {Property::committed_log},
    },
    Invariant{
        .name = "zombie-harmless",
        .statement =
            "Every record that a deposed leader counts as committed is in the log of the leader that ZooKeeper names.",
        .precondition = "another leader is elected while the old one still acts",
        .facts =
            facts_of<HighWatermarkMoved, PartitionStateChanged, Truncated, LogLost, BecameLeader, ReplicaDeleted>(),
        .exposed_by = facts_of<PartitionStateChanged>(),
        .occurs = leaves_a_zombie,
        .holds = zombies_commit_nothing,
        .broken_by = "commits-alone",
        .relies_on = {Property::committed_log, Property::replica_log},
    },
};

}  // namespace

std::span<const Invariant> committed_rows() { return kCommittedRows; }

}  // namespace model
