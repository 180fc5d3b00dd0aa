#include "sim/run/ledger/ledger.h"

#include <algorithm>
#include <utility>

#include "sim/kernel/session.h"

namespace sim {
namespace {

template <typename Records>
RecordRange written_by(model::NodeId producer, const Records& fact) {
  return {producer, model::first_index(fact), model::end_index(fact)};
}

}  // namespace

Ledger::Ledger(const Plan& plan, const RecordHistory& history, Evidence* evidence, bool keeps_only_waits)
    : plan_(plan),
      config_(plan.config),
      history_(history),
      waits_(evidence),
      evidence_(keeps_only_waits ? nullptr : evidence),
      writers_(config_.producers.size()),
      readers_(config_.consumers.size()),
      partitions_(config_.partitions.size()) {
  for (std::size_t i = 0; i < readers_.size(); ++i) {
    readers_[i].id = config_.consumer_id(i);
    readers_[i].account = config_.members_with(readers_[i].id).front();
  }
  if (config_.has_application()) mark_possible_retries();
}

void Ledger::on_report(Time at, model::NodeId client, const model::ClientReport& report) {
  if (const auto* due = std::get_if<model::RecordsDue>(&report)) {
    writer(client).unsent.push_back({.due = at - due->late, .count = due->count});
    writer(client).has_more = !due->are_last;
    waiting_ += due->count;
    sample_.peak_waiting = std::max(sample_.peak_waiting, waiting_);
  } else if (const auto* sent = std::get_if<model::RecordsSent>(&report)) {
    note_sent(client, sent->partition);
  } else if (std::holds_alternative<model::BufferFull>(report)) {
    writer(client).is_buffer_full = true;
  } else if (const auto* writes = std::get_if<model::WritesBegin>(&report)) {
    writer(client).terms = *writes;
    writer(client).streams.resize(config_.topics[index(writes->topic)].assignment.size());
  } else if (const auto* reads = std::get_if<model::ReadsBegin>(&report)) {
    note_cuts(at);
    begin_reads(at, reader(client), *reads);
  } else if (config_.is_real(client)) {
    on_real_report(at, client, report);
  }
}

void Ledger::on_fact(Time at, model::NodeId node, const model::Fact& fact) {
  if (cuts_seen_ < history_.removal_count()) note_cuts(at);
  if (const auto* moved = std::get_if<model::HighWatermarkMoved>(&fact)) {
    if (moved->as_leader) note_commit(at, moved->partition);
  } else if (const auto* consumed = std::get_if<model::RecordsConsumed>(&fact)) {
    if (!config_.is_real(node)) note_read(at, reader(node), *consumed);
  } else if (const auto* answer = std::get_if<model::RecordsAcknowledged>(&fact)) {
    note_outcome(at, answer->partition, written_by(node, *answer),
                 writer(node).terms.acks == model::Acks::none ? Fate::unanswered : Fate::acknowledged);
  } else if (const auto* failed = std::get_if<model::RecordsFailed>(&fact)) {
    note_outcome(at, failed->partition, written_by(node, *failed), Fate::failed);
  } else if (const auto* leads = std::get_if<model::BecameLeader>(&fact)) {
    note_commit(at, leads->partition);
  } else if (const auto* reset = std::get_if<model::PositionReset>(&fact)) {
    note_reset(at, account(node), *reset);
  } else if (const auto* assigned = std::get_if<model::PartitionAssigned>(&fact)) {
    account(node).readings[number_of(assigned->partition)].owner = node;
    account(node).since = std::min(account(node).since, at);
    reader(node).held_since = reader(node).held_since.value_or(at);
  } else if (std::holds_alternative<model::OffsetCommitted>(fact) ||
             std::holds_alternative<model::PartitionsRevoked>(fact)) {
    end_hold(at, reader(node));
  } else if (const auto* loaded = std::get_if<model::CommitLoaded>(&fact)) {
    end_hold(at, reader(loaded->consumer));
  } else if (const auto* lost = std::get_if<model::RecordLost>(&fact)) {
    note_harm(EpisodeKind::records_lost, at, lost->partition, written_by(lost->producer, *lost));
  } else if (const auto* twice = std::get_if<model::RecordDuplicated>(&fact)) {
    note_harm(EpisodeKind::records_duplicated, at, twice->partition, written_by(twice->producer, *twice));
  } else if (const auto* late = std::get_if<model::RecordReordered>(&fact)) {
    note_harm(EpisodeKind::records_reordered, at, late->partition, written_by(late->producer, *late));
  }
}

void Ledger::note_wait(Harmed wait, Time served, Patience patience) {
  const bool is_write = wait.kind == EpisodeKind::writes_slow;
  Silence& silence = is_write ? writer(wait.node).figures.silence : reader(wait.node).figures.silence;
  wait.from = std::max(wait.from, Time{0});
  wait.stall_from = std::max(wait.from, served);
  wait.stall_until = wait.until;
  if (wait.stall() > silence.lasted) silence = {wait.stall(), wait.stall_from};
  wait.longest_wait = std::min(wait.longest_wait, wait.until - wait.from);
  wait.from = wait.from + patience.gathering;
  wait.stall_from = std::max(wait.from, served);
  if (wait.until - wait.from < kLate + patience.linger) return;
  if (is_feed(plan_, wait.node)) return;
  Waits& waits = is_write ? writer(wait.node).figures.waits : reader(wait.node).figures.waits;
  waits.has_records = true;
  if (wait.stall() >= kLate + patience.linger) waits.stalls.add(wait.stall_from.us, wait.until.us);
  if (waits_ != nullptr) waits_->add(wait);
}

void Ledger::note_imbalance(model::NodeId client, model::PartitionId partition, std::string_view what) {
  constexpr std::size_t kMostImbalances = 5;
  const std::string text = config_.name_of(client) + " in " + config_.name_of(partition) + ": " + std::string(what);
  if (imbalances_.size() < kMostImbalances && std::ranges::count(imbalances_, text) == 0) imbalances_.push_back(text);
}

void Ledger::measure(Time at, Sample& sample) const {
  sample.waiting = waiting_;
  sample.lag = lag_;
  Time oldest = at;
  for (const Writer& one : writers_) {
    if (!one.unsent.empty()) oldest = std::min(oldest, one.unsent.front().due);
    for (const Stream& stream : one.streams) {
      if (stream.oldest < stream.entries.size()) oldest = std::min(oldest, stream.entries[stream.oldest].due);
    }
  }
  sample.oldest_wait_us = (at - oldest).us;
  sample.peak_wait_us = std::max({sample.peak_wait_us, sample_.peak_wait_us, sample.oldest_wait_us});
  sample.peak_waiting = std::max(sample.peak_waiting, sample_.peak_waiting);
  sample.peak_lag = std::max(sample.peak_lag, sample_.peak_lag);
}

Sample Ledger::take_sample() {
  for (const Reader& one : readers_) evidence_->of(one.id).lags.push_back(one.lag);
  return std::exchange(sample_, {.peak_waiting = waiting_, .peak_lag = lag_});
}

void Ledger::on_last_log(model::PartitionId partition, std::span<const model::Batch> log, bool leads) {
  Partition& records = partitions_[index(partition)];
  records.stored.add(log);
  if (!leads) records.stored.remove(records.lost);
}

void Ledger::on_last_in_flight(std::span<const model::ProduceData> batches) {
  knows_in_flight_ = true;
  for (const auto& [partition, batch] : batches) {
    const std::int64_t first = model::first_index(batch);
    partitions_[index(partition)].in_flight.add(RecordRange{batch.producer, first, first + batch.count});
  }
}

void Ledger::conclude(Time end, Impact& impact, std::vector<FaultPeriod> faults) {
  faults_ = std::move(faults);
  note_cuts(end);
  if (config_.has_application()) balance_real_writes();
  for (std::size_t i = 0; i < writers_.size(); ++i) {
    end_writes(end, config_.producer_id(i), true);
    balance_writes(end, config_.producer_id(i));
    measure_writes(end_for(config_.producer_id(i), end), config_.producer_id(i));
    impact.producers.push_back(writers_[i].figures);
  }
  balance_fetches();
  balance_groups();
  for (Reader& one : readers_) {
    end_hold(end, one);
    for (std::int32_t number = 0; number < std::ssize(one.readings); ++number) {
      end_reads(end, one, config_.partition_of(one.terms.topic, number));
      balance_reads(one, config_.partition_of(one.terms.topic, number));
    }
    measure_reads(end_for(one.id, end), one);
    impact.consumers.push_back(one.figures);
  }
  impact.application_end = application_end_;
  impact.application = application_;
  impact.imbalances = imbalances_;
}

std::int64_t Ledger::bytes_between(model::NodeId a, model::NodeId b, std::int64_t bytes) const {
  if (plan_.places.empty() || b == model::kNoNode) return 0;
  const std::string_view here = plan_.place_of(a), there = plan_.place_of(b);
  return here.empty() || there.empty() || here == there ? 0 : bytes;
}

}  // namespace sim
