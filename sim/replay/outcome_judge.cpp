#include "sim/replay/outcome_judge.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

#include "model/base/stable_sort.h"
#include "sim/replay/client_judge.h"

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

// --- rule 5: the controller ----------------------------------------------------------------------

std::optional<OutcomeDifference> compare_controllers(const ObservedOutcome& recorded,
                                                     const ObservedOutcome& simulated) {
  Flow real, told;
  real.silences = recorded.vacancies;
  told.silences = simulated.vacancies;
  if (auto difference = compare_silences(real, told)) {
    difference->kind = OutcomeDifference::Kind::vacancy;
    return difference;
  }
  const std::size_t common = std::min(recorded.controllers.size(), simulated.controllers.size());
  const ObservedOutcome& longer = recorded.controllers.size() > common ? recorded : simulated;
  if (longer.controllers.size() == common || longer.end - longer.controllers[common].t <= kSpanTolerance)
    return std::nullopt;
  const auto is_change = [](const ControllerChange& change) { return change.t > 0; };
  OutcomeDifference difference;
  difference.kind = OutcomeDifference::Kind::controllers;
  difference.t = longer.controllers[common].t;
  difference.recorded = std::ranges::count_if(recorded.controllers, is_change);
  difference.simulated = std::ranges::count_if(simulated.controllers, is_change);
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
  if (config.is_consumer(a) && config.consumer(a).subscribes) return false;  // members read different partitions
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

std::optional<OutcomeDifference> OutcomeJudge::compare_group(const std::vector<std::size_t>& group,
                                                             const ObservedOutcome& recorded,
                                                             const ObservedOutcome& simulated) const {
  const auto count_alike = [&](const ClientOutcome& fate, const ObservedOutcome& side) -> std::int64_t {
    return std::ranges::count_if(
        group, [&](std::size_t i) { return !compare_clients(config_, sizes_, fate, side.clients[i], side.end); });
  };
  for (const ObservedOutcome* side : {&recorded, &simulated}) {
    for (const std::size_t member : group) {
      const ClientOutcome& fate = side->clients[member];
      const std::int64_t real = count_alike(fate, recorded), told = count_alike(fate, simulated);
      if (differ_by_chance(real, told, std::ssize(group))) continue;
      // The side that has this fate less often has a member with another fate, which serves as the example.
      for (const std::size_t other : group) {
        auto difference = real > told ? compare_clients(config_, sizes_, fate, simulated.clients[other], recorded.end)
                                      : compare_clients(config_, sizes_, recorded.clients[other], fate, recorded.end);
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
  if (auto difference = compare_controllers(recorded, simulated)) result.differences.push_back(*difference);
  model::stable_sort(result.differences, {}, &OutcomeDifference::t);
  return result;
}

}  // namespace sim
