#include "reports/test/limit_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <bitset>

#include "reports/run/check_words.h"
#include "reports/run/harm_table.h"
#include "reports/run/impact_words.h"
#include "reports/run/mechanism_words.h"
#include "reports/run/verdict.h"
#include "reports/text/escape.h"
#include "sim/run/losses.h"
#include "sim/run/record_guards.h"
#include "sim/run/unlimited_harms.h"

namespace reports {
namespace {

std::size_t harm_of_row(const sim::Plan& plan, const sim::Check& check) {
  return check.subject == sim::Check::Subject::harm ? check.row
                                                    : limited_harm(plan.expectations[check.row]).value_or(0);
}

std::string limit_of_row(const sim::Plan& plan, const sim::Check& check, const std::string& path) {
  const sim::HarmMeasure& harm = sim::kHarmMeasures.at(harm_of_row(plan, check));
  if (check.subject == sim::Check::Subject::harm) return harm.is_time() ? "must end (default)" : "== 0 (default)";
  const bool is_guard = plan.expectations[check.row].form == sim::Expectation::Form::never;
  if (is_guard) return one_line(check.name);
  const std::string bound = check.name.substr(harm.name().size() + 1);
  return prevents_pass(check) && check.line > 0 ? fmt::format("{} ({}:{})", bound, one_line(path), check.line) : bound;
}

}  // namespace

bool has_limit_row(const sim::Plan& plan, const sim::Check& check) {
  return check.subject == sim::Check::Subject::harm ||
         (check.subject == sim::Check::Subject::expectation && limited_harm(plan.expectations[check.row]));
}

std::vector<TextRow> limit_rows(const sim::Plan& plan, const sim::Summary& summary, const std::string& path) {
  const sim::Harms medians = medians_of(summary), worst = worst_harms_of(summary);
  std::vector<TextRow> rows;
  std::bitset<sim::kHarmMeasures.size()> has_row;
  const auto add = [&](std::string_view mark, std::size_t harm, std::string limit) {
    has_row.set(harm);
    const bool is_estimate = !summary.estimates.empty() && medians.at(harm).is_exact();
    rows.push_back({std::string(mark), std::string(sim::kHarmMeasures.at(harm).name()),
                    (is_estimate ? "about " : "") + harm_text(harm, medians.at(harm)), harm_text(harm, worst.at(harm)),
                    std::move(limit)});
  };
  std::vector<sim::Check> checks(summary.checks.begin(), summary.checks.end());
  std::erase_if(checks, [&](const sim::Check& check) { return !has_limit_row(plan, check); });
  std::ranges::stable_sort(checks, {}, [&](const sim::Check& check) { return harm_of_row(plan, check); });
  for (const sim::CheckState state : {sim::CheckState::broken, sim::CheckState::undecided, sim::CheckState::held}) {
    for (const sim::Check& check : checks) {
      if (check.state == state) add(mark_of(state), harm_of_row(plan, check), limit_of_row(plan, check, path));
    }
  }
  for (std::size_t harm = 0; harm < sim::kEpisodeKinds; ++harm) {
    if (!has_row[harm] && worst.at(harm).value > 0 && !adds_nothing(worst, harm)) add("", harm, "none");
  }
  return rows;
}

std::string text_of_limit_rows(std::vector<TextRow> rows, bool has_one_run) {
  if (rows.empty()) return "";
  // The marks are as wide as those of the lines that follow the table.
  rows.insert(rows.begin(), {padded("", mark_of(sim::CheckState::undecided).size()), "harm", "median",
                             has_one_run ? "found" : "worst", "limit"});
  if (!has_one_run) return text_of_table(rows, "<<>><");
  for (TextRow& row : rows) row.erase(row.begin() + 2);
  return text_of_table(rows, "<<><");
}

std::vector<std::string> cause_of_worst_row(const sim::Plan& plan, const sim::Outcome& worst) {
  std::size_t harm = sim::kHarmMeasures.size();  // their order is that of their gravity
  for (const sim::Check& check : worst.checks) {
    if (has_limit_row(plan, check) && check.state == sim::CheckState::broken)
      harm = std::min(harm, harm_of_row(plan, check));
  }
  if (harm == sim::kHarmMeasures.size()) return {};
  std::vector<sim::Episode> episodes = worst.impact.episodes;
  std::erase_if(episodes, [&](const sim::Episode& one) { return static_cast<std::size_t>(one.kind) != harm; });
  const std::optional<sim::Episode> episode =
      episodes.empty() ? worst_wait(worst.impact) : std::ranges::min(episodes, sim::is_worse);
  if (!episode) return {};
  std::vector lines{episode_sentence(plan, worst, *episode)};
  if (!counts_records(episode->kind)) lines.append_range(phase_lines(plan, *episode));
  if (episode->kind == sim::EpisodeKind::records_lost && lost_with_reason(worst) > 0)
    lines.push_back("  " + losses_text(plan, worst));
  return lines;
}

std::vector<std::string> open_stop_lines(const sim::Plan& plan, const sim::Outcome& worst) {
  if (plan.origins.has_open_end || plan.origins.allows_outages || plan.config.has_application()) return {};
  for (std::size_t harm = 0; harm < sim::kHarmMeasures.size(); ++harm) {
    const sim::HarmMeasure& row = sim::kHarmMeasures.at(harm);
    if (row.without_limit != sim::WithoutLimit::fails_unless_it_ends || has_limit_on(plan, harm)) continue;
    if (is_open_stop(worst.impact.harms.at(harm)))
      return {fmt::format("{} had not resumed at the end. Without a chosen end, the test fails if they never resume.",
                          row.sufferer == sim::Sufferer::producer ? "Writes" : "Reads")};
  }
  return {};
}

}  // namespace reports
