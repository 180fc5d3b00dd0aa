#include "reports/run/closing.h"

#include <fmt/format.h>

#include <utility>

#include "reports/run/client_summary.h"
#include "reports/run/impact_words.h"
#include "reports/run/limits.h"
#include "reports/story/lost_disks.h"
#include "reports/story/outage_words.h"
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

std::vector<std::string> figure_lines(const sim::Plan& plan, const sim::Outcome& outcome, bool with_details,
                                      std::size_t chart_columns) {
  std::vector<std::string> lines;
  const auto add = [&](const std::vector<std::string>& more) { lines.insert(lines.end(), more.begin(), more.end()); };
  if (with_details || !plan.config.has_application()) add(chart_lines(plan, outcome.impact, chart_columns));
  if (with_details) add(outage_lines(plan, outcome));
  add({new_disk_line(plan, outcome), groups_line(plan, outcome)});
  add(client_summaries(plan, outcome, with_details));
  add({with_details ? redundancy_line(outcome.impact) : "", recovery_line(plan, outcome)});
  std::erase(lines, "");
  return lines;
}

std::vector<std::string> closing_lines(const sim::Plan& plan, const sim::Outcome& outcome, bool with_details,
                                       std::size_t chart_columns) {
  if (!outcome.has_figures) return {};
  std::vector<std::string> lines = impact_lines(plan, outcome, with_details);
  std::ranges::move(figure_lines(plan, outcome, with_details, chart_columns), std::back_inserter(lines));
  std::ranges::move(caveat_lines(plan, outcome), std::back_inserter(lines));
  return lines;
}

}  // namespace reports
