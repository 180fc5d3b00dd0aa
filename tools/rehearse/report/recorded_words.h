// The sentences about what a recording of Kafka's code shows.
#pragma once

#include <string>
#include <vector>

#include "sim/replay/outcome.h"
#include "sim/run/impact/episode.h"

namespace reports {

// Returns what became of the producers' records, and what each consumer or group read.
std::vector<std::string> client_lines(const sim::ObservedOutcome& outcome, const model::ClusterConfig& config,
                                      bool is_verbose);

// The sentences about the harms. Reads that were skipped or repeated in unknown partitions are left to client_lines().
std::vector<std::string> recorded_harm_lines(const model::ClusterConfig& config, std::vector<sim::Episode> episodes);

}  // namespace reports
