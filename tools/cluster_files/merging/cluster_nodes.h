// Decides which brokers and controllers a cluster has.
#pragma once

#include <cstdint>
#include <vector>

#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/stories/cluster_sketch.h"

namespace scenarios {

// Fills brokers, controllers, combined and ephemeral of `sketch`, whose mode is known. `listed`: the result of
// listed_brokers(). Returns the brokers that are assumed because no file shows how many there are.
std::vector<std::int32_t> decide_nodes(const std::vector<NodeFile>& nodes, std::vector<std::int32_t> listed,
                                       ClusterSketch& sketch, ClusterInput& input);

}  // namespace scenarios
