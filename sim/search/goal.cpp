#include "sim/search/goal.h"

#include <algorithm>
#include <bit>

#include "model/text.h"

namespace sim {
namespace {

struct Stretch {
  model::Duration lasted;
  Time end;
  std::string whose;
  std::optional<model::PartitionId> partition{};
};

std::optional<Reached> first_breach(const Goal& goal, const Outcome& outcome) {
  std::vector<std::size_t> rows;
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    const InvariantResult& row = outcome.invariants[i];
    if (row.broken && (goal.invariant ? static_cast<std::size_t>(*goal.invariant) == i : row.promised))
      rows.push_back(i);
  }
  if (rows.empty()) return std::nullopt;
  const std::size_t first = *std::min_element(rows.begin(), rows.end(), [&](std::size_t a, std::size_t b) {
    return outcome.invariants[a].at < outcome.invariants[b].at;
  });
  const std::string name(model::invariants()[first].name);
  Reached reached{name, name + " is broken: " + outcome.invariants[first].breach.what, outcome.invariants[first].at};
  if (const model::Breach& breach = outcome.invariants[first].breach; breach.has_partition)
    reached.partition = breach.partition;
  for (const std::size_t row : rows) {
    reached.broken.emplace_back(model::invariants()[row].name);
    reached.is_unsafe |= model::invariants()[row].kind == model::InvariantKind::safety;
  }
  return reached;
}

std::optional<Reached> own_breach(const Goal& goal, const Plan& plan, const Outcome& outcome) {
  for (std::size_t i = 0; i < plan.expectations.size(); ++i) {
    const std::string& name = plan.expectations[i].name;
    const ExpectationResult& result = outcome.expectations[i];
    if (!goal.own_invariant.empty() && name != goal.own_invariant) continue;
    if (!name.empty() && result.decided && !result.met)
      return Reached{name, name + " is broken: " + result.found, result.at, false, {name}};
  }
  return std::nullopt;
}

std::optional<Reached> first_loss(const Goal& goal, const Plan& plan, const Outcome& outcome) {
  for (const RecordedFact& told : outcome.impact.losses) {
    const auto& lost = std::get<model::RecordLost>(told.fact);
    if (plan.config.producer(lost.producer).acks != goal.acks) continue;
    const std::string sentence =
        plan.config.name_of(lost.partition) +
        " loses records that were acknowledged with acks=" + (goal.acks == model::Acks::all ? "all" : "1");
    return Reached{"lost-" + std::string(model::name_of(lost.reason)), sentence, told.at, true, {}, lost.partition};
  }
  return std::nullopt;
}

template <typename Misplaced>
std::optional<Reached> first_misplaced(const Plan& plan, const Outcome& outcome, const std::string& how) {
  for (const RecordedFact& told : outcome.impact.misplaced) {
    const auto* found = std::get_if<Misplaced>(&told.fact);
    if (found == nullptr) continue;
    const model::ClusterConfig& config = plan.config;
    return Reached{std::string(model::name_of(told.fact)),
                   config.name_of(found->partition) + " has a record of " + config.name_of(found->producer) + how,
                   told.at,
                   false,
                   {},
                   found->partition};
  }
  return std::nullopt;
}

// When the last of the faults ended that began before `end`. A fault that nothing undoes counts as its moment.
Time end_of_faults(const Outcome& outcome, Time end) {
  Time last;
  for (const RecordedFault& fault : outcome.faults) {
    if (fault.applied.at < end) last = std::max(last, fault.applied.at);
  }
  for (const ImpairmentSpan& span : spans_of(outcome.impairments)) {
    if (span.from < end && span.ended_by != 0) last = std::max(last, span.until);
  }
  return last;
}

Stretch longest_stretch(const Goal& goal, const Plan& plan, const Outcome& outcome) {
  Stretch longest;
  // A machine that never came back is a fault that has not ended.
  const Ending& ending = outcome.impact.ending;
  const bool is_broken = !ending.down.empty() || !ending.at_work.empty();
  const bool is_stuck =
      !ending.leaderless.empty() || !ending.below_min_isr.empty() || ending.controller == model::kNoNode;
  for (std::size_t i = 0; goal.kind == Goal::Kind::silent && i < outcome.impact.producers.size(); ++i) {
    for (const auto& [from, until] : outcome.impact.producers[i].waits.stops.all()) {
      const Time end{until};
      if (is_broken && (is_stuck || end >= plan.until)) continue;
      const model::Duration lasted = end - std::max(Time{from}, end_of_faults(outcome, end));
      if (lasted > longest.lasted) longest = {lasted, end, plan.config.producers[i].name};
    }
  }
  for (const PartitionOutage& outage : outcome.impact.outages) {
    if (goal.kind != Goal::Kind::offline || outage.leaderless.longest <= longest.lasted) continue;
    longest = {outage.leaderless.longest, outage.from + outage.longest(), plan.config.name_of(outage.partition),
               outage.partition};
  }
  return longest;
}

std::optional<Reached> long_stretch(const Goal& goal, const Plan& plan, const Outcome& outcome) {
  const Stretch found = longest_stretch(goal, plan, outcome);
  if (found.lasted < goal.least) return std::nullopt;
  const std::int64_t tenths = found.lasted.us / 100'000;
  const std::string length = (found.end >= plan.until ? "at least " : "") + std::to_string(tenths / 10) + "." +
                             std::to_string(tenths % 10) + " s";
  if (goal.kind == Goal::Kind::offline)
    return Reached{"offline", found.whose + " has no leader for " + length, found.end, false, {}, found.partition};
  return Reached{"silent", found.whose + " is still waiting " + length + " after the last fault", found.end};
}

std::string text_with_amount(const Expectation& row, const ExpectationResult& result) {
  return row.form == Expectation::Form::harm ? row.text + " (" + result.found + ")" : row.text;
}

std::optional<Reached> decided_expectation(const Goal& goal, const Plan& plan, const Outcome& outcome) {
  const auto& results = outcome.expectations;
  if (goal.kind == Goal::Kind::met) {
    const auto is_met = [](const ExpectationResult& result) { return result.decided && result.met; };
    if (results.empty() || !std::all_of(results.begin(), results.end(), is_met)) return std::nullopt;
    return Reached{"met", "This comes true: " + text_with_amount(plan.expectations.front(), results.front()),
                   results.front().at};
  }
  for (std::size_t i = 0; i < results.size(); ++i) {
    if (!results[i].decided || results[i].met) continue;
    const std::string& text = plan.expectations[i].text;
    return Reached{"unmet " + text,
                   "This expectation is not met: " + text_with_amount(plan.expectations[i], results[i]), results[i].at};
  }
  return std::nullopt;
}

}  // namespace

