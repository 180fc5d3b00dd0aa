// The harms of a play of Kafka's code, with the definitions of sim/run/impact/harms.h.
#pragma once

#include "kafka/verdict/kafka_findings.h"
#include "sim/replay/recording.h"

namespace scenarios {

// `harm` is an index into sim::kHarmMeasures. No recording shows a quantile, for example.
bool is_measured_by_play(const sim::Plan& plan, std::size_t harm);

// Returns the brokers that no cut of the play has separated from the program of --client. Without a program: none.
std::vector<model::NodeId> reached_by_application(const sim::Plan& plan, const KafkaFindings& findings);

// Any other measure has Doubt::no_figures. A recording has only the longest stop
// within a period of slow traffic; the time with stops then has Doubt::unseen_waits, and both bounds.
sim::Harms recorded_harms(const sim::Plan& plan, const sim::Recording& recording, const KafkaFindings& findings);

}  // namespace scenarios
