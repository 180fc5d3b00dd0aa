// Decides which releases of Kafka a cluster may run, and which of them its scenario uses.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "model/rules/rules.h"
#include "tools/cluster_files/from_cluster.h"
#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/stories/cluster_sketch.h"

namespace scenarios {

struct ReleaseDecision {
  KafkaRelease release;  // these three as in DescribedCluster
  std::vector<KafkaRelease> plausible;
  std::string doubt;
  model::Profile profile;                     // of `release`, with the cluster's feature level
  std::vector<SketchSetting> feature_levels;  // those that differ from the defaults of `release`
};

// Starts with the releases that the options allow, and narrows them by each clue. A clue that would leave no release
// causes a warning and is not used. It is an error if the options exclude the only mode in which a process could start.
std::optional<ReleaseDecision> decide_release(const ClusterFiles& options, const std::vector<NodeFile>& nodes,
                                              ClusterInput& input);

}  // namespace scenarios
