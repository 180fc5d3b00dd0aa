#include "reports/story/start_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <set>
#include <vector>

#include "model/data/first_isr.h"
#include "reports/story/outage_words.h"
#include "reports/story/story.h"
#include "reports/text/words.h"

namespace reports {
namespace {

std::string servers_text(const std::vector<model::NodeId>& servers, const model::ClusterConfig& config) {
  if (servers.size() > kNodesNamed) return fmt::format("{} servers", servers.size());
  std::vector<std::string> names;
  names.reserve(servers.size());
  for (const model::NodeId server : servers) names.push_back(config.name_of(server));
  return listed(names);
}

struct Degradation {
  std::vector<model::PartitionId> leaderless, lagging;
  std::set<model::NodeId> behind;
};

Degradation degradation_of(const sim::Plan& plan) {
  const model::ClusterConfig& config = plan.config;
  const auto is_down = [&](model::NodeId node) { return std::ranges::binary_search(plan.down, node); };
  std::vector<model::PartitionId> leaderless, lagging;
  std::set<model::NodeId> behind;
  for (std::size_t i = 0; i < config.partitions.size(); ++i) {
    const model::PartitionId p = model::partition_id(i);
    const model::Replicas* isr = model::given_isr(config, p);
    if (isr == nullptr) continue;
    if (is_down(isr->front())) {
      leaderless.push_back(p);
      continue;
    }
    const auto number = static_cast<std::size_t>(config.partitions[i].number);
    for (const model::NodeId replica : config.topic_of(p).assignment[number]) {
      if (isr->contains(replica) || is_down(replica)) continue;
      behind.insert(replica);
      if (lagging.empty() || lagging.back() != p) lagging.push_back(p);
    }
  }
  return {std::move(leaderless), std::move(lagging), std::move(behind)};
}

}  // namespace

std::string degraded_text(const sim::Plan& plan) {
  const model::ClusterConfig& config = plan.config;
  const auto [leaderless, lagging, behind] = degradation_of(plan);
  std::vector<std::string> parts;
  if (!plan.down.empty()) {
    parts.push_back(servers_text(plan.down, config) + (plan.down.size() == 1 ? " is down" : " are down"));
  }
  if (!leaderless.empty()) {
    parts.push_back(partitions_text(leaderless, config) + (leaderless.size() == 1 ? " has" : " have") + " no leader");
  }
  if (!lagging.empty()) {
    parts.push_back(fmt::format("replicas of {} are behind and do not fetch (on {})", partitions_text(lagging, config),
                                servers_text({behind.begin(), behind.end()}, config)));
  }
  return joined(parts, "; ");
}

std::string ephemeral_text(const sim::Plan& plan) {
  if (plan.ephemeral.empty()) return "";
  return servers_text(plan.ephemeral, plan.config) + (plan.ephemeral.size() == 1 ? " has" : " have") +
         " ephemeral storage: every restart begins with an empty disk";
}

Wording degraded_wording(const sim::Plan& plan) {
  const Degradation found = degradation_of(plan);
  const auto are = [&](const std::vector<model::NodeId>& nodes, std::string_view state) {
    return fmt::format("{} {} {}", group_text(nodes, plan.config), nodes.size() == 1 ? "is" : "are", state);
  };
  std::vector<std::string> parts;
  if (!plan.down.empty()) parts.push_back(are(plan.down, "down"));
  if (!found.leaderless.empty()) {
    const auto count = std::ssize(found.leaderless);
    parts.push_back(fmt::format("{} {} no leader",
                                has_one_partition(plan.config) ? "the partition" : spelled(count, "partition"),
                                count == 1 ? "has" : "have"));
  }
  if (!found.behind.empty()) parts.push_back(are({found.behind.begin(), found.behind.end()}, "out of sync"));
  return {"the cluster starts degraded", fmt::format("The cluster starts *degraded*: {}.", listed(parts))};
}

Wording ephemeral_wording(const sim::Plan& plan) {
  return {"storage is ephemeral",
          fmt::format("*Storage is ephemeral* on {}, so every restart begins with an empty disk.",
                      group_text(plan.ephemeral, plan.config))};
}

}  // namespace reports
