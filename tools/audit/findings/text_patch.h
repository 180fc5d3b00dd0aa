// Applies edits to a text, and writes them as a unified diff without lines of context, which could hold secrets.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "tools/audit/cluster_knowledge.h"

namespace scenarios {

using NewValues = std::map<ValueEdit, std::string>;

struct PatchedText {
  std::string text, hunks;
};
PatchedText patch_text(std::string_view text, const NewValues& values);

}  // namespace scenarios
