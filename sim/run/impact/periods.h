// Decides which of the clients' periods of harm belong to one episode.
#pragma once

#include <vector>

#include "sim/run/impact/evidence.h"

namespace sim {

// Each group has one kind and one client, covers a time without a break, and is ordered by beginnings. A long stop in
// the middle of a time with slightly late records is a group of its own, so that the stop has its own length.
std::vector<std::vector<Harmed>> grouped_periods(std::vector<Harmed> all);

}  // namespace sim
