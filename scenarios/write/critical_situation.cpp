#include "scenarios/write/critical_situation.h"

#include <algorithm>
#include <array>

#include "model/text.h"
#include "scenarios/write/writer.h"

namespace scenarios {
namespace {

constexpr model::Duration kCloselyFollows = model::seconds(1);
constexpr model::FactSet kCues =
    model::facts_of<model::ControllerElected, model::ZkSessionClosed, model::BrokerRegistered, model::BrokerChanged,
                    model::PartitionStateChanged, model::AssignmentChanged, model::BecameLeader, model::BecameFollower,
                    model::IsrExpandProposed, model::IsrShrinkProposed, model::QuorumRoleChanged,
                    model::VoteAnswered>();

// Offsets and transaction ids change with every change of timing, so only these fields identify a fact.
Value trigger_for(const sim::RecordedFact& cue, const model::ClusterConfig& config) {
  constexpr auto kNames =
      std::to_array<std::string_view>({"partition", "broker", "owner", "leader", "candidate", "role"});
  constexpr auto kLiterals =
      std::to_array<std::string_view>({"epoch", "leader_epoch", "partition_epoch", "granted", "pre_vote", "fenced"});
  Value when = tree_of_json("{}");
  member_in(when, "fact") = string_value(std::string(model::name_of(cue.fact)));
  member_in(when, "node") = string_value(config.name_of(cue.node));
  for (const model::FieldText& field : model::fields_of(cue.fact, config)) {
    if (std::ranges::count(kNames, field.name) > 0) member_in(when, field.name) = string_value(field.text);
    if (std::ranges::count(kLiterals, field.name) > 0) member_in(when, field.name) = tree_of_json(field.text);
  }
  return when;
}

bool still_tests(Value scenario, const Shrunk& finding, const sim::Outcome& original, const sim::Goal& goal) {
  const std::optional<sim::Plan> plan = plan_of_tree(scenario);
  if (!plan) return false;
  const sim::Outcome outcome = sim::run(*plan, {});
  // A trigger fires at the first matching fact, which can be earlier than the time that the finding's story names.
  const auto time_of = [](const auto& fault) { return fault.applied.at; };
  if (!std::ranges::equal(outcome.faults, original.faults, {}, time_of, time_of)) return false;
  const auto reached = sim::reached_by(goal, *plan, outcome);
  if (!reached || reached->cause != finding.reached.cause) return false;
  erase_member(scenario, "defects");
  std::optional<sim::Plan> sound = plan_of_tree(scenario);
  if (sound) sound->origins.allows_losses = true;
  return sound && sim::run(*sound, {.decides_liveness = true}).verdict != sim::Verdict::undecided;
}

}  // namespace

Value with_critical_situation(const Shrunk& finding, const sim::Goal& goal) {
  const sim::Plan& plan = finding.plan;
  const sim::Outcome outcome = sim::run(plan, {.keep_facts = true, .totals_only = true});
  Value best = finding.scenario;
  std::size_t next_entry = 0;
  for (const sim::Fault& fault : plan.faults) {
    if (fault.is_old_topic) continue;
    const std::size_t place = next_entry++;
    const auto cue = std::find_if(outcome.facts.rbegin(), outcome.facts.rend(), [&](const sim::RecordedFact& told) {
      return told.at < fault.at && model::contains(kCues, told.fact.index());
    });
    if (has_trigger(fault) || cue == outcome.facts.rend() || cue->at.us < 0 || fault.at - cue->at > kCloselyFollows)
      continue;
    Value changed = best;
    Value& entry = member_in(changed, "faults").items[place];
    erase_member(entry, "at");
    member_in(entry, "when") = trigger_for(*cue, plan.config);
    member_in(entry, "since") = time_value({});
    member_in(entry, "after") = time_value(fault.at - cue->at);
    if (still_tests(changed, finding, outcome, goal)) best = std::move(changed);
  }
  const model::Invariant* row = model::find_invariant(finding.reached.cause);
  if (row != nullptr && plan.defects.size() == 1 && plan.expectations.empty() && sim::ends_with_breach(plan, outcome))
    member_in(best, "expect") = tree_of_json(R"([{"catches": )" + json_string(plan.defects.front()) + "}]");
  if (row == nullptr || outcome.invariants[static_cast<std::size_t>(model::id_of(*row))].exposures == 0) return best;
  Value changed = best;
  member_in(changed, "exposes") = tree_of_json("[" + json_string(row->name) + "]");
  return still_tests(changed, finding, outcome, goal) ? changed : best;
}

}  // namespace scenarios
