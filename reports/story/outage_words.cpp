#include "reports/story/outage_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "model/base/stable_sort.h"
#include "model/data/sizes.h"
#include "model/text.h"
#include "reports/story/fault_words.h"
#include "reports/text/words.h"
#include "sim/run/fates.h"
#include "sim/run/impairment_spans.h"

namespace reports {
namespace {

constexpr std::size_t kNamed = 6;  // partitions of one line
constexpr std::size_t kLines = 5;

std::string is_or_are(std::size_t count) { return count == 1 ? "is" : "are"; }

// "b1 and b4 are dead, b2 is paused"
std::string absences_text(const std::vector<sim::AbsentBroker>& absent, const model::ClusterConfig& config, bool past) {
  std::vector<std::string> parts;
  for (const sim::Absence how : {sim::Absence::dead, sim::Absence::paused, sim::Absence::stopping,
                                 sim::Absence::cut_off, sim::Absence::behind}) {
    std::vector<std::string> names;
    for (const sim::AbsentBroker& broker : absent) {
      if (broker.how == how) names.push_back(config.name_of(broker.broker));
    }
    if (names.empty()) continue;
    const std::string verb = past ? (names.size() == 1 ? "was" : "were") : is_or_are(names.size());
    parts.push_back(fmt::format("{} {} {}", listed(names), verb, sim::name_of(how)));
  }
  return joined(parts, ", ");
}

bool hits(const sim::AppliedFault& applied, model::NodeId node) {
  const auto has = [node](const auto& nodes) { return std::find(nodes.begin(), nodes.end(), node) != nodes.end(); };
  return has(applied.who) || has(applied.from) || has(applied.to);
}

std::string fate_text(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Fate& fate) {
  const std::size_t count = fate.partitions.size();
  std::string text = partitions_text(fate.partitions, plan.config) + ": ";
  text += fate.kind == sim::OutageKind::leaderless ? "no leader for " : "below min.insync.replicas for ";
  text += seconds_text(fate.longest.us) + " s";
  if (count > 1) text += " at most";
  if (fate.is_short()) return text;
  text += fate.lasts ? fmt::format(", from {} s to the end", seconds_text(fate.from.us))
                     : fmt::format(", from {} s on", seconds_text(fate.from.us));
  return text + reason_clause(plan, outcome, fate.why);
}

// Those that wait for the same brokers are one part.
std::vector<std::string> moving_texts(const std::vector<sim::MovingPartition>& moving,
                                      const model::ClusterConfig& config) {
  std::map<std::vector<sim::AbsentBroker>, std::vector<const sim::MovingPartition*>> by_cause;
  for (const sim::MovingPartition& partition : moving) by_cause[partition.waits_for].push_back(&partition);
  std::vector<std::string> texts;
  for (const auto& [waits_for, those] : by_cause) {
    std::vector<model::PartitionId> partitions;
    for (const sim::MovingPartition* partition : those) partitions.push_back(partition->partition);
    const bool is_one = partitions.size() == 1;
    std::string text =
        fmt::format("{} {} still moving", partitions_text(partitions, config), is_or_are(partitions.size()));
    if (is_one) text += " to " + model::text_of(those.front()->to, config);
    std::vector<std::string> awaited;
    for (const sim::AbsentBroker& broker : waits_for) {
      awaited.push_back(fmt::format("{}, which is {}", config.name_of(broker.broker), sim::name_of(broker.how)));
    }
    if (!awaited.empty()) text += (is_one ? " and waits for " : " and wait for ") + joined(awaited, ", and for ");
    texts.push_back(std::move(text));
  }
  return texts;
}

// "b1 has 1.2 GB left to copy, b2 300 MB"
std::string behind_text(std::vector<sim::BrokerBehind> behind, const model::ClusterConfig& config) {
  model::stable_sort(behind, [](const auto& a, const auto& b) { return a.bytes > b.bytes; });
  std::string text =
      fmt::format("{} has {} left to copy", config.name_of(behind[0].broker), model::bytes_text(behind[0].bytes));
  for (std::size_t i = 1; i < std::min(behind.size(), kNamed); ++i) {
    text += fmt::format(", {} {}", config.name_of(behind[i].broker), model::bytes_text(behind[i].bytes));
  }
  return behind.size() <= kNamed ? text : fmt::format("{}, {} more have less", text, behind.size() - kNamed);
}

// Those of `all` that are not among `others`; both are sorted.
std::vector<model::PartitionId> without(const std::vector<model::PartitionId>& all,
                                        const std::vector<model::PartitionId>& others) {
  std::vector<model::PartitionId> rest;
  std::set_difference(all.begin(), all.end(), others.begin(), others.end(), std::back_inserter(rest));
  return rest;
}

std::vector<std::string> partition_names(const std::vector<model::PartitionId>& partitions,
                                         const model::ClusterConfig& config) {
  std::vector<std::string> names;
  for (const model::PartitionId partition : partitions) names.push_back(config.name_of(partition));
  return names;
}

}  // namespace

std::string partitions_text(const std::vector<model::PartitionId>& partitions, const model::ClusterConfig& config) {
  std::vector<std::string> names;
  const std::size_t named = partitions.size() <= kNamed ? partitions.size() : 2;
  for (std::size_t i = 0; i < named; ++i) names.push_back(config.name_of(partitions[i]));
  if (named < partitions.size()) {
    names.push_back(grouped(static_cast<std::uint64_t>(partitions.size() - named)) + " more");
  }
  return listed(names);
}

std::string reason_text(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Reason& reason) {
  if (reason.fault == sim::kNoFault) return absences_text(reason.brokers, plan.config, true);
  const sim::AppliedFault& applied = outcome.faults[static_cast<std::size_t>(reason.fault)].applied;
  std::vector<sim::AbsentBroker> others;
  for (const sim::AbsentBroker& broker : reason.brokers) {
    if (!hits(applied, broker.broker)) others.push_back(broker);
  }
  const std::string cause = cause_text(plan, applied);
  return others.empty() ? cause : cause + " while " + absences_text(others, plan.config, true);
}

std::string reason_clause(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Reason& reason) {
  const bool is_candidate = std::ranges::any_of(outcome.impact.episodes, [&](const sim::Episode& one) {
    return !one.is_proven && std::ranges::binary_search(one.faults, reason.fault);
  });
  const std::string text = reason_text(plan, outcome, reason);
  return text.empty() ? "" : (is_candidate ? ", during " : ": ") + text;
}

std::vector<std::string> outage_lines(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<sim::Fate> fates = sim::fates_of(outcome.impact.outages);
  while (!fates.empty() && fates.back().longest < kNoticed) fates.pop_back();
  const std::size_t told = fates.size() <= kLines ? fates.size() : kLines - 1;
  std::vector<std::string> lines;
  for (std::size_t i = 0; i < told; ++i) lines.push_back(fate_text(plan, outcome, fates[i]));
  if (told == fates.size()) return lines;
  std::vector<model::PartitionId> rest;
  for (std::size_t i = told; i < fates.size(); ++i) {
    rest.insert(rest.end(), fates[i].partitions.begin(), fates[i].partitions.end());
  }
  std::sort(rest.begin(), rest.end());
  lines.push_back(fmt::format("{}: no leader, or below min.insync.replicas, for {} s at most",
                              partitions_text(rest, plan.config), seconds_text(fates[told].longest.us)));
  return lines;
}

std::string ending_line(const sim::Plan& plan, const sim::Outcome& outcome) {
  const model::ClusterConfig& config = plan.config;
  const sim::Ending& ending = outcome.impact.ending;
  std::vector<std::string> parts;
  if (!ending.down.empty()) parts.push_back(absences_text(ending.down, config, false));
  for (const sim::ImpairmentSpan& span : sim::spans_of(outcome.impairments)) {
    if (span.what.kind == sim::Impairment::Kind::recovering && span.until == sim::kNoEnd)
      parts.push_back(config.name_of(span.what.node) + " is still recovering its logs");
    if (span.what.kind == sim::Impairment::Kind::stopping && span.until == sim::kNoEnd)
      parts.push_back(config.name_of(span.what.node) + " is still shutting down");
  }
  if (ending.lacks_majority) {
    parts.emplace_back("the metadata quorum has no majority, so no leader or ISR can change");
  } else if (ending.controller == model::kNoNode) {
    parts.emplace_back("there is no controller");
  }
  for (const std::int32_t fault : ending.at_work) {
    const sim::AppliedFault& applied = outcome.faults[static_cast<std::size_t>(fault)].applied;
    const bool is_partial = std::ranges::any_of(outcome.impairments, [&](const sim::RecordedImpairment& recorded) {
      return !recorded.change.begins && recorded.change.what.fault == applied.number;
    });
    parts.push_back(cause_text(plan, applied) + (is_partial ? " is still partly active" : " is still active"));
  }
  const auto add = [&](const std::vector<model::PartitionId>& partitions, const char* one, const char* several) {
    if (partitions.empty()) return;
    parts.push_back(partitions_text(partitions, config) + (partitions.size() == 1 ? one : several));
  };
  add(ending.leaderless, " has no leader", " have no leader");
  add(ending.frozen, " commits no writes, because its ISR cannot shrink",
      " commit no writes, because their ISRs cannot shrink");
  const std::vector<model::PartitionId> below = without(ending.below_min_isr, ending.leaderless);
  add(below, " is below min.insync.replicas", " are below min.insync.replicas");
  add(without(without(ending.under_replicated, ending.leaderless), below), " is under-replicated",
      " are under-replicated");
  for (std::string& moving : moving_texts(ending.moving, config)) parts.push_back(std::move(moving));
  if (!ending.behind.empty()) parts.push_back(behind_text(ending.behind, config));
  if (parts.empty()) return "at the end: every broker is up, every partition has a leader and a full isr";
  return "at the end: " + joined(parts, "; ");
}

void write_ending(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome) {
  const model::ClusterConfig& config = plan.config;
  json.key("end");
  json.begin_object();
  json.key("controller");
  if (outcome.impact.ending.controller == model::kNoNode) {
    json.null();
  } else {
    json.value(config.name_of(outcome.impact.ending.controller));
  }
  std::vector<std::string> down, moving;
  for (const sim::AbsentBroker& broker : outcome.impact.ending.down) down.push_back(config.name_of(broker.broker));
  for (const sim::MovingPartition& partition : outcome.impact.ending.moving) {
    moving.push_back(config.name_of(partition.partition));
  }
  json.list("down", down);
  json.list("dead_clients", outcome.impact.ending.dead_clients,
            [&](const sim::DeadClient& dead) { return config.name_of(dead.client); });
  json.list("leaderless", partition_names(outcome.impact.ending.leaderless, config));
  json.list("below_min_isr", partition_names(outcome.impact.ending.below_min_isr, config));
  json.list("under_replicated", partition_names(outcome.impact.ending.under_replicated, config));
  json.list("moving", moving);
  json.key("behind");
  json.begin_array();
  for (const sim::BrokerBehind& behind : outcome.impact.ending.behind) {
    json.begin_object();
    json.member("broker", config.name_of(behind.broker));
    json.member("bytes", behind.bytes);
    json.end_object();
  }
  json.end_array();
  json.end_object();
}

}  // namespace reports
