// The Ledger's account of the records that have not succeeded when the run ends, and the quantiles of all records.
#include <algorithm>

#include "sim/run/ledger/ledger.h"

namespace sim {
namespace {

std::int64_t records_in(std::span<const Latencies> latencies) {
  std::int64_t records = 0;
  for (const Latencies& some : latencies) records += some.records;
  return records;
}

// Returns the latency of the record with this rank, from 1. Selection takes linear time, and reorders the list.
model::Duration latency_at(std::span<Latencies> latencies, std::int64_t rank) {
  while (latencies.size() > 1) {
    const std::span<Latencies> lower = latencies.first(latencies.size() / 2);
    std::ranges::nth_element(latencies, latencies.begin() + std::ssize(lower), {}, &Latencies::took);
    const std::int64_t below = records_in(lower);
    latencies = rank <= below ? lower : latencies.subspan(lower.size());
    if (rank > below) rank -= below;
  }
  return latencies.front().took;
}

bool stalls_at(const Waits& waits, Time end) { return waits.stalls.count(end.us - 1, end.us) > 0; }

}  // namespace

// The records in flight at the end of a healthy run do not count, because nothing has held them up.
Measure Ledger::quantile_of(std::vector<Latencies>& succeeded, const OpenRecords& open, const Waits& waits,
                            std::int64_t per_mille) {
  const bool is_over = waits.cut_short == Doubt::none;
  const std::span<const Latencies> in_flight(open.in_flight.data(), is_over ? 0 : open.in_flight.size());
  const std::int64_t good = records_in(succeeded), possible = good + records_in(open.late) + records_in(in_flight);
  const std::int64_t rank = ((possible + records_in(open.failed)) * per_mille + 999) / 1000;
  if (rank == 0) return {};
  if (is_over && rank <= good) return exactly(latency_at(succeeded, rank).us);
  std::vector<Latencies> all = succeeded;
  for (const auto more : {std::span(open.failed), std::span(open.late), in_flight})
    all.insert(all.end(), more.begin(), more.end());
  Measure bound{latency_at(all, rank).us, Doubt::records_waiting};
  if (waits.cut_short == Doubt::producer_down) bound.doubt = Doubt::producer_down;
  if (rank > possible) bound.doubt = Doubt::never_succeeded;
  return bound;
}

Time Ledger::end_for(model::NodeId client, Time end) const {
  return config_.is_real(client) ? application_end_.value_or(end) : end;
}

// A real client cannot send to a dead leader, so its later records may have been due during the fault.
bool Ledger::is_during_fault(model::NodeId producer, Time due) const {
  return std::ranges::any_of(faults_, [&](const FaultPeriod& fault) {
    return fault.from <= due && (due < fault.until || config_.is_real(producer));
  });
}

bool Ledger::follows_fault(Time proven, Time end) const {
  return std::ranges::any_of(faults_, [&](const FaultPeriod& fault) {
    return proven < fault.from && fault.from <= end && end <= fault.until;
  });
}

bool Ledger::is_leaderless(model::PartitionId partition, Time at) const {
  if (evidence_ == nullptr) return false;
  const std::vector<PartitionStatus>& statuses = evidence_->statuses[index(partition)];
  const auto later = std::ranges::upper_bound(statuses, at, {}, &PartitionStatus::at);
  return later != statuses.begin() && !std::prev(later)->is_led;
}

bool Ledger::add_open_writes(Time end, model::NodeId producer, const Stream& stream, OpenRecords& open) {
  Writer& sender = writer(producer);
  Waits& waits = sender.figures.waits;
  const model::PartitionId partition = stream.totals.partition;
  const std::int32_t committed = history_.committed_index(partition, config_.producer_index(producer));
  Time proven{INT64_MIN};
  const std::int64_t late_before = std::ssize(open.late);
  bool is_failing = false, is_waiting = false;
  for (const Entry& entry : stream.entries) {
    const Latencies aged{entry.sealed - entry.due, entry.count};
    if (entry.fate == Fate::abandoned && entry.sealed < end) {
      open.failed.push_back(aged);
      continue;
    }
    if (!waits.meets_fault) waits.meets_fault = is_during_fault(producer, entry.due);
    if (entry.fate == Fate::abandoned) {
      open.add_waiting(aged, aged.took >= kLate + sender.terms.linger);
      is_waiting = true;
    } else if (entry.fate == Fate::failed) {
      const bool may_succeed =
          partitions_[index(partition)].maybe_retried.count({producer, entry.first, entry.first + 1}) > 0;
      (may_succeed ? open.late : open.failed).push_back(aged);
      is_failing = !may_succeed;
    } else if (entry.fate == Fate::lost && sender.terms.acks == model::Acks::none) {
      is_failing = true;
    } else if (entry.fate == Fate::unanswered && entry.first >= committed) {
      is_waiting = true;
    } else {
      proven = entry.due;
      is_failing = false;
    }
  }
  const bool is_stopped = is_failing || is_leaderless(partition, end) || (is_waiting && follows_fault(proven, end));
  if (is_stopped) waits.cut_short = Doubt::ongoing;
  return is_stopped || std::ssize(open.late) > late_before || (is_waiting && proven.us == INT64_MIN);
}

StreamEnd Ledger::end_of_stream(Time end, model::NodeId producer, model::PartitionId partition) {
  const Writer& sender = writer(producer);
  const Stream& stream = sender.streams[number_of(partition)];
  const std::int32_t committed = history_.committed_index(partition, config_.producer_index(producer));
  StreamEnd state{partition, static_cast<std::int32_t>(sender.terms.acks), !stream.entries.empty(),
                  stream.totals.acknowledged > 0};
  const RecordSet& in_flight = partitions_[index(partition)].in_flight;
  const Entry* last = nullptr;  // with a known outcome
  model::Duration longest_gap;
  for (const Entry& entry : stream.entries) {
    const bool is_open = entry.first >= committed && entry.fate != Fate::lost && entry.fate != Fate::failed;
    const bool is_at_risk =
        entry.fate == Fate::acknowledged || in_flight.count({producer, entry.first, entry.first + 1}) > 0;
    if (is_open && is_at_risk && plan_.until - entry.sealed > kStillOnTheWay) state.of_losses = Doubt::uncommitted;
    if (entry.fate == Fate::lost && sender.terms.acks == model::Acks::none) state.silently_lost += entry.count;
    if (is_open || entry.fate == Fate::abandoned) continue;
    if (last != nullptr) longest_gap = std::max(longest_gap, entry.due - last->due);
    last = &entry;
  }
  // The loss goes on if the latest records were lost, and the producer has not yet paused for longer than usual.
  const bool is_losing = last != nullptr && last->fate == Fate::lost && !config_.is_real(producer) &&
                         end - stream.entries.back().due <= longest_gap + kStillOnTheWay;
  if (state.has_acknowledged && is_leaderless(partition, plan_.until)) state.of_losses = Doubt::leaderless;
  if (is_losing) state.of_losses = Doubt::ongoing;
  return state;
}

void Ledger::measure_writes(Time end, model::NodeId producer) {
  Writer& sender = writer(producer);
  Waits& waits = sender.figures.waits;
  OpenRecords open;
  for (std::int32_t number = 0; number < std::ssize(sender.streams); ++number) {
    const Stream& stream = sender.streams[static_cast<std::size_t>(number)];
    const model::PartitionId partition = config_.partition_of(sender.terms.topic, number);
    const bool is_held_up =
        stream.entries.empty() ? is_leaderless(partition, end) : add_open_writes(end, producer, stream, open);
    sender.figures.streams.push_back(end_of_stream(end, producer, partition));
    sender.figures.streams.back().is_held_up = is_held_up || !sender.unsent.empty();
  }
  for (const Entry& entry : sender.unsent) open.add_waiting({end - entry.due, entry.count}, end - entry.due >= kLate);
  if (stalls_at(waits, end)) waits.cut_short = Doubt::ongoing;
  waits.waiting = records_in(open.late) + records_in(open.in_flight);
  sender.figures.median = quantile_of(sender.latencies, open, waits, 500);
  sender.figures.p99 = quantile_of(sender.latencies, open, waits, 990);
  if (sender.figures.median.is_measured()) waits.has_records = true;
}

void Ledger::add_open_reads(Time end, Reader& group, model::PartitionId partition, model::NodeId producer,
                            const RecordSet& unwanted, OpenRecords& open) {
  const Reading& reading = group.readings[number_of(partition)];
  Waits& waits = group.figures.waits;
  Time proven{INT64_MIN};
  bool is_waiting = false;
  for (const Entry& entry : entries_of(partition, {producer, 0, INT32_MAX})) {
    const RecordRange records{producer, entry.first, entry.first + entry.count};
    const bool is_new = entry.due >= group.started, was_abandoned = entry.fate == Fate::abandoned && entry.sealed < end;
    const auto unread = static_cast<std::int32_t>(entry.count - reading.read.count(records));
    if (unread > 0 && (unwanted.count(records) > 0 || reading.may_pass(records))) continue;
    if (!waits.meets_fault && is_new && !was_abandoned) waits.meets_fault = is_during_fault(producer, entry.due);
    if (unread == 0) {
      proven = entry.due;
      continue;
    }
    const bool is_stored = partitions_[index(partition)].stored.count(records) > 0;
    if (!is_new && (!is_stored || (reading.first == model::kUnknownOffset && !group.terms.first))) continue;
    const auto passed = reading.passed_over.upper_bound({producer, entry.first});
    if (!is_stored && (was_abandoned || entry.fate == Fate::failed || entry.fate == Fate::lost)) {
      open.failed.push_back({entry.sealed - entry.due, unread});
    } else if (is_new && passed != reading.passed_over.end() && passed->first.first == producer &&
               passed->second < end) {
      open.failed.push_back({passed->second - entry.due, unread});
    } else {
      const model::Duration asked =
          writer(producer).terms.linger + reading.delay() + gathering_of(group, partition, producer, entry.due);
      open.add_waiting({end - entry.due, unread}, end - std::max(entry.due, group.since) >= kLate + asked);
      is_waiting = true;
    }
  }
  if (is_waiting && follows_fault(proven, end)) waits.cut_short = Doubt::ongoing;
}

// A real reader wants the records from its position on, for as long as it fetches.
void Ledger::add_open_fetches(model::PartitionId partition, const Fetching& fetching, OpenRecords& open) {
  if (!fetching.since) return;
  Waits& waits = reader(config_.application).figures.waits;
  const Time left = fetching.left.value_or(plan_.until);
  RecordSet passed = fetching.fetched;
  for (const model::Batch& batch : history_.committed(partition).batches)
    passed.add(records_of(batch, 0, fetching.position));
  for (std::size_t i = 0; i < writers_.size(); ++i) {
    const model::NodeId producer = config_.producer_id(i);
    for (const Entry& entry : entries_of(partition, {producer, 0, INT32_MAX})) {
      if (entry.due > left) continue;
      if (!waits.meets_fault) waits.meets_fault = is_during_fault(producer, entry.due);
      const auto unread =
          static_cast<std::int32_t>(entry.count - passed.count({producer, entry.first, entry.first + entry.count}));
      if (unread == 0) continue;
      if (entry.fate == Fate::failed || entry.fate == Fate::lost) {
        if (entry.due >= *fetching.since) open.failed.push_back({std::min(entry.sealed, left) - entry.due, unread});
        continue;
      }
      const Time wanted = std::max(entry.due, *fetching.since) + fetching.gathering;
      open.add_waiting({left - entry.due, unread}, left - wanted >= kLate);
      if (left - std::max(wanted, fetching.advanced) >= kLate) waits.cut_short = Doubt::ongoing;
    }
  }
  if (is_leaderless(partition, left)) waits.cut_short = Doubt::ongoing;
}

void Ledger::measure_reads(Time end, Reader& group) {
  Waits& waits = group.figures.waits;
  OpenRecords open;
  for (std::int32_t number = 0; number < std::ssize(group.readings); ++number) {
    const model::PartitionId partition = config_.partition_of(group.terms.topic, number);
    const model::Offset first = group.readings[number_of(partition)].first;
    RecordSet unwanted;
    for (const model::Batch& batch : history_.committed(partition).batches) {
      if (batch.base_offset >= first) break;
      unwanted.add(records_of(batch, 0, first));
    }
    for (std::size_t i = 0; i < writers_.size(); ++i)
      add_open_reads(end, group, partition, config_.producer_id(i), unwanted, open);
  }
  std::set<model::TopicId> topics;
  if (!group.readings.empty()) topics.insert(group.terms.topic);
  for (const auto& [partition, fetching] : fetchings_) {
    if (group.id != config_.application) break;
    add_open_fetches(partition, fetching, open);
    topics.insert(config_.partitions[index(partition)].topic);
  }
  // A stop of writes stops reads too.
  for (const Writer& sender : writers_) {
    if (!topics.contains(sender.terms.topic)) continue;
    waits.cut_short = first_doubt(waits.cut_short, sender.figures.waits.cut_short);
    waits.unseen.add(sender.figures.waits.unseen);
    for (const Entry& entry : sender.unsent) {
      if (entry.due <= end) open.add_waiting({end - entry.due, entry.count}, end - entry.due >= kLate);
    }
  }
  if (stalls_at(waits, end)) waits.cut_short = Doubt::ongoing;
  waits.waiting = records_in(open.late) + records_in(open.in_flight);
  group.figures.median = quantile_of(group.latencies, open, waits, 500);
  group.figures.p99 = quantile_of(group.latencies, open, waits, 990);
  if (group.figures.read > 0 || group.figures.median.is_measured()) waits.has_records = true;
}

}  // namespace sim
