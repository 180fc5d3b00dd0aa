// Gathers the files that --from and --topics name, and the files in the folders that they name.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/arguments.h"
#include "tools/cluster_files/from_cluster.h"

namespace cli {

// `from` takes the place of RunArguments::from. Files that describe no cluster are left out and named in a line that
// starts with `command` ("audit"). Prints the problems and returns nullopt if a file cannot be read, or if a folder
// holds no cluster or several.
std::optional<scenarios::ClusterFiles> read_cluster_files(const char* command, const std::vector<std::string>& from,
                                                          const RunArguments& run);

}  // namespace cli
