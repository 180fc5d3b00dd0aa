// The races of a range on Kafka's code. Each ordinary play serves as the trial run for one attempt.
#pragma once

#include <vector>

#include "kafka/verdict/kafka_checks.h"
#include "sim/run/experiment/write_watch.h"

namespace scenarios {

// A play of a range, and the writes and changes that it has shown.
struct WatchedPlay {
  sim::Moment moment;
  sim::WatchedRun run;
};
// `plan` has the moment's times. A play that ended early shows nothing.
WatchedPlay watch_play(const sim::Plan& plan, const PlayEvidence& evidence);

// Returns the races that a limit still needs after the summary's plays, and that a change of these plays can cause.
std::vector<sim::WantedRace> unmet_races(const sim::Plan& plan, const sim::Summary& summary,
                                         const std::vector<WatchedPlay>& plays);
// Returns at most one attempt for each of the first three plays, because a play costs seconds.
std::vector<sim::Moment> attempts_on_kafka(const sim::Plan& plan, const std::vector<sim::WantedRace>& races,
                                           const std::vector<WatchedPlay>& plays);

}  // namespace scenarios
