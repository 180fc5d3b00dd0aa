#include "reports/run/closing.h"

#include <fmt/format.h>

#include <utility>

#include "reports/run/client_summary.h"
#include "reports/run/impact_words.h"
#include "reports/run/limits.h"
#include "reports/run/log_words.h"
#include "reports/story/lost_disks.h"
#include "reports/story/outage_words.h"
#include "reports/story/waits.h"
#include "reports/text/words.h"

namespace reports {
namespace {

// Consumers without a group.id read on where a group would not. Empty: no group would stop.
std::string groups_line(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<model::PartitionId> partitions;
  for (const sim::PartitionOutage& outage : outcome.impact.outages) {
    if (outage.longest() < kNoticed || plan.config.topic_of(outage.partition).name != "__consumer_offsets") continue;
    partitions.push_back(outage.partition);
  }
  if (partitions.empty() || plan.config.has_application() ||
      std::ranges::any_of(plan.config.consumers, &model::ConsumerConfig::has_group_id))
    return "";
  return fmt::format(
      "consumer groups that keep their offsets in {} stand still while their partition has no leader or refuses "
      "writes, because they can neither commit nor rebalance (give a consumer a group.id to simulate its commits)",
      partitions_text(partitions, plan.config));
}

}  // namespace

std::vector<std::string> answer_lines(const sim::Plan& plan, const sim::Outcome& outcome) {
  const std::vector<sim::Episode>& episodes = outcome.impact.episodes;
  std::vector<std::string> lines;
  const auto worst = std::ranges::min_element(episodes, sim::is_worse);
  if (worst != episodes.end() && worst->kind < sim::EpisodeKind::writes_stopped)
    lines.push_back(episode_sentence(plan, outcome, *worst));
  if (const auto wait = worst_wait(outcome.impact)) {
    lines.push_back(episode_sentence(plan, outcome, *wait));
    std::vector<sim::Episode> stops = joint_episodes(episodes);
    std::erase_if(stops, [&](const sim::Episode& one) {
      return !sim::is_stop(one.kind) || model::is_among(wait->clients, one.clients.front());
    });
    if (!stops.empty()) lines.push_back(episode_sentence(plan, outcome, std::ranges::min(stops, sim::is_worse)));
  }
  for (std::string& line : server_wait_lines(plan.config, outcome.impact)) lines.push_back(std::move(line));
  lines.push_back(clients_sentence(plan, outcome));
  std::erase(lines, "");
  return lines;
}

std::vector<std::string> closing_lines(const sim::Plan& plan, const sim::Outcome& outcome, bool with_details,
                                       std::size_t chart_columns) {
  if (!outcome.has_figures) return {};
  std::vector<std::string> lines = impact_lines(plan, outcome, with_details);
  const auto add = [&](const std::vector<std::string>& more) { lines.insert(lines.end(), more.begin(), more.end()); };
  if (with_details || !plan.config.has_application()) add(chart_lines(plan, outcome.impact, chart_columns));
  if (with_details) add(outage_lines(plan, outcome));
  add({new_disk_line(plan, outcome), groups_line(plan, outcome)});
  add(client_summaries(plan, outcome, with_details));
  add({with_details ? redundancy_line(outcome.impact) : "", recovery_line(plan, outcome)});
  add(caveat_lines(plan, outcome));
  std::erase(lines, "");
  return lines;
}

}  // namespace reports
