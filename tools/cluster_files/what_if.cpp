#include "tools/cluster_files/what_if.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "scenarios/json/value_tree.h"
#include "scenarios/loader.h"

namespace scenarios {
namespace {

constexpr std::size_t kTopicsWithClients = 4;

std::vector<std::string> topics_for_clients(const model::ClusterConfig& config) {
  std::map<std::tuple<std::size_t, std::int32_t, bool>, int> seen;
  // The first topic of each kind comes first, and the kinds with fewer spare replicas before the others.
  std::vector<std::tuple<int, std::int64_t, std::string>> ranked;
  for (const model::TopicConfig& topic : config.topics) {
    if (topic.name.starts_with('_')) continue;
    const std::size_t replicas = topic.assignment.front().size();
    const int earlier = seen[{replicas, topic.min_insync_replicas, topic.unclean_leader_election_enable}]++;
    ranked.emplace_back(earlier, static_cast<std::int64_t>(replicas) - topic.min_insync_replicas, topic.name);
  }
  if (ranked.empty()) return {config.topics.front().name};
  std::ranges::sort(ranked);
  std::vector<std::string> names(std::min(ranked.size(), kTopicsWithClients));
  for (std::size_t i = 0; i < names.size(); ++i) names[i] = std::get<std::string>(ranked[i]);
  return names;
}

}  // namespace

std::string what_if_scenario(const std::string& story, const ScenarioEdits& edits) {
  const model::ClusterConfig config = load_scenario("", story).value.value().config;
  Value scenario = tree_of_json(story);
  std::vector<Value>& clients = member_in(scenario, "clients").items;
  Value producer = clients.front();
  clients.clear();
  const std::vector<std::string> topics = topics_for_clients(config);
  for (std::size_t i = 0; i < topics.size(); ++i) {
    const std::string topic = json_string(topics[i]);
    merge_patch(producer, tree_of_json(fmt::format(R"({{"producer": "p{}", "topic": {}, "rate": "100/s", "keys": 1000,)"
                                                   R"( "partition": null, "count": null, "note": null}})",
                                                   i + 1, topic)));
    clients.push_back(producer);
    clients.push_back(tree_of_json(
        fmt::format(R"({{"consumer": "app{}", "topic": {}}})", i == 0 ? "" : std::to_string(i + 1), topic)));
  }
  merge_patch(scenario, tree_of_json(fmt::format(R"({{"title": "Your cluster, with clients on {} of its {} topics",)"
                                                 R"( "story": null, "faults": [], "expect": null, "until": "{}s"}})",
                                                 topics.size(), config.topics.size(),
                                                 default_seconds(edits, std::ssize(config.brokers)))));
  if (topics.size() == config.topics.size())
    member_in(scenario, "title").text = "Your cluster, with clients on every topic";
  return json_text_of(scenario) + "\n";
}

}  // namespace scenarios
