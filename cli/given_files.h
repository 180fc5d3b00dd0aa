// Gathers the files that --from and --topics name, and the files in the folders that they name.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/arguments.h"
#include "tools/cluster_files/from_cluster.h"

namespace cli {

// `from` takes the place of RunArguments::from. Prints the problems and returns nullopt if a named file cannot be read,
// or if the folders hold no cluster or several.
std::optional<scenarios::ClusterFiles> read_cluster_files(const std::vector<std::string>& from,
                                                          const RunArguments& run);

}  // namespace cli
