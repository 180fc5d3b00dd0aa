// Tells apart the clusters whose files lie in one tree of folders.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tools/cluster_files/from_cluster.h"

namespace scenarios {

inline constexpr std::size_t kFolderClustersMax = 50;

struct FolderClusters {
  std::vector<std::vector<ClusterFile>> clusters;  // at most kFolderClustersMax; they may share files
  std::map<std::string, std::string> unread;       // by the file's name: the rest of a sentence about it
  std::set<std::string> variable_files;            // the normal paths of the files that the Compose reader opens itself
};

// Each Compose stack with a broker is a cluster or one host of a cluster, and each Kafka resource is a cluster. Other
// files belong to different clusters if they define the same node, export the same topic, or name different quorums or
// ZooKeeper ensembles. With several clusters, the names of the files decide where the rest goes, so a person must check
// the result.
FolderClusters separate_clusters(std::vector<ClusterFile> files);

// Returns the text of each env_file and .env that these files refer to, by its normal path. nullopt: it cannot be read.
std::map<std::string, std::optional<std::string>> variable_files_of(const std::vector<ClusterFile>& files);

}  // namespace scenarios
