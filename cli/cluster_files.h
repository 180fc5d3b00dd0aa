// Files of a real cluster, which --from names.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/arguments.h"
#include "tools/cluster_files/from_cluster.h"

namespace cli {

// Does this --from name a file or a folder of files, and not a template or a scenario of the library? It ends in
// .properties, has a slash, is there, or is standard input.
bool is_cluster_file(const std::string& name);

// Whether --from names nothing but one file with a valid scenario.
bool names_scenario_file(const RunArguments& run);

// What --story takes.
std::vector<std::string> story_names();

// What the values of --set say about the feature.
std::optional<bool> eligible_leader_replicas_in(const std::vector<std::string>& settings);
// Lets --kafka-version, --mode and --set settle what the files leave open.
void choose_release(const RunArguments& run, scenarios::ClusterFiles& files);

// Calls describe_cluster() and prints its errors and warnings. If the result is nullopt, `exit` says why.
std::optional<scenarios::DescribedCluster> described_cluster(const scenarios::ClusterFiles& files, int& exit);

// Reads the files of --from and --topics. `story` is one of story_names(), or empty for the crash of a leader. Prints
// the problems. If the result is nullopt, `exit` says why.
std::optional<RealCluster> real_cluster(const char* command, const RunArguments& run, const std::string& story,
                                        int& exit);

}  // namespace cli
