// Finds the Compose files of a folder that Compose itself would read together.
#pragma once

#include <string>
#include <vector>

#include "tools/cluster_files/from_cluster.h"

namespace scenarios {

// Removes the Compose files from `files`. A stack is a file, its override if it is its folder's default file, and the
// files that those include or extend.
std::vector<std::vector<ClusterFile>> take_compose_stacks(std::vector<ClusterFile>& files);

// Returns the paths at which Compose looks for the override of a file, best first. Only a default file has any.
std::vector<std::string> override_paths(const std::string& path);
// Returns the normal form of a path that is relative to the folder of `file`.
std::string path_beside(const std::string& file, const std::string& path);

}  // namespace scenarios
