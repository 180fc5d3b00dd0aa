#include "reports/run/harm_totals.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "reports/run/harm_table.h"
#include "reports/story/outage_words.h"
#include "reports/text/words.h"
#include "sim/run/continued_stops.h"

namespace reports {
namespace {

// Returns "" unless the total exceeds the length that the text has shown.
std::string larger_total(sim::Measure total, model::Duration shown) {
  const model::Duration time{total.value};
  return time - shown >= sim::kNoticed ? measure_text(total, rounded(time)) : "";
}

}  // namespace

std::string totals_sentence(const sim::Impact& impact) {
  const sim::Harms harms = with_whole_waits(impact.harms, impact.later_harms);
  std::vector<sim::Episode> episodes(impact.episodes.size());
  std::ranges::transform(impact.episodes, episodes.begin(), sim::whole_episode);
  std::vector<std::string> parts;
  for (std::size_t harm = sim::harm_index("writes_stopped_us"); harm < sim::kEpisodeKinds; ++harm) {
    const std::string total = larger_total(harms[harm], longest_episode(episodes, harm));
    if (!total.empty() && !adds_nothing(harms, harm) && harm != sim::harm_index("lag_growing_us"))
      parts.push_back(fmt::format(fmt::runtime(sim::kHarmMeasures[harm].clause), total));
  }
  return parts.empty() ? "" : "In total, " + joined(parts, "; ") + ".";
}

std::string total_beside(const sim::Impact& impact, const sim::Episode& episode) {
  const sim::Episode whole = whole_episode(episode);
  // The words for a stop without an end have no length.
  if (episode.kind < sim::EpisodeKind::writes_stopped || (sim::is_stop(episode.kind) && !whole.ended)) return "";
  const sim::Harms harms = with_whole_waits(impact.harms, impact.later_harms);
  const std::string total = larger_total(harms[static_cast<std::size_t>(episode.kind)], whole.length());
  if (!total.empty()) return " (" + total + " in total)";
  // A joint episode has the length of its writes.
  const std::string reads = larger_total(harms[sim::harm_index("reads_stopped_us")], whole.length());
  return episode.kind != sim::EpisodeKind::writes_stopped || reads.empty() ? "" : " (reads for " + reads + ")";
}

// The counts of the report end with the run, so they may lack harm that is done before the clients resume.
std::string sequel_sentence(const sim::Impact& impact, const sim::Episode& episode) {
  if (!episode.sequel || !impact.later_harms) return "";
  if (!episode.resumes_later())
    return fmt::format(" In a longer run, they had not resumed by {}.", rounded(episode.last_seen() - sim::Time{0}));
  std::vector<std::string> harms;
  for (std::size_t harm = sim::harm_index("records_lost"); harm <= sim::harm_index("records_duplicated"); ++harm) {
    const std::int64_t more = (*impact.later_harms)[harm].value - impact.harms[harm].value;
    const std::string_view label = sim::kHarmMeasures[harm].label;
    if (more > 0)
      harms.push_back(counted(more, impact.harms[harm].value > 0 ? "more record" : "record") +
                      std::string(label.substr(label.find(' '))));
  }
  return fmt::format(" The run ended at {}, so this length comes from a longer run{}.",
                     short_seconds(episode.until - sim::Time{0}), harms.empty() ? "" : ", with " + listed(harms));
}

void drop_repeated_sequels(const sim::Impact& impact, std::vector<std::string>& lines) {
  for (const sim::Episode& episode : impact.episodes) {
    if (!episode.resumes_later()) continue;
    const std::string sentence = sequel_sentence(impact, episode);
    bool is_said = false;
    for (std::string& line : lines) {
      const std::size_t at = line.find(sentence);
      if (at != std::string::npos && std::exchange(is_said, true)) line.erase(at, sentence.size());
    }
  }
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
