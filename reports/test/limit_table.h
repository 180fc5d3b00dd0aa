// The table of a test's result: a row for each limit, and for each harm that occurred.
#pragma once

#include <string>
#include <vector>

#include "reports/text/wrap.h"
#include "sim/run/experiment/summary.h"

namespace reports {

// A row has the mark, the harm, its median, its worst value and its limit. The rows that prevent a pass come first,
// then the other limits, and then the harms without a limit. `path` names the scenario's file.
std::vector<TextRow> limit_rows(const sim::Plan& plan, const sim::Summary& summary, const std::string& path);
// Whether limit_rows() gives this check a row.
bool has_limit_row(const sim::Plan& plan, const sim::Check& check);
// Returns whole lines, or nothing for no rows. One run has no median.
std::string text_of_limit_rows(std::vector<TextRow> rows, bool has_one_run);

// Says what has caused the harm of the worst run's worst row. Empty if no row prevents that run from passing.
std::vector<std::string> cause_of_worst_row(const sim::Plan& plan, const sim::Outcome& worst);
// Names a stop that has failed nothing only because the run had a chosen end. Empty if there is none.
std::vector<std::string> open_stop_lines(const sim::Plan& plan, const sim::Outcome& worst);

}  // namespace reports
