#include "tools/audit/findings/probes.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "scenarios/json/json_edits.h"
#include "scenarios/write/cuts.h"
#include "scenarios/write/writer.h"
#include "sim/search/failures.h"

namespace scenarios {
namespace {

constexpr std::size_t kProbeBrokers = 5;

// The plan may have moved controllers since the scenario was written.
void write_racks(Value& cluster, const sim::Plan& plan) {
  if (cluster.find("racks") == nullptr || plan.config.controllers == 0) return;
  for (std::int32_t number = 1; number <= plan.config.controllers; ++number) {
    const model::NodeId node = plan.config.controller(number);
    const std::string name = plan.config.name_of(node);
    for (Member& rack : member_in(cluster, "racks").members)
      std::erase_if(rack.value.items, [&](const Value& item) { return item.text == name; });
    if (plan.place_of(node).empty()) continue;
    Value& rack = member_in(member_in(cluster, "racks"), plan.place_of(node));
    rack.kind = Value::Kind::array;
    rack.items.push_back(string_value(name));
  }
}

// Without the clients of the scenario, nobody may stand in a rack that a latency names.
void drop_unused_latencies(Value& cluster, const sim::Plan& plan) {
  std::set<std::string_view> racks;
  for (std::size_t id = 0; id < plan.config.first_consumer(); ++id) {
    if (!plan.config.is_producer(model::node_id(id))) racks.insert(plan.place_of(model::node_id(id)));
  }
  keep_latencies(cluster, racks);
}

}  // namespace

AuditedCluster audited_cluster(sim::Plan plan, Value scenario, bool keeps_producer) {
  Value clients = tree_of_json(R"([{"producer": "p1", "acks": "all", "rate": "1/s"},
                                   {"producer": "p2", "acks": 1, "rate": "1/s"}])");
  if (keeps_producer && plan.config.producers.front().library == model::Library::librdkafka) {
    for (Value& client : clients.items) member_in(client, "library") = string_value("librdkafka");
  }
  const std::vector<Value>& written = part_or_null(scenario, "clients").items;
  if (const Value* version = written.empty() ? nullptr : written.front().find("version")) {
    for (Value& client : clients.items) member_in(client, "version") = *version;
  }
  Value settings = keeps_producer ? part_or_null(written.front(), "config") : Value{};
  erase_member(settings, "bootstrap.servers");  // a probe has only some of the brokers
  for (std::size_t i = 0; !settings.members.empty() && i < clients.items.size(); ++i) {
    Value& own = member_in(clients.items[i], "config") = settings;
    std::erase_if(own.members, [](const Member& setting) { return setting.key.ends_with("acks"); });
    // Failures come within seconds, and only records that have been sent can be lost.
    if (plan.config.producers.front().linger > model::milliseconds(500))
      member_in(own, "linger.ms") = integer_value(500);
    // Kafka's idempotent producer needs acks=all.
    if (i > 0) erase_member(own, "enable.idempotence");
  }
  std::erase_if(scenario.members, [](const Member& part) { return part.key != "cluster" && part.key != "defects"; });
  member_in(scenario, "clients") = std::move(clients);
  member_in(scenario, "seed") = integer_value(static_cast<std::int64_t>(plan.seed));
  Value& cluster = member_in(scenario, "cluster");
  std::erase_if(cluster.members, [](const Member& part) { return part.key.starts_with("boot"); });
  drop_unused_latencies(cluster, plan);
  for (Member& topic : member_in(cluster, "topics").members) {
    for (const char* key : {"partitions", "replicas", "isr", "config", "note"}) erase_member(topic.value, key);
  }
  return {std::move(plan), std::move(scenario)};
}

void move_broker(model::NodeId broker, const std::string& rack, AuditedCluster& cluster) {
  sim::Plan& plan = cluster.plan;
  plan.places.resize(plan.config.node_count());
  plan.config.racks.resize(plan.config.brokers.size());
  plan.places[static_cast<std::size_t>(broker)] = plan.config.racks[static_cast<std::size_t>(broker) - 1] = rack;
  const std::string name = plan.config.name_of(broker);
  Value& racks = member_in(member_in(cluster.scenario, "cluster"), "racks");
  const auto is_it = [&](const Value& item) {
    return item.is_string() ? item.text == name : json_of(item) == name.substr(1);
  };
  for (Member& other : racks.members) std::erase_if(other.value.items, is_it);
  std::erase_if(racks.members, [](const Member& other) { return other.value.items.empty(); });
  Value& members = member_in(racks, rack);
  members.kind = Value::Kind::array;
  members.items.push_back(string_value(name));
}

