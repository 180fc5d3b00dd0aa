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
      release(model::release_of(live.plan().version).value()),
      offered(offered_apis(release)),
      deleted(live.deleted_topics()),
      writers(config, live.session().writers) {
  if (!config.is_kraft())
    std::erase_if(offered, [](const OfferedApi& api) { return api.key == ApiKey::describe_quorum; });
  index_topics();
  const scenarios::Value* declared = live.scenario().find("cluster")->find("topics");
  if (declared == nullptr) return;
  for (const scenarios::Member& topic : declared->members) own_configs[topic.key] = configs_in(&topic.value);
}

void Edge::index_topics() {
  for (std::size_t i = topic_names.size(); i + cluster.session().awaited_topics.size() < config.topics.size(); ++i) {
    topic_names.push_back(config.topics[i].name);
    topics[config.topics[i].name] = model::topic_id(i);
  }
}

void Edge::hide_topic(model::TopicId topic) {
  cluster.note_deletion(topic);
  topics.erase(topic_names[index(topic)]);
  own_configs.erase(topic_names[index(topic)]);
}

const ConfigRows& Edge::configs_of_broker(model::NodeId broker) {
  if (!known_configs.contains(broker)) known_configs[broker] = broker_configs(*this, broker);
  return known_configs[broker];
}

void Edge::note_missing(const std::string& topic, bool is_needed) {
  const bool has_room = missing_topics.size() < (is_needed ? 4 : 2) * kCreatedTopicsMax;
  if (has_room && !topics.contains(topic)) missing_topics[topic.substr(0, kNameBytesMax)] |= is_needed;
}

std::string Edge::list(sim::Refusal refusal) {
  constexpr std::ptrdiff_t kListedMax = 50;  // of each kind
  std::string message = "Fencepost: " + refusal.sentence;
  std::vector<sim::Refusal>& listed = cluster.session().refusals;
  const auto find = [&] { return std::ranges::find(listed, refusal.sentence, &sim::Refusal::sentence); };
  if (find() == listed.end() && std::ranges::count(listed, refusal.blocks, &sim::Refusal::blocks) >= kListedMax)
    refusal.sentence = "further requests, which are not listed";
  if (find() == listed.end()) listed.push_back(refusal);
  find()->blocks |= refusal.blocks;
  return message;
}

void Edge::reach_limit(const std::string& limit) {
  if (!cluster.session().limit.empty()) return;
  cluster.session().limit = limit;
  refuse("all requests after the limit of " + limit);
}

void Edge::count_stored(std::size_t bytes) {
  stored_bytes += static_cast<std::int64_t>(bytes);
  if (stored_bytes > settings.stored_bytes_max)
    reach_limit(model::bytes_text(settings.stored_bytes_max) + " of stored records (--memory)");
}

std::optional<model::TopicId> Edge::find_topic(const std::string& name, const Uuid& id) {
  if (name.empty()) {
    const model::TopicId topic = model::topic_id(id[14] * 256 + id[15]);
    return index(topic) < topic_names.size() && uuid_of(topic) == id && !deleted.contains(topic) ? std::optional(topic)
                                                                                                 : std::nullopt;
  }
  if (const auto known = topics.find(name); known != topics.end()) return known->second;
  return std::nullopt;
}

std::optional<model::PartitionId> Edge::find_partition(const std::string& name, const Uuid& id, std::int32_t number) {
  const std::optional<model::TopicId> topic = find_topic(name, id);
  if (!topic) return std::nullopt;
  const model::TopicConfig& declared = config.topics[index(*topic)];
  if (0 <= number && number < std::ssize(declared.assignment)) return config.partition_of(*topic, number);
  return std::nullopt;
}

std::optional<model::PartitionId> Edge::need_partition(const std::string& name, const Uuid& id, std::int32_t number) {
  const std::optional<model::PartitionId> partition = find_partition(name, id, number);
  if (partition) return partition;
  const auto had_it = [&](model::TopicId old) {
    return (topic_names[index(old)] == name || uuid_of(old) == id) && 0 <= number &&
           number < std::ssize(config.topics[index(old)].assignment);
  };
  if (std::ranges::any_of(deleted, had_it)) return std::nullopt;
  const std::optional<model::TopicId> topic = find_topic(name, id);
  if (topic) refuse(fmt::format("the topic {} has no partition {}", config.topics[index(*topic)].name, number));
  if (!topic) note_missing(name, true);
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

void name_missing_topics(Edge& edge) {
  for (const auto& [name, is_needed] : edge.missing_topics) {
    if (std::ranges::contains(edge.topic_names, name)) continue;
    edge.list({scenarios::is_topic_name(name) ? fmt::format(R"(the topic "{0}" does not exist; add --topic {0})", name)
                                              : fmt::format(R"("{}" is not the name of a topic)", name),
               is_needed});
  }
}

Exchange reply(const Caller& caller, Response response) {
  return {.frame = encode(caller.header, std::move(response))};
}

Exchange after_round_trip(Exchange last) {
  return {{}, [last = std::move(last)](const Exchange::Answers&) { return last; }};
}

void add_topic(Edge& edge, const std::string& name, Topics& topics) {
  if (const auto topic = edge.find_topic(name)) topics.insert(*topic);
}

Exchange with_view(const Topics& topics, std::function<Exchange(const model::DescribeResponse&)> next,
                   model::Duration pause) {
  return {.requests = {model::DescribeRequest{{topics.begin(), topics.end()}}},
          .then =
              [next = std::move(next)](const Exchange::Answers& answers) {
                return next(std::get<model::DescribeResponse>(answers.front()));
              },
          .pause = pause};
}

Exchange describe(const Caller& caller, const Topics& topics,
                  std::function<Response(const model::DescribeResponse&)> respond) {
  return with_view(topics, [caller, respond = std::move(respond)](const model::DescribeResponse& view) {
    return reply(caller, respond(view));
  });
}

const model::DescribedTopic* known_topic(const Edge& edge, const model::DescribeResponse& view,
                                         const std::string& name) {
  const auto topic = edge.topics.find(name);
  if (topic == edge.topics.end()) return nullptr;
  const auto found = std::ranges::lower_bound(view.topics, topic->second, {}, &model::DescribedTopic::topic);
  return found == view.topics.end() || found->topic != topic->second || found->partitions.empty() ? nullptr : &*found;
}

bool can_reach(const sim::World& world, model::NodeId from, model::NodeId target) {
  if (target == model::kNoNode || !world.is_running(target) || world.is_paused(target)) return false;
  return target == from || (!world.is_cut(from, target) && !world.is_cut(target, from));
}

bool can_forward(const Edge& edge, model::NodeId broker) {
  const sim::World& world = edge.cluster.world();
  return can_reach(world, broker, edge.config.is_kraft() ? world.controller() : model::kZooKeeper);
}

}  // namespace wire
