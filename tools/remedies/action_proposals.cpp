// The gentle forms of an operator's actions. No option changes a fault, so most of these are edits.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "scenarios/json/decode.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/rolling_restart.h"
#include "scenarios/plan/spoken_entries.h"
#include "tools/remedies/proposals.h"

namespace remedies {
namespace {

using sim::FaultKind;

// By their indexes in "faults".
std::map<std::size_t, const scenarios::Value*> written_faults(const Symptom& symptom, std::string_view key) {
  std::map<std::size_t, const scenarios::Value*> found;
  const std::vector<scenarios::Value>& faults = part_or_null(symptom.scenario, "faults").items;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (faults[i].find(key) != nullptr) found[i] = &faults[i];
  }
  return found;
}

model::Duration duration_in(const scenarios::Value& fault, std::string_view key, model::Duration usual) {
  const scenarios::Source source("", "");
  scenarios::Problems ignored(source);
  return read_duration(part_or_null(fault, key), key, {{1}, scenarios::kUntilMax}, ignored).value_or(usual);
}

// Gives a member to each fault of one kind. A fault in words has no quotes.
Proposal with_fault_member(const Symptom& symptom, Remedy id, std::string_view kind, const std::string& key,
                           const std::string& value) {
  Proposal proposal = proposal_of(id);
  for (const auto& [place, fault] : written_faults(symptom, kind)) {
    proposal.edits.push_back({{"faults", place, key}, scenarios::json_string(value)});
    proposal.instructions = {
        scenarios::is_from_words(*fault)
            ? fmt::format("write '{} {}' in each {}'{} ...'", key, value, fault->at.line == 0 ? "--fault " : "", kind)
            : fmt::format(R"(write "{}": "{}" in each "{}")", key, value, kind)};
  }
  return proposal;
}

// Bytes per second, if the keys are spread evenly.
std::int64_t inflow_of(const model::ClusterConfig& config, model::PartitionId partition) {
  const model::PartitionConfig& place = config.partitions[index(partition)];
  std::int64_t sum = 0;
  for (const model::ProducerConfig& producer : config.producers) {
    if (producer.topic != place.topic) continue;
    const std::int64_t bytes = producer.record_bytes > 0 ? producer.record_bytes : config.record_bytes;
    const std::int64_t rate = bytes * producer.burst * 1'000'000 / producer.interval.us;
    sum += producer.partitions.empty()
               ? rate / std::ssize(config.topic_of(partition).assignment)
               : rate * std::ranges::count(producer.partitions, place.number) / std::ssize(producer.partitions);
  }
  return sum;
}

// Returns a half, a quarter and an eighth of the slowest disk or network card, as far as they are below `present`. A
// copy ends only if its throttle exceeds the `inflow` that the producers add meanwhile (Kafka's documentation,
// "Limiting Bandwidth Usage during Data Migration"). All rates are bytes per second.
std::vector<std::string> throttles_for(const sim::Plan& plan, std::int64_t inflow, std::int64_t present) {
  constexpr std::int64_t kMegabyte = 1'000'000;
  std::int64_t capacity = INT64_MAX;
  for (const sim::Bandwidth& machine : plan.links.bandwidths) {
    for (const std::int64_t rate : {machine.network, machine.disk})
      capacity = rate > 0 ? std::min(capacity, rate) : capacity;
  }
  std::vector<std::string> rates;
  for (const std::int64_t share : {2, 4, 8}) {
    const std::int64_t megabytes = std::max(capacity / share / kMegabyte, inflow * 5 / 4 / kMegabyte + 1);
    if (capacity != INT64_MAX && megabytes * kMegabyte < present) rates.push_back(fmt::format("{}MB/s", megabytes));
  }
  return rates;
}

void propose_throttled_moves(const Symptom& symptom, std::vector<Proposal>& found) {
  const model::ClusterConfig& config = symptom.plan.config;
  std::int64_t present = 0, needed = 0;
  std::map<model::NodeId, std::int64_t> inflows;
  for (const sim::Fault& fault : symptom.plan.faults) {
    if (fault.kind != FaultKind::reassign) continue;
    present = std::max(present, fault.throttle.value_or(model::kUnthrottled));
    const auto number = static_cast<std::size_t>(config.partitions[index(fault.partition)].number);
    for (const model::NodeId broker : fault.replicas) {
      if (!config.topic_of(fault.partition).assignment[number].contains(broker))
        inflows[broker] += inflow_of(config, fault.partition);
      needed = std::max(needed, inflows[broker]);
    }
  }
  for (const std::string& rate : throttles_for(symptom.plan, needed, present))
    found.push_back(with_fault_member(symptom, Remedy::throttle, "reassign", "throttle", rate));
}

// A replica that returns copies what it has missed as fast as it can. A throttle holds only for listed replicas, and
// only while they are outside the ISR.
void propose_throttled_copies(const Symptom& symptom, std::vector<Proposal>& found) {
  const model::ClusterConfig& config = symptom.plan.config;
  std::map<model::NodeId, std::int64_t> inflows;
  for (const sim::ImpairmentSpan& span : sim::spans_of(symptom.outcome.impairments)) {
    if (config.is_broker(span.what.node) && span.until < symptom.plan.until) inflows[span.what.node] = 0;
  }
  if (inflows.empty() || std::ranges::count(symptom.plan.faults, FaultKind::throttle, &sim::Fault::kind) > 0) return;
  std::int64_t needed = 0;
  for (std::size_t i = 0; i < config.partitions.size(); ++i) {
    const model::PartitionId partition = model::partition_id(i);
    for (const model::NodeId broker :
         config.topic_of(partition).assignment[static_cast<std::size_t>(config.partitions[i].number)]) {
      if (inflows.contains(broker)) needed = std::max(needed, inflows[broker] += inflow_of(config, partition));
    }
  }
  for (const std::string& rate : throttles_for(symptom.plan, needed, model::kUnthrottled))
    found.push_back(
        proposal_of(Remedy::throttled_copy, {{"--fault", fmt::format("throttle {} at 0s", rate)},
                                             setting_option("leader.replication.throttled.replicas", "*"),
                                             setting_option("follower.replication.throttled.replicas", "*")}));
}

// A single crash is an accident. Crashes are a rolling restart if they hit different nodes, one at a time.
bool kills_in_turn(const Symptom& symptom) {
  std::set<model::NodeId> killed;
  bool is_down = false;
  for (const sim::RecordedFault& recorded : symptom.outcome.faults) {
    const sim::AppliedFault& applied = recorded.applied;
    const FaultKind kind = symptom.plan.faults[applied.row].kind;
    if (kind == FaultKind::start || (kind == FaultKind::crash && applied.undo)) is_down = false;
    if (kind != FaultKind::crash || applied.undo) continue;
    if (is_down || applied.who.size() != 1 || killed.contains(applied.who.front())) return false;
    killed.insert(applied.who.front());
    is_down = true;
  }
  return killed.size() > 1 && !is_down;
}

void propose_clean_stops(const Symptom& symptom, std::vector<Proposal>& found) {
  Proposal proposal = proposal_of(Remedy::clean_stop);
  if (kills_in_turn(symptom)) {
    for (const auto& [place, fault] : written_faults(symptom, "crash")) {
      proposal.edits.push_back({{"faults", place, "stop"}, json_of(*fault->find("crash"))});
      proposal.edits.push_back({{"faults", place, "crash"}});
    }
    proposal.instructions = {R"(write "stop" instead of "crash" in each fault)"};
  } else if (std::ranges::count(symptom.plan.faults, FaultKind::stop, &sim::Fault::kind) == 0) {
    return;
  }
  if (!std::ranges::all_of(symptom.plan.config.brokers, &model::BrokerSettings::controlled_shutdown_enable))
    proposal.options.push_back(setting_option("controlled.shutdown.enable", "true"));
  if (!proposal.options.empty() || !proposal.edits.empty()) found.push_back(proposal);
}

// Each server gets the usual interval to catch up, after it has started again.
void propose_slower_roll(const Symptom& symptom, std::vector<Proposal>& found) {
  const auto rolls = written_faults(symptom, scenarios::kRollingRestart);
  if (rolls.size() != 1) return;
  const scenarios::Value& roll = *rolls.begin()->second;
  const model::Duration now = duration_in(roll, "every", scenarios::kRestartInterval);
  const model::Duration slower =
      std::max(now * 2, duration_in(roll, "for", scenarios::kRestartDowntime) + scenarios::kRestartInterval);
  const auto turns = std::ranges::count(symptom.plan.faults, FaultKind::stop, &sim::Fault::kind) - 1;
  found.push_back(
      with_fault_member(symptom, Remedy::slower_roll, scenarios::kRollingRestart, "every", whole_seconds(slower)));
  end_later_by(symptom, (slower - now) * turns, found.back().options);
}

}  // namespace

Options options_for_brokers(const Symptom& symptom, std::size_t brokers) {
  const std::int64_t added = static_cast<std::int64_t>(brokers) - std::ssize(symptom.plan.config.brokers);
  if (added <= 0) return {};
  Options options{{"--brokers", std::to_string(brokers)}};
  model::Duration turn;
  for (const auto& [place, roll] : written_faults(symptom, scenarios::kRollingRestart))
    turn = std::max(turn, duration_in(*roll, "every", scenarios::kRestartInterval));
  if (turn.us > 0) end_later_by(symptom, turn * added, options);
  return options;
}

std::vector<Proposal> action_proposals(const Symptom& symptom) {
  std::vector<Proposal> found;
  propose_throttled_moves(symptom, found);
  if (symptom.is_outage()) propose_throttled_copies(symptom, found);
  for (const auto postpone : {stops_in_turn, stops_after_recovery, wipes_in_turn}) {
    if (std::optional<Proposal> later = postpone(symptom)) found.push_back(*std::move(later));
  }
  propose_clean_stops(symptom, found);
  propose_slower_roll(symptom, found);
  return found;
}

}  // namespace remedies
