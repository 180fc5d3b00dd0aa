// What a cluster is taken to have where its files do not say.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/stories/cluster_sketch.h"

namespace scenarios {

// Adds the topics that stand in for missing ones: `t` if there is no topic of an application, and __consumer_offsets if
// no file lists the topics of a running cluster. They have no partitions yet.
void assume_topics(const std::vector<NodeFile>& nodes, std::int64_t brokers, std::vector<DescribedTopic>& topics,
                   ClusterInput& input);

// Places the partitions whose replicas no file names, as Kafka does for a new topic. The brokers and racks of `sketch`
// are known. Returns the names of these topics.
std::vector<std::string> place_topics(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch,
                                      std::vector<DescribedTopic>& topics, ClusterInput& input);

// Says which brokers have no settings or no rack, and which topics have no settings. `assumed`: brokers that no file
// names.
void tell_missing_settings(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch,
                           const std::vector<std::int32_t>& assumed, const std::vector<DescribedTopic>& topics,
                           ClusterInput& input);

}  // namespace scenarios
