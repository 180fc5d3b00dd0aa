// Shortens a long timeline for the terminal.
#pragma once

#include <vector>

#include "reports/story/narrate.h"

namespace reports {

// A line that keeps recurring between two faults is counted. If a kind of fault comes three times or more, as in a
// rolling restart, the routine lines that have followed it before are counted too. A short timeline stays as it is.
std::vector<Line> folded_timeline(std::vector<Line> lines);

}  // namespace reports
