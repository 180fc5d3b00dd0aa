// Which files of a folder are read.
#pragma once

#include <string>
#include <vector>

#include "tools/cluster_files/from_cluster.h"

namespace cli {

// Returns whether a pattern of --ignore matches the last components of the path.
bool matches_any(const std::vector<std::string>& patterns, const std::string& path);

struct FolderTree {
  std::vector<std::string> paths;   // a folder's files by name, and then its subfolders
  std::vector<std::string> unread;  // one sentence for each folder that could not be searched
};
// Leaves out hidden files, backups, the output of an audit, Kafka's data, installed packages and what `ignored`
// matches.
FolderTree files_below(const std::string& folder, const std::vector<std::string>& ignored);

// Returns the file with the means to read the files that it refers to.
scenarios::ClusterFile cluster_file_at(const std::string& path, std::string text);

// If the folder has a file that Compose takes by default, this removes the other Compose files, except for its override
// and the files that they name. It also removes the env_files, which the Compose reader opens itself. Returns the names
// of the removed files that nothing names.
std::vector<std::string> choose_as_compose(std::vector<scenarios::ClusterFile>& files);
// Returns whether the `.env` of the folder tells Compose to read other files.
bool redirects_compose(const std::vector<scenarios::ClusterFile>& files);

// Returns the path of the override file that lies beside a Compose file, or an empty text.
std::string override_beside(const std::string& path);
// Returns whether the text has the name of that file outside of its comments.
bool names_file(std::string_view text, const std::string& path);

}  // namespace cli
