#include "reports/run/other_episodes.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/run/harm_table.h"
#include "reports/run/impact_words.h"
#include "reports/text/words.h"

namespace reports {
namespace {

bool total_exceeds(const sim::Impact& impact, const sim::Episode& episode) {
  const std::int64_t total = impact.harms[static_cast<std::size_t>(episode.kind)].value;
  return sim::counts_records(episode.kind) ? total > episode.records : total - episode.length().us >= sim::kNoticed.us;
}

}  // namespace

bool exceeds_each_episode(const sim::Impact& impact, std::size_t harm) {
  bool has_episode = false;
  for (const sim::Episode& episode : impact.episodes) {
    if (static_cast<std::size_t>(episode.kind) != harm) continue;
    if (!total_exceeds(impact, episode)) return false;
    has_episode = true;
  }
  return has_episode;
}

std::string total_with_other_episodes(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode) {
  if (!total_exceeds(outcome.impact, episode)) return "";
  const auto harm = static_cast<std::size_t>(episode.kind);
  const sim::Measure total = outcome.impact.harms[harm];
  const bool counts = sim::counts_records(episode.kind);
  const std::string amount =
      counts ? harm_text(harm, total) : measure_text(total, rounded(model::Duration{total.value}));
  std::string text = "In total, " + fmt::format(fmt::runtime(sim::kHarmMeasures[harm].clause), amount) + ".";
  sim::Episode rest{.kind = episode.kind, .from = {}, .until = {}, .is_proven = true};
  std::int64_t others = 0;
  for (const sim::Episode& other : outcome.impact.episodes) {
    const bool is_within = episode.from <= other.from && other.until <= episode.until;
    const bool is_counted = is_within && (!counts || other.clients == episode.clients);
    if (other.kind != episode.kind || is_counted) continue;
    ++others;
    rest.faults.insert(rest.faults.end(), other.faults.begin(), other.faults.end());
    rest.is_proven = rest.is_proven && other.is_proven && !other.faults.empty();
  }
  if (others == 0) return text;
  std::ranges::sort(rest.faults);
  return fmt::format("{} That includes {}{}.", text, counted(others, "more episode"),
                     cause_clause(plan, outcome, rest));
}

}  // namespace reports
