// What a play of Kafka's code did to its clients. The verdict, the answer and the timeline all read this one result.
//
// The ledger and sim/run/impact/harms.h count and measure the clients' harms, as they do for the model. The times
// without a leader, a controller or enough replicas come from the states that the timeline shows.
#pragma once

#include <cstddef>
#include <vector>

#include "kafka/history/history_file.h"
#include "kafka/recording/shown.h"
#include "kafka/verdict/kafka_findings.h"
#include "sim/replay/recording.h"

namespace scenarios {

struct PlayedImpact {
  // With the cluster and the end that the play has had. Its partitions may have other ids than those of the scenario.
  sim::Plan plan;
  sim::Outcome outcome;  // only the faults and the impact; the episodes have no causes
  std::vector<sim::HarmedRecords> records;
};
// `plan` has the times of the play's faults. A harm that the play does not measure has Doubt::no_figures.
PlayedImpact played_impact(const sim::Plan& plan, const PlayedHistory& history, const sim::Recording& recording,
                           const KafkaFindings& findings);

// `harm` is an index into sim::kHarmMeasures.
bool is_measured_by_play(const sim::Plan& plan, std::size_t harm);

}  // namespace scenarios
