// Gives the patch of an audit its paths, and the command that applies it.
#pragma once

#include <string>

#include "tools/audit/findings/audit.h"
#include "tools/cluster_files/from_cluster.h"

namespace cli {

// The files that `patch` can change: regular files with a plain name, and not in UTF-16.
scenarios::FileTexts editable_files(const scenarios::ClusterFiles& files);

struct AuditPatch {
  std::string text, command;
};
// `path` is where the text will be saved. Both members are empty if there are no hunks.
AuditPatch patch_of(const scenarios::FileTexts& hunks, const std::string& path);

}  // namespace cli
