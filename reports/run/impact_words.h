// The impact of a run in an operator's words: what users suffered, for how long and why.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/run/run.h"

namespace reports {

// "Writes stopped for 9.1 s from 10.0 s on, because of the crash of b1."
std::string episode_sentence(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode);
// Returns ", because of the crash of b1" for proven causes, ", during the crash of b1" for candidates, or "". Only the
// first `faults` faults of the run count.
std::string cause_clause(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode,
                         std::size_t faults = SIZE_MAX);

// Returns the worst of the joint episodes (reports/story/waits.h) that time measures.
std::optional<sim::Episode> worst_wait(const sim::Impact& impact);
// Returns the worst kind of harmed records with their total, and the worst wait. Either may be missing.
std::vector<sim::Episode> worst_harms(const sim::Impact& impact);
// "12 records duplicated", "writes stopped for 71.9 s", "writes were still stopped when the run ended at 60 s"
std::string harm_in_brief(const model::ClusterConfig& config, const sim::Episode& episode);
// "still stopped when the run ended at 60 s"
std::string still_stopped_text(sim::Time end);
// Names the dead clients and the producers that were down. Otherwise it says that no client was held up, if proven.
std::string clients_sentence(const sim::Plan& plan, const sim::Outcome& outcome);

// Returns the worst episodes, or all of them, the worst first. Repetitions of one harm share a sentence.
std::vector<std::string> impact_lines(const sim::Plan& plan, const sim::Outcome& outcome, bool lists_all);
// One sentence for the worst episodes of each kind, without causes, the times of harmed records, or a full stop.
std::vector<std::string> harm_lines(const model::ClusterConfig& config, const std::vector<sim::Episode>& episodes);
// Returns a time axis and a line of bars for each series that shows trouble, within `columns`. May be empty.
std::vector<std::string> chart_lines(const sim::Plan& plan, const sim::Impact& impact, std::size_t columns);
// "Redundancy: a replica was missing for 22.3 s. Recovery took 2.3 s after the last fault or repair." May be empty.
std::string redundancy_line(const sim::Impact& impact);
// "The cluster is healthy again at 43.3 s.", or what is still wrong at the end.
std::string recovery_line(const sim::Plan& plan, const sim::Outcome& outcome);

// "t-0 and t-1", "8 of the 80 partitions with traffic"
std::string harmed_partitions(const model::ClusterConfig& config, const sim::Episode& episode);
// "a leader was paused", for an episode of no_leader or no_controller.
std::string role_clause(const sim::Episode& episode);
// "p1", or "group billing" for a subscriber, because records are counted for its whole group.
std::string account_name(const model::ClusterConfig& config, model::NodeId client);

}  // namespace reports
