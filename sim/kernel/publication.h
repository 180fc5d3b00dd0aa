// Tells the observer how the impairments have changed. Each function compares the engine's state with what it has
// published before, and does nothing unless the observer wants impairments.
#pragma once

#include <vector>

#include "sim/kernel/impairments.h"

namespace sim {

struct Engine;

struct Published {
  std::vector<Impairment> machines, links;  // sorted
};

void publish_machines(Engine& engine);  // processes, power, disks and clocks; it also keeps Process::was_impaired
void publish_links(Engine& engine);
// The current fault has disturbed a node, or its link to `peer`, and left no state behind.
void publish_moment(Engine& engine, Impairment::Kind kind, model::NodeId node, model::NodeId peer = model::kNoNode);

}  // namespace sim
