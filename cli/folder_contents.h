// Which files of a folder are read, and which of the others may matter.
#pragma once

#include <string>
#include <vector>

#include "scenarios/cluster/from_cluster.h"

namespace cli {

// Returns the files of a folder in the order of their names, without hidden files and backups.
std::vector<std::string> files_in(const std::string& folder);

// Returns the file with the means to read the files that it refers to.
scenarios::ClusterFile cluster_file_at(const std::string& path, std::string text);

// If the folder has a file that Compose takes by default, this removes the other Compose files, except for its override
// and the files that they name. It also removes the env_files, which the Compose reader opens itself. Returns the names
// of the removed files that nothing names.
std::vector<std::string> choose_as_compose(std::vector<scenarios::ClusterFile>& files);
// Returns whether the `.env` of the folder tells Compose to read other files.
bool redirects_compose(const std::vector<scenarios::ClusterFile>& files);

// Returns whether a file that Fencepost cannot read seems to set replicas or elections.
bool may_matter(const std::string& path, const std::string& text);
// Returns one sentence for each subfolder that has such a file, or a file of a cluster, which `given` does not cover.
std::vector<std::string> unread_subfolders(const std::string& folder, const std::vector<std::string>& given);

}  // namespace cli
