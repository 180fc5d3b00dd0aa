// The verdict of `test --on-kafka`. It comes only from what the play has shown, and never from a run of the model.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "kafka/verdict/kafka_findings.h"
#include "kafka/verdict/played_impact.h"
#include "sim/replay/recording.h"
#include "sim/run/experiment/summary.h"

namespace scenarios {

// A play that ended early has no recording, but can have findings.
struct PlayEvidence {
  std::optional<sim::Recording> recording;
  std::optional<KafkaFindings> findings;
  std::optional<PlayedImpact> impact;  // needs both
  std::string failure;                 // why one of the three is missing
};

struct Unobservable {
  std::string reason;
  std::string_view cure;
};
// Says why no play of the plan can decide the expectation, whatever Kafka does. Each play leaves it undecided.
std::optional<Unobservable> why_unobservable(const sim::Plan& plan, const sim::Expectation& row);

// `drawn` has the times of the play's faults, and an open end is still the earliest one. Plan::origins lists only the
// ignored settings that Kafka has not got either.
sim::Outcome outcome_of_play(const sim::Plan& drawn, const PlayEvidence& evidence);
// Adds the play as one run.
void add_play(sim::Summary& summary, const sim::Moment& moment, sim::Outcome outcome, const PlayEvidence& evidence);

// Returns a sentence for each harm that the producers' settings permit in a short race, and that no play has shown.
std::vector<std::string> unseen_races(const sim::Plan& plan, const sim::Summary& summary);

}  // namespace scenarios
