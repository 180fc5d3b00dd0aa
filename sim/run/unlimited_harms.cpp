#include "sim/run/unlimited_harms.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/kernel/number_words.h"
#include "sim/run/record_guards.h"

namespace sim {
namespace {

std::string occurrence_of(std::size_t harm, Measure measure) {
  const HarmMeasure& row = kHarmMeasures.at(harm);
  if (row.without_limit == WithoutLimit::fails_unless_it_ends)
    return fmt::format("{} had not resumed when the run ended",
                       row.sufferer == Sufferer::producer ? "writes" : "reads");
  return fmt::format(
      "{}{} {}", measure.is_exact() ? "" : "at least ", counted(measure.value, "record"),
      row.sufferer == Sufferer::producer ? "failed" : (measure.value == 1 ? "was skipped" : "were skipped"));
}

// A broken guard such as {"never": "records_failed"} already reports the harm.
bool is_reported(const Plan& plan, std::size_t harm, const std::vector<Check>& checks) {
  return std::ranges::any_of(checks, [&](const Check& check) {
    return check.subject == Check::Subject::expectation && check.state == CheckState::broken &&
           limited_harm(plan.expectations[check.row]) == harm;
  });
}

}  // namespace

bool has_limit_on(const Plan& plan, std::size_t harm) {
  return std::ranges::any_of(plan.expectations, [&](const Expectation& row) {
    return row.form == Expectation::Form::harm && row.harm == harm;
  });
}

Check broken_default(std::size_t harm, std::string reason, Measure measure) {
  const HarmMeasure& row = kHarmMeasures.at(harm);
  // Only an exact measure can hold an upper limit.
  const std::string bound = row.is_time() ? ">= 0s" : measure.is_exact() ? fmt::format("<= {}", measure.value) : ">= 0";
  return {.subject = Check::Subject::harm,
          .row = harm,
          .name = std::string(row.name()),
          .state = CheckState::broken,
          .reason = std::move(reason),
          .cure = fmt::format("to allow that, expect '{} {}'", row.name(), bound),
          .amount = measure.value};
}

void add_default_check(Check check, std::vector<Check>& checks) {
  const auto place = std::ranges::find_if(checks, [](const Check& one) { return one.subject > Check::Subject::harm; });
  checks.insert(place, std::move(check));
}

void add_unlimited_harms(const Plan& plan, bool has_waited, Outcome& outcome) {
  if (plan.origins.allows_losses || plan.origins.allows_outages) return;
  // A run ends at a violation, without waiting for the clients.
  const bool judges_stops = plan.origins.has_open_end && verdict_of(outcome.checks) != Verdict::safety_violated;
  for (std::size_t harm = 0; harm < kHarmMeasures.size(); ++harm) {
    const Measure measure = outcome.impact.harms.at(harm);
    if (harm == harm_index("records_lost") || has_limit_on(plan, harm)) continue;
    switch (kHarmMeasures.at(harm).without_limit) {
      case WithoutLimit::passes:
        continue;
      case WithoutLimit::fails:
        if (measure.value == 0 || is_reported(plan, harm, outcome.checks)) continue;
        break;
      case WithoutLimit::fails_unless_it_ends:
        if (!is_open_stop(measure) || !judges_stops) continue;
        break;
    }
    Check check = broken_default(harm, occurrence_of(harm, measure), measure);
    if (kHarmMeasures.at(harm).without_limit == WithoutLimit::fails_unless_it_ends && !has_waited) {
      check.state = CheckState::undecided;
      check.cure = "choose an end with --until";
    } else if (plan.origins.has_stand_ins) {
      check.state = CheckState::undecided;
      check.reason += ", but with a stand-in for an unknown setting";
      check.cure = "write its value";
    }
    add_default_check(std::move(check), outcome.checks);
  }
}

}  // namespace sim
