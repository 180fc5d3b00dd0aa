// The latency of a consumer that reads from a follower (KIP-392). A follower serves only what it knows to be committed,
// and a new high watermark does not end the wait of the follower's fetch at the leader.
#pragma once

#include <optional>
#include <string>

#include "sim/run/run.h"

namespace remedies {

inline constexpr std::string_view kFollowerWaitKey = "replica.fetch.wait.max.ms";

// Returns a shorter replica.fetch.wait.max.ms that is worth trying against this value of a harm, which is an index into
// sim::kHarmMeasures. nullopt: the harm is no latency of reads, or no consumer can read from a follower.
std::optional<model::Duration> shorter_follower_wait(const sim::Plan& plan, const sim::Outcome& outcome,
                                                     std::size_t harm, sim::Measure latency);

// Explains the latency that the plan has without faults, if a shorter wait of the followers' fetches removes a quarter
// of it. Otherwise it returns "". The outcome has the facts of its story.
std::string follower_delay_sentences(const sim::Plan& plan, const sim::Outcome& outcome, std::size_t harm,
                                     sim::Measure latency);

}  // namespace remedies
