// The faults that are at work on links, disks and clocks. The kernel does not show them, so the scene follows the
// faults as they are applied and undone.
#pragma once

#include <string>
#include <vector>

#include "reports/scene/views.h"
#include "sim/kernel/local_clock.h"
#include "sim/kernel/world.h"

namespace reports::scene {

class Troubles {
 public:
  explicit Troubles(const sim::Plan& plan) : plan_(plan), clocks_(plan.config.node_count()) {}

  void on_fault(const sim::AppliedFault& applied);

  std::vector<LinkView> links() const;
  std::vector<std::string> marks_of(model::NodeId node) const;
  const sim::LocalClock& clock_of(model::NodeId node) const { return clocks_[static_cast<std::size_t>(node)].clock; }

 private:
  struct Skew {
    sim::LocalClock clock;
    std::uint32_t fault = 0;  // the number of the fault that set the rate last
  };
  struct Way {
    std::uint32_t fault = 0;
    std::size_t row = 0;  // of Plan::faults
    LinkView link;
  };

  void heal(const sim::AppliedFault& applied);

  const sim::Plan& plan_;
  std::vector<Skew> clocks_;  // by NodeId
  std::vector<Way> ways_;
  std::vector<sim::AppliedFault> slow_disks_;
};

// The cluster as it is at a moment.
struct Sight {
  const sim::Plan& plan;
  const sim::World& world;
  const Troubles& troubles;
  sim::Time now;

  std::string name(model::NodeId node) const;  // "b1", "ZooKeeper"
  const model::Node& node(model::NodeId id) const { return world.nodes()[static_cast<std::size_t>(id)]; }
  bool is_awake(model::NodeId node) const { return world.is_running(node) && !world.is_paused(node); }
  // Both nodes are awake, and their link is cut in neither direction.
  bool can_talk(model::NodeId a, model::NodeId b) const;
  // The time at which `limit` has passed since an instant of this node's clock.
  sim::Time after(model::NodeId node, model::Instant since, model::Duration limit) const;
};

}  // namespace reports::scene
