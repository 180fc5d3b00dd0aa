// What the picture says about the members of consumer groups: their partitions, sessions and coordinators.
#pragma once

#include <vector>

#include "reports/scene/servers.h"

namespace reports::scene {

// `views` is by NodeId.
void add_members(const Sight& sight, const ServerPast& past, std::vector<ServerView>& views);

// Tells of the first group that waits for a silent member or rebalances. It is empty if there is no such group.
Statement group_statement(const Sight& sight, const std::vector<ServerView>& views);

}  // namespace reports::scene
