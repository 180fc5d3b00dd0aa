// Decides which values of a cluster its files establish, and which input the scenario does not reflect.
#pragma once

#include <vector>

#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/stories/cluster_sketch.h"

namespace scenarios {

// Completes `input.knowledge`. `topics` has only the topics that the files name.
void note_origins(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch,
                  const std::vector<DescribedTopic>& topics, ClusterInput& input);

// A warning counts as input that was not understood, unless its kind is known to be harmless.
void note_warnings(const std::vector<Problem>& warnings, ClusterKnowledge& knowledge);

}  // namespace scenarios
