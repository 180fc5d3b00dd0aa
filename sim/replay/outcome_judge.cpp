#include "sim/replay/outcome_judge.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

namespace sim {
namespace {

// --- rule 1: leaders and ISRs --------------------------------------------------------------------

// The states of one partition on one side.
struct StateList {
  std::span<const Leadership> states;
  Millis end = 0;

  std::optional<Leadership> at(std::size_t i) const {
    return i < states.size() ? std::optional(states[i]) : std::nullopt;
  }
  bool may_skip(std::size_t i, bool other_is_over) const {
    return i < states.size() && (states[i].is_step || (other_is_over && end - states[i].from <= kSpanTolerance));
  }
};

// Cell (i, j) of the table is set if the first i recorded states can be aligned with the first j simulated ones. It
// holds the largest time difference of the best such alignment.
void compare_states(model::PartitionId partition, StateList recorded, StateList simulated, OutcomeComparison& result) {
  const std::size_t rows = recorded.states.size(), columns = simulated.states.size();
  std::vector<std::optional<TimeDifference>> table((rows + 1) * (columns + 1));
  const auto reach = [&](std::size_t i, std::size_t j, const TimeDifference& largest) {
    std::optional<TimeDifference>& cell = table[i * (columns + 1) + j];
    if (!cell || largest.size() < cell->size()) cell = largest;
  };
  reach(0, 0, {});
  std::pair<std::size_t, std::size_t> furthest;
  for (std::size_t i = 0; i <= rows; ++i) {
    for (std::size_t j = 0; j <= columns; ++j) {
      const std::optional<TimeDifference>& cell = table[i * (columns + 1) + j];
      if (!cell) continue;
      if (i + j >= furthest.first + furthest.second) furthest = {i, j};
      if (recorded.may_skip(i, j == columns)) reach(i + 1, j, *cell);
      if (simulated.may_skip(j, i == rows)) reach(i, j + 1, *cell);
      if (i == rows || j == columns) continue;
      const Leadership &real = recorded.states[i], &told = simulated.states[j];
      if (real.leader != told.leader || !same_set(real.isr, told.isr)) continue;
      const TimeDifference here{partition, real, told.from};
      reach(i + 1, j + 1, here.size() > cell->size() ? here : *cell);
    }
  }
  if (const std::optional<TimeDifference>& whole = table.back()) {
    if (whole->size() > result.largest.size()) result.largest = *whole;
    return;
  }
  OutcomeDifference& difference = result.differences.emplace_back();
  difference.partition = partition;
  difference.recorded_state = recorded.at(furthest.first);
  difference.simulated_state = simulated.at(furthest.second);
  difference.t = difference.recorded_state.value_or(difference.simulated_state.value_or(Leadership{})).from;
}

// --- rules 2 and 3: one flow ---------------------------------------------------------------------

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

bool differ_in_kind(std::optional<std::int64_t> a, std::optional<std::int64_t> b) {
  return a && b && (*a > 0) != (*b > 0);
}

// The records come first, because they matter more than a silence.
std::optional<OutcomeDifference> compare_flows(const Flow& recorded, const Flow& simulated, std::int64_t loss_margin,
                                               Millis end) {
  using enum OutcomeDifference::Kind;
  const auto [fewer, more] = std::minmax(recorded.lost, simulated.lost);
  if (differ_in_kind(fewer, more) || more - fewer > loss_margin) {
    return difference_of(lost, end, recorded.lost, simulated.lost);
  }
  if (differ_in_kind(recorded.duplicated, simulated.duplicated)) {
    return difference_of(duplicated, end, recorded.duplicated.value_or(0), simulated.duplicated.value_or(0));
  }
  if (differ_in_kind(recorded.reordered, simulated.reordered)) {
    return difference_of(reordered, end, recorded.reordered.value_or(0), simulated.reordered.value_or(0));
  }
  if (auto difference = unmatched_silence(recorded, simulated)) return difference;
  std::optional<OutcomeDifference> difference = unmatched_silence(simulated, recorded);
  if (difference) std::swap(difference->recorded, difference->simulated);
  return difference;
}

// --- rule 4: equal clients -----------------------------------------------------------------------

template <typename Client>
bool have_same_settings(Client a, const Client& b) {
  a.name = b.name;
  if constexpr (requires { a.count; }) a.count = b.count;
  return a == b;
}

std::string version_of_client(const RecordingSetup& setup, model::NodeId client) {
  const auto own = std::ranges::find(setup.client_versions, client, &ClientVersion::node);
  return own == setup.client_versions.end() ? setup.version : own->version;
}

bool are_equal_clients(const RecordingSetup& setup, model::NodeId a, model::NodeId b) {
  const model::ClusterConfig& config = setup.config;
  if (config.is_producer(a) != config.is_producer(b)) return false;
  const bool is_set_alike = config.is_producer(a) ? have_same_settings(config.producer(a), config.producer(b))
                                                  : have_same_settings(config.consumer(a), config.consumer(b));
  if (!is_set_alike || version_of_client(setup, a) != version_of_client(setup, b)) return false;
  if (!setup.places.empty() && setup.places[static_cast<std::size_t>(a)] != setup.places[static_cast<std::size_t>(b)]) {
    return false;
  }
  const auto names_both_or_neither = [&](const std::vector<Target>& targets) {
    return (std::ranges::count(targets, a, &Target::node) > 0) == (std::ranges::count(targets, b, &Target::node) > 0);
  };
  return std::ranges::all_of(setup.faults, [&](const Fault& fault) {
    return names_both_or_neither(fault.who) && names_both_or_neither(fault.from) && names_both_or_neither(fault.to);
  });
}

// With the pooled share p = (a + b) / 2n, the difference of two binomial counts has the variance 2np(1 - p).
bool differ_by_chance(std::int64_t a, std::int64_t b, std::int64_t n) {
  return a > 0 && b > 0 && (a - b) * (a - b) * n <= 2 * (a + b) * (2 * n - a - b);
}

}  // namespace

OutcomeJudge::OutcomeJudge(const RecordingSetup& setup, LossSizes sizes) : config_(setup.config), sizes_(sizes) {
  std::vector<model::NodeId> clients;
  clients.reserve(setup.producers.size() + setup.consumers.size());
  for (std::size_t i = 0; i < setup.producers.size(); ++i) clients.push_back(config_.producer_id(i));
  for (std::size_t i = 0; i < setup.consumers.size(); ++i) clients.push_back(config_.consumer_id(i));
  for (std::size_t i = 0; i < clients.size(); ++i) {
    const auto own = std::ranges::find_if(groups_, [&](const std::vector<std::size_t>& group) {
      return are_equal_clients(setup, clients[group.front()], clients[i]);
    });
    (own == groups_.end() ? groups_.emplace_back() : *own).push_back(i);
  }
}

std::optional<OutcomeDifference> OutcomeJudge::compare_clients(const ClientOutcome& recorded,
                                                               const ClientOutcome& simulated, Millis end) const {
  std::int64_t loss_margin = INT64_MAX;
  if (sizes_ == LossSizes::compared && config_.is_producer(recorded.client)) {
    const model::ProducerConfig& producer = config_.producer(recorded.client);
    loss_margin = (time_of(kSpanTolerance).us + producer.interval.us - 1) / producer.interval.us * producer.burst;
  }
  for (std::size_t i = 0; i < recorded.flows.size(); ++i) {
    auto difference = compare_flows(recorded.flows[i], simulated.flows[i], loss_margin, end);
    if (!difference) continue;
    difference->client = recorded.client;
    difference->partition = recorded.flows[i].partition;
    return difference;
  }
  return std::nullopt;
}

std::optional<OutcomeDifference> OutcomeJudge::compare_group(const std::vector<std::size_t>& group,
                                                             const ObservedOutcome& recorded,
                                                             const ObservedOutcome& simulated) const {
  const auto count_alike = [&](const ClientOutcome& fate, const ObservedOutcome& side) -> std::int64_t {
    return std::ranges::count_if(group,
                                 [&](std::size_t i) { return !compare_clients(fate, side.clients[i], side.end); });
  };
  for (const ObservedOutcome* side : {&recorded, &simulated}) {
    for (const std::size_t member : group) {
      const ClientOutcome& fate = side->clients[member];
      const std::int64_t real = count_alike(fate, recorded), told = count_alike(fate, simulated);
      if (differ_by_chance(real, told, std::ssize(group))) continue;
      // The side that has this fate less often has a member with another fate, which serves as the example.
      for (const std::size_t other : group) {
        auto difference = real > told ? compare_clients(fate, simulated.clients[other], recorded.end)
                                      : compare_clients(recorded.clients[other], fate, recorded.end);
        if (!difference) continue;
        difference->group = std::ssize(group);
        difference->recorded_alike = real;
        difference->simulated_alike = told;
        return difference;
      }
    }
  }
  return std::nullopt;
}

OutcomeComparison OutcomeJudge::compare(const ObservedOutcome& recorded, const ObservedOutcome& simulated) const {
  OutcomeComparison result;
  for (std::size_t i = 0; i < recorded.partitions.size(); ++i) {
    compare_states(model::partition_id(i), {recorded.partitions[i], recorded.end},
                   {simulated.partitions[i], simulated.end}, result);
  }
  for (const std::vector<std::size_t>& group : groups_) {
    if (auto difference = compare_group(group, recorded, simulated)) result.differences.push_back(*difference);
  }
  std::ranges::stable_sort(result.differences, {}, &OutcomeDifference::t);
  return result;
}

}  // namespace sim
