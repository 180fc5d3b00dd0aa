// Fits the clients of the files to the cluster.
#pragma once

#include <vector>

#include "tools/cluster_files/readers/client_file.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/stories/cluster_sketch.h"

namespace scenarios {

// Turns the addresses of each bootstrap list into brokers, and passes the unused settings on to `input`. Then it sorts
// the clients by their settings, so that the names and the order of the files decide nothing. The producer with the
// weakest acks comes first, because an audit uses the first client.
//
// An address that belongs to no broker reaches all of them, like a load balancer. If the files do not show every
// broker's address, such a list stays unknown instead (sim/run/blind_spots.h).
void settle_clients(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch, std::vector<FileClient>& clients,
                    ClusterInput& input);

}  // namespace scenarios
