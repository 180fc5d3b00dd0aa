#include "scenarios/audit/probes.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "scenarios/write/cuts.h"
#include "scenarios/write/writer.h"
#include "sim/search/failures.h"

namespace scenarios {
namespace {

constexpr std::size_t kProbeBrokers = 5;

// By NodeId. Equal for brokers with the same settings, bandwidth and role, in racks with equally many controllers.
std::vector<std::string> broker_shapes(const sim::Plan& cluster) {
  const model::ClusterConfig& config = cluster.config;
  const model::Replicas deciders = config.is_kraft() ? config.voters : model::Replicas{model::kZooKeeper};
  std::vector<std::string> shapes(1);
  for (std::size_t id = 1; id <= config.brokers.size(); ++id) {
    const model::NodeId node = model::node_id(id);
    const std::string_view rack = cluster.place_of(node);
    const auto near = std::count_if(deciders.begin(), deciders.end(), [&](model::NodeId other) {
      return !rack.empty() && cluster.place_of(other) == rack;
    });
    const sim::Bandwidth bandwidth = cluster.links.bandwidths.empty() ? sim::Bandwidth{} : cluster.links.bandwidths[id];
    shapes.push_back(fmt::format("{:x} {} {} {} {} {} {}", model::hash_of(config.broker(node)), bandwidth.network,
                                 bandwidth.disk, deciders.contains(node), near, rack.empty(),
                                 cluster.links.by_way.empty() ? "" : rack));
  }
  return shapes;
}

std::size_t in_same_rack(const sim::Plan& cluster, const model::Replicas& replicas, model::NodeId replica) {
  const std::string_view rack = cluster.place_of(replica);
  if (rack.empty()) return 1;
  return static_cast<std::size_t>(std::count_if(replicas.begin(), replicas.end(),
                                                [&](model::NodeId other) { return cluster.place_of(other) == rack; }));
}

std::string replicas_shape(const sim::Plan& cluster, const model::Replicas& replicas,
                           const std::vector<std::string>& brokers) {
  std::string shape;
  for (const model::NodeId replica : replicas) {
    const auto* first = std::find_if(replicas.begin(), replicas.end(), [&](model::NodeId other) {
      return cluster.place_of(other) == cluster.place_of(replica);
    });
    shape += fmt::format("/{} {}", first - replicas.begin(), brokers[static_cast<std::size_t>(replica)]);
  }
  return shape;
}

std::vector<model::NodeId> probe_brokers(const sim::Plan& cluster, const model::Replicas& replicas) {
  const model::ClusterConfig& config = cluster.config;
  std::set<model::NodeId> kept(replicas.begin(), replicas.end());
  std::set<std::string_view> racks;
  for (std::size_t id = 1; id <= config.brokers.size(); ++id) {
    const model::NodeId node = model::node_id(id);
    // A latency names its racks, so somebody has to stand in each.
    const bool opens_rack = racks.insert(cluster.place_of(node)).second && !cluster.links.by_way.empty();
    if (opens_rack || config.voters.contains(node) || kept.size() < std::max(kProbeBrokers, replicas.size() + 1))
      kept.insert(node);
  }
  return {kept.begin(), kept.end()};
}

// Without the clients of the scenario, nobody may stand in a rack that a latency names.
void drop_unused_latencies(Value& cluster, const sim::Plan& plan) {
  if (cluster.find("latency") == nullptr) return;
  std::set<std::string_view> racks;
  for (std::size_t id = 0; id < plan.config.first_consumer(); ++id) {
    if (!plan.config.is_producer(model::node_id(id))) racks.insert(plan.place_of(model::node_id(id)));
  }
  std::vector<Value>& rows = member_in(cluster, "latency").items;
  std::erase_if(rows, [&](const Value& row) {
    const std::vector<Value>& ends = row.find("between")->items;
    return !racks.contains(ends[0].text) || !racks.contains(ends[1].text);
  });
  if (rows.empty()) erase_member(cluster, "latency");
}

}  // namespace

std::vector<PartitionClass> classes_of(const sim::Plan& cluster) {
  const std::vector<std::string> brokers = broker_shapes(cluster);
  std::vector<PartitionClass> classes;
  std::map<std::string, std::size_t> kinds;
  std::map<std::pair<std::size_t, std::string>, std::size_t> places;
  for (const model::TopicConfig& topic : cluster.config.topics) {
    const std::string settings =
        fmt::format("{} {} {} {} ", topic.min_insync_replicas, topic.unclean_leader_election_enable, topic.record_bytes,
                    topic.held_records);
    std::size_t fewest = model::kReplicasMax, outside = model::kReplicasMax;
    for (const model::Replicas& replicas : topic.assignment) {
      fewest = std::min(fewest, replicas.size());
      for (const model::NodeId replica : replicas)
        outside = std::min(outside, replicas.size() - in_same_rack(cluster, replicas, replica));
    }
    const std::size_t kind =
        kinds.try_emplace(fmt::format("{}{} {}", settings, fewest, outside), kinds.size()).first->second;
    std::int32_t p = topic.first_partition;
    for (const model::Replicas& replicas : topic.assignment) {
      const std::string shape = settings + replicas_shape(cluster, replicas, brokers);
      const auto [at, is_new] = places.try_emplace({kind, shape}, classes.size());
      if (is_new) classes.push_back({shape, kind, {}});
      classes[at->second].partitions.push_back(model::partition_id(p++));
    }
  }
  return classes;
}

Probe probe_of(const sim::Plan& cluster, const Value& scenario, model::PartitionId partition) {
  const model::TopicConfig& topic = cluster.config.topic_of(partition);
  const model::Replicas& replicas = sim::first_replicas(cluster.config, partition);
  Value made = tree_of_json(fmt::format(R"({{"seed": {1}, "clients": [
      {{"producer": "p1", "topic": {0}, "acks": "all", "rate": "1/s"}},
      {{"producer": "p2", "topic": {0}, "acks": 1, "rate": "1/s"}}]}})",
                                        json_string(topic.name), cluster.seed));
  if (const Value* defects = scenario.find("defects")) member_in(made, "defects") = *defects;
  Value& small = member_in(made, "cluster");
  for (const Member& part : scenario.find("cluster")->members) {
    if (part.key != "topics" && !part.key.starts_with("boot")) small.members.push_back(part);
  }
  drop_unused_latencies(small, cluster);
  Value& only = member_in(member_in(small, "topics"), topic.name) =
      *scenario.find("cluster")->find("topics")->find(topic.name);
  for (const char* key : {"replicas", "note"}) erase_member(only, key);
  member_in(only, "partitions") = partitions_value({replicas}, cluster.config);
  member_in(only, "config") =
      tree_of_json(fmt::format(R"({{"min.insync.replicas": {}, "unclean.leader.election.enable": {}}})",
                               topic.min_insync_replicas, topic.unclean_leader_election_enable));
  Value fewer = made;
  keep_brokers(fewer, cluster.config, probe_brokers(cluster, replicas));
  if (std::optional<sim::Plan> plan = plan_of_tree(fewer)) return {std::move(fewer), std::move(*plan)};
  // A broker that may become a voter later is named among the controllers.
  std::optional<sim::Plan> plan = plan_of_tree(made);
  ENSURE(plan.has_value());
  return {std::move(made), std::move(*plan)};
}

}  // namespace scenarios
