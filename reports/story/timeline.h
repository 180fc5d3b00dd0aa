// The timeline of `run`, of which the histories of `why` are selections.
#pragma once

#include <string>
#include <vector>

#include "reports/story/narrate.h"

namespace reports {

// Returns the story's lines, and the timeouts and refreshes of metadata with which clients ended a wait. Needs
// Outcome::facts. `lists_all` adds the partitions of __consumer_offsets that no group uses.
std::vector<Line> timeline_of(const sim::Plan& plan, const sim::Outcome& outcome, bool lists_all);

// Whether the line is the one about this fault or repair.
bool is_line_of(const Line& line, const sim::Plan& plan, const sim::AppliedFault& applied);

// Returns the text of each line, in aligned columns and with its line breaks.
std::vector<std::string> rows_of(const std::vector<Line>& lines, bool colour, std::size_t columns);

}  // namespace reports
