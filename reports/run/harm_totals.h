// What the episodes of a run do not show: the totals that limits test, and the clients that no longer work.
#pragma once

#include <string>
#include <vector>

#include "sim/run/impact/impact.h"

namespace reports {

// Returns "In total, writes stopped for 23.5 s.", with each total that exceeds its longest episode. May be empty.
std::string totals_sentence(const sim::Impact& impact);
// Returns " (23.5 s in total)" if the total of the episode's kind exceeds the episode, " (reads for 7.9 s)", or "".
std::string total_beside(const sim::Impact& impact, const sim::Episode& episode);

// Returns clauses like "app1 and app2 ended with a fatal error".
std::vector<std::string> dead_client_clauses(const model::ClusterConfig& config, const sim::Ending& ending);

}  // namespace reports
