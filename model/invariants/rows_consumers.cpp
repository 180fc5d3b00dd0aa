// What consumers are given: committed records, each once and in order, from a leader or from a follower.
#include <algorithm>
#include <array>

#include "model/invariants/liveness.h"
#include "model/invariants/rows.h"

namespace model {
namespace {

// After an election that may lose records, offsets get new records. Until its leader acts, it is open which offsets do.
// After that the election excuses a reader only until the reader has heard of that leader (KIP-320): then its position
// is validated, and a broker that has not heard of the leader refuses it (unknown_leader_epoch).
bool is_being_lost(const PartitionHistory& past) { return past.loss != LossReason::none; }

// Null: it has no metadata yet.
const ConsumerPartition* reader_at(const View& view, NodeId consumer, PartitionId p) {
  const auto& partitions = std::get<Consumer>(view.nodes[static_cast<std::size_t>(consumer)]).memory.partitions;
  const auto number = static_cast<std::size_t>(view.config.partitions[index(p)].number);
  return number < partitions.size() ? &partitions[number] : nullptr;
}

// Given by a leader that such an election has deposed, or by a replica that still follows it, to a reader that has not
// heard of the election either, or had not when it asked: of an answer it checks only the offset
// (FetchCollector.initialize). Or by any deposed leader, while its successor lacks what its machine lost.
bool is_from_before_loss(const View& view, NodeId consumer, const RecordsConsumed& consumed) {
  const PartitionId p = consumed.partition;
  const Batch given = batch_of(consumed);
  const PartitionHistory& past = history_of(view, p);
  const PartitionState& stored = past.stored;
  if (given.epoch < stored.leader_epoch && stored.leader != kNoNode && misses_what_it_lost(view, p, stored.leader))
    return true;
  if (given.epoch >= past.loss_epoch) return false;
  const ConsumerPartition* reader = reader_at(view, consumer, p);
  if (reader == nullptr || reader->position_leader_epoch < past.loss_epoch) return true;
  return consumed.broker != reader->leader && consumed.broker != reader->preferred;
}

// The epoch of the committed record at `offset`; kNoEpoch: there is none.
LeaderEpoch committed_epoch_at(const PartitionHistory& past, Offset offset) {
  if (offset < past.committed.start || offset >= past.committed.end()) return kNoEpoch;
  return past.committed.batches[first_batch_at(past.committed, offset)].epoch;
}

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
  if (is_being_lost(past) || epochs_are_reused(view, consumed.partition)) return true;
  const Batch given = batch_of(consumed);
  if (is_from_before_loss(view, told.teller, consumed)) return true;
  breach = {consumed.broker, true, consumed.partition, {}};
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

// The first offset of `given` at which others were given another record that has not been lost since.
Offset first_not_repeated(const View& view, PartitionId p, const Batch& given) {
  const std::vector<Batch>& shown = view.history.readers.shown[index(p)];
  const PartitionHistory& past = history_of(view, p);
  const Offset first = first_difference(shown, given);
  if (first >= given.end() || past.loss_epoch == kNoEpoch) return first;
  for (const Batch& batch : shown) {
    const Offset other = first_difference({&batch, 1}, given);
    if (other >= given.end() || committed_epoch_at(past, other) != batch.epoch) continue;
    // The epoch does not tell: a leader that has lost its power may lead on in it.
    const Batch& committed = past.committed.batches[first_batch_at(past.committed, other)];
    if (first_difference({&committed, 1}, batch) > other) return other;
  }
  return given.end();
}

bool reads_repeat(const View& view, const Told& told, Breach& breach) {
  const auto& consumed = std::get<RecordsConsumed>(told.fact);
  const PartitionId p = consumed.partition;
  if (is_being_lost(history_of(view, p)) || epochs_are_reused(view, p)) return true;
  const Batch given = batch_of(consumed);
  if (is_from_before_loss(view, told.teller, consumed)) return true;
  const Offset other = first_not_repeated(view, p, given);
  if (other >= given.end()) return true;
  breach = {consumed.broker, true, consumed.partition, {}};
  breach.what = name_of(view, told.teller) + " is given a different record at offset " + offset_text(other) +
                by_whom(view, consumed) + " than was given there before";
  return false;
}

bool nothing_is_left_out(const View& view, const Told& told, Breach& breach) {
  const auto& consumed = std::get<RecordsConsumed>(told.fact);
  const Offset next = progress_of(view.history.readers, view.config, told.teller, consumed.partition).next;
  if (consumed.base_offset == next) return true;
  breach = {consumed.broker, true, consumed.partition, {}};
  breach.what = name_of(view, told.teller) + " is given offset " + offset_text(consumed.base_offset) +
                by_whom(view, consumed) + " and not " + offset_text(next) + ", which comes next";
  return false;
}

// The record before the reader's position is no longer the committed one. A leader that validates a position answers
// with the last epoch of its log that the reader may have read. For a reader that has read the committed record, that
// is the epoch of this record.
bool has_lost_its_place(const View& view, const Told& told, PartitionId p) {
  const PartitionHistory& past = history_of(view, p);
  if (past.loss_epoch == kNoEpoch) return false;
  const auto* reset = std::get_if<PositionReset>(&told.fact);
  const Offset position = reset != nullptr ? reset->from : std::get<ConsumerFailed>(told.fact).position;
  if (position > past.committed.end()) return true;
  const LeaderEpoch committed = committed_epoch_at(past, position - 1);
  // A position that was looked up has no epoch. The log was cut below it, and has grown again since.
  // That is in a later epoch than the first, unless its leader lost records and led on.
  const bool has_led_on = past.loss_epoch == 0 && past.loss_reason == LossReason::power_loss;
  const bool is_beyond = reset != nullptr && reset->reason == ResetReason::out_of_range;
  // Or a later leader has brought the old records back, before the reader could look its new position up.
  if (is_beyond && (committed > 0 || has_led_on || past.stored.leader_epoch > past.loss_epoch)) return true;
  const ConsumerPartition* reader = reader_at(view, told.teller, p);
  if (reader == nullptr) return !is_beyond;
  if (!is_beyond && reader->position_epoch < committed) return true;
  // It has asked a later leader that lacked the record. Another unclean election has brought the record back since.
  return std::max(reader->position_epoch, committed) < reader->position_leader_epoch &&
         reader->position_leader_epoch < past.loss_epoch;
}

bool reads_from_revived_leader(const View& view, NodeId consumer, PartitionId p) {
  const ConsumerPartition* reader = reader_at(view, consumer, p);
  return reader != nullptr && reader->leader != kNoNode && leads_revived(view, p, reader->leader);
}

bool position_is_kept(const View& view, const Told& told, Breach& breach) {
  const auto* reset = std::get_if<PositionReset>(&told.fact);
  const auto* failed = std::get_if<ConsumerFailed>(&told.fact);
  const ResetReason reason = reset != nullptr ? reset->reason : failed->reason;
  const PartitionId p = *partition_of(told.fact);
  const PartitionHistory& past = history_of(view, p);
  if (reason == ResetReason::no_position || is_being_lost(past) || has_lost_its_place(view, told, p)) return true;
  if (reads_from_revived_leader(view, told.teller, p)) return true;
  breach = {kNoNode, true, p, {}};
  breach.what = name_of(view, told.teller) + " loses its position " +
                offset_text(reset != nullptr ? reset->from : failed->position) +
                ", although no committed record was lost";
  return false;
}

bool latest_offset_is_kept(const View& view, const Told& told, Breach& breach) {
  const auto& answered = std::get<LatestOffsetAnswered>(told.fact);
  const PartitionHistory& past = history_of(view, answered.partition);
  // A deposed leader that has not heard of its successor answers with what it knows.
  if (is_being_lost(past) || current_leader(view, answered.partition) != told.teller) return true;
  Offset shown = view.history.readers.shown_end[index(answered.partition)];
  if (past.loss_epoch != kNoEpoch)
    shown = std::min(shown, past.committed.end());  // lost records are gone for consumers too
  if (answered.offset >= shown) return true;
  breach = {told.teller, true, answered.partition, {}};
  breach.what = name_of(view, told.teller) + " tells " + name_of(view, answered.consumer) + " that its log ends at " +
                offset_text(answered.offset) + "; offsets below " + offset_text(shown) + " have been seen";
  return false;
}

// --- preconditions --------------------------------------------------------------------------------

bool serves_follower(const View& view, const Told& told) {
  const auto& consumed = std::get<RecordsConsumed>(told.fact);
  return leader_at(view, consumed.partition, consumed.broker) == nullptr;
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

// A fetch waits for fetch.max.wait.ms, and a follower that serves it learns the high watermark one fetch late. After an
// election the consumer asks for metadata and validates its position, each after a back-off. The rest is for networks
// and disks that are slow but work.
Duration read_time(const ClusterConfig& config, const ConsumerConfig& consumer) {
  return consumer.group_join + consumer.fetch_max_wait * 2 + consumer.retry_backoff_max * 2 +
         longest(config, &BrokerSettings::replica_fetch_wait_max) + seconds(3);
}
Duration longest_read_time(const ClusterConfig& config) {
  Duration most;
  for (const ConsumerConfig& consumer : config.consumers) most = std::max(most, read_time(config, consumer));
  return most;
}
// A fetch that a fault has left without an answer ends after the consumer's request.timeout.ms.
Duration read_time_after_faults(const ClusterConfig& config) {
  Duration most;
  for (const ConsumerConfig& consumer : config.consumers) most = std::max(most, consumer.request_timeout);
  return std::max(isr_time(config), most) + longest_read_time(config);
}

bool consumers_make_progress(const View& view, PartitionId p, Breach& breach) {
  for (std::size_t i = 0; i < view.config.consumers.size(); ++i) {
    const ConsumerConfig& consumer = view.config.consumers[i];
    const NodeId id = node_id(view.config.first_consumer() + i);
    const Duration stands = standstill_of(view, i, p);
    // A member of a group also needs its coordinator, which is no matter of this partition.
    if (stands <= read_time(view.config, consumer) || consumer.group_offsets) continue;
    if (is_kept_back(view, p) || knows_only_the_dead(view, id)) continue;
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
    const auto reads_it = [&](const ConsumerConfig& one) { return one.topic == view.config.partitions[p].topic; };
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
        .statement = "A consumer loses its position only where records were lost.",
        .precondition = "a consumer with a position turns to another broker",
        .facts = facts_of<PositionReset, ConsumerFailed>(),
        .exposed_by = facts_of<FetchesFrom>(),
        .occurs = loses_position,
        .allows = position_is_kept,
        .broken_by = "consumers-see-uncommitted",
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
        .broken_by = "high-watermark-one-short",
    },
};

}  // namespace

std::span<const Invariant> consumer_rows() { return kConsumersRows; }

}  // namespace model
