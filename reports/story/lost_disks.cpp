#include "reports/story/lost_disks.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <variant>

#include "model/rules/rules.h"
#include "reports/story/outage_words.h"
#include "reports/text/words.h"
#include "sim/run/losses.h"

namespace reports {

std::string new_disk_line(const sim::Plan& plan, const sim::Outcome& outcome) {
  const sim::Ending& ending = outcome.impact.ending;
  const bool knows_disks = plan.config.is_kraft() && plan.rules->kraft.leads_only_from_known_disk;
  if (!knows_disks || ending.leaderless.empty() || ending.controller == model::kNoNode) return "";
  std::map<model::PartitionId, model::Replicas> last_isr;  // the last one that had a member
  for (const sim::RecordedFact& told : outcome.facts) {
    const auto* changed = std::get_if<model::PartitionStateChanged>(&told.fact);
    if (changed == nullptr || changed->state.isr.empty()) continue;
    if (std::ranges::binary_search(ending.leaderless, changed->partition))
      last_isr[changed->partition] = changed->state.isr;
  }
  std::vector<model::PartitionId> partitions;
  std::set<model::NodeId> brokers;
  for (const auto& [partition, isr] : last_isr) {
    const model::NodeId last = isr.front();
    const bool is_back = std::ranges::count(ending.down, last, &sim::AbsentBroker::broker) == 0;
    if (isr.size() > 1 || !is_back || !has_lost_its_disk(plan, outcome.faults, last, plan.until)) continue;
    partitions.push_back(partition);
    brokers.insert(last);
  }
  if (partitions.empty()) return "";
  std::vector<std::string> names;
  names.reserve(brokers.size());
  for (const model::NodeId broker : brokers) names.push_back(plan.config.name_of(broker));
  return fmt::format(
      "{}: no leader although {} {} back. The last member of the ISR returned with a new disk, so the controller "
      "took its log for lost and did not elect it (KIP-858)",
      partitions_text(partitions, plan.config), listed(names), names.size() == 1 ? "is" : "are");
}

}  // namespace reports
