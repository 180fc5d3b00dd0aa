// Merges the settings of a cluster's processes into one configuration for all brokers, and the differences of single
// brokers.
#pragma once

#include <string>
#include <vector>

#include "tools/cluster_files/merging/cluster_weakness.h"
#include "tools/cluster_files/merging/plausible_releases.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/stories/cluster_sketch.h"

namespace scenarios {

// Fills config, per_broker and racks of `sketch`, whose nodes are known. A node without an id is the first broker.
// Warns where the model has one value and the nodes have several. Returns what was assumed.
//
// With eligible leader replicas, the active controller writes its own min.insync.replicas into the metadata log as the
// cluster's default, which outranks the brokers' files (KAFKA-16540).
std::vector<std::string> merge_settings(const std::vector<NodeFile>& nodes, const ReleaseDecision& decision,
                                        const std::vector<DescribedTopic>& topics, ClusterSketch& sketch);

// The defaults of topics without settings of their own, after merge_settings().
TopicDefaults topic_defaults(const ClusterSketch& sketch, const model::Profile& profile);

}  // namespace scenarios
