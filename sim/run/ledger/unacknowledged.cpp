// The Ledger's account of a real application's records that got no acknowledgement, and of the times in which records
// may have waited or failed inside a client without reaching the wire.
#include <algorithm>

#include "sim/kernel/session.h"
#include "sim/run/ledger/ledger.h"

namespace sim {

void Ledger::mark_possible_retries() {
  if (!plan_.session->unacknowledged) return;
  for (const auto& [producer, partition, first, count, sequel] : *plan_.session->unacknowledged) {
    if (sequel == Sequel::restamped || sequel == Sequel::retried || sequel == Sequel::unclear)
      partitions_[index(partition)].maybe_retried.add(RecordRange{producer, first, first + count});
  }
}

Ranges Ledger::outages_of(model::PartitionId partition) const {
  const Time end = end_for(config_.application, plan_.until);
  Ranges outages;
  const auto add = [&](Time from, Time until) { outages.add(std::max(from, Time{0}).us, std::min(until, end).us); };
  for (const FaultPeriod& fault : faults_) {
    if (fault.cuts_application) add(fault.from, fault.until);
  }
  if (evidence_ == nullptr) return outages;
  const std::vector<PartitionStatus>& statuses = evidence_->statuses[index(partition)];
  for (std::size_t i = 0; i < statuses.size(); ++i) {
    if (!statuses[i].is_led) add(statuses[i].at, i + 1 < statuses.size() ? statuses[i + 1].at : end);
  }
  return outages;
}

// A client may notice the end of an outage late. Then its first successful record has waited.
Ranges Ledger::unseen_waits(const Stream& stream) const {
  const Ranges outages = outages_of(stream.totals.partition);
  Ranges unseen = outages;
  auto outage = outages.all().begin();
  std::optional<Time> failing_since;
  for (const Entry& entry : stream.entries) {
    if (entry.fate == Fate::failed || entry.fate == Fate::abandoned) {
      failing_since = failing_since.value_or(entry.due);
      continue;
    }
    if (failing_since) unseen.add(failing_since->us, entry.sealed.us);
    failing_since.reset();
    for (; outage != outages.all().end() && outage->second <= entry.sealed.us; ++outage) {
      if (entry.sealed - entry.due >= kNoticed && outage->second - outage->first >= kNoticed.us)
        unseen.add(outage->second, entry.sealed.us);
    }
  }
  return unseen;
}

void Ledger::count_unacknowledged(const UnacknowledgedRecords& records) {
  const RecordRange range{records.writer, records.first, records.first + records.count};
  const std::span<const Entry> entries = entries_of(records.partition, range);
  if (entries.empty()) return;  // the file was edited
  const std::int64_t stored = partitions_[index(records.partition)].stored.count(range);
  if (records.sequel == Sequel::nothing) {
    // A program needs some time to send a failed record again.
    const Time served = writer(records.writer).streams[number_of(records.partition)].served;
    const std::span<const Entry> later = entries_of(records.partition, {records.writer, range.end, range.end + 1});
    const bool went_on =
        !later.empty() && served - std::max(later.front().sealed, entries.back().sealed) >= kStillOnTheWay;
    (went_on ? application_.passed_over : application_.left_at_end) += records.count;
  } else if (records.sequel == Sequel::unclear) {
    application_.unclear += records.count;
    if (!real_writer(plan_, records.writer)->is_idempotent) application_.restamped_twice += stored;
  } else if (records.sequel == Sequel::retried && stored > 0) {
    note_harm(EpisodeKind::records_duplicated, entries.back().sealed, records.partition,
              {records.writer, range.first, range.first + stored});
  } else if (records.sequel == Sequel::sent_again || records.sequel == Sequel::restamped) {
    application_.sent_again += records.count;
    application_.stored_twice += stored;
    if (records.sequel == Sequel::restamped) application_.restamped_twice += stored;
  }
}

void Ledger::balance_real_writes() {
  Ranges unexplained, waited;
  for (std::size_t i = config_.modelled_producers(); i < writers_.size(); ++i) {
    Waits& waits = writers_[i].figures.waits;
    for (const Stream& stream : writers_[i].streams) {
      if (stream.entries.empty()) continue;
      written_.insert(stream.totals.partition);
      waits.unseen.add(unseen_waits(stream));
      for (const Entry& entry : stream.entries) {
        if (entry.fate == Fate::acknowledged && entry.sealed - entry.due >= kLate)
          waited.add(entry.due.us, entry.sealed.us);
      }
    }
    unexplained.add(waits.unseen);
  }
  for (const auto& [from, until] : waited.all()) unexplained.remove(from, until);
  application_.may_have_dropped = unexplained.count() >= kLate.us;
  application_.partitions.assign(written_.begin(), written_.end());
  if (!plan_.session->unacknowledged) return;
  for (const UnacknowledgedRecords& records : *plan_.session->unacknowledged) count_unacknowledged(records);
}

}  // namespace sim
