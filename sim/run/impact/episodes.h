// Joins the periods of harm that a run has recorded into episodes.
#pragma once

#include "sim/run/impact/evidence.h"
#include "sim/run/run.h"

namespace sim {

// The partitions that the last controller does not know, and their committed records.
struct Forgotten {
  std::vector<model::PartitionId> partitions;
  std::int64_t records = 0;
};

// Clients or partitions that suffer the same harm for the same reason at about the same time share an episode.
std::vector<Episode> joined_episodes(std::vector<Episode> episodes, const std::vector<RecordedFault>& faults);

// Adds the episodes, the time of recovery and the faults behind outages and silences. The outcome must have its
// faults, impairments, totals and series.
void add_episodes(const Plan& plan, const Evidence& evidence, const Forgotten& forgotten, Outcome& outcome);
// Returns the clients' episodes without causes or phases, for evidence that has nothing but the ledger's periods. A new
// client's wait counts only if it lasts until `first_fault`.
std::vector<Episode> unexplained_episodes(const model::ClusterConfig& config, const Evidence& evidence,
                                          const Impact& impact, Time first_fault);
// Takes the faults behind outages and silences from the episodes again.
void name_triggers(const Plan& plan, Outcome& outcome);

// Returns every period without a leader, below the minimum ISR or without a controller, however short.
std::vector<Harmed> cluster_harms(const model::ClusterConfig& config, const Evidence& evidence, Time end);

// False for a fault that is too weak to be proposed as a cause: a clock that is off by less than a fifth, a lossy link
// that has lost nothing, or delays of less than 10 ms each that add up to less than half of the fault's time.
bool is_measurable(const Plan& plan, const RecordedFault& recorded);

// Whether the partition is one of __consumer_offsets that none of the scenario's groups needs. It has no episodes.
bool is_unused(const model::ClusterConfig& config, model::PartitionId partition);

}  // namespace sim
