#include "scenarios/write/finding_limits.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "scenarios/write/small_cluster.h"
#include "scenarios/write/writer.h"
#include "sim/run/losses.h"
#include "sim/run/story_end.h"

namespace scenarios {
namespace {

void add_expectation(const std::string& json, Value& scenario) {
  Value& list = member_in(scenario, "expect");
  list.kind = Value::Kind::array;
  list.items.push_back(tree_of_json(json));
}

void add_limit(std::size_t harm, const std::string& bound, const Value& amount, Value& scenario) {
  add_expectation(fmt::format(R"({{"harm": "{}", "{}": {}}})", sim::kHarmMeasures[harm].name(), bound, json_of(amount)),
                  scenario);
}

bool is_weaker(model::Acks acks, model::Acks than) {
  return acks != than && (than == model::Acks::all || acks == model::Acks::none);
}

// Returns false, and adds nothing, if no producer is weaker.
bool allow_weaker_producers(const sim::Plan& plan, model::Acks acks, Value& scenario) {
  const auto& producers = plan.config.producers;
  if (std::ranges::none_of(producers, [&](const auto& one) { return is_weaker(one.acks, acks); })) return false;
  for (const model::ProducerConfig& producer : producers) {
    if (!is_weaker(producer.acks, acks))
      add_expectation(fmt::format(R"({{"never": "record_lost", "producer": {}}})", json_string(producer.name)),
                      scenario);
  }
  add_expectation(R"({"harm": "records_lost", "at_least": 0, "note": "The other producers may lose records."})",
                  scenario);
  return true;
}

// The faults end after the present run, which therefore stays the same. A fault that another one has undone stays.
void end_lasting_faults(const sim::Plan& plan, std::size_t fixed_faults, Value& scenario) {
  const sim::Outcome outcome = sim::run(plan, {.keep_figures = true, .totals_only = true});
  const auto first_written = static_cast<std::size_t>(std::ranges::count(plan.faults, true, &sim::Fault::is_old_topic));
  std::vector<Value>& written = member_in(scenario, "faults").items;
  for (const sim::ImpairmentSpan& span : spans_of(outcome.impairments)) {
    if (span.until != sim::kNoEnd || span.what.fault == 0) continue;
    const sim::AppliedFault& applied = outcome.faults.at(span.what.fault - 1).applied;
    const sim::Fault& fault = plan.faults[applied.row];
    if (fault.lasts || !traits_of(fault).can_last() || applied.row < first_written + fixed_faults) continue;
    const std::int64_t seconds = (plan.until - applied.at).us / model::seconds(1).us + 1;
    member_in(written.at(applied.row - first_written), "for") = time_value(model::seconds(seconds));
  }
}

// The goal counts only the part of a stop that follows the faults, so the limit allows the part before.
void limit_stop(const sim::Goal& goal, Shrunk& finding) {
  constexpr std::size_t kStoppedWrites = sim::harm_index("writes_stopped_us");
  const sim::Outcome outcome = sim::run(finding.plan, {.keep_figures = true});
  const model::Duration excess = longest_time(goal, finding.plan, outcome) - goal.least;
  const model::Duration stopped{outcome.impact.harms[kStoppedWrites].value};
  const model::Duration limit = model::seconds((stopped - excess).us / model::seconds(1).us);
  add_limit(kStoppedWrites, "less_than", time_value(std::max(limit, std::min(stopped, goal.least))), finding.scenario);
}

// The search has not counted the losses that Kafka permits, so they must not fail the test after the cure.
void allow_excused_losses(Value& scenario) {
  Value sound = scenario;
  erase_member(sound, "defects");
  const std::optional<sim::Plan> plan = plan_of_tree(sound);
  if (!plan) return;
  const sim::Outcome outcome = sim::run(*plan, {.keep_figures = true, .totals_only = true});
  if (has_lost_records(outcome))
    add_expectation(R"({"harm": "records_lost", "at_least": 0, "note": "Kafka permits some losses here."})", scenario);
}

}  // namespace

Value with_loss_limit(Value scenario, model::Acks acks) {
  if (!allow_weaker_producers(plan_of_tree(scenario).value(), acks, scenario))
    add_limit(sim::harm_index("records_lost"), "at_most", integer_value(0), scenario);
  // Among thousands of partitions, one consumer may wait for many minutes, and every run would wait with it.
  if (is_large(plan_of_tree(scenario).value())) return scenario;
  Value open = scenario;
  erase_member(open, "until");
  // A loss can also follow a long calm, at a preferred election.
  sim::Plan plan = plan_of_tree(open).value();
  const sim::Outcome outcome =
      run_to_end(plan, [](const sim::Plan& one) { return sim::run(one, {.keep_figures = true}); });
  return outcome.impact.losses.empty() ? scenario : open;
}

Value with_time_limit(Value scenario, const std::vector<std::size_t>& harms) {
  const sim::Plan plan = plan_of_tree(scenario).value();
  const sim::Harms measured = sim::run(plan, {.keep_figures = true}).impact.harms;
  const auto harm = std::ranges::find_if(harms, [&](std::size_t one) { return measured[one].value > 0; });
  if (harm != harms.end()) {
    const bool is_never_due = *harm == sim::harm_index("metadata_lost_us");
    const model::Duration limit = model::milliseconds(is_never_due ? 0 : measured[*harm].value / 4 * 3 / 1'000);
    const model::Duration rounded = limit < model::seconds(4) ? limit : model::seconds(limit.us / model::seconds(1).us);
    add_limit(*harm, "at_most", time_value(rounded), scenario);
  }
  allow_weaker_producers(plan, model::Acks::all, scenario);
  return scenario;
}

Value without_failed_records(Value scenario) {
  add_limit(sim::harm_index("records_failed"), "at_most", integer_value(0), scenario);
  allow_weaker_producers(plan_of_tree(scenario).value(), model::Acks::all, scenario);
  return scenario;
}

Shrunk with_limit_of_goal(Shrunk finding, const sim::Goal& goal, std::size_t fixed_faults) {
  using Kind = sim::Goal::Kind;
  Value& scenario = finding.scenario;
  if (goal.kind == Kind::breaks) allow_excused_losses(scenario);
  if (goal.kind == Kind::lost) {
    end_lasting_faults(finding.plan, fixed_faults, scenario);
    finding.plan = plan_of_tree(scenario).value();
    scenario = with_loss_limit(std::move(scenario), goal.acks);
  }
  if (goal.kind == Kind::duplicated)
    add_limit(sim::harm_index("records_duplicated"), "at_most", integer_value(0), scenario);
  if (goal.kind == Kind::reordered)
    add_limit(sim::harm_index("records_reordered"), "at_most", integer_value(0), scenario);
  if (goal.kind == Kind::offline)
    add_limit(sim::harm_index("no_leader_us"), "less_than", time_value(goal.least), scenario);
  if (goal.kind == Kind::silent) limit_stop(goal, finding);
  return finding;
}

}  // namespace scenarios
