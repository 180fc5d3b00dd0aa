// The last lines of a run, the same in every report: outages, the figures of the clients, and the state at the end.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/run/run.h"

namespace reports {

// The episodes, a chart if `chart_columns` has room for one, the state at the end, and a line for each client. The
// details add every episode, the redundancy, the outages of partitions and the silences of clients. Empty if the run
// kept no figures.
std::vector<std::string> closing_lines(const sim::Plan& plan, const sim::Outcome& outcome, bool with_details,
                                       std::size_t chart_columns = 0);

// The same without the episodes and the caveats, which an answer has.
std::vector<std::string> figure_lines(const sim::Plan& plan, const sim::Outcome& outcome, bool with_details,
                                      std::size_t chart_columns);

}  // namespace reports
