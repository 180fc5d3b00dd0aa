// What an operator does first about a server that runs with a bad link or disk. Kafka keeps such a server as long as
// its heartbeats arrive, so the operator stops it, or moves its leaders or its replicas away.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <tuple>
#include <utility>

#include "model/base/stable_sort.h"
#include "scenarios/plan/spoken.h"
#include "sim/kernel/number_words.h"
#include "sim/run/impact/episodes.h"
#include "tools/remedies/proposals.h"

namespace remedies {
namespace {

using sim::FaultKind;
using Servers = std::vector<model::NodeId>;

// A fault, or hardware that is much slower than that of the other brokers.
struct Trouble {
  FaultKind kind{};
  std::vector<Servers> suspects{};  // either end of a bad link may be taken out
  sim::Time first{}, last{};        // of its beginning, which differ in a window
  std::optional<model::Duration> lasts{};
  bool hinders_shutdown = false;  // it is on a link to a controller or to ZooKeeper
};

// When the operator acts.
struct Reaction {
  sim::Time at;             // the latest time
  std::string words, next;  // for "at": of the action, and of a second step that needs the first
  std::string price;
};

// The cluster works around many cuts by itself. An operator is needed if a wait lasts until the repair, or for long.
bool needs_operator(const Symptom& symptom, sim::Time from, sim::Time until) {
  const sim::Time late = std::min({until, symptom.plan.until, from + kUsualReaction * 2}) - sim::kLate;
  return model::has_any(symptom.outcome.impact.episodes,
                        [&](const sim::Episode& one) { return one.until >= late && one.from < until; });
}

void add_faulty_servers(const Symptom& symptom, std::vector<Trouble>& troubles) {
  using enum FaultKind;
  const model::ClusterConfig& config = symptom.plan.config;
  const std::vector<sim::ImpairmentSpan> spans = sim::spans_of(symptom.outcome.impairments);
  for (const sim::RecordedFault& recorded : symptom.outcome.faults) {
    const sim::AppliedFault& applied = recorded.applied;
    const sim::Fault& fault = symptom.plan.faults[applied.row];
    if (applied.undo || !std::ranges::contains(std::array{cut, delay, lose, slow_disk, hang_disk}, fault.kind))
      continue;
    sim::Time until = applied.at;
    Trouble trouble{fault.kind, servers_hit_by(config, applied), applied.at, applied.at, fault.lasts};
    for (const sim::ImpairmentSpan& span : spans) {
      if (span.what.fault != applied.number) continue;
      until = std::max(until, span.until);
      const auto is_end = [&](model::NodeId node) { return span.what.is_of_link() && span.what.touches(node); };
      trouble.hinders_shutdown |= is_end(model::kZooKeeper) || model::has_any(config.voters, is_end);
    }
    if (fault.window) std::tie(trouble.first, trouble.last) = std::pair(fault.window->first, fault.window->last);
    if (until != sim::kNoEnd) trouble.lasts = until - applied.at;
    const bool only_slows = fault.kind != cut && fault.kind != hang_disk;
    if (!trouble.suspects.empty() && (only_slows || needs_operator(symptom, applied.at, until)))
      troubles.push_back(std::move(trouble));
  }
}

void add_slow_hardware(const sim::Plan& plan, std::vector<Trouble>& troubles) {
  if (plan.links.bandwidths.empty()) return;
  for (const auto& [kind, part] : {std::pair(FaultKind::delay, &sim::Bandwidth::network),
                                   std::pair(FaultKind::slow_disk, &sim::Bandwidth::disk)}) {
    std::vector<std::int64_t> rates;
    for (std::size_t id = 1; id <= plan.config.brokers.size(); ++id) {
      const std::int64_t rate = plan.links.bandwidths[id].*part;
      rates.push_back(rate > 0 ? rate : INT64_MAX);
    }
    const std::int64_t fastest = std::ranges::max(rates);
    sim::AppliedFault slow;
    for (std::size_t i = 0; i < rates.size(); ++i) {
      if (rates[i] <= fastest / 2) slow.who.push_back(model::node_id(i + 1));
    }
    if (std::vector<Servers> suspects = servers_hit_by(plan.config, slow); !suspects.empty())
      troubles.push_back({kind, std::move(suspects)});
  }
}

// Each trouble costs several runs, so only the longest ones are returned.
std::vector<Trouble> troubles_of(const Symptom& symptom) {
  constexpr std::size_t kMostTroubles = 3;
  std::vector<Trouble> troubles;
  if (symptom.is_loss()) return troubles;
  add_faulty_servers(symptom, troubles);
  add_slow_hardware(symptom.plan, troubles);
  // Nobody takes a server out for a shorter time.
  std::erase_if(troubles, [](const Trouble& one) { return one.lasts && *one.lasts < kUsualReaction; });
  model::stable_sort(troubles, std::greater(),
                     [](const Trouble& one) { return one.lasts.value_or(model::Duration{INT64_MAX}); });
  troubles.resize(std::min(troubles.size(), kMostTroubles));
  return troubles;
}

// A controlled shutdown needs the disk and the controller, so a broker that may lack one of them is also killed.
void propose_stops(const model::ClusterConfig& config, const Trouble& trouble, const Servers& servers,
                   const Reaction& reaction, std::vector<Proposal>& found) {
  const bool is_hung = trouble.kind == FaultKind::hang_disk;
  Remedy id = trouble.kind == FaultKind::cut ? Remedy::stop_cut_broker : Remedy::stop_slow_broker;
  if (is_hung || trouble.kind == FaultKind::slow_disk) id = Remedy::stop_sick_broker;
  if (!config.is_broker(servers.front())) id = Remedy::stop_controller;
  const std::string length = trouble.lasts ? " for " + whole_seconds(trouble.last + *trouble.lasts - reaction.at) : "";
  for (const FaultKind way : {FaultKind::stop, FaultKind::crash}) {
    if (way == FaultKind::stop ? is_hung : !is_hung && !trouble.hinders_shutdown) continue;
    const std::string words =
        fmt::format("{} {} at {}{}", name_of(way), sim::joined(names_of(config, servers), ","), reaction.words, length);
    found.push_back(proposal_of(id, {{"--fault", words}}));
    found.back().prices.insert(found.back().prices.begin(), reaction.price);
  }
}

// Puts the brokers last in each partition that prefers one of them, and asks for a preferred election.
std::vector<std::string> demotions_of(const model::ClusterConfig& config, const Servers& brokers,
                                      const Reaction& reaction) {
  std::vector<std::string> reassignments, elections;
  for (std::size_t i = 0; i < config.partitions.size(); ++i) {
    const model::PartitionId partition = model::partition_id(i);
    const model::Replicas& assigned =
        config.topic_of(partition).assignment[static_cast<std::size_t>(config.partitions[i].number)];
    Servers replicas(assigned.begin(), assigned.end());
    std::stable_partition(replicas.begin(), replicas.end(),
                          [&](model::NodeId one) { return !std::ranges::contains(brokers, one); });
    if (replicas.front() == assigned.front() || sim::is_unused(config, partition)) continue;
    reassignments.push_back(fmt::format("reassign {} to {} at {}", config.name_of(partition),
                                        sim::joined(names_of(config, replicas), ","), reaction.words));
    elections.push_back(fmt::format("elect {} at {}", config.name_of(partition), reaction.next));
  }
  reassignments.insert(reassignments.end(), elections.begin(), elections.end());
  return reassignments;
}

void propose_actions(const Symptom& symptom, const Trouble& trouble, const Reaction& reaction,
                     std::vector<Proposal>& found) {
  const model::ClusterConfig& config = symptom.plan.config;
  const auto propose_move = [&](Remedy id, const Servers& brokers, const std::vector<std::string>& faults) {
    if (faults.empty()) return;
    Proposal proposal = proposal_of(id);
    proposal.prices.insert(proposal.prices.begin(), reaction.price);
    add_faults(
        symptom, faults,
        fmt::format("move the {} of {} to the other brokers at {}", id == Remedy::move_leaders ? "leaders" : "replicas",
                    sim::first_few(names_of(config, brokers), "brokers"), reaction.words),
        proposal);
    found.push_back(std::move(proposal));
  };
  Servers brokers;
  for (const Servers& servers : trouble.suspects) {
    propose_stops(config, trouble, servers, reaction, found);
    if (!config.is_broker(servers.front())) continue;
    brokers.insert(brokers.end(), servers.begin(), servers.end());
    std::vector<std::string> moves = reassignments_off(symptom, servers, reaction.at);
    for (std::string& words : moves) words += " at " + reaction.words;
    propose_move(Remedy::move_replicas, servers, moves);
  }
  // A bad link between two brokers is idle once neither of them leads.
  propose_move(Remedy::move_leaders, brokers, demotions_of(config, brokers, reaction));
}

}  // namespace

std::vector<Servers> servers_hit_by(const model::ClusterConfig& config, const sim::AppliedFault& fault) {
  std::vector<Servers> groups;
  for (const Servers* side : {&fault.who, &fault.from, &fault.to}) {
    Servers servers;
    std::size_t brokers = 0;
    for (const model::NodeId node : std::set(side->begin(), side->end())) {
      if (config.is_broker(node) || config.is_controller(node)) servers.push_back(node);
      brokers += config.is_broker(node) ? 1U : 0U;
    }
    if (!servers.empty() && brokers * 2 <= config.brokers.size() &&
        std::cmp_less_equal((servers.size() - brokers) * 2, config.controllers))
      groups.push_back(std::move(servers));
  }
  return groups;
}

// The action follows the fault at every moment of its window, and the earliest moment by the usual time. The operator
// is quicker than usual if the fault would otherwise be nearly over.
std::vector<Proposal> trouble_proposals(const Symptom& symptom) {
  std::vector<Proposal> found;
  // The records before the action would decide the 99th percentile.
  if (sim::kHarmMeasures[symptom.measure].key.ends_with("_p99_us")) return found;
  for (const Trouble& trouble : troubles_of(symptom)) {
    const sim::Time end = trouble.lasts ? trouble.first + *trouble.lasts : symptom.plan.until;
    const model::Duration width = trouble.last - trouble.first,
                          usual = width < kUsualReaction * 2 / 3 ? kUsualReaction - width : kUsualReaction / 3,
                          time = std::min(usual, model::seconds((end - trouble.last).us / 3'000'000));
    if (time < sim::kLate) continue;
    const sim::Time at = trouble.last + time;
    propose_actions(symptom, trouble,
                    {at, whole_seconds({at.us}), whole_seconds({(at + sim::kLate).us}), reaction_price(time)}, found);
  }
  return found;
}

// Faults with the same window strike together.
std::vector<Proposal> trouble_proposals_at_once(const Symptom& symptom) {
  std::vector<Proposal> found;
  for (const Trouble& trouble : troubles_of(symptom)) {
    std::string words = scenarios::spelled_time({trouble.first.us});
    if (trouble.last > trouble.first) words += ".." + scenarios::spelled_time({trouble.last.us});
    propose_actions(symptom, trouble, {trouble.last, words, words, "it must be done as soon as the trouble begins"},
                    found);
  }
  return found;
}

}  // namespace remedies
