#include "reports/run/compared_runs.h"

#include <algorithm>

#include "reports/run/check_words.h"
#include "reports/run/conclusion.h"
#include "reports/run/limits.h"
#include "sim/kernel/fault_moment.h"

namespace reports {
namespace {

std::map<std::string, std::string> invariants_in(const ComparedMode& side,
                                                 std::set<std::string> sim::RunResult::*names) {
  std::map<std::string, std::string> found;
  for (const sim::Summary* summary : {&side.shown, &side.paired}) {
    for (const sim::RunResult& run : summary->runs) {
      const bool has_moved = summary == &side.paired && run.moment.times.empty();
      const std::string where = &run == summary->runs.data() ? ""
                                : has_moved                  ? " (at another moment)"
                                                             : " (" + moment_text(run.moment) + ")";
      for (const std::string& name : run.*names) found.emplace(name, where);
    }
  }
  return found;
}

}  // namespace

void run_sides(sim::Experiment experiment, std::span<ComparedMode> sides, std::optional<std::uint64_t> seeds,
               bool tests_differences) {
  std::vector<sim::Variant> shown, paired;
  for (ComparedMode& side : sides) {
    shown.push_back({side.plan, &side.shown});
    paired.push_back({side.plan, &side.paired});
  }
  sim::Experiment asked = experiment;
  asked.keeps_tallies = true;
  asked.caveats_of = caveat_lines;
  asked.on_run = [&](const sim::Variant& variant, const sim::Plan& /*plan*/, const sim::RunResult& /*result*/,
                     const sim::Outcome& outcome) {
    for (ComparedMode& side : sides) {
      if (&side.shown == variant.summary && side.shown.runs.empty()) side.first = outcome;
    }
    return true;
  };
  asked.decides_verdict =
      model::has_any(sides, [](const ComparedMode& side) { return !side.plan->expectations.empty(); });
  run_range(asked, shown, seeds);
  for (ComparedMode& side : sides) {
    side.paired = has_windows(*side.plan) ? side.shown : summary_of(*side.plan, side.first);
    experiment.period = std::max(experiment.period, longest_period(*side.plan));
  }
  if (!tests_differences || sides.size() < 2) return;
  const std::uint64_t affordable = affordable_moments(shown);
  run_moments(experiment, paired,
              std::max<std::uint64_t>(std::min(sim::kFewMoments, affordable), sides.front().shown.moments));
  std::uint64_t wanted = sim::kFewMoments;
  for (const ComparedMode& side : sides.subspan(1)) {
    if (std::ranges::none_of(conclusion_of(sides.front(), side).differences, &HarmDifference::is_contested)) continue;
    wanted = sim::kManyMoments;
    run_moments(experiment, paired, affordable);
  }
  sides.front().paired.has_met_budget |= sides.front().paired.moments < wanted;
}

sim::Tally median_tally(const ComparedMode& side) {
  std::vector<sim::Tally> tallies;
  for (const sim::RunResult& run : side.shown.typical()) tallies.push_back(run.tally.value());
  return median_of(tallies);
}

std::map<std::string, std::string> broken_in(const ComparedMode& side) {
  return invariants_in(side, &sim::RunResult::broken);
}

std::map<std::string, std::string> missing_guarantees_in(const ComparedMode& side) {
  return invariants_in(side, &sim::RunResult::excused);
}

std::int64_t bytes_behind(const ComparedMode& side) {
  constexpr std::int64_t kMost = INT64_MAX / 16;
  std::int64_t bytes = 0;
  for (const sim::BrokerBehind& broker : side.first.impact.ending.behind)
    bytes = std::min(bytes + std::min(broker.bytes, kMost), kMost);
  return bytes;
}

}  // namespace reports
