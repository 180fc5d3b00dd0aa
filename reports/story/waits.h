// The waits of clients as people read them. The timeline, the result and the page all take them from here, so that one
// outage has one length.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/story/narrate.h"

namespace reports {

// A wait of consumers joins a wait of producers that has the same partitions and faults, and nearly the same beginning
// and end. The joint episode has the kind, the times and the phases of the writes, and the clients of both.
std::vector<sim::Episode> joint_episodes(std::vector<sim::Episode> episodes);
// Returns when the reads of a joint episode ended, if that was noticeably later than its writes.
std::optional<sim::Time> later_end_of_reads(const sim::Impact& impact, const sim::Episode& joint);

// Returns "writes", "reads" or "writes and reads" for a wait of clients.
std::string traffic_of(const model::ClusterConfig& config, const sim::Episode& episode);
std::string capitalized(std::string text);

// Whether the wait ended with a success. It may also end because its records are given up or its client dies.
bool has_resumed(const sim::Outcome& outcome, const sim::Episode& wait);

// Returns a line for the end of each wait that has resumed.
std::vector<Line> lines_of_waits(const model::ClusterConfig& config, const sim::Outcome& outcome);

}  // namespace reports
