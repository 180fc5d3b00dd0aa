#include "sim/replay/client_judge.h"

#include <algorithm>
#include <array>
#include <cstdlib>
#include <utility>

namespace sim {
namespace {

OutcomeDifference difference_of(OutcomeDifference::Kind kind, Millis t, std::int64_t recorded, std::int64_t simulated) {
  OutcomeDifference difference;
  difference.kind = kind;
  difference.t = t;
  difference.recorded = recorded;
  difference.simulated = simulated;
  return difference;
}

// The first silence of `own` that `other` does not match. `recorded` is its length.
std::optional<OutcomeDifference> unmatched_silence(const Flow& own, const Flow& other) {
  for (const SilentWindow& window : own.silences) {
    const Millis length = window.to - window.from - own.usual_gap;
    Millis matched = 0;
    for (const SilentWindow& near : other.silences) {
      const bool is_near = near.from <= window.to + kTolerance && window.from <= near.to + kTolerance;
      if (is_near) matched += near.to - near.from - other.usual_gap;
    }
    if (length - matched <= std::max(kSpanTolerance, length / 2)) continue;
    return difference_of(OutcomeDifference::Kind::silence, window.from, length, matched);
  }
  return std::nullopt;
}

std::int64_t records_sent_in(const model::ProducerConfig& producer, Millis time) {
  return (time_of(time).us + producer.interval.us - 1) / producer.interval.us * producer.burst;
}

// With Kafka's defaults, five requests are in flight when the leader changes, and new records overtake them during a
// back-off of 100 ms. A retry may meet the old leader once more.
std::int64_t handful_of(const model::ProducerConfig& producer, std::int64_t handovers) {
  constexpr std::int64_t kInFlight = 5;
  constexpr Millis kTwoBackOffs = 200;
  return handovers * std::max(kInFlight, records_sent_in(producer, kTwoBackOffs));
}

struct RecordHarm {
  OutcomeDifference::Kind kind;
  std::int64_t RecordTotals::*count;
  bool is_allowed;      // by the producer's settings, when a leader changes
  std::int64_t factor;  // by which two numbers may differ
};

// Losses and failures grow with the length of an outage. The other two depend on the chance size of a batch, so only
// their order of magnitude counts.
std::array<RecordHarm, 4> record_harms_of(const model::ProducerConfig& producer) {
  using enum OutcomeDifference::Kind;
  const bool repeats = !producer.enable_idempotence && producer.retries > 0;
  return {{{lost, &RecordTotals::lost, producer.acks != model::Acks::all, 1},
           {duplicated, &RecordTotals::duplicated, repeats, 10},
           {reordered, &RecordTotals::reordered, repeats && producer.max_in_flight > 1, 10},
           {failed, &RecordTotals::failed, producer.retries < INT32_MAX, 2}}};
}

// Keeps the first difference that it finds.
class ClientComparison {
 public:
  ClientComparison(LossSizes sizes, const ClientOutcome& recorded, const ClientOutcome& simulated, Millis end)
      : has_sizes_(sizes == LossSizes::compared), recorded_(recorded), simulated_(simulated), end_(end) {}

  void compare_writes(const model::ProducerConfig& producer) {
    const RecordTotals real = totals_of(recorded_), told = totals_of(simulated_);
    const std::int64_t margin = records_sent_in(producer, kSpanTolerance);
    for (std::size_t i = 0; producer.acks == model::Acks::all && i < recorded_.flows.size(); ++i) {
      const Flow &own = recorded_.flows[i], &other = simulated_.flows[i];
      compare_presence(Kind::lost, own.lost, other.lost, own.partition);
      compare_presence(Kind::unreplicated, own.unreplicated, other.unreplicated, own.partition);
    }
    const std::int64_t handful = handful_of(producer, std::min(recorded_.handovers, simulated_.handovers));
    for (const RecordHarm& harm : record_harms_of(producer)) {
      if (!is_counted(harm.kind, recorded_) || !is_counted(harm.kind, simulated_)) continue;
      const std::int64_t a = real.*harm.count, b = told.*harm.count;
      // A prediction tells every loss apart from none.
      const bool may_be_chance = harm.is_allowed && (has_sizes_ || harm.kind != Kind::lost);
      if (!may_be_chance || std::max(a, b) > handful) compare_presence(harm.kind, a, b, only_partition());
      if (are_apart(a, b, margin, harm.factor)) note(harm.kind, a, b, only_partition());
    }
    if (are_apart(real.unreplicated, told.unreplicated, margin, 2))
      note(Kind::unreplicated, real.unreplicated, told.unreplicated, only_partition());
    compare_flows();
    // A stall at the end holds records back, and the rule for silences has judged it.
    const std::int64_t a = real.acknowledged + real.failed, b = told.acknowledged + told.failed;
    if (!ends_stalled(recorded_) && !ends_stalled(simulated_) && are_apart(a, b, std::max({margin, a / 10, b / 10}), 1))
      note(Kind::load, a, b);
  }

