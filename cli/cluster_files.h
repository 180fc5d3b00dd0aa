// Files of a real cluster, for `new`.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/arguments.h"

namespace cli {

// Does this --from name a file or a folder of files, and not a template or a scenario of the library? It ends in
// .properties, has a slash, or is there.
bool is_cluster_file(const std::string& name);

// What --story takes.
std::vector<std::string> story_names();

struct ClusterScenarios {
  std::string story;   // text of the scenario that was asked for; otherwise a leader dies and returns
  std::string attack;  // of the one that goes for acknowledged records; may be empty, and is if a story was asked for
};
// What is made of them; what there is to say about the files, on standard error. Empty: `exit` says why.
std::optional<ClusterScenarios> scenarios_of_files(const NewArguments& arguments, int& exit, bool with_attack = true);

}  // namespace cli
