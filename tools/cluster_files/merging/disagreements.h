// Compares the values that several files give to a setting of the servers.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/node_file.h"

namespace scenarios {

// A key that Kafka reads only when it creates a topic.
struct CreationDefault {
  std::string_view key;
  std::optional<std::int32_t> NodeFile::*member;
  std::int32_t of_kafka = 0;
};
inline constexpr auto kCreationDefaults = std::to_array<CreationDefault>({
    {"default.replication.factor", &NodeFile::replicas, 1},
    {"offsets.topic.replication.factor", &NodeFile::offsets_replicas, 3},
    {"transaction.state.log.replication.factor", &NodeFile::transactions_replicas, 3},
    {"transaction.state.log.min.isr", &NodeFile::transactions_min_isr, 2},
});

// Returns a text that is the same for all spellings of the value.
std::string comparable_value(const StatedSetting& setting);

// Calls ClusterInput::disagree() if a node's file, log and export differ in a value that the simulation uses. One of
// them is then out of date, or the node has not been restarted. A dynamic setting is no disagreement.
void check_reports(const std::vector<NodeFile>& nodes, ClusterInput& input);

// Any broker may create a topic, so all get the least value of each CreationDefault. A difference causes a warning.
void use_least_defaults(std::vector<NodeFile>& nodes, const ClusterInput& input);

}  // namespace scenarios
