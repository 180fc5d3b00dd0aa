// Tells apart the clusters whose files lie in one tree of folders.
#pragma once

#include <string>
#include <vector>

#include "tools/cluster_files/from_cluster.h"

namespace scenarios {

struct ClusterRivals {
  std::vector<std::string> removed;  // the folders of other clusters below the folder of the one that stays
  std::vector<std::string> equal;    // one file of each cluster, if none lies above all the others
};

// Two folders hold different clusters if they define the same node or list the same topic, or if they are deployed in
// different ways. Two properties files do so if they name different quorums or ZooKeeper ensembles.
ClusterRivals separate_clusters(std::vector<ClusterFile>& files);

// Removes the Compose files of one folder if they have no Kafka service, and returns them.
std::vector<ClusterFile> remove_other_stack(std::vector<ClusterFile>& files);

}  // namespace scenarios
