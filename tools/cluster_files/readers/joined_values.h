// A forgotten line break, dash or quote joins two settings. The second may be a password, which would then be printed
// and saved as a part of the first setting's value.
#pragma once

#include <string_view>

#include "tools/cluster_files/readers/cluster_input.h"

namespace scenarios {

bool holds_other_setting(std::string_view value);

// Checks every value that any reader has kept for use. A joined value is removed and becomes an error, and no message
// then quotes a line of its file.
void refuse_joined_values(ClusterInput& input);

}  // namespace scenarios
