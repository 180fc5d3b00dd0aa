#include "tools/remedies/design_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "model/rules/rules.h"

namespace remedies {

std::int32_t fewest_replicas(const model::TopicConfig& topic) {
  std::size_t fewest = model::kReplicasMax;
  for (const model::Replicas& replicas : topic.assignment) fewest = std::min(fewest, replicas.size());
  return static_cast<std::int32_t>(fewest);
}

std::int32_t better_min_insync_replicas(const model::TopicConfig& topic, bool prefers_writes) {
  const std::int32_t replicas = fewest_replicas(topic);
  if (std::cmp_greater_equal(replicas, kUsualCopies)) return std::clamp(topic.min_insync_replicas, 2, replicas - 1);
  // A minimum that needs every replica would make each restart an outage.
  return prefers_writes ? 1 : std::min(topic.min_insync_replicas, replicas);
}

std::int32_t better_quorum_size(std::int32_t voters) { return voters < 3 ? 3 : std::max(voters, 5); }

const model::Profile& newest_release_in_mode(const sim::Plan& plan) {
  const std::span<const model::Profile> all = model::profiles();
  return *std::find_if(all.rbegin(), all.rend(),
                       [&](const model::Profile& one) { return plan.config.is_kraft() ? one.kraft : one.zookeeper; });
}

std::int64_t shortest_session_ms(std::string_view key, const model::ClusterConfig& config) {
  model::Duration shortest;
  if (key == "broker.session.timeout.ms") shortest = config.quorum.broker_heartbeat_interval * kHeartbeatsInSession;
  if (key == "zookeeper.session.timeout.ms") shortest = config.zookeeper_tick * 2;  // ZooKeeper's minSessionTimeout
  for (const model::ConsumerConfig& consumer : config.consumers) {
    if (key == "session.timeout.ms" && consumer.subscribes)
      shortest = std::max(shortest, consumer.heartbeat_interval * kHeartbeatsInSession);
  }
  return shortest.us / 1'000;
}

Balancer::Balancer(const sim::Plan& plan) : load_(plan.config.brokers.size() + 1), rack_(load_.size()) {
  std::map<std::string, std::size_t> numbers;
  for (std::size_t id = 1; id < load_.size(); ++id) {
    const std::string_view rack = plan.place_of(model::node_id(id));
    // A broker without a rack is a rack of its own.
    rack_[id] = numbers.try_emplace(rack.empty() ? fmt::format(" {}", id) : std::string(rack), id).first->second;
    if (!std::ranges::contains(plan.down, model::node_id(id))) running_.push_back(model::node_id(id));
  }
  for (const model::TopicConfig& topic : plan.config.topics) {
    for (const model::Replicas& replicas : topic.assignment) {
      for (const model::NodeId replica : replicas) ++load_[number_of(replica)];
    }
  }
}

model::Replicas Balancer::better(const model::Replicas& old, std::int32_t min_insync_replicas) {
  const std::ptrdiff_t needed = std::max(min_insync_replicas, 2);
  const auto survives_rack = [&](const model::Replicas& replicas) {
    return std::ssize(replicas) - most_in_one_rack(replicas) >= needed;
  };
  if (most_in_one_rack(old) == 1 && survives_rack(old)) return old;
  model::Replicas chosen = choose(old, std::max(old.size(), std::min(kUsualCopies, running_.size())));
  // Two sites need twice the minimum.
  const std::size_t most = std::min({running_.size(), model::kReplicasMax, 2 * static_cast<std::size_t>(needed)});
  for (std::size_t count = chosen.size() + 1; count <= most && !survives_rack(chosen); ++count) {
    if (const model::Replicas more = choose(old, count); survives_rack(more)) chosen = more;
  }
  if (old.size() == chosen.size() && most_in_one_rack(chosen) >= most_in_one_rack(old)) return old;
  for (const model::NodeId replica : old) --load_[number_of(replica)];
  for (const model::NodeId replica : chosen) ++load_[number_of(replica)];
  return chosen;
}

model::Replicas Balancer::choose(const model::Replicas& old, std::size_t wanted) const {
  model::Replicas chosen;
  const auto cost = [&](model::NodeId broker) {
    const auto place = std::find(old.begin(), old.end(), broker) - old.begin();
    return std::tuple(chosen.contains(broker), in_rack_of(broker, chosen), place, load_[number_of(broker)]);
  };
  std::vector<model::NodeId> candidates(old.begin(), old.end());
  candidates.insert(candidates.end(), running_.begin(), running_.end());
  while (chosen.size() < wanted) {
    chosen.push_back(*std::min_element(candidates.begin(), candidates.end(),
                                       [&](model::NodeId a, model::NodeId b) { return cost(a) < cost(b); }));
  }
  return chosen;
}

std::ptrdiff_t Balancer::in_rack_of(model::NodeId broker, const model::Replicas& replicas) const {
  return std::count_if(replicas.begin(), replicas.end(),
                       [&](model::NodeId other) { return rack_[number_of(other)] == rack_[number_of(broker)]; });
}

std::ptrdiff_t Balancer::most_in_one_rack(const model::Replicas& replicas) const {
  std::ptrdiff_t most = 0;
  for (const model::NodeId replica : replicas) most = std::max(most, in_rack_of(replica, replicas));
  return most;
}

}  // namespace remedies
