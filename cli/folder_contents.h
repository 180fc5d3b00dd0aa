// Which files of a folder are read.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "tools/cluster_files/from_cluster.h"

namespace cli {

// Returns whether a pattern of --ignore matches the last components of the path.
bool matches_any(const std::vector<std::string>& patterns, const std::string& path);

struct FolderTree {
  std::vector<scenarios::ClusterFile> files;  // a folder's files by name, and then those of its subfolders
  std::map<std::string, std::string> unread;  // by path: the rest of a sentence about it, such as "cannot be opened"
};
// Leaves out what `ignored` matches, binary files of a harmless type, and the folders of git, of installed packages, of
// Kafka's data and of Fencepost's results. A file that several paths lead to appears once, and not at all if it is
// `named`.
FolderTree files_below(const std::vector<std::string>& folders, const std::vector<std::string>& named,
                       const std::vector<std::string>& ignored);

// Whether the file's name suggests that nobody uses it any more.
bool is_hidden_or_backup(const std::string& path);

// Returns the file with the means to read the files that it refers to.
scenarios::ClusterFile cluster_file_at(const std::string& path, std::string text);

}  // namespace cli
