#include "sim/run/experiment/summary.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "sim/run/losses.h"

namespace sim {
namespace {

std::set<std::string> idle_clients_of(const Plan& plan, const Impact& impact) {
  std::set<std::string> idle;
  for (const DeadClient& dead : impact.ending.dead_clients) idle.insert(plan.config.name_of(dead.client) + " dead");
  const auto note = [&](const std::string& name, const Waits& waits, std::int64_t records) {
    if (waits.cut_short == Doubt::ongoing) idle.insert(name + " stuck");
    if (records == 0) idle.insert(name);
  };
  for (std::size_t i = 0; i < impact.producers.size(); ++i)
    note(plan.config.producers[i].name, impact.producers[i].waits, impact.producers[i].acknowledged);
  for (std::size_t i = 0; i < impact.consumers.size(); ++i)
    note(plan.config.consumers[i].name, impact.consumers[i].waits, impact.consumers[i].read);
  return idle;
}

std::vector<std::int64_t> rank_of_run(const Outcome& outcome) {
  const Harms& harms = outcome.impact.harms;
  const bool has_lasting_stop =
      std::ranges::any_of(outcome.impact.episodes, [](const Episode& one) { return is_stop(one.kind) && !one.ended; });
  std::vector<std::int64_t> rank(1 + 2 * outcome.expectations.size());
  rank.front() = std::to_underlying(outcome.verdict);
  for (const Check& check : outcome.checks) {
    if (check.subject != Check::Subject::expectation || !prevents_pass(check)) continue;
    rank.resize(std::max(rank.size(), 3 + 2 * check.row));
    rank[1 + 2 * check.row] = std::to_underlying(verdict_of(check));
    rank[2 + 2 * check.row] = check.amount;
  }
  rank.insert(
      rank.end(),
      {harms[harm_index("metadata_lost_us")].value, harms[harm_index("records_lost")].value,
       harms[harm_index("records_skipped")].value, harms[harm_index("records_failed")].value, has_lasting_stop ? 1 : 0,
       std::max(harms[harm_index("writes_stopped_us")].value, harms[harm_index("reads_stopped_us")].value)});
  for (const Measure& measure : harms) rank.push_back(measure.value);
  return rank;
}

// An invariant that one run has exercised counts as exercised, unless every run must exercise it.
void add_check(const Check& check, const Moment& moment, bool wins_ties, std::vector<WorstCheck>& checks) {
  const auto place = [](const Check& one) { return std::tie(one.subject, one.row, one.name); };
  const auto rank = [](const Check& one) { return std::tuple(verdict_of(one), one.state, one.amount); };
  const auto known = std::ranges::lower_bound(checks, place(check), {}, place);
  if (known == checks.end() || place(*known) != place(check)) {
    checks.insert(known, {check, moment});
    return;
  }
  const bool is_suspended = known->is_suspended || check.is_suspended;
  if (wins_ties ? rank(check) >= rank(*known) : rank(check) > rank(*known)) *known = {check, moment};
  known->is_suspended = is_suspended;
}

}  // namespace

RunResult result_of(const Plan& plan, const Outcome& outcome, Race race) {
  RunResult result{
      {outcome.seed, moment_of(plan).times, race, plan.write_shift}, outcome.verdict, outcome.impact.harms};
  for (const Episode& episode : outcome.impact.episodes) {
    if (!episode.ended) result.unended.set(static_cast<std::size_t>(episode.kind));
  }
  for (const Check& check : outcome.checks) {
    if (check.state != CheckState::broken) continue;
    if (check.subject == Check::Subject::invariant)
      (outcome.invariants[check.row].promised ? result.broken : result.excused).insert(check.name);
    if (check.subject == Check::Subject::expectation && plan.expectations[check.row].is_invariant())
      result.broken.insert(plan.expectations[check.row].name);
  }
  result.idle_clients = idle_clients_of(plan, outcome.impact);
  result.felt_faults = std::ranges::count_if(outcome.faults, [](const RecordedFault& one) {
    return one.applied.at >= Time{0} && !one.applied.undo && one.effect.any();
  });
  result.lost_to_bugs = lost_to_bugs(outcome);
  result.lost_by_design = lost_with_reason(outcome) - result.lost_to_bugs;
  for (const CausedLoss& loss : losses_by_cause(plan, outcome)) result.loss_causes.insert(loss.cause);
  result.lost_silently = outcome.lost_silently;
  result.losses_are_expected = outcome.losses_are_expected;
  result.settings_allow_losses = settings_allow_losses(outcome);
  return result;
}

bool is_worse_run(const Outcome& a, const Outcome& b) { return rank_of_run(a) > rank_of_run(b); }

std::int64_t count_passed(const Summary& summary) {
  return std::ranges::count_if(summary.runs, [](const RunResult& run) { return run.verdict == Verdict::passed; });
}

void add_run(Summary& summary, RunResult result, Outcome outcome) {
  const bool is_worst = summary.runs.empty() || is_worse_run(outcome, summary.worst);
  for (const Check& check : outcome.checks) add_check(check, result.moment, is_worst, summary.checks);
  summary.events += outcome.events;
  for (const Episode& episode : outcome.impact.episodes) {
    for (const Phase& phase : episode.phases) summary.waits.insert(phase.kind);
  }
  if (is_worst) {
    summary.worst = std::move(outcome);
    summary.worst_moment = result.moment;
  }
  if (result.moment.race != Race::none) return summary.runs.push_back(std::move(result));
  const std::size_t kept =
      std::min(summary.moments, summary.runs.size());  // a caller may drop results that it has printed
  summary.runs.insert(summary.runs.begin() + static_cast<std::ptrdiff_t>(kept), std::move(result));
  ++summary.moments;
}

Summary summary_of(const Plan& plan, Outcome outcome) {
  Summary summary;
  summary.spent = summary.cost = cost_of(plan, outcome);
  RunResult result = result_of(plan, outcome);
  add_run(summary, std::move(result), std::move(outcome));
  return summary;
}

std::vector<Measure> measures_of(std::span<const RunResult> runs, std::size_t harm) {
  std::vector<Measure> measures;
  measures.reserve(runs.size());
  for (const RunResult& run : runs) measures.push_back(run.harms[harm]);
  return measures;
}

std::vector<Measure> tried_measures_of(std::span<const RunResult> runs, std::size_t harm) {
  std::vector<Measure> measures = measures_of(runs, harm);
  std::erase_if(measures, [](const Measure& one) { return one.doubt == Doubt::not_tried; });
  if (measures.empty()) measures.push_back({0, Doubt::not_tried});
  return measures;
}

Harms medians_of(const Summary& summary) {
  Harms medians;
  for (std::size_t i = 0; i < medians.size(); ++i) medians[i] = median_of(tried_measures_of(summary.typical(), i));
  return medians;
}

Harms worst_harms_of(const Summary& summary) {
  Harms worst;
  for (std::size_t i = 0; i < worst.size(); ++i) worst[i] = worst_of(tried_measures_of(summary.runs, i));
  return worst;
}

const RunResult& worst_run_for(const Summary& summary, std::size_t harm) {
  return *std::ranges::max_element(summary.runs, {}, [&](const RunResult& run) { return run.harms[harm].value; });
}

}  // namespace sim
