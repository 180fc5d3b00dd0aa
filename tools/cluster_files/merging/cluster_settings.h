// Merges the settings of a cluster's processes into one configuration for all brokers, and the differences of single
// brokers.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "scenarios/plan/settings.h"
#include "tools/cluster_files/merging/cluster_weakness.h"
#include "tools/cluster_files/merging/plausible_releases.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/stories/cluster_sketch.h"

namespace scenarios {

// Fills config, per_broker and racks of `sketch`, whose nodes are known. A node without an id is the first broker.
// Where the model has one value, deciding nodes with different values are not understood. Returns what was assumed.
//
// With eligible leader replicas, the active controller writes its own min.insync.replicas into the metadata log as the
// cluster's default, which outranks the brokers' files (KAFKA-16540).
std::vector<std::string> merge_settings(const std::vector<NodeFile>& nodes, const ReleaseDecision& decision,
                                        const std::vector<DescribedTopic>& topics, ClusterSketch& sketch,
                                        ClusterInput& input);

// Returns the nodes whose value of a modelled key Kafka obeys: the controllers for a key of the controller, and else
// the brokers. If the files describe none of those, the other nodes stand for them. A node whose value is a placeholder
// counts only if all have one.
std::vector<const NodeFile*> deciding_nodes(std::string_view key, const std::vector<NodeFile>& nodes);

// Returns the node with the least safe value of a broker's key, or the first one if the values have no such order.
const NodeFile& least_safe_node(const Setting<model::BrokerSettings>& row, const std::vector<const NodeFile*>& nodes);

// The defaults of topics without settings of their own, after merge_settings().
TopicDefaults topic_defaults(const ClusterSketch& sketch, const model::Profile& profile);

}  // namespace scenarios
