// Decides which of the values that a fix can depend on were assumed instead of read.
#pragma once

#include <vector>

#include "scenarios/assumed_values.h"
#include "scenarios/cluster/readers/cluster_input.h"
#include "scenarios/cluster/readers/node_file.h"
#include "scenarios/cluster/stories/cluster_sketch.h"

namespace scenarios {

// `topics` are the merged topics of the files, before any topic is made up or placed.
AssumedValues assumed_values_of(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch,
                                const std::vector<DescribedTopic>& topics, const ClusterInput& input);

}  // namespace scenarios
