// Decides which other files of a folder with brokers' properties belong to the cluster.
#pragma once

#include <string>
#include <vector>

#include "tools/cluster_files/from_cluster.h"

namespace cli {

// Such a folder often holds scripts, old outputs or the Compose file of a test cluster. Removes each of these files
// that has an error or deploys other brokers, and returns "NAME: REASON" for it. The properties and a description in a
// .txt file always stay, and nothing is removed for an error if those files have an error themselves.
std::vector<std::string> remove_unusable_extras(std::vector<scenarios::ClusterFile>& files);

}  // namespace cli
