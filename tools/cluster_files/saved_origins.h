// The member "origins" of a scenario that `new` makes from a cluster's files. It keeps what the files left open, so
// that an audit of the scenario takes no assumption for a fact. docs/reference/cluster-inputs.md describes it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "scenarios/json/json_value.h"
#include "tools/cluster_files/from_cluster.h"

namespace scenarios {

// Returns the scenario of `files` with that release, or nullopt if the files do not fit the release.
std::optional<std::string> scenario_with_release(ClusterFiles files, const KafkaRelease& release);

// `cluster` is the result of describe_cluster(files).
Value origins_of(const DescribedCluster& cluster, const ClusterFiles& files);
// Adds the member at the end of the scenario's text.
std::string with_origins(std::string scenario, const Value& origins);

struct SavedCluster {
  DescribedCluster described;
  std::vector<Value> changes;  // of the scenario for each plausible release, as merge patches
};
// `text` is a valid scenario. The result has neither a value nor errors if the scenario has no origins.
Result<SavedCluster> read_origins(const std::string& file_name, const std::string& text);

}  // namespace scenarios
