// What consumers are given: committed records, each once and in order, from a leader or from a follower.
#include <algorithm>
#include <array>

#include "model/invariants/liveness.h"
#include "model/invariants/predicates/rows.h"

namespace model {
namespace {

std::string by_whom(const View& view, const RecordsConsumed& consumed) {
  return " from " + name_of(view, consumed.broker);
}

// A deposed leader that has not heard of its successor still counts what the whole ISR has, and gives it to consumers.
// If the stored leader has these records too, they are as good as committed (see zombie-harmless).
bool is_held_by_successor(const View& view, const PartitionHistory& past, PartitionId p, const Batch& given) {
  if (given.epoch >= past.stored.leader_epoch) return false;
  if (past.stored.leader == kNoNode) return true;
  const Log& log = log_at(view, p, past.stored.leader);
  return log.end() >= given.end() && first_difference({log.batches.begin(), log.batches.size()}, given) >= given.end();
}

bool reads_are_committed(const View& view, const Told& told, Breach& breach) {
  const auto& consumed = std::get<RecordsConsumed>(told.fact);
  const PartitionHistory& past = history_of(view, consumed.partition);
  const Batch given = batch_of(consumed);
  breach = {consumed.broker, true, consumed.partition, {}};
  if (given.epoch < past.stored.leader_epoch) breach.lacking = past.stored.leader;
  if (given.end() > past.committed.end() && !is_held_by_successor(view, past, consumed.partition, given)) {
    breach.what = name_of(view, told.teller) + " is given offset " + offset_text(given.end() - 1) +
                  by_whom(view, consumed) + "; only offsets below " + offset_text(past.committed.end()) +
                  " are committed";
    return false;
  }
  const Offset other = first_difference({past.committed.batches.begin(), past.committed.batches.size()}, given);
  if (other >= given.end()) return true;
  breach.what = name_of(view, told.teller) + " is given a different record at offset " + offset_text(other) +
                by_whom(view, consumed) + " than the one that is committed there";
  return false;
}

bool reads_repeat(const View& view, const Told& told, Breach& breach) {
  const auto& consumed = std::get<RecordsConsumed>(told.fact);
  const PartitionId p = consumed.partition;
  const Batch given = batch_of(consumed);
  const Offset other = first_difference(view.history.readers.shown[index(p)], given);
  if (other >= given.end()) return true;
  breach = {consumed.broker, true, consumed.partition, {}};
  const PartitionState& stored = history_of(view, p).stored;
  if (given.epoch < stored.leader_epoch) breach.lacking = stored.leader;
  breach.what = name_of(view, told.teller) + " is given a different record at offset " + offset_text(other) +
                by_whom(view, consumed) + " than was given there before";
  return false;
}

bool nothing_is_left_out(const View& view, const Told& told, Breach& breach) {
  const auto& consumed = std::get<RecordsConsumed>(told.fact);
  const Offset next = progress_of(view.history.readers, view.config, told.teller, consumed.partition).next;
  // The wire does not show why a real consumer moves its position.
  if (consumed.base_offset == next || view.config.is_real(told.teller)) return true;
  breach = {consumed.broker, true, consumed.partition, {}};
  breach.what = name_of(view, told.teller) + " is given offset " + offset_text(consumed.base_offset) +
                by_whom(view, consumed) + " and not " + offset_text(next) + ", which comes next";
  return false;
}

bool reads_into_new_epoch(const View& view, const Told& told) {
  const auto& consumed = std::get<RecordsConsumed>(told.fact);
  const LeaderEpoch last = progress_of(view.history.readers, view.config, told.teller, consumed.partition).last_epoch;
  return last != kNoEpoch && last < consumed.epoch &&
         std::ranges::contains(view.history.readers.validating, told.teller);
}

// Kafka keeps this promise even after an election that was allowed to lose records.
bool truncation_is_noticed(const View& view, const Told& told, Breach& breach) {
  if (!reads_into_new_epoch(view, told)) return true;
  const auto& consumed = std::get<RecordsConsumed>(told.fact);
  const Log& log = log_at(view, consumed.partition, consumed.broker);
  // The broker's log may have changed while the answer was on its way.
  if (log.end() <= consumed.base_offset ||
      log.batches[first_batch_at(log, consumed.base_offset)].epoch != consumed.epoch)
    return true;
  const LeaderEpoch held = log.batches[first_batch_at(log, consumed.base_offset - 1)].epoch;
  const LeaderEpoch read = progress_of(view.history.readers, view.config, told.teller, consumed.partition).last_epoch;
  if (held <= read) return true;
  breach = {consumed.broker, true, consumed.partition, {}};
  breach.what = name_of(view, told.teller) + " reads on at offset " + offset_text(consumed.base_offset) +
                ", although a record of epoch " + std::to_string(held) + " has replaced its last record, of epoch " +
                std::to_string(read);
  return false;
}

bool position_is_kept(const View& view, const Told& told, Breach& breach) {
  const auto* reset = std::get_if<PositionReset>(&told.fact);
  const auto* failed = std::get_if<ConsumerFailed>(&told.fact);
  const ResetReason reason = reset != nullptr ? reset->reason : failed->reason;
  const PartitionId p = *partition_of(told.fact);
  const Offset position = reset != nullptr ? reset->from : failed->position;
  // The application may seek to an offset that does not exist. The consumer has had no position then.
  const bool is_sought = reason == ResetReason::out_of_range && position == view.config.consumer(told.teller).seek &&
                         !progress_of(view.history.readers, view.config, told.teller, p).has_moved;
  if (reason == ResetReason::no_position || reason == ResetReason::committed || is_sought) return true;
  // A commit can outlive both its records and the gap that took them.
  if (progress_of(view.history.readers, view.config, told.teller, p).is_from_commit &&
      position > history_of(view, p).lowest_cut)
    return true;
  breach = {kNoNode, true, p, {}};
  breach.what = name_of(view, told.teller) + " loses its position " + offset_text(position) +
                ", although no election or failure was allowed to lose records";
  return false;
}

bool latest_offset_is_kept(const View& view, const Told& told, Breach& breach) {
  const auto& answered = std::get<LatestOffsetAnswered>(told.fact);
  // A deposed leader that has not heard of its successor answers with what it knows.
  if (current_leader(view, answered.partition) != told.teller) return true;
  const Offset shown = view.history.readers.shown_end[index(answered.partition)];
  if (answered.offset >= shown) return true;
  breach = {told.teller, true, answered.partition, {}};
  breach.what = name_of(view, told.teller) + " tells " + name_of(view, answered.consumer) + " that its log ends at " +
                offset_text(answered.offset) + "; offsets below " + offset_text(shown) + " have been seen";
  return false;
}

// --- preconditions --------------------------------------------------------------------------------

bool serves_follower(const View& view, const Told& told) {
  const auto& consumed = std::get<RecordsConsumed>(told.fact);
  return leader_at(view, consumed.partition, consumed.broker) == nullptr && !view.config.is_real(told.teller);
}
bool is_given_again(const View& view, const Told& told) {
  const auto& consumed = std::get<RecordsConsumed>(told.fact);
  return consumed.base_offset < view.history.readers.shown_end[index(consumed.partition)];
}
bool loses_position(const View&, const Told& told) {
  const auto* fetches = std::get_if<FetchesFrom>(&told.fact);
  return fetches != nullptr && fetches->offset > 0;
}
bool epoch_is_young(const View& view, const Told& told) {
  const auto& answered = std::get<LatestOffsetAnswered>(told.fact);
  return history_of(view, answered.partition).stored.leader_epoch > 0;
}

bool consumers_make_progress(const View& view, PartitionId p, Breach& breach) {
  for (std::size_t i = 0; i < view.config.consumers.size(); ++i) {
    const ConsumerConfig& consumer = view.config.consumers[i];
    const NodeId id = node_id(view.config.first_consumer() + i);
    const Duration stands = standstill_of(view, i, p);
    if (stands <= read_time(view.config, consumer)) continue;
    // A member of a group also needs its coordinator, which is no matter of this partition.
    const ConsumerMemory& memory = std::get<Consumer>(view.nodes[static_cast<std::size_t>(id)]).memory;
    if (consumer.has_group_id() ? is_held_by_group(consumer, memory) : consumer.group_offsets.has_value()) continue;
    const NodeId leader = current_leader(view, p);
    breach.broker = id;
    breach.what = name_of(view, id) + " has read nothing for " + std::to_string(stands.us / 1'000'000) +
                  " s, although " + name_of(view, leader) + " has committed up to offset " +
                  offset_text(leader_at(view, p, leader)->high_watermark);
    return false;
  }
  return true;
}

bool has_something_to_read(const View& view) {
  if (!copies_at_once(view)) return false;
  for (std::size_t p = 0; p < view.config.partitions.size(); ++p) {
    const auto reads_it = [&](const ConsumerConfig& one) {
      const bool is_real = view.config.has_application() && &one == &view.config.consumers.back();
      return one.topic == view.config.partitions[p].topic && !is_real;
    };
    if (view.history.partitions[p].committed.end() > 0 && has_any(view.config.consumers, reads_it)) return true;
  }
  return false;
}

const std::array kConsumersRows{
    Invariant{
        .name = "committed-reads",
        .statement = "A consumer is given committed records only, by a leader and by a follower.",
        .precondition = "a consumer is given records",
        .facts = facts_of<RecordsConsumed>(),
        .exposed_by = facts_of<RecordsConsumed>(),
        .allows = reads_are_committed,
        .broken_by = "consumers-see-uncommitted",
        .relies_on = {Property::committed_log, Property::replica_log},
    },
    Invariant{
        .name = "repeatable-reads",
        .statement = "All consumers that read an offset are given the same record.",
        .precondition = "an offset is read that has been read before",
        .facts = facts_of<RecordsConsumed>(),
        .exposed_by = facts_of<RecordsConsumed>(),
        .occurs = is_given_again,
        .allows = reads_repeat,
        .broken_by = "consumers-see-uncommitted",
        .relies_on = {Property::committed_log, Property::replica_log},
    },
    Invariant{
        .name = "reads-without-gaps",
        .statement = "Until its position is reset, a consumer is given every offset once and in order.",
        .precondition = "a follower serves a consumer",
        .facts = facts_of<RecordsConsumed>(),
        .exposed_by = facts_of<RecordsConsumed>(),
        .occurs = serves_follower,
        .allows = nothing_is_left_out,
        .broken_by = "late-fetches-accepted",
    },
    Invariant{
        .name = "positions-kept",
        .statement = "A consumer never loses its position.",
        .precondition = "a consumer with a position turns to another broker",
        .facts = facts_of<PositionReset, ConsumerFailed>(),
        .exposed_by = facts_of<FetchesFrom>(),
        .occurs = loses_position,
        .allows = position_is_kept,
        .broken_by = "consumers-see-uncommitted",
        .relies_on = {Property::committed_log, Property::consumer_position},
    },
    Invariant{
        .name = "truncation-noticed",
        .statement =
            "Since Kafka 2.3, a consumer whose last record was replaced in a later epoch does not read on unaware.",
        .precondition = "a consumer reads the first record of a new leader epoch",
        .facts = facts_of<RecordsConsumed>(),
        .exposed_by = facts_of<RecordsConsumed>(),
        .occurs = reads_into_new_epoch,
        .allows = truncation_is_noticed,
        .broken_by = "consumer-trusts-same-leader",
        .relies_on = {Property::log_agreement},
    },
    Invariant{
        .name = "latest-offset-kept",
        .statement = "The latest offset that a leader reports never decreases.",
        .precondition = "a later leader is asked for its latest offset",
        .facts = facts_of<LatestOffsetAnswered>(),
        .exposed_by = facts_of<LatestOffsetAnswered>(),
        .occurs = epoch_is_young,
        .allows = latest_offset_is_kept,
        .broken_by = "latest-offset-of-new-leader",
        .relies_on = {Property::committed_log},
    },
    Invariant{
        .name = "reads-progress",
        .statement = "A consumer that is behind the leader's high watermark reads more within seconds.",
        .precondition = "a consumer's topic has committed records, and the faults have been over for long enough",
        .kind = InvariantKind::liveness,
        .holds = consumers_make_progress,
        .settles = read_time_after_faults,
        .settles_without_fault = longest_read_time,
        .was_tested = has_something_to_read,
        .waits_for_clients = true,
        .broken_by = "high-watermark-one-short",
        .relies_on = {Property::controller, Property::node_view, Property::isr_changes, Property::read_path},
    },
};

}  // namespace

std::span<const Invariant> consumer_rows() { return kConsumersRows; }

}  // namespace model
