// Combines what several files state about the same broker or controller, and applies a template to several nodes.
#pragma once

#include <cstdint>
#include <vector>

#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/node_file.h"

namespace scenarios {

// Returns one node per process, by ascending id. read_settings() has not been called for them. For each key, the value
// with the highest SettingOrigin is used. disagreements.h judges the differences.
//
// A file without an id is a template for all known nodes of its role that have no file of their own. Nodes are known
// from voters and from `brokers`. If there is no such node, the result has a node without an id.
std::vector<NodeFile> merge_processes(const std::vector<std::int32_t>& brokers, ClusterInput& input);

}  // namespace scenarios
