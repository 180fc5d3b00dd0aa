// Collects the settings of a cluster's files that the model ignores. A play gives them to Kafka or names them, and some
// of them leave a limit undecided (sim/run/blind_spots.h).
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "tools/cluster_files/readers/node_file.h"
#include "tools/cluster_files/stories/cluster_sketch.h"

namespace scenarios {

// Returns the value if Fencepost has a use for it, and if it consists of numbers and Kafka's own words. Any other value
// could be a secret, so the result then contains kUnsavedValue.
std::string value_to_save(std::string_view key, std::string_view value);

// Returns the values that a play can give to a server. The other keys go straight into the cluster's knowledge.
std::map<std::string, std::string> unmodelled_values(const std::vector<StatedSetting>& settings, ClusterInput& input);

// Fills ClusterKnowledge::ignored_settings. `topics` has only the topics that the files name.
void note_unmodelled_settings(const std::vector<NodeFile>& nodes, const ClusterSketch& sketch,
                              const std::vector<DescribedTopic>& topics, ClusterInput& input);

}  // namespace scenarios
