// The cluster as a picture sees it: the nodes of the world, and the impairments that the kernel has published.
#pragma once

#include <string>
#include <vector>

#include "model/node.h"
#include "reports/scene/record_names.h"
#include "reports/scene/views.h"
#include "sim/kernel/world.h"
#include "sim/run/run.h"

namespace reports::scene {

// The impaired links, joined into as few pairs of sides as each fault allows.
std::vector<LinkView> impaired_links(const sim::Plan& plan, const std::vector<sim::RecordedFault>& faults,
                                     const sim::Impairments& impairments);

// The cluster as it is at a moment.
struct Sight {
  const sim::Plan& plan;
  const sim::World& world;
  const sim::Impairments& impairments;
  const RecordNames& records;
  sim::Time now;

  std::string name(model::NodeId node) const;  // "b1", "ZooKeeper"
  const model::Node& node(model::NodeId id) const { return world.nodes()[static_cast<std::size_t>(id)]; }
  bool is_awake(model::NodeId node) const { return world.is_running(node) && !world.is_paused(node); }
  std::vector<Label> marks_of(model::NodeId node) const;  // "slow disk"
  // Both nodes are awake, and their link is cut in neither direction.
  bool can_talk(model::NodeId a, model::NodeId b) const;
  // The mean one-way latency, such as "75 ms". It is empty if the nodes are close together.
  std::string distance(model::NodeId a, model::NodeId b) const;
  // The time at which `limit` has passed since an instant of this node's clock.
  sim::Time after(model::NodeId node, model::Instant since, model::Duration limit) const;
};

inline const model::Broker& broker_in(const sim::World& world, model::NodeId id) {
  return std::get<model::Broker>(world.nodes()[static_cast<std::size_t>(id)]);
}
// Null if the broker's process has no role for the partition.
const model::Partition* replica_in(const sim::World& world, model::NodeId broker, model::PartitionId partition);
std::string amount(std::int64_t number);  // "10,412"

}  // namespace reports::scene