  // `margin`: what the topic's producers send in kSpanTolerance.
  void compare_reads(std::int64_t margin) {
    if (recorded_.checked && simulated_.checked) {
      for (const auto& [kind, count] :
           {std::pair(Kind::skipped, &CheckedReads::skipped), std::pair(Kind::vanished, &CheckedReads::vanished),
            std::pair(Kind::repeated, &CheckedReads::repeated), std::pair(Kind::unread, &CheckedReads::unread)}) {
        const std::int64_t a = (*recorded_.checked).*count, b = (*simulated_.checked).*count;
        if (has_sizes_ || kind != Kind::unread) compare_presence(kind, a, b, std::nullopt);
        if (are_apart(a, b, margin, 2)) note(kind, a, b);
      }
    }
    compare_flows();
    if (are_apart(recorded_.in_logs - recorded_.read, simulated_.in_logs - simulated_.read, margin, 2))
      note(Kind::read, recorded_.read, simulated_.read);
  }

  std::optional<OutcomeDifference> finish() {
    if (recorded_.slowest && simulated_.slowest) {
      const Millis a = *recorded_.slowest, b = *simulated_.slowest;
      if (are_apart(a, b, kSpanTolerance, 2)) note(Kind::slowest, a, b);
    }
    if (first_) first_->client = recorded_.client;
    return first_;
  }

 private:
  using Kind = OutcomeDifference::Kind;
  using Place = std::optional<model::PartitionId>;

  static bool is_counted(Kind kind, const ClientOutcome& client) {
    return std::ranges::any_of(client.flows, [&](const Flow& flow) {
      return (kind != Kind::duplicated || flow.duplicated) && (kind != Kind::reordered || flow.reordered);
    });
  }
  bool ends_stalled(const ClientOutcome& client) const {
    return std::ranges::any_of(client.flows, [&](const Flow& flow) {
      return !flow.silences.empty() && end_ - flow.silences.back().to <= kTolerance;
    });
  }
  Place only_partition() const { return recorded_.flows.size() == 1 ? recorded_.flows.front().partition : Place(); }

  bool are_apart(std::int64_t a, std::int64_t b, std::int64_t margin, std::int64_t factor) const {
    return has_sizes_ && std::abs(a - b) > std::max(margin, (factor - 1) * std::min(std::abs(a), std::abs(b)));
  }
  void note(Kind kind, std::int64_t a, std::int64_t b, Place partition = std::nullopt) {
    if (!first_) first_.emplace(difference_of(kind, end_, a, b)).partition = partition;
  }
  void compare_presence(Kind kind, std::int64_t a, std::int64_t b, Place partition) {
    if ((a > 0) != (b > 0)) note(kind, a, b, partition);
  }
  void compare_flows() {
    for (std::size_t i = 0; !first_ && i < recorded_.flows.size(); ++i) {
      first_ = compare_silences(recorded_.flows[i], simulated_.flows[i]);
      if (first_) first_->partition = recorded_.flows[i].partition;
    }
  }

  bool has_sizes_;
  const ClientOutcome &recorded_, &simulated_;
  Millis end_;
  std::optional<OutcomeDifference> first_;
};

}  // namespace

std::optional<OutcomeDifference> compare_silences(const Flow& recorded, const Flow& simulated) {
  if (auto difference = unmatched_silence(recorded, simulated)) return difference;
  std::optional<OutcomeDifference> difference = unmatched_silence(simulated, recorded);
  if (difference) std::swap(difference->recorded, difference->simulated);
  return difference;
}

std::optional<OutcomeDifference> compare_clients(const model::ClusterConfig& config, LossSizes sizes,
                                                 const ClientOutcome& recorded, const ClientOutcome& simulated,
                                                 Millis end) {
  ClientComparison comparison(sizes, recorded, simulated, end);
  if (config.is_producer(recorded.client)) {
    comparison.compare_writes(config.producer(recorded.client));
    return comparison.finish();
  }
  std::int64_t margin = 0;
  for (const model::ProducerConfig& producer : config.producers) {
    if (producer.topic == config.consumer(recorded.client).topic) margin += records_sent_in(producer, kSpanTolerance);
  }
  comparison.compare_reads(margin);
  return comparison.finish();
}

std::vector<Handful> handfuls_of(const model::ClusterConfig& config, const ObservedOutcome& outcome) {
  std::vector<Handful> handfuls;
  for (const ClientOutcome& client : outcome.clients) {
    if (!config.is_producer(client.client)) continue;
    const model::ProducerConfig& producer = config.producer(client.client);
    for (const RecordHarm& harm : record_harms_of(producer)) {
      const std::int64_t records = totals_of(client).*harm.count;
      if (harm.is_allowed && records > 0 && records <= handful_of(producer, client.handovers))
        handfuls.push_back({client.client, harm.kind, records});
    }
  }
  return handfuls;
}

}  // namespace sim
