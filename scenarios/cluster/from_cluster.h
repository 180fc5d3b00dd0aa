// A scenario from a real cluster's files: the properties of its processes and the output of kafka-topics.sh --describe.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/result.h"

namespace scenarios {

struct ClusterFile {
  std::string name;  // for messages; the scenario names its last component
  std::string text;
};
// crash: a leader dies and comes back.
enum class ClusterScenario : std::uint8_t {
  crash,
  rolling_restart,
  rolling_restart_no_wait,
  rack_outage,
  reassignment,
  disk_lost
};
// Those that have to be asked for.
struct ClusterStoryName {
  std::string_view name, about;
  ClusterScenario scenario = ClusterScenario::crash;
};
std::span<const ClusterStoryName> cluster_stories();
struct ClusterFiles {
  std::vector<ClusterFile> properties;  // of one process each
  std::optional<ClusterFile> topics;
  std::string version;  // of Kafka; empty: by inter.broker.protocol.version, else the newest of the mode
  ClusterScenario wanted = ClusterScenario::crash;
};

// The text of a scenario that loads, or what is wrong with the files, all of it. Warnings name what the scenario leaves
// out. No value of a key that the model does not know is in either, since it may be a password.
Result<std::string> scenario_from_cluster(const ClusterFiles& files);

}  // namespace scenarios
