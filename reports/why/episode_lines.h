// Selects the lines of a run's timeline that explain one episode.
#pragma once

#include <optional>
#include <vector>

#include "reports/story/narrate.h"

namespace reports {

// Returns the partition that a history should follow: one that lost its leader or whose leader was impaired, if the
// episode has such a partition. The episode has partitions.
model::PartitionId followed_partition(const sim::Outcome& outcome, const sim::Episode& episode);

// Returns the lines from the episode's first fault up to `until`: its faults and their repairs, ended sessions and
// fencing, the changes of the controller, those of the partition's leader and ISR, and the steps of its clients.
std::vector<Line> lines_of_episode(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode,
                                   std::optional<model::PartitionId> partition, sim::Time until);

}  // namespace reports
