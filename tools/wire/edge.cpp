#include "tools/wire/edge.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/data/sizes.h"
#include "scenarios/plan/topics.h"

namespace wire {

Edge::Edge(LiveCluster& live, EdgeSettings chosen)
    : cluster(live),
      config(live.plan().config),
      settings(std::move(chosen)),
      offered(offered_apis(model::release_of(live.plan().version).value())),
      writers(config, live.session().writers) {
  for (std::size_t i = 0; i < config.topics.size(); ++i) topics[config.topics[i].name] = model::topic_id(i);
}

std::string Edge::refuse(const std::string& sentence) {
  constexpr std::size_t kListedMax = 50;
  std::vector<std::string>& listed = cluster.session().refusals;
  if (listed.size() <= kListedMax && !model::is_among(listed, sentence))
    listed.push_back(listed.size() < kListedMax ? sentence : "further requests, which are not listed");
  return "Fencepost: " + sentence;
}

void Edge::reach_limit(const std::string& limit) {
  if (cluster.session().limit.empty()) cluster.session().limit = limit;
}

void Edge::count_stored(std::size_t bytes) {
  stored_bytes += static_cast<std::int64_t>(bytes);
  if (stored_bytes > settings.stored_bytes_max)
    reach_limit(model::bytes_text(settings.stored_bytes_max) + " of stored records (--memory)");
}

std::optional<model::TopicId> Edge::find_topic(const std::string& name, const Uuid& id) {
  if (name.empty()) {
    const model::TopicId topic = model::topic_id(id[14] * 256 + id[15]);
    return index(topic) < config.topics.size() && uuid_of(topic) == id ? std::optional(topic) : std::nullopt;
  }
  if (const auto known = topics.find(name); known != topics.end()) return known->second;
  refuse(undeclared_topic(name));
  return std::nullopt;
}

std::optional<model::PartitionId> Edge::find_partition(const std::string& name, const Uuid& id, std::int32_t number) {
  const std::optional<model::TopicId> topic = find_topic(name, id);
  if (!topic) return std::nullopt;
  const model::TopicConfig& declared = config.topics[index(*topic)];
  if (0 <= number && number < std::ssize(declared.assignment)) return config.partition_of(*topic, number);
  refuse(fmt::format("the topic {} has no partition {}", declared.name, number));
  return std::nullopt;
}

NodeEndpoint Edge::endpoint(model::NodeId broker) const {
  const std::size_t place = static_cast<std::size_t>(broker) - 1;
  NodeEndpoint found{node_id(broker), std::string(kLoopback), settings.ports[place]};
  if (!config.racks.empty() && !config.racks[place].empty()) found.rack = config.racks[place];
  return found;
}

LeaderIdAndEpoch Edge::hint(model::NodeId leader, model::LeaderEpoch epoch,
                            std::vector<NodeEndpoint>& endpoints) const {
  if (leader == model::kNoNode) return {};
  if (std::ranges::count(endpoints, node_id(leader), &NodeEndpoint::node_id) == 0)
    endpoints.push_back(endpoint(leader));
  return {node_id(leader), epoch};
}

ErrorCode error_of_unknown(Edge& edge, const std::string& name, const Uuid& id) {
  return name.empty() && !edge.find_topic(name, id) ? kUnknownTopicId : ErrorCode::unknown_topic_or_partition;
}

Uuid uuid_of(model::TopicId topic) {
  Uuid id{'f', 'e', 'n', 'c', 'e', 'p', 'o', 's', 't'};
  id[14] = static_cast<std::uint8_t>(index(topic) / 256);
  id[15] = static_cast<std::uint8_t>(index(topic) % 256);
  return id;
}

std::string undeclared_topic(const std::string& name) {
  const std::string sentence = fmt::format(R"(the topic "{}" is not declared)", name.substr(0, kNameBytesMax));
  return scenarios::is_name(name) ? sentence + "; add --topic " + name : sentence;
}

Exchange reply(const Caller& caller, Response response) {
  return {.frame = encode(caller.header, std::move(response))};
}

Exchange after_round_trip(Exchange last) {
  return {{}, [last = std::move(last)](const Exchange::Answers&) { return last; }};
}

}  // namespace wire
