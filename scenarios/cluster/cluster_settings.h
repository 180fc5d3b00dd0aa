// Merges the settings of a cluster's processes into one configuration for all brokers, and the differences of single
// brokers.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

#include "model/rules/held_rules.h"
#include "scenarios/cluster/cluster_sketch.h"
#include "scenarios/cluster/cluster_weakness.h"
#include "scenarios/cluster/node_file.h"

namespace scenarios {

// Fills config, per_broker and racks of `sketch`, whose brokers are known. A file without an id is the first broker's.
// `differs`: a value that the model has once differs between `first`, which counts, and `other`.
void merge_settings(
    const std::vector<const NodeFile*>& nodes, ClusterSketch& sketch,
    const std::function<void(std::string_view key, const NodeFile& first, const NodeFile& other)>& differs);

// The defaults of topics without settings of their own, by the rules of a version. `voters`: as in TopicDefaults.
TopicDefaults topic_defaults(const std::vector<const NodeFile*>& nodes, bool is_kraft, const model::Rules& rules,
                             std::vector<std::int32_t> voters);

}  // namespace scenarios
