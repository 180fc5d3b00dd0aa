// Files of a real cluster, for `new` and `audit`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/arguments.h"
#include "scenarios/cluster/from_cluster.h"

namespace cli {

// Does this --from name a file or a folder of files, and not a template or a scenario of the library? It ends in
// .properties, has a slash, is there, or is standard input.
bool is_cluster_file(const std::string& name);

// What --story takes.
std::vector<std::string> story_names();

// Reads the files and folders of --from, and the file of --topics unless `topics` is empty. Files that only lie beside
// a broker's file are left out and named in one line, which starts with `command` ("audit"). Prints the problems and
// returns nullopt if a file cannot be read.
std::optional<scenarios::ClusterFiles> read_cluster_files(const char* command, const std::vector<std::string>& from,
                                                          const std::string& topics);

// Calls describe_cluster() and prints its errors and warnings. If the result is nullopt, `exit` says why.
std::optional<scenarios::DescribedCluster> described_cluster(const scenarios::ClusterFiles& files, int& exit);

struct ClusterScenarios {
  std::string story;   // text of the scenario that was asked for; otherwise a leader dies and returns
  std::string attack;  // of the one that goes for acknowledged records; may be empty, and is if a story was asked for
  std::string assumed{};  // lines that say what the files left open
};
// What is made of them; what there is to say about the files, on standard error. Empty: `exit` says why.
std::optional<ClusterScenarios> scenarios_of_files(const NewArguments& arguments, int& exit, bool with_attack = true);

}  // namespace cli
