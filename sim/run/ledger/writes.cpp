// The producers' side of the Ledger.
#include <algorithm>

#include "model/data/sizes.h"
#include "sim/run/ledger/ledger.h"

namespace sim {

std::span<Ledger::Entry> Ledger::entries_of(model::PartitionId partition, const RecordRange& records) {
  if (records.producer == model::kNoNode || records.first >= records.end) return {};
  Writer& sender = writer(records.producer);
  if (sender.streams.empty() || sender.terms.topic != config_.partitions[index(partition)].topic) return {};
  const std::span<Entry> all = sender.streams[number_of(partition)].entries;
  if (all.empty()) return {};
  // Each entry has at least one record, so a recent record is in one of the last entries.
  const std::int64_t later = std::clamp<std::int64_t>(all.back().first - records.first + 1, 0, std::ssize(all) - 1);
  const auto first = std::partition_point(all.end() - later - 1, all.end(),
                                          [&](const Entry& one) { return one.first + one.count <= records.first; });
  return {first, std::find_if(first, all.end(), [&](const Entry& one) { return one.first >= records.end; })};
}

void Ledger::note_sent(model::NodeId producer, model::PartitionId partition) {
  Writer& sender = writer(producer);
  if (sender.unsent.empty()) return note_imbalance(producer, partition, "records were sent that were never due");
  Stream& stream = sender.streams[number_of(partition)];
  Entry entry = sender.unsent.front();
  sender.unsent.pop_front();
  sender.is_buffer_full = false;
  if (!stream.entries.empty()) entry.first = stream.entries.back().first + stream.entries.back().count;
  stream.entries.push_back(entry);
  stream.totals.partition = partition;
  sender.figures.sent += entry.count;
}

// An outage does not end merely because all waiting records have failed.
bool Ledger::continues(const Failures& failures, model::PartitionId partition, Time until,
                       model::Duration pause) const {
  return until - failures.until <= std::max(pause, kLate) || failures.unwritable_in == history_.lead(partition).epoch;
}

void Ledger::note_outcome(Time at, model::PartitionId partition, const RecordRange& records, Fate fate) {
  const model::NodeId producer = records.producer;
  Writer& sender = writer(producer);
  const std::span<Entry> entries = entries_of(partition, records);
  std::int64_t count = 0;
  for (Entry& entry : entries) {
    if (std::exchange(entry.fate, fate) == Fate::waiting) count += entry.count;
    entry.sealed = at;
    entry.answered_by = sender.answered_by;
    if (fate != Fate::failed) sender.latencies.push_back({at - entry.due, entry.count});
  }
  if (count != records.end - records.first)
    note_imbalance(producer, partition, "records got an outcome without waiting for one");
  if (entries.empty()) return;
  Stream& stream = sender.streams[number_of(partition)];
  while (stream.oldest < stream.entries.size() && stream.entries[stream.oldest].fate != Fate::waiting) ++stream.oldest;
  waiting_ -= count;
  Time from = entries.front().due;
  const model::Duration waited = at - from;
  if (const std::optional<Failures> before = std::exchange(stream.failures, std::nullopt)) {
    const bool suffers = fate == Fate::failed || waited >= kLate || from <= before->until;
    entries.front().continues_outage = suffers && continues(*before, partition, from, before->last_wait);
    if (entries.front().continues_outage) from = std::min(from, before->from);
  }
  note_wait({EpisodeKind::writes_slow, producer, partition, from, at, true, 0, waited}, stream.served,
            {sender.terms.linger});
  stream.totals.slowest = std::max(stream.totals.slowest, waited);
  sample_.peak_wait_us = std::max(sample_.peak_wait_us, waited.us);
  if (fate == Fate::failed) {
    const PartitionLead lead = history_.lead(partition);
    stream.failures = {from, at, waited, lead.is_writable ? std::nullopt : std::optional(lead.epoch)};
    stream.totals.failed += count;
    sender.figures.failed += count;
    const std::int64_t retried = partitions_[index(partition)].maybe_retried.count(records);
    application_.maybe_retried += retried;
    if (evidence_ != nullptr && count > retried)
      evidence_->add({EpisodeKind::records_failed, producer, partition, from, at, true, count - retried});
    return;
  }
  stream.served = at;
  stream.totals.acknowledged += count;
  sender.figures.acknowledged += count;
  if (!plan_.places.empty()) {
    sender.figures.bytes_across_racks += bytes_between(producer, history_.lead(partition).leader,
                                                       count * model::record_bytes(config_, partition, producer));
  }
  sample_.acknowledged += count;
  sample_.write_latency_us = std::max(sample_.write_latency_us, waited.us);
}

void Ledger::note_harm(EpisodeKind kind, Time at, model::PartitionId partition, const RecordRange& records) {
  ProducerFigures& figures = writer(records.producer).figures;
  const std::span<Entry> entries = entries_of(partition, records);
  const std::int64_t count = records.end - records.first;
  if (kind == EpisodeKind::records_lost) {
    figures.lost += count;
    partitions_[index(partition)].lost.add(records);
    for (Entry& entry : entries) {
      if (entry.fate == Fate::waiting || entry.fate == Fate::failed)
        note_imbalance(records.producer, partition, "records count as lost that were not acknowledged");
      if (entry.answered_by != model::kNoNode && !std::ranges::contains(figures.lost_by, entry.answered_by))
        figures.lost_by.push_back(entry.answered_by);
      entry.fate = Fate::lost;
      entry.sealed = at;
    }
  } else {
    (kind == EpisodeKind::records_duplicated ? figures.duplicated : figures.reordered) += count;
  }
  if (evidence_ != nullptr)
    evidence_->add({kind, records.producer, partition, entries.empty() ? at : entries.front().due, at, true, count});
}

void Ledger::end_writes(Time at, model::NodeId producer, bool is_end_of_run) {
  Writer& sender = writer(producer);
  const bool lacks_metadata = !sender.unsent.empty() && !sender.is_buffer_full;
  for (std::size_t number = 0; number < sender.streams.size(); ++number) {
    Stream& stream = sender.streams[number];
    const model::PartitionId partition = config_.partition_of(sender.terms.topic, static_cast<std::int32_t>(number));
    // Without metadata, send() blocks before it has chosen a partition.
    Time due = lacks_metadata ? sender.unsent.front().due : at;
    const bool waits = stream.oldest < stream.entries.size();
    if (waits) due = std::min(due, stream.entries[stream.oldest].due);
    Time from = due;
    const std::optional<Failures> before = std::exchange(stream.failures, std::nullopt);
    if (before && (due < at || sender.has_more) &&
        continues(*before, partition, due, std::min(at - due, before->last_wait))) {
      from = std::min(from, before->from);
      if (stream.oldest > 0) stream.entries[stream.oldest - 1].sealed = at;
    }
    note_wait({EpisodeKind::writes_slow, producer, partition, from, at, !is_end_of_run, 0, at - due}, stream.served,
              {sender.terms.linger});
    if (!is_end_of_run && at - from >= kLate + sender.terms.linger)
      sender.figures.waits.cut_short = Doubt::producer_down;
    if (waits) stream.totals.slowest = std::max(stream.totals.slowest, at - due);
    for (; stream.oldest < stream.entries.size(); ++stream.oldest) {
      Entry& entry = stream.entries[stream.oldest];
      if (entry.fate != Fate::waiting) continue;
      entry.fate = Fate::abandoned;
      entry.sealed = at;
      waiting_ -= entry.count;
      stream.totals.open += entry.count;
      sender.figures.open += entry.count;
      if (!is_end_of_run) sender.figures.abandoned += entry.count;
    }
  }
  for (const Entry& entry : sender.unsent) {
    waiting_ -= entry.count;
    if (is_end_of_run && sender.is_buffer_full) sender.figures.blocked += entry.count;
  }
}

void Ledger::on_producer_down(Time at, model::NodeId producer) {
  end_writes(at, producer, false);
  writer(producer).unsent.clear();
  writer(producer).is_buffer_full = false;
}

void Ledger::on_producer_missing(model::NodeId producer) {
  if (writer(producer).has_more) writer(producer).figures.waits.cut_short = Doubt::producer_down;
}

void Ledger::balance_writes(Time end, model::NodeId producer) {
  Writer& sender = writer(producer);
  for (const Stream& stream : sender.streams) {
    if (stream.entries.empty()) continue;
    const model::PartitionId partition = stream.totals.partition;
    const RecordSet& stored = partitions_[index(partition)].stored;
    const std::int64_t sent = stream.entries.back().first + stream.entries.back().count,
                       in_log = stored.count({producer, 0, sent});
    sender.figures.in_log += in_log;
    if (sender.terms.has_keys) sender.figures.partitions.push_back(stream.totals);
    if (stored.count({producer, sent, INT64_MAX}) > 0)
      note_imbalance(producer, partition, "records are stored that were never sent");
    if (sent != stream.totals.acknowledged + stream.totals.failed + stream.totals.open)
      note_imbalance(producer, partition, "the acknowledged, failed and open records are not the sent ones");
    if (in_log == sent) continue;
    for (const Entry& entry : stream.entries) {
      const RecordRange records{producer, entry.first, entry.first + entry.count};
      if (stored.count(records) == entry.count) continue;
      if (entry.fate == Fate::acknowledged)
        note_imbalance(producer, partition, "acknowledged records are neither stored nor lost");
      const bool may_arrive = partitions_[index(partition)].in_flight.count(records) > 0 ||
                              (!knows_in_flight_ && end - entry.sealed <= kStillOnTheWay);
      if (entry.fate == Fate::unanswered && !may_arrive)
        note_harm(EpisodeKind::records_lost, entry.sealed, partition, records);
    }
  }
}

}  // namespace sim
