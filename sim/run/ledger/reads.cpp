// The consumers' side of the Ledger.
#include <algorithm>

#include "model/data/sizes.h"
#include "sim/run/ledger/ledger.h"

namespace sim {
namespace {

bool has_epoch_at(const CommittedRecords& committed, model::Offset offset, model::LeaderEpoch epoch) {
  return offset < committed.end && committed.batches[committed.first_at(offset)].epoch == epoch;
}

}  // namespace

Ledger::Reading* Ledger::reading_of(Reader& reader, model::PartitionId partition) {
  const bool reads = !reader.readings.empty() && config_.partitions[index(partition)].topic == reader.terms.topic;
  return reads ? &reader.readings[number_of(partition)] : nullptr;
}

void Ledger::begin_reads(Time at, Reader& member, const model::ReadsBegin& terms) {
  Reader& reader = account(member.id);
  const bool is_first = reader.readings.empty();
  end_hold(at, member);
  if (terms.offsets && !terms.seeks) member.held_since = at;
  if (is_first) reader.since = at + terms.joining;
  if (is_first) reader.started = at;
  if (is_first) reader.terms = terms;
  member.terms = terms;
  reader.readings.resize(config_.topics[index(terms.topic)].assignment.size());
  for (std::int32_t number = 0; number < std::ssize(reader.readings); ++number) {
    const model::PartitionId partition = config_.partition_of(terms.topic, number);
    Reading& reading = reader.readings[number_of(partition)];
    if (is_first) reading.withheld = history_.withheld(reader.id, partition);
    if (is_first) reading.position = terms.first.value_or(model::kUnknownOffset);
    for (std::size_t i = 0; is_first && i < writers_.size(); ++i) {
      if (const std::int32_t committed = history_.committed_index(partition, i); committed > 0)
        reading.next_index[config_.producer_id(i)] = committed;
    }
    if (terms.seeks) note_reset(at, reader, {partition, model::kUnknownOffset, terms.first.value_or(0)});
    update_lag(at, reader, partition);
  }
}

void Ledger::update_lag(Time at, Reader& reader, model::PartitionId partition) {
  Reading& reading = reader.readings[number_of(partition)];
  const bool has_position = reading.position != model::kUnknownOffset;
  const std::int64_t lag =
      has_position ? std::max<std::int64_t>(history_.committed(partition).end - reading.position, 0) : 0;
  const std::int64_t growth = lag - std::exchange(reading.lag, lag);
  if (reading.count > 0) reader.figures.most_behind = std::max(reader.figures.most_behind, lag);
  reader.lag += growth;
  lag_ += growth;
  sample_.peak_lag = std::max(sample_.peak_lag, lag_);
  if (lag > 0 || !has_position) {
    reading.backlog_since = reading.backlog_since.value_or(at);
  } else if (const Time since = std::exchange(reading.backlog_since, std::nullopt).value_or(at);
             evidence_ != nullptr && at - since >= kNoticed) {
    evidence_->routes[{reader.id, partition}].backlogs[at] = since;
  }
}

void Ledger::note_commit(Time at, model::PartitionId partition) {
  if (fetchings_.contains(partition)) update_fetch_lag(at, partition);
  for (Reader& one : readers_) {
    if (reading_of(one, partition) != nullptr) update_lag(at, one, partition);
  }
}

// The records that take the offsets of removed records are new to every consumer.
void Ledger::note_cuts(Time at) {
  for (; cuts_seen_ < history_.removal_count(); ++cuts_seen_) {
    const auto [partition, end, batches] = history_.removal(cuts_seen_);
    for (const model::Batch& batch : batches) partitions_[index(partition)].removed.add(records_of(batch, end));
    if (const auto real = fetchings_.find(partition); real != fetchings_.end()) {
      real->second.position = std::min(real->second.position, end);
      for (auto& group : real->second.groups) {
        group.second.first = std::min(group.second.first, end);
        group.second.peak = std::min(group.second.peak, end);
      }
    }
    for (Reader& one : readers_) {
      Reading* reading = reading_of(one, partition);
      if (reading == nullptr) continue;
      for (const model::Batch& batch : batches) {
        if (reading->first != model::kUnknownOffset)
          reading->removed.add(records_of(batch, std::max(end, reading->first)));
      }
      for (model::Offset* offset : {&reading->first, &reading->position, &reading->passed})
        *offset = std::min(*offset, end);
      reading->read_offsets.remove(end, INT64_MAX);
      reading->skipped_offsets.remove(end, INT64_MAX);
      update_lag(at, one, partition);
    }
  }
}

void Ledger::note_misread(EpisodeKind kind, Time at, Reader& reader, model::PartitionId partition,
                          std::int64_t records) {
  const Reading& reading = reader.readings[number_of(partition)];
  (kind == EpisodeKind::records_skipped ? reader.figures.skipped : reader.figures.read_again) += records;
  if (evidence_ != nullptr && records > 0)
    evidence_->add({kind, reader.id, partition, reading.left_off, at, true, records}).follows_truncation |=
        reading.was_truncated;
}

// The consumer continues at `to`, and so skips the committed records before that offset which it has not read.
void Ledger::pass(Time at, Reader& reader, model::PartitionId partition, model::Offset to) {
  Reading& reading = reader.readings[number_of(partition)];
  if (reading.first == model::kUnknownOffset) reading.first = reading.passed = to;
  if (to < reading.first) reading.skipped_offsets.add(to, std::exchange(reading.first, to));
  if (to <= reading.passed) return;
  const CommittedRecords committed = history_.committed(partition);
  std::int64_t skipped = to - reading.passed;
  for (std::size_t i = committed.first_at(reading.passed);
       i < committed.batches.size() && committed.batches[i].base_offset < to; ++i) {
    const RecordRange records = records_of(committed.batches[i], reading.passed, to);
    skipped -= reading.may_pass(records) ? records.end - records.first : reading.read.count(records);
  }
  note_misread(EpisodeKind::records_skipped, at, reader, partition, skipped);
  reading.skipped_offsets.add(std::exchange(reading.passed, to), to);
}

model::Duration Ledger::gathering_of(const Reader& group, model::PartitionId partition, model::NodeId producer,
                                     Time due) {
  const model::NodeId owner = group.readings[number_of(partition)].owner;
  const model::ReadsBegin& terms = owner == model::kNoNode ? group.terms : reader(owner).terms;
  if (terms.gathering.us == 0) return {};
  model::Duration asked = terms.gathering;
  // The reader has asked to wait only until fetch.min.bytes are there.
  if (producer != model::kNoNode && !writer(producer).streams.empty()) {
    const std::vector<Entry>& entries = writer(producer).streams[number_of(partition)].entries;
    const auto first = std::ranges::lower_bound(entries, due, {}, &Entry::due);
    const std::int64_t records =
        terms.min_bytes / std::max<std::int64_t>(model::record_bytes(config_, partition, producer), 1);
    const auto enough = std::partition_point(
        first, entries.end(), [&](const Entry& one) { return one.first + one.count <= first->first + records; });
    if (enough != entries.end()) asked = std::min(asked, enough->due - due);
  }
  // A partition that gets its first position just after a fetch has left waits for that fetch too.
  return asked + std::clamp(group.since + asked - due, model::Duration{}, asked);
}

void Ledger::note_latencies(Time at, Reader& reader, model::PartitionId partition, const RecordRange& records,
                            const RecordSet& known) {
  for (const Entry& entry : entries_of(partition, records)) {
    const RecordRange part{records.producer, std::max<std::int64_t>(entry.first, records.first),
                           std::min<std::int64_t>(entry.first + entry.count, records.end)};
    const std::int64_t fresh = part.end - part.first - known.count(part);
    if (fresh == 0) continue;
    reader.latencies.push_back({at - entry.due, static_cast<std::int32_t>(fresh)});
    sample_.read_latency_us = std::max(sample_.read_latency_us, (at - entry.due).us);
  }
}

Time Ledger::due_without_entry(const Reader& reader, model::PartitionId partition, model::Offset offset) const {
  const Time written = history_.written_at(partition, offset);
  return written > Time{0} ? std::max(written, reader.since) : reader.since;
}

void Ledger::note_read_wait(Reader& reader, model::NodeId producer, Harmed wait) {
  wait.kind = EpisodeKind::reads_slow;
  wait.node = reader.id;
  wait.from = std::max(wait.from, reader.since);
  const model::Duration linger = producer == model::kNoNode ? model::Duration{} : writer(producer).terms.linger;
  const Reading& reading = reader.readings[number_of(wait.partition)];
  note_wait(wait, reading.advanced,
            {linger + reading.delay(), gathering_of(reader, wait.partition, producer, wait.from)});
}

// A consumer also waits for a record that never comes, until the record has failed or is known to be lost.
Time Ledger::pass_over(Time at, Reader& reader, model::PartitionId partition, model::NodeId producer,
                       std::int32_t end) {
  Reading& reading = reader.readings[number_of(partition)];
  std::int32_t& next = reading.next_index[producer];
  std::optional<Harmed> wait;
  for (const Entry& entry : entries_of(partition, {producer, next, end})) {
    const RecordRange records{producer, entry.first, entry.first + entry.count};
    if (!reading.awaits(records) || (end == INT32_MAX && reading.may_pass(records))) continue;
    const Time until = entry.fate == Fate::waiting || entry.fate == Fate::acknowledged ? at : entry.sealed;
    if (wait && !entry.continues_outage && entry.due > wait->until + kLate) {
      note_read_wait(reader, producer, *wait);
      wait.reset();
    }
    if (!wait) wait = Harmed{.partition = partition, .from = entry.due, .until = until};
    wait->until = std::max(wait->until, until);
    wait->ended = end != INT32_MAX || wait->until < at;
    wait->longest_wait = std::max(wait->longest_wait, until - entry.due);
  }
  next = std::max(next, end);
  if (!wait) return at;
  reading.passed_over[{producer, end}] = at;
  note_read_wait(reader, producer, *wait);
  return wait->from;
}

void Ledger::note_read(Time at, Reader& member, const model::RecordsConsumed& fact) {
  Reader& reader = account(member.id);
  member.figures.delivered += fact.count;
  const model::PartitionId partition = fact.partition;
  Reading& reading = reader.readings[number_of(partition)];
  const RecordRange records = records_of(fact);
  const model::Offset end = fact.base_offset + fact.count;
  const std::int64_t known = reading.read.count(records),
                     removed = partitions_[index(partition)].removed.count(records);
  // A second copy in the log is the producer's duplicate, so the consumer has not read that copy before.
  const std::int64_t again =
      known == 0 ? 0 : std::min(known, reading.read_offsets.count(fact.base_offset, end) + removed);
  if (again > 0) note_misread(EpisodeKind::records_read_again, at, reader, partition, again);
  // A deposed leader, or an answer that was on its way, may deliver records that are no longer committed. During a
  // handover, the old leader also delivers records that the history counts as committed a moment later.
  if (removed == 0 || has_epoch_at(history_.committed(partition), fact.base_offset, fact.epoch)) {
    // Without leader epochs, a consumer does not notice that other records have taken the offsets below its position.
    if (fact.base_offset > reading.passed) {
      reading.left_off = reading.served;
      reading.was_truncated = true;
    }
    pass(at, reader, partition, fact.base_offset);
    // An expelled member reads until it finds out.
    if (reading.owner == model::kNoNode || reading.owner == member.id || end > reading.position) reading.position = end;
    reading.passed = std::max(reading.passed, end);
    reading.read_offsets.add(fact.base_offset, end);
    reading.skipped_offsets.remove(fact.base_offset, end);
    update_lag(at, reader, partition);
  }
  const std::span<const Entry> entries = entries_of(partition, {records.producer, records.first + again, records.end});
  if (known < fact.count) {
    note_latencies(at, reader, partition, records, reading.read);
    const Time due = entries.empty() ? due_without_entry(reader, partition, fact.base_offset) : entries.front().due;
    Time from = due;
    if (!entries.empty()) {
      const Time earlier = pass_over(at, reader, partition, fact.producer, entries.front().first);
      if (entries.front().continues_outage) from = std::min(from, earlier);
      std::int32_t& next = reading.next_index[fact.producer];
      next = std::max(next, model::end_index(fact));
    }
    note_read_wait(reader, fact.producer,
                   {.partition = partition, .from = from, .until = at, .longest_wait = at - due});
    reading.advanced = at;
  }
  reading.read.add(records);
  reading.count += fact.count - again;
  reading.served = at;
  if (member.terms.awaits_commits && !member.held_since) member.held_since = at;
  reader.figures.bytes_across_racks +=
      bytes_between(member.id, fact.broker, fact.count * model::record_bytes(config_, partition, fact.producer));
  sample_.read += fact.count;
}

void Ledger::note_reset(Time at, Reader& reader, const model::PositionReset& fact) {
  const model::PartitionId partition = fact.partition;
  Reading& reading = reader.readings[number_of(partition)];
  reading.left_off = reading.served;
  reading.was_truncated =
      fact.reason == model::ResetReason::out_of_range || fact.reason == model::ResetReason::truncated;
  const model::Offset passed = reading.passed;
  // A commit beyond the log skips nothing yet, because the consumer validates it first.
  if (fact.reason != model::ResetReason::committed || passed == model::kUnknownOffset)
    pass(at, reader, partition, fact.to);
  for (std::size_t i = 0; reading.passed > passed && i < writers_.size(); ++i) {
    if (const std::int32_t committed = history_.committed_index(partition, i); committed > 0)
      pass_over(at, reader, partition, config_.producer_id(i), committed);
  }
  reading.position = std::min(fact.to, reading.passed);
  update_lag(at, reader, partition);
}

void Ledger::end_hold(Time at, Reader& reader) {
  const Time since = std::exchange(reader.held_since, std::nullopt).value_or(at);
  if (evidence_ != nullptr && at - since >= kNoticed) evidence_->of(reader.id).coordinator_waits[at] = since;
}

void Ledger::end_reads(Time end, Reader& reader, model::PartitionId partition) {
  const Reading& reading = reader.readings[number_of(partition)];
  const auto waits_since = [&](model::NodeId producer, Time due) {
    note_read_wait(reader, producer,
                   {.partition = partition, .from = due, .until = end, .ended = false, .longest_wait = end - due});
  };
  update_lag(end, reader, partition);
  if (evidence_ != nullptr && reading.backlog_since)
    evidence_->routes[{reader.id, partition}].backlogs[end] = *reading.backlog_since;
  for (std::size_t i = 0; i < writers_.size(); ++i) {
    if (writers_[i].terms.topic != reader.terms.topic) continue;
    pass_over(end, reader, partition, config_.producer_id(i), INT32_MAX);
    if (!writers_[i].unsent.empty()) waits_since(config_.producer_id(i), writers_[i].unsent.front().due);
  }
  const CommittedRecords committed = history_.committed(partition);
  model::Offset wanted = std::max(reading.position, reading.passed);
  if (wanted == model::kUnknownOffset) return;
  const auto record_at = [&](model::Offset offset) {
    return records_of(committed.batches[committed.first_at(offset)], offset, offset + 1);
  };
  while (wanted < committed.end && reading.may_pass(record_at(wanted))) ++wanted;
  if (wanted >= committed.end) return;
  const RecordRange next = record_at(wanted);
  // After a bug of an old release, the history may still hold records that no log has.
  if (partitions_[index(partition)].stored.count(next) == 0 || reading.read.count(next) > 0) return;
  const std::span<const Entry> entries = entries_of(partition, next);
  waits_since(next.producer, entries.empty() ? due_without_entry(reader, partition, wanted) : entries.front().due);
}

void Ledger::balance_reads(Reader& reader, model::PartitionId partition) {
  Reading& reading = reader.readings[number_of(partition)];
  const CommittedRecords committed = history_.committed(partition);
  const model::Offset first =
      reading.first != model::kUnknownOffset ? reading.first : reader.terms.first.value_or(committed.end);
  RecordSet in_log;
  in_log.add(committed.batches);
  reading.removed.add(reading.read);
  std::int64_t there = committed.end - first + reading.removed.count_outside(in_log);
  for (std::size_t i = committed.first_at(first); reading.withheld != nullptr && i < committed.batches.size(); ++i) {
    const RecordRange records = records_of(committed.batches[i], first);
    if (reading.may_pass(records)) there -= records.end - records.first - reading.read.count(records);
  }
  reader.figures.read += reading.count;
  // A cut may have removed one of two copies, both of which the consumer has read.
  reader.figures.committed += std::max(there, reading.count);
  const std::int64_t gone = reading.read.count_outside(partitions_[index(partition)].stored);
  reader.figures.read_then_lost += gone;
  const KnownLosses losses = history_.losses(partition);
  if (gone > 0 && !losses.of_partition && !losses.of_cluster)
    note_imbalance(reader.id, partition, "records were read that are not stored, and no gap explains that");
  if (reading.read_offsets.count() + reading.skipped_offsets.count() != reading.passed - reading.first)
    note_imbalance(reader.id, partition, "offsets behind the consumer were neither read nor skipped");
  if (!losses.of_partition && reading.count != reading.read_offsets.count())
    note_imbalance(reader.id, partition, "the records that were read are not the committed ones");
}

}  // namespace sim