RunOptions options_for(const Goal& goal) {
  return {.keep_figures = goal.kind == Goal::Kind::silent || goal.kind == Goal::Kind::offline, .totals_only = true};
}

std::optional<Reached> reached_by(const Goal& goal, const Plan& plan, const Outcome& outcome) {
  if (goal.kind == Goal::Kind::breaks) {
    std::optional<Reached> breach = goal.own_invariant.empty() ? first_breach(goal, outcome) : std::nullopt;
    return breach || goal.invariant ? breach : own_breach(goal, plan, outcome);
  }
  if (goal.kind == Goal::Kind::lost) return first_loss(goal, plan, outcome);
  if (goal.kind == Goal::Kind::duplicated) return first_misplaced<model::RecordDuplicated>(plan, outcome, " twice");
  if (goal.kind == Goal::Kind::reordered)
    return first_misplaced<model::RecordReordered>(plan, outcome, " out of order");
  return goal.is_about_expectations() ? decided_expectation(goal, plan, outcome) : long_stretch(goal, plan, outcome);
}

model::Duration longest_time(const Goal& goal, const Plan& plan, const Outcome& outcome) {
  return longest_stretch(goal, plan, outcome).lasted;
}

std::int64_t nearness(const Goal& goal, const Plan& plan, const Outcome& outcome) {
  std::int64_t near = 0;
  if (goal.least.us > 0) near = 100 * longest_stretch(goal, plan, outcome).lasted.us / goal.least.us;
  if (goal.invariant) {
    const auto exposures =
        static_cast<std::uint64_t>(outcome.invariants[static_cast<std::size_t>(*goal.invariant)].exposures);
    near = 10 * static_cast<std::int64_t>(std::bit_width(exposures));
  }
  return std::min<std::int64_t>(near, 100);
}

std::optional<Goal> goal_shown_by(const Plan& plan, const Outcome& outcome) {
  if (const auto breach = first_breach({}, outcome))
    return Goal{.invariant = model::id_of(*model::find_invariant(breach->cause))};
  std::vector<Goal> goals{{.kind = Goal::Kind::unmet}};
  for (const Expectation& row : plan.expectations) {
    if (row.form == Expectation::Form::violates) goals.push_back({.invariant = row.invariant});
  }
  goals.push_back({.kind = Goal::Kind::lost});
  goals.push_back({.kind = Goal::Kind::lost, .acks = model::Acks::leader});
  goals.push_back({.kind = Goal::Kind::duplicated});
  goals.push_back({.kind = Goal::Kind::reordered});
  for (const Goal& goal : goals) {
    if (reached_by(goal, plan, outcome)) return goal;
  }
  return std::nullopt;
}

std::int64_t records_lost(const Plan& plan, const Outcome& outcome, model::Acks acks) {
  std::int64_t count = 0;
  for (const RecordedFact& told : outcome.impact.losses) {
    const auto& lost = std::get<model::RecordLost>(told.fact);
    if (plan.config.producer(lost.producer).acks == acks) count += lost.count;
  }
  return count;
}

}  // namespace sim
