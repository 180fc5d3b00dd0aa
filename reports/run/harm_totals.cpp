#include "reports/run/harm_totals.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "reports/run/harm_table.h"
#include "reports/story/outage_words.h"
#include "reports/text/words.h"

namespace reports {
namespace {

// Returns "" unless the total exceeds the length that the text has shown.
std::string larger_total(sim::Measure total, model::Duration shown) {
  const model::Duration time{total.value};
  return time - shown >= sim::kNoticed ? measure_text(total, rounded(time)) : "";
}

}  // namespace

std::string totals_sentence(const sim::Impact& impact) {
  const sim::Harms& harms = impact.harms;
  std::vector<std::string> parts;
  for (std::size_t harm = sim::harm_index("writes_stopped_us"); harm < sim::kEpisodeKinds; ++harm) {
    const std::string total = larger_total(harms[harm], longest_episode(impact.episodes, harm));
    if (!total.empty() && !adds_nothing(harms, harm) && harm != sim::harm_index("lag_growing_us"))
      parts.push_back(fmt::format(fmt::runtime(sim::kHarmMeasures[harm].clause), total));
  }
  return parts.empty() ? "" : "In total, " + joined(parts, "; ") + ".";
}

std::string total_beside(const sim::Impact& impact, const sim::Episode& episode) {
  // The words for a stop without an end have no length.
  if (episode.kind < sim::EpisodeKind::writes_stopped || (sim::is_stop(episode.kind) && !episode.ended)) return "";
  const sim::Harms& harms = impact.harms;
  const std::string total = larger_total(harms[static_cast<std::size_t>(episode.kind)], episode.length());
  if (!total.empty()) return " (" + total + " in total)";
  // A joint episode has the length of its writes.
  const std::string reads = larger_total(harms[sim::harm_index("reads_stopped_us")], episode.length());
  return episode.kind != sim::EpisodeKind::writes_stopped || reads.empty() ? "" : " (reads for " + reads + ")";
}

std::vector<std::string> dead_client_clauses(const model::ClusterConfig& config, const sim::Ending& ending) {
  using enum sim::DeadClient::State;
  std::vector<std::string> clauses;
  for (const auto& [state, words] :
       {std::pair{failed, " ended with a fatal error"}, std::pair{down, " stayed down to the end"},
        std::pair{paused, " stayed paused to the end"}, std::pair{stalled, " stayed stalled to the end"}}) {
    std::vector<std::string> names;
    for (const sim::DeadClient& dead : ending.dead_clients) {
      if (dead.state == state) names.push_back(config.name_of(dead.client));
    }
    if (!names.empty()) clauses.push_back(first_few(names, "clients") + words);
  }
  return clauses;
}

}  // namespace reports
