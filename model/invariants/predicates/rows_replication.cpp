// Logs, the high watermark and the ISR.
#include <algorithm>
#include <array>

#include "model/invariants/history/machine_losses.h"
#include "model/invariants/predicates/rows.h"

namespace model {
namespace {

// --- one replica ----------------------------------------------------------------------------------

bool offsets_in_order(const View& view, PartitionId p, Breach& breach) {
  return changed_replicas(view, p, [&](NodeId id) {
    const Partition* replica = replica_at(view, p, id);
    if (replica == nullptr) return true;
    const Log& log = log_at(view, p, id);
    if (log.start <= replica->high_watermark && replica->high_watermark <= log.end()) return true;
    return broken_at(id, breach, [&, id, replica] {
      return name_of(view, id) + " has high watermark " + offset_text(replica->high_watermark) + " on a log from " +
             offset_text(log.start) + " to " + offset_text(log.end());
    });
  });
}

bool high_watermark_never_falls(const View& view, PartitionId p, Breach& breach) {
  return changed_replicas(view, p, [&](NodeId id) {
    const Partition* leader = leader_at(view, p, id);
    const Offset highest = history_of(view, p).replicas[static_cast<std::size_t>(id)].reign_high_watermark;
    if (leader == nullptr || leader->high_watermark >= highest) return true;
    return broken_at(id, breach, [&, id, leader, highest] {
      return name_of(view, id) + " leads without a break, and its high watermark went from " + offset_text(highest) +
             " back to " + offset_text(leader->high_watermark);
    });
  });
}

// A follower adds no disorder if it copies a log that has the same. That log was judged when it got those batches.
[[gnu::noinline, gnu::cold]] bool is_copied_disorder(const View& view, PartitionId p, NodeId id, const Batch& batch) {
  return has_any(history_of(view, p).hosts, [&](NodeId host) {
    return host != id &&
           view.logs.agree_until(p, host, log_at(view, p, host), id, log_at(view, p, id), kNoBound) > batch.base_offset;
  });
}

bool epochs_in_order(const View& view, const Told& told, Breach& breach) {
  const auto& appended = std::get<RecordsAppended>(told.fact);
  const PartitionId p = appended.partition;
  const Log& log = log_at(view, p, told.teller);
  for (std::size_t i = std::max<std::size_t>(first_batch_at(log, appended.base_offset), 1);
       i < log.batches.size() && log.batches[i].base_offset < appended.base_offset + appended.count; ++i) {
    const Batch &before = log.batches[i - 1], &batch = log.batches[i];
    if (before.epoch <= batch.epoch && before.end() == batch.base_offset) [[likely]]
      continue;
    if (!appended.as_leader && is_copied_disorder(view, p, told.teller, batch)) continue;
    return broken_at(told.teller, p, breach, [&] {
      return name_of(view, told.teller) + "'s log has epoch " + std::to_string(before.epoch) + " before offset " +
             offset_text(batch.base_offset) + " and epoch " + std::to_string(batch.epoch) + " from there on";
    });
  }
  return true;
}

// --- pairs of replicas ----------------------------------------------------------------------------

// The logs of a and b differ at `parted`.
[[gnu::noinline, gnu::cold]] bool stay_apart(const View& view, PartitionId p, NodeId a, NodeId b, Offset parted,
                                             Breach& breach) {
  const Log &log_a = log_at(view, p, a), &log_b = log_at(view, p, b);
  const Offset end = std::min(log_a.end(), log_b.end());
  // Epochs grow along a log: if any later pair is equal, the search from the end meets it first.
  for (Offset at = end - 1; at >= parted; --at) {
    const Batch* in_a = batch_at(log_a, at);
    const Batch* in_b = batch_at(log_b, at);
    if (in_a == nullptr || in_b == nullptr) break;
    if (in_a->epoch != in_b->epoch) {
      at = std::max(in_a->base_offset, in_b->base_offset);
      continue;
    }
    breach.broker = b;
    breach.what = name_of(view, a) + " and " + name_of(view, b) + " both have epoch " + std::to_string(in_a->epoch) +
                  " at offset " + offset_text(at) + ", but their logs diverge at offset " + offset_text(parted);
    return false;
  }
  return true;
}

// The records of one epoch come from one leader. So two logs that have the same epoch at the same offset must be equal
// up to there, and beyond their first difference they never have the same epoch at the same offset.
bool logs_match(const View& view, PartitionId p, Breach& breach) {
  return changed_replicas(view, p, [&](NodeId a) {
    const Log& log_a = log_at(view, p, a);
    return all_replicas(view, p, [&](NodeId b) {
      if (a == b) return true;
      const Log& log_b = log_at(view, p, b);
      const Offset parted = view.logs.agree_until(p, a, log_a, b, log_b, kNoBound);
      return parted >= std::min(log_a.end(), log_b.end()) ||
             stay_apart(view, p, std::min(a, b), std::max(a, b), parted, breach);
    });
  });
}

// Every member of `isr` holds what `leader` counts as committed.
bool held_by_all(const View& view, PartitionId p, NodeId leader, const Partition& replica, const Replicas& isr,
                 Breach& breach) {
  const Log& log = log_at(view, p, leader);
  const Offset bound = std::min(replica.high_watermark, log.end());
  for (const NodeId member : isr) {
    if (member == leader) continue;
    const Offset held = view.logs.agree_until(p, leader, log, member, log_at(view, p, member), bound);
    if (held >= bound) [[likely]]
      continue;
    breach.lacking = member;
    return broken_at(member, breach, [&, leader, member, bound, held] {
      return name_of(view, leader) + " counts offsets below " + offset_text(bound) + " as committed (epoch " +
             std::to_string(replica.leader_epoch) + "), but " + name_of(view, member) +
             " of the ISR has them only below " + offset_text(held);
    });
  }
  return true;
}

// This needs no leader, so that a deletion is reported before a later gap can open.
bool isr_keeps_committed(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  for (const NodeId member : past.stored.isr) {
    const ReplicaHistory& replica = history_of(view, p, member);
    if (!replica.deleted || past.committed.end() == 0) [[likely]]
      continue;
    breach.lacking = member;
    return broken_at(member, breach, [&, member] {
      return "offsets below " + offset_text(past.committed.end()) + " are committed, but " + name_of(view, member) +
             " of the ISR has deleted its replica";
    });
  }
  return true;
}

bool isr_is_complete(const View& view, PartitionId p, Breach& breach) {
  const PartitionHistory& past = history_of(view, p);
  const bool covers_leaders = all_replicas(view, p, [&](NodeId id) {
    const Partition* leader = leader_at(view, p, id);
    if (leader == nullptr) return true;
    return held_by_all(view, p, id, *leader, past.stored.isr, breach);
  });
  return covers_leaders && isr_keeps_committed(view, p, breach);
}

bool believed_isr_is_complete(const View& view, PartitionId p, Breach& breach) {
  return all_replicas(view, p, [&](NodeId id) {
    const Partition* leader = leader_at(view, p, id);
    if (leader == nullptr || leader->leader_epoch != history_of(view, p).stored.leader_epoch) return true;
    return held_by_all(view, p, id, *leader, leader->isr, breach);
  });
}

// --- the leader and its ISR -----------------------------------------------------------------------

// The leader waits for every replica that may be elected. Otherwise it could commit records that the next leader lacks.
bool quorum_covers_isr(const View& view, PartitionId p, Breach& breach) {
  const NodeId id = current_leader(view, p);
  if (id == kNoNode) return true;
  const Partition& leader = *leader_at(view, p, id);
  // A new process may lead by a snapshot before it has read the log behind it. It takes no write and no fetch yet.
  if (!broker_at(view, id).memory.serving && leader.partition_epoch < history_of(view, p).stored_epoch) return true;
  for (const NodeId member : history_of(view, p).stored.isr) {
    if (in_maximal_isr(leader, member)) continue;
    breach.broker = id;
    breach.what =
        name_of(view, id) + " leads and does not wait for " + name_of(view, member) + ", which the stored ISR names";
    return false;
  }
  return true;
}

bool high_watermark_is_covered(const View& view, const Told& told, Breach& breach) {
  const auto& moved = std::get<HighWatermarkMoved>(told.fact);
  const PartitionId p = moved.partition;
  if (!moved.as_leader) return true;
  const Partition* leader = leader_at(view, p, told.teller);
  if (leader == nullptr) return true;
  if (leader->leader_epoch < history_of(view, p).stored.leader_epoch) return true;  // zombie-harmless has it
  for (const NodeId member : leader->isr) {
    const Offset end = log_at(view, p, member).end();
    if (member == told.teller || end >= moved.to || reported_end(view, p, told.teller, member) >= moved.to) continue;
    return broken_at(told.teller, p, breach, [&, member, end] {
      return name_of(view, told.teller) + " moves its high watermark to " + offset_text(moved.to) + " while " +
             name_of(view, member) + " of its ISR has a log up to " + offset_text(end);
    });
  }
  return true;
}

// min.insync.replicas as the leader knows it, and at most the number of replicas that the leader knows.
std::int32_t wanted_in_sync(const View& view, PartitionId p, NodeId id) {
  std::int32_t wanted = history_of(view, p).replicas[static_cast<std::size_t>(id)].min_insync_replicas;
  // In KRaft mode a broker acts on a new setting before it tells of it.
  if (const MetadataImage* image = view.config.topic_configs_change ? published_at(view, id) : nullptr) {
    wanted =
        std::min(wanted, image->topics[index(view.config.partitions[index(p)].topic)].settings.min_insync_replicas);
  }
  const Partition* leader = replica_at(view, p, id);  // it may have stepped down in the same step
  if (leader == nullptr) return wanted;
  // It may commit with fewer replicas and hear of those to be added in one step, after which it is judged.
  const Replicas& added = history_of(view, p).assignment.adding;
  const bool is_adding = !added.empty() && view.config.is_kraft();
  const std::size_t replicas = is_adding ? without(leader->replicas, added).size() : leader->replicas.size();
  return std::min(wanted, static_cast<std::int32_t>(replicas));
}

bool high_watermark_has_min_isr(const View& view, const Told& told, Breach& breach) {
  const auto& moved = std::get<HighWatermarkMoved>(told.fact);
  if (!moved.as_leader) return true;
  if (leader_at(view, moved.partition, told.teller) == nullptr) return true;
  const std::int32_t wanted = wanted_in_sync(view, moved.partition, told.teller);
  // The leader's own ISR may already be a later one, because a combined node can serve a fetch and then apply its
  // metadata in one step.
  const std::int32_t members =
      history_of(view, moved.partition).replicas[static_cast<std::size_t>(told.teller)].isr_members;
  if (members >= wanted) return true;
  return broken_at(told.teller, moved.partition, breach, [&, members, wanted] {
    return name_of(view, told.teller) + " makes offsets below " + offset_text(moved.to) + " visible with " +
           std::to_string(members) + " in sync of " + std::to_string(wanted) + " wanted";
  });
}

bool acks_all_is_earned(const View& view, const Told& told, Breach& breach) {
  const auto& answer = std::get<AcksAllAnswered>(told.fact);
  const std::int32_t wanted = wanted_in_sync(view, answer.partition, told.teller);
  const Offset end = answer.base_offset + answer.count;
  if (answer.high_watermark >= end && answer.isr >= wanted) return true;
  return broken_at(told.teller, answer.partition, breach, [&, wanted, end] {
    return name_of(view, told.teller) + " acknowledges offsets below " + offset_text(end) + " with high watermark " +
           offset_text(answer.high_watermark) + " and " + std::to_string(answer.isr) + " in sync of " +
           std::to_string(wanted) + " wanted";
  });
}

// What the leader knows of a replica that it proposes may be old. What counts is the log that the replica had at
// its last fetch.
bool isr_entry_is_earned(const View& view, const Told& told, Breach& breach) {
  const auto& proposed = std::get<IsrExpandProposed>(told.fact);
  const Partition* leader = leader_at(view, proposed.partition, told.teller);
  if (leader == nullptr) return true;
  // A deposed leader may know old logs of its followers. That is harmless: its proposal is refused.
  if (leader->leader_epoch < history_of(view, proposed.partition).stored.leader_epoch) return true;
  // The high watermark as it was then. A proposal that is refused at once lets it move on within the same event.
  const Offset then =
      history_of(view, proposed.partition).replicas[static_cast<std::size_t>(told.teller)].reign_high_watermark;
  const Offset needed = std::max(then == kUnknownOffset ? leader->high_watermark : then, leader->epoch_start);
  for (const NodeId member : proposed.to) {
    if (proposed.isr.contains(member)) continue;
    const Offset end = reported_end(view, proposed.partition, told.teller, member);
    if (end >= needed) continue;
    breach = {told.teller, true, proposed.partition, {}};
    breach.what = name_of(view, told.teller) + " wants " + name_of(view, member) + " in the ISR with a log up to " +
                  offset_text(end) + "; it needs " + offset_text(needed);
    return false;
  }
  return true;
}

// --- preconditions --------------------------------------------------------------------------------

bool follows_another_reign(const View&, const Told& told) {
  return std::get<BecameLeader>(told.fact).previous_epoch != kNoEpoch;
}
bool is_small_isr(const View& view, const Told& told) {
  const auto& changed = std::get<PartitionStateChanged>(told.fact);
  const auto members = static_cast<std::int32_t>(changed.state.isr.size());
  return members < history_of(view, changed.partition).min_insync_replicas;
}
bool is_isr_change(const View& view, const Told& told) {
  const auto& changed = std::get<PartitionStateChanged>(told.fact);
  const PartitionHistory& past = history_of(view, changed.partition);
  return past.created && !(changed.state.isr == past.stored.isr);
}

const std::array kReplicationRows{
    Invariant{
        .name = "offset-order",
        .statement = "On every replica, log start <= high watermark <= log end.",
        .precondition = "a high watermark moves",
        .facts = facts_of<HighWatermarkMoved, Truncated, LogLost, BecameLeader, BecameFollower>() |
                 FactSet{1} << kFollowerHighWatermark,
        .exposed_by = facts_of<HighWatermarkMoved>() | FactSet{1} << kFollowerHighWatermark,
        .holds = offsets_in_order,
        .broken_by = "follower-trusts-high-watermark",
    },
    Invariant{
        .name = "high-watermark-never-falls",
        .statement = "While a broker leads without a break, its high watermark never decreases.",
        .precondition = "a leader's high watermark moves",
        .facts = facts_of<HighWatermarkMoved, BecameLeader>(),
        .exposed_by = facts_of<HighWatermarkMoved>(),
        .holds = high_watermark_never_falls,
        .broken_by = "high-watermark-falls",
    },
    Invariant{
        .name = "epoch-order",
        .statement = "Along a log, offsets have no gaps and leader epochs never decrease.",
        .precondition = "a broker leads again in a later epoch",
        .facts = facts_of<RecordsAppended>(),
        .exposed_by = facts_of<BecameLeader>(),
        .occurs = follows_another_reign,
        .allows = epochs_in_order,
        .broken_by = "stamps-older-epoch",
        .relies_on = {Property::log_agreement},
    },
    Invariant{
        .name = "log-matching",
        .statement = "If two logs have the same leader epoch at the same offset, they are equal up to there.",
        .precondition = "another leader is elected",
        .facts = facts_of<RecordsAppended>(),
        .exposed_by = facts_of<PartitionStateChanged>(),
        .occurs = is_election,
        .holds = logs_match,
        .broken_by = "truncates-by-epoch-end-only",
        .relies_on = {Property::log_agreement},
    },
    Invariant{
        .name = "replication-quorum",
        .statement = "The current leader waits for every member of the stored ISR before it commits.",
        .precondition = "an ISR changes",
        .facts = facts_of<PartitionStateChanged, BecameLeader, IsrCommitted, IsrChangeRefused, IsrExpandProposed,
                          IsrShrinkProposed>(),
        .exposed_by = facts_of<PartitionStateChanged>(),
        .occurs = is_isr_change,
        .holds = quorum_covers_isr,
        .broken_by = "lost-isr-change-taken-back",
        .relies_on = {Property::leaders_isr},
    },
    Invariant{
        .name = "isr-complete",
        .statement = "Every member of the stored ISR holds every record below any acting leader's high watermark, and "
                     "deletes no committed record.",
        .precondition = "an ISR changes",
        .facts = facts_of<PartitionStateChanged, HighWatermarkMoved, BecameLeader, BecameFollower, Truncated, LogLost,
                          ReplicaDeleted>(),
        .exposed_by = facts_of<PartitionStateChanged>(),
        .occurs = is_isr_change,
        .holds = isr_is_complete,
        .broken_by = "joins-isr-at-once",
        .relies_on = {Property::committed_log, Property::replica_log, Property::isr_members},
    },
    Invariant{
        .name = "believed-isr-complete",
        .statement = "Every replica that the leader of the stored epoch believes to be in the ISR holds every record "
                     "below that leader's high watermark.",
        .precondition = "a leader proposes an ISR or becomes one",
        .facts = facts_of<PartitionStateChanged, HighWatermarkMoved, BecameLeader, BecameFollower, IsrCommitted,
                          Truncated, LogLost, ReplicaDeleted>(),
        .exposed_by = facts_of<IsrCommitted, BecameLeader>(),
        .holds = believed_isr_is_complete,
        .broken_by = "commits-alone",
        .relies_on = {Property::committed_log, Property::replica_log, Property::isr_members},
    },
    Invariant{
        .name = "high-watermark-covered",
        .statement = "When a leader's high watermark moves, every member of its ISR has fetched up to it.",
        .precondition = "a leader's high watermark moves",
        .facts = facts_of<HighWatermarkMoved>(),
        .exposed_by = facts_of<HighWatermarkMoved>(),
        .allows = high_watermark_is_covered,
        .broken_by = "commits-alone",
        .relies_on = {Property::log_agreement, Property::follower_offsets},
    },
    Invariant{
        .name = "high-watermark-min-isr",
        .statement = "No record becomes visible while the ISR is smaller than min.insync.replicas.",
        .precondition = "an ISR falls below min.insync.replicas",
        .facts = facts_of<HighWatermarkMoved>(),
        .exposed_by = facts_of<PartitionStateChanged>(),
        .occurs = is_small_isr,
        .allows = high_watermark_has_min_isr,
        .broken_by = "high-watermark-ignores-min-isr",
    },
    Invariant{
        .name = "acks-all-earned",
        .statement =
            "A write with acks=all is acknowledged only below the high watermark and with min.insync.replicas.",
        .precondition = "a write with acks=all is acknowledged",
        .facts = facts_of<AcksAllAnswered>(),
        .exposed_by = facts_of<AcksAllAnswered>(),
        .allows = acks_all_is_earned,
        .broken_by = "acknowledges-at-append",
    },
    Invariant{
        .name = "isr-entry",
        .statement =
            "A replica is proposed for the ISR only with a log that reaches the high watermark and the start of "
            "the leader's epoch.",
        .precondition = "a leader proposes a replica",
        .facts = facts_of<IsrExpandProposed>(),
        .exposed_by = facts_of<IsrExpandProposed>(),
        .allows = isr_entry_is_earned,
        .broken_by = "joins-isr-at-once",
        .relies_on = {Property::isr_admission},
    },
};

}  // namespace

std::span<const Invariant> replication_rows() { return kReplicationRows; }

}  // namespace model
