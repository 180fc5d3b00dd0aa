#include "kafka/verdict/kafka_findings.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/invariants/invariant.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/json_value.h"
#include "scenarios/on_kafka/clients.h"
#include "scenarios/on_kafka/invariants.h"
#include "scenarios/plan/upgrade.h"
#include "sim/kernel/number_words.h"
#include "sim/replay/recording.h"

namespace scenarios {
namespace {

sim::Time found_time(const Value& row) { return sim::time_of(part_or_null(row, "at_ms").integer); }

PlayDoubt doubt_of_unknown(const Value& row) {
  const std::string& what = part_or_null(row, "what").text;
  return {"unknown-invariant",
          fmt::format("this program does not know the invariant \"{}\", which the player reports as {}{}",
                      part_or_null(row, "name").text, part_or_null(row, "state").text,
                      what.empty() ? "" : " (" + what + ")"),
          "install the Python package that belongs to this program"};
}

sim::Check found_invariant(model::InvariantId id, const Value& row, const std::string& logs) {
  const InvariantWords invariant = invariant_words(static_cast<std::size_t>(id));
  sim::Check check{sim::Check::Subject::invariant, static_cast<std::size_t>(id), std::string(invariant.name)};
  const std::string& state = part_or_null(row, "state").text;
  if (invariant.kind == model::InvariantKind::safety) check.if_broken = sim::Verdict::safety_violated;
  check.is_suspended = state == "excused";
  check.is_required = state != "unobserved" && state != "unchecked";
  if (state == "unchecked") check.reason = "not checked, because a fault lasts";
  if (state == "held" || state == "excused") check.state = sim::CheckState::held;
  if (state != "broken") return check;
  check.state = sim::CheckState::broken;
  check.reason =
      fmt::format("at {} s: {}; see {}/{} at {}", sim::seconds_text(found_time(row).us), part_or_null(row, "what").text,
                  logs, part_or_null(row, "file").text, part_or_null(row, "clock").text);
  return check;
}

// The player has its own name for ZooKeeper.
model::NodeId found_node(const Value& name, const model::ClusterConfig& config) {
  for (std::size_t i = 1; i < config.node_count(); ++i) {
    if (config.name_of(model::node_id(i)) == name.text) return model::node_id(i);
  }
  return name.is_string() ? model::kZooKeeper : model::kNoNode;
}

sim::RecordedFault found_fault(std::size_t row, const Value& strike, const model::ClusterConfig& config) {
  const auto nodes = [&](std::string_view key) {
    std::vector<model::NodeId> all;
    for (const Value& name : part_or_null(strike, key).items) all.push_back(found_node(name, config));
    return all;
  };
  sim::RecordedFault fault;
  fault.applied = {found_time(strike), row, false, nodes("who"), nodes("from"), nodes("to"), ""};
  fault.controller = found_node(part_or_null(strike, "controller"), config);
  return fault;
}

std::vector<PlayedAppend> found_appends(const Value& by_partition, const model::ClusterConfig& config) {
  std::vector<PlayedAppend> appends;
  for (std::size_t i = 0; i < config.partitions.size() && !by_partition.members.empty(); ++i) {
    for (const Value& row : part_or_null(by_partition, config.name_of(model::partition_id(i))).items) {
      appends.push_back({{part_or_null(row, "at_us").integer},
                         found_node(part_or_null(row, "broker"), config),
                         model::partition_id(i),
                         static_cast<model::Offset>(part_or_null(row, "end").integer)});
    }
  }
  return appends;
}

void read_ending(const Value& root, const model::ClusterConfig& config, KafkaFindings& findings) {
  for (const Value& row : part_or_null(root, "unchecked").items) findings.unchecked.push_back(row.text);
  findings.lacks_leader = part_or_null(root, "lacks_leader").boolean;
  findings.is_losing = part_or_null(root, "is_losing").boolean;
  for (const Value& name : part_or_null(root, "impaired").items) findings.impaired.push_back(found_node(name, config));
  if (const Value* until = root.find("until_ms")) findings.until = sim::time_of(until->integer);
}

ProgramRecords found_records(const Value& row) {
  ProgramRecords records{part_or_null(row, "acknowledged").integer, part_or_null(row, "lost").integer,
                         part_or_null(row, "lost_silently").integer};
  for (const Value& line : part_or_null(row, "story").items) records.story.push_back(line.text);
  return records;
}

// Whether remove_parts_of_kafka() takes the fault out of a recording. The player tells the story of an upgrade.
bool is_unrecorded(const sim::Fault& fault, const sim::Plan& plan) {
  if (fault.external) return !is_upgrade(fault) && traits_of(fault).kind != sim::FaultKind::create_topic;
  const auto is_copier = [&](const sim::Target& target) {
    return target.text != kApplicationKey && std::ranges::contains(plan.external_clients, target.text);
  };
  const auto has_only_copiers = [&](const std::vector<sim::Target>& targets) {
    return !targets.empty() && std::ranges::all_of(targets, is_copier);
  };
  return model::has_any(fault.who, is_copier) || has_only_copiers(fault.from) || has_only_copiers(fault.to);
}

}  // namespace

std::optional<model::InvariantId> invariant_named(const std::string& name) {
  const model::Invariant* of_model = model::find_invariant(name);
  return of_model != nullptr ? id_of(*of_model) : find_kafka_invariant(name);
}

std::optional<KafkaFindings> read_kafka_findings(const std::string& text, const sim::Plan& plan,
                                                 const std::string& logs) {
  const Source source("", text);
  Problems problems(source);
  const std::optional<Value> root = parse_json(problems);
  if (!root || part_or_null(*root, "invariants").items.empty()) return std::nullopt;
  KafkaFindings findings;
  sim::Time first_at{};
  for (const Value& row : part_or_null(*root, "invariants").items) {
    if (const auto id = invariant_named(part_or_null(row, "name").text)) {
      const sim::Check& check = findings.invariants.emplace_back(found_invariant(*id, row, logs));
      if (check.state != sim::CheckState::broken || (!findings.first_broken.empty() && first_at <= found_time(row)))
        continue;
      findings.first_broken = check.name;
      first_at = found_time(row);
    } else {
      findings.undecided.push_back(doubt_of_unknown(row));
    }
  }
  for (const Value& row : part_or_null(*root, "undecided").items) {
    findings.undecided.push_back(
        {part_or_null(row, "code").text, part_or_null(row, "what").text, part_or_null(row, "cure").text});
  }
  for (const Value& row : part_or_null(*root, "reports").items)
    findings.reports.push_back("at " + sim::seconds_text(found_time(row).us) + " s, " + part_or_null(row, "what").text);
  for (const Value& row : part_or_null(*root, "story").items)
    findings.story.push_back({found_time(row), part_or_null(row, "who").text, part_or_null(row, "what").text});
  for (const Value& row : part_or_null(*root, "requested_faults").items) findings.requested_faults.push_back(row.text);
  for (const Value& row : part_or_null(*root, "notes").items) findings.notes.push_back(row.text);
  findings.of_program = found_records(part_or_null(*root, "program_records"));
  // The script has a step for each fault, except for the topics of the boot.
  const std::vector<Value>& strikes = part_or_null(*root, "strikes").items;
  for (std::size_t row = 0, step = 0; row < plan.faults.size() && step < strikes.size(); ++row) {
    if (plan.faults[row].is_old_topic) continue;
    if (strikes[step].is_object()) findings.faults.push_back(found_fault(row, strikes[step], plan.config));
    ++step;
  }
  for (const sim::RecordedFault& strike : findings.faults) {
    const sim::Fault& fault = plan.faults[strike.applied.row];
    if (is_unrecorded(fault, plan))
      findings.story.push_back({strike.applied.at, traits_of(fault).is_act ? "ACT" : "FAULT", fault.text});
  }
  findings.appends = found_appends(part_or_null(*root, "appends"), plan.config);
  findings.release = part_or_null(*root, "release").text;
  read_ending(*root, plan.config, findings);
  return findings;
}

}  // namespace scenarios
