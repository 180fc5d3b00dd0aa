// When cuts make a running controller or leader count as missing.
#pragma once

#include <algorithm>

#include "sim/kernel/impairments.h"

namespace sim {

// The controller cannot store a decision, or it can tell no other broker.
inline bool is_isolated_controller(const model::ClusterConfig& config, const Impairments& impairments,
                                   model::NodeId controller, const model::Replicas& voters) {
  const auto is_cut = [&](model::NodeId other) { return impairments.is_cut_off(controller, other); };
  if (config.is_kraft() ? 2 * std::ranges::count_if(voters, is_cut) >= std::ssize(voters) : is_cut(model::kZooKeeper))
    return true;
  std::size_t unreached = 0;
  for (std::size_t i = 1; i <= config.brokers.size(); ++i) unreached += is_cut(model::node_id(i)) ? 1U : 0U;
  return unreached > 0 && unreached + (config.is_broker(controller) ? 1U : 0U) == config.brokers.size();
}

// A client that is cut off alone does not make the leader unreachable, so the other brokers count too.
inline bool is_unreachable_leader(const model::ClusterConfig& config, const Impairments& impairments,
                                  model::NodeId leader, model::TopicId topic) {
  const auto uses_topic = [&](const model::ConsumerConfig& consumer) {
    return consumer.topic == topic ||
           (consumer.has_group_id() && config.partitions[index(consumer.offsets_partition())].topic == topic);
  };
  std::size_t brokers = 0, clients = 0;
  for (std::size_t i = 1; i < config.machine_count(); ++i) {
    const model::NodeId node = model::node_id(i);
    const bool is_cut = impairments.is_cut_off(leader, node);
    const bool is_user = config.is_real(node) || (config.is_producer(node) && config.producer(node).topic == topic) ||
                         (config.is_consumer(node) && uses_topic(config.consumer(node)));
    if (is_user && !is_cut) return false;
    if (is_user) ++clients;
    if (config.is_broker(node) && is_cut) ++brokers;
  }
  // Without a client as a witness, the leader must be cut off from most brokers.
  return brokers > 0 &&
         (brokers + 1 == config.brokers.size() || 2 * brokers + (clients > 0 ? 2 : 0) > config.brokers.size());
}

}  // namespace sim
