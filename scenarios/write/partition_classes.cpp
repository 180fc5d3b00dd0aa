#include "scenarios/write/partition_classes.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace scenarios {
namespace {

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
    shapes.push_back(fmt::format("{:x} {} {} {} {} {} {} {} {}", model::hash_of(config.broker(node)), bandwidth.network,
                                 bandwidth.disk, deciders.contains(node), near, rack.empty(),
                                 cluster.links.by_way.empty() ? "" : rack, std::ranges::contains(cluster.down, node),
                                 std::ranges::contains(cluster.ephemeral, node)));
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

std::string isr_shape(const model::Replicas& replicas, const model::Replicas& isr) {
  std::string shape;
  for (const model::NodeId member : isr)
    shape += fmt::format(" i{}", std::find(replicas.begin(), replicas.end(), member) - replicas.begin());
  return shape;
}

}  // namespace

std::string flush_members(const model::TopicConfig& topic) {
  return (topic.flush_messages == model::kInherited ? ""
                                                    : fmt::format(R"(, "flush.messages": {})", topic.flush_messages)) +
         (topic.flush_ms == model::kInherited ? "" : fmt::format(R"(, "flush.ms": {})", topic.flush_ms));
}

model::Replicas first_isr_of(const model::TopicConfig& topic, std::size_t number) {
  return number < topic.first_isr.size() ? topic.first_isr[number] : model::Replicas{};
}

std::vector<PartitionClass> classes_of(const sim::Plan& cluster) {
  const std::vector<std::string> brokers = broker_shapes(cluster);
  std::vector<PartitionClass> classes;
  std::map<std::string, std::size_t> kinds;
  std::map<std::pair<std::size_t, std::string>, std::size_t> places;
  for (const model::TopicConfig& topic : cluster.config.topics) {
    const std::string settings =
        fmt::format("{} {} {} {} ", topic.min_insync_replicas, topic.unclean_leader_election_enable, topic.record_bytes,
                    topic.held_records) +
        flush_members(topic);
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
      const model::Replicas isr = first_isr_of(topic, static_cast<std::size_t>(p - topic.first_partition));
      const std::string shape = settings + replicas_shape(cluster, replicas, brokers) + isr_shape(replicas, isr);
      const auto [at, is_new] = places.try_emplace({kind, shape}, classes.size());
      if (is_new) classes.push_back({shape, kind, {}});
      classes[at->second].partitions.push_back(model::partition_id(p++));
    }
  }
  return classes;
}

std::vector<model::NodeId> brokers_around(const sim::Plan& cluster, std::set<model::NodeId> kept, std::size_t least) {
  const model::ClusterConfig& config = cluster.config;
  std::set<std::string_view> racks;
  for (std::size_t id = 1; id <= config.brokers.size(); ++id) {
    const model::NodeId node = model::node_id(id);
    // A latency names its racks, so somebody has to stand in each.
    const bool opens_rack = racks.insert(cluster.place_of(node)).second && !cluster.links.by_way.empty();
    const bool has_room = kept.size() < least;
    if (opens_rack || config.voters.contains(node) || (has_room && !std::ranges::contains(cluster.down, node)))
      kept.insert(node);
  }
  return {kept.begin(), kept.end()};
}

}  // namespace scenarios
