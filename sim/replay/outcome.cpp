#include "sim/replay/outcome.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "sim/replay/replay.h"

namespace sim {
namespace {

using Windows = std::vector<SilentWindow>;

constexpr Millis kListedSilence = 1'000;  // recordings list no shorter one

// --- partitions ----------------------------------------------------------------------------------

bool lies_between(const model::Replicas& isr, const model::Replicas& before, const model::Replicas& after) {
  const auto is_in_either = [&](model::NodeId member) { return before.contains(member) || after.contains(member); };
  const auto is_kept = [&](model::NodeId member) { return !after.contains(member) || isr.contains(member); };
  return std::all_of(isr.begin(), isr.end(), is_in_either) && std::all_of(before.begin(), before.end(), is_kept);
}

// The first and the last state are never steps, because one of their neighbours is unknown.
void mark_steps(std::vector<Leadership>& states) {
  std::size_t before = 0;
  for (std::size_t after = 1; after < states.size(); ++after) {
    const bool is_brief = after + 1 < states.size() && states[after + 1].from - states[after].from <= kTolerance;
    if (is_brief) continue;
    for (std::size_t i = before + 1; i < after; ++i) {
      states[i].is_step = lies_between(states[i].isr, states[before].isr, states[after].isr);
    }
    before = after;
  }
}

std::vector<std::vector<Leadership>> leaderships_of(const RecordingSetup& setup, const Observed& observed) {
  std::vector<std::vector<Leadership>> partitions(setup.config.partitions.size());
  for (const StoryFact& fact : observed.story) {
    if (fact.kind != StoryFact::Kind::partition_state || fact.t > setup.end) continue;
    std::vector<Leadership>& states = partitions[model::index(fact.partition)];
    if (fact.t <= 0) states.clear();
    const bool is_same = !states.empty() && states.back().leader == fact.node && same_set(states.back().isr, fact.isr);
    if (!is_same) states.push_back({std::max<Millis>(fact.t, 0), fact.node, fact.isr});
  }
  for (std::vector<Leadership>& states : partitions) mark_steps(states);
  return partitions;
}

// --- clients -------------------------------------------------------------------------------------

// Both lists are in the order of time.
Windows overlaps_of(const Windows& a, const Windows& b) {
  Windows both;
  for (std::size_t i = 0, j = 0; i < a.size() && j < b.size();) {
    const SilentWindow overlap{std::max(a[i].from, b[j].from), std::min(a[i].to, b[j].to)};
    if (overlap.from < overlap.to) both.push_back(overlap);
    ++(a[i].to < b[j].to ? i : j);
  }
  return both;
}

void drop_usual_gaps(Flow& flow) {
  std::erase_if(flow.silences,
                [&](const SilentWindow& window) { return window.to - window.from <= flow.usual_gap + kListedSilence; });
}

// The longest time from one burst to the next that goes to this partition.
Millis gap_in_turn(const model::ProducerConfig& producer, std::int32_t number) {
  const std::size_t turn = producer.partitions.size();
  std::int64_t longest = 1, since = 0;
  for (std::size_t i = 0; i < 2 * turn; ++i) {
    longest = std::max(longest, ++since);
    if (producer.partitions[i % turn] == number) since = 0;
  }
  return producer.interval.us * longest / 1'000;
}

std::optional<std::int64_t> count_in(const std::vector<ReplicaCount>& rows, model::NodeId replica) {
  const auto row = std::ranges::find(rows, replica, &ReplicaCount::replica);
  return row == rows.end() ? std::nullopt : std::optional(row->count);
}

void add_records(const ClientPartition& written, const std::vector<Leadership>& states, Flow& flow) {
  flow.acknowledged += written.acked;
  const model::NodeId leader = states.empty() ? model::kNoNode : states.back().leader;
  auto log = std::ranges::find(written.missing, leader, &ReplicaCount::replica);
  if (log == written.missing.end()) log = std::ranges::min_element(written.missing, {}, &ReplicaCount::count);
  if (log == written.missing.end()) return;
  flow.lost += log->count;
  if (const auto more = count_in(written.duplicated, log->replica))
    flow.duplicated = flow.duplicated.value_or(0) + *more;
  if (const auto more = count_in(written.reordered, log->replica)) flow.reordered = flow.reordered.value_or(0) + *more;
}

// A recording lists the silence that lasts to the end only for a producer with one partition and records left to send.
Windows quiet_times(const ClientPartition& written, SilentWindow life, bool lists_last) {
  Windows quiet{{life.from, written.first_ack}};
  quiet.insert(quiet.end(), written.silent.begin(), written.silent.end());
  if (!lists_last) quiet.push_back({std::max(written.last_ack, quiet.back().to), life.to});
  return quiet;
}

ClientOutcome producer_outcome(const RecordingSetup& setup, std::size_t index, const ClientResult& result,
                               const ObservedOutcome& outcome) {
  const model::ClusterConfig& config = setup.config;
  const model::ProducerConfig& producer = config.producers[index];
  const std::optional<Millis> finish = finish_of(producer, result);
  const SilentWindow life{producer_begins(setup, index), std::min(finish.value_or(setup.end), setup.end)};
  std::vector<std::int32_t> numbers = producer.partitions;
  if (config.topics[model::index(producer.topic)].assignment.size() == 1) numbers = {0};
  std::ranges::sort(numbers);
  numbers.erase(std::unique(numbers.begin(), numbers.end()), numbers.end());

  ClientOutcome client{config.producer_id(index), std::vector<Flow>(std::max<std::size_t>(numbers.size(), 1))};
  for (std::size_t i = 0; i < client.flows.size(); ++i) {
    Flow& flow = client.flows[i];
    if (!numbers.empty()) flow.partition = config.partition_of(producer.topic, numbers[i]);
    flow.usual_gap = gap_in_turn(producer, numbers.empty() ? 0 : numbers[i]);
    flow.silences = {life};
    for (const ClientPartition& written : result.partitions) {
      const model::PartitionId partition = config.partition_of(producer.topic, written.number);
      if (flow.partition.value_or(partition) != partition) continue;
      add_records(written, outcome.partitions[model::index(partition)], flow);
      flow.silences = overlaps_of(flow.silences, quiet_times(written, life, result.partitions.size() == 1 && !finish));
    }
    drop_usual_gaps(flow);
  }
  return client;
}

// A recording does not say when a consumer read its first record, so the time before that is no silence.
ClientOutcome consumer_outcome(const RecordingSetup& setup, std::size_t index, const ReaderResult& result) {
  std::optional<Millis> gap;
  for (const model::ProducerConfig& producer : setup.config.producers) {
    if (producer.topic != setup.config.consumers[index].topic) continue;
    gap = std::min(gap.value_or(INT64_MAX), producer.interval.us / 1'000);
  }
  Windows quiet = result.silent;
  const Millis last = result.last_read.value_or(setup.consumers[index].start);
  quiet.push_back({quiet.empty() ? last : std::max(last, quiet.back().to), setup.end});
  Flow flow;
  flow.usual_gap = gap.value_or(0);
  flow.silences = overlaps_of({{0, setup.end}}, quiet);
  drop_usual_gaps(flow);
  return {setup.config.consumer_id(index), {std::move(flow)}};
}

}  // namespace

std::optional<Millis> finish_of(const model::ProducerConfig& producer, const ClientResult& result) {
  std::int64_t answered = 0;
  Millis last = 0;
  for (const ClientPartition& partition : result.partitions) {
    answered += partition.acked;
    last = std::max(last, partition.last_ack);
  }
  for (const ClientError& error : result.errors) {
    answered += error.count;
    last = std::max(last, error.last);
  }
  return answered >= producer.count ? std::optional(last) : std::nullopt;
}

ObservedOutcome outcome_of(const RecordingSetup& setup, const Observed& observed) {
  ObservedOutcome outcome{setup.end, leaderships_of(setup, observed), {}};
  for (std::size_t i = 0; i < setup.producers.size(); ++i) {
    outcome.clients.push_back(producer_outcome(setup, i, observed.clients[i], outcome));
  }
  for (std::size_t i = 0; i < setup.consumers.size(); ++i) {
    outcome.clients.push_back(consumer_outcome(setup, i, observed.readers[i]));
  }
  return outcome;
}

RecordTotals totals_of(const ObservedOutcome& outcome) {
  RecordTotals totals;
  for (const ClientOutcome& client : outcome.clients) {
    for (const Flow& flow : client.flows) {
      totals.acknowledged += flow.acknowledged;
      totals.lost += flow.lost;
      totals.duplicated += flow.duplicated.value_or(0);
      totals.reordered += flow.reordered.value_or(0);
    }
  }
  return totals;
}

}  // namespace sim
