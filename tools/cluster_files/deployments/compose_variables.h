// Compose's variables: the files that define them, and their use in a text. The environment of this program is never
// read, because an audit must not depend on the machine that runs it.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace scenarios {

struct ComposeText {
  std::string text;                    // a variable without a default stays in it as ${NAME}
  std::vector<std::string> unset;      // variables without a default
  std::vector<std::string> defaulted;  // variables whose default was used
};
using ComposeVariables = std::map<std::string, ComposeText>;

// A variable counts as unset if its value would make the text longer than 64 KiB.
ComposeText interpolate(std::string_view text, const ComposeVariables& variables = {});
// Reads `.env` or an env_file. A value may use `outer` and the earlier lines.
ComposeVariables read_variables(std::string_view text, const ComposeVariables& outer);

}  // namespace scenarios
