// Checks that the files agree on who belongs to their cluster.
#pragma once

#include <vector>

#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/node_file.h"

namespace scenarios {

// Calls ClusterInput::disagree() for cluster ids, voters, roles, ZooKeeper servers and brokers that do not fit
// together. The order of a list does not count. Neither do addresses that may be the same: a name and an IP address, a
// name with and without its domain, two names of one Compose service, the local host, and a placeholder.
void check_membership(const std::vector<NodeFile>& nodes, ClusterInput& input);

}  // namespace scenarios
