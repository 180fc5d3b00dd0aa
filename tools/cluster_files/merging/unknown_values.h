// Handles the settings whose value is a placeholder. Such a value is unknown, so Kafka's default does not apply.
#pragma once

#include <vector>

#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/stories/cluster_sketch.h"

namespace scenarios {

// One placeholder may stand for all of controller.quorum.bootstrap.servers. Unless another input shows the controllers,
// that is not understood, and the quorum gets three. Call it before decide_nodes().
void replace_unknown_quorum(std::vector<NodeFile>& nodes, ClusterInput& input);

// Notes each unknown value that the simulation needs as not understood. If Kafka's default would be a weakness, the
// node gets a safe stand-in, so that no finding rests on that default. The nodes of `sketch` are known.
void replace_unknown_values(const ClusterSketch& sketch, std::vector<NodeFile>& nodes, ClusterInput& input);

// Keeps the stand-in for min.insync.replicas from topics with one replica, whose writes it could stop.
void spare_single_replicas(const std::vector<NodeFile>& nodes, std::vector<DescribedTopic>& topics);

}  // namespace scenarios
