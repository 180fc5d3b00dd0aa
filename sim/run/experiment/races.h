// Moments at which a fault meets a write in flight. Such a race lasts about a millisecond, so moments that are spread
// evenly over a window nearly always miss it.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "sim/run/run.h"

namespace sim {

enum class Race : std::uint8_t {
  none,
  uncopied,    // the leader has appended the write, and its successor has not copied it
  unanswered,  // the replicas that `acks` asks for have the write, and the producer has no answer
};
std::string_view name_of(Race race);

// Whether the producer's settings let a race lose, duplicate or reorder its records. False for any other harm.
bool is_exposed(const model::ProducerConfig& producer, EpisodeKind harm);

// What distinguishes one run of an experiment from the other runs of its variant.
struct Moment {
  std::uint64_t seed = 0;
  std::vector<Time> times{};  // in the order of windows_of()
  Race race = Race::none;     // the seed alone does not give the times of a race
  bool operator==(const Moment&) const = default;
};
Moment moment_of(const Plan& plan);
Plan plan_at(Plan plan, const Moment& moment);

struct AimedRace {
  Moment moment;
  // Rows of Plan::expectations that forbid any loss of a producer without acks=all, if no write was found that the
  // faults can keep from the successor.
  std::vector<std::size_t> unproven{};
};
// Returns both races for each window whose faults hit a producer or a replica while records are written, and a further
// race for each guard that chooses its records. The races use seeds from `seed` on. Trial runs without the window's
// faults find the writes, so each race is an ordinary run with exact times.
std::vector<AimedRace> races_of(const Plan& plan, std::uint64_t seed);

// Kafka can lose such a write in any failover. So if the race's run had a failover, its unproven limits are undecided.
void doubt_missed_race(const Plan& plan, const AimedRace& race, Outcome& outcome);

}  // namespace sim