std::map<model::PartitionId, model::Replicas> targets_of(const std::vector<sim::Reassignment>& moves,
                                                         const model::ClusterConfig& config) {
  std::map<std::int32_t, model::NodeId> brokers;
  for (std::size_t id = 1; id <= config.brokers.size(); ++id)
    brokers[config.kafka_id(model::node_id(id))] = model::node_id(id);
  std::map<std::string_view, const model::TopicConfig*> topics;
  for (const model::TopicConfig& topic : config.topics) topics[topic.name] = &topic;
  std::map<model::PartitionId, model::Replicas> targets;
  for (const sim::Reassignment& move : moves) {
    const model::TopicConfig* topic = topics[move.topic];
    if (topic == nullptr || move.partition >= std::ssize(topic->assignment)) continue;
    for (const std::int32_t id : move.replicas)
      targets[model::partition_id(topic->first_partition + move.partition)].push_back(brokers.at(id));
  }
  return targets;
}

std::string shape_of(const AuditedCluster& cluster) {
  std::string shape;
  for (const Member& part : cluster.scenario.find("cluster")->members) {
    if (part.key != "topics" && part.key != "racks" && part.key != "note") shape += part.key + json_of(part.value);
  }
  if (const Value* settings = cluster.scenario.find("clients")->items.front().find("config"))
    shape += json_of(*settings);
  std::map<std::string_view, int> voters;
  for (const model::NodeId voter : cluster.plan.config.voters) ++voters[cluster.plan.place_of(voter)];
  std::multiset<int> counts;
  for (const auto& [rack, count] : voters) counts.insert(rack.empty() ? -count : count);
  for (const int count : counts) shape += fmt::format(" {}", count);
  return fmt::format("{:x} ", model::hash_of(shape));
}

std::optional<Probe> probe_of(const AuditedCluster& cluster, model::PartitionId partition,
                              const model::Replicas& other_brokers) {
  const model::ClusterConfig& config = cluster.plan.config;
  const model::TopicConfig& topic = config.topic_of(partition);
  const model::Replicas& replicas = sim::first_replicas(config, partition);
  Value made = cluster.scenario;
  for (Value& client : member_in(made, "clients").items) member_in(client, "topic") = string_value(topic.name);
  Value& small = member_in(made, "cluster");
  write_racks(small, cluster.plan);
  Value& topics = member_in(small, "topics");
  std::erase_if(topics.members, [&](const Member& other) { return other.key != topic.name; });
  Value& only = member_in(topics, topic.name);
  member_in(only, "partitions") = partitions_value({replicas}, config);
  const model::Replicas isr = first_isr_of(topic, static_cast<std::size_t>(config.partitions[index(partition)].number));
  if (!isr.empty()) member_in(member_in(only, "isr"), "0") = partitions_value({isr}, config).items.front();
  member_in(only, "config") =
      tree_of_json(fmt::format(R"({{"min.insync.replicas": {}, "unclean.leader.election.enable": {}{}}})",
                               topic.min_insync_replicas, topic.unclean_leader_election_enable, flush_members(topic)));
  Value fewer = made;
  std::set<model::NodeId> needed(replicas.begin(), replicas.end());
  needed.insert(other_brokers.begin(), other_brokers.end());
  keep_brokers(fewer, config, brokers_around(cluster.plan, needed, std::max(kProbeBrokers, replicas.size() + 1)));
  if (std::optional<sim::Plan> plan = plan_of_tree(fewer)) return Probe{std::move(fewer), std::move(*plan)};
  // A broker that may become a voter later is named among the controllers.
  std::optional<sim::Plan> plan = plan_of_tree(made);
  if (!plan) return std::nullopt;
  return Probe{std::move(made), std::move(*plan)};
}

}  // namespace scenarios
