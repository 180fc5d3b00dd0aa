// Moments at which a write is in flight when its leader or its connection changes. Such a race lasts about a
// millisecond, so moments that are spread evenly over a window nearly always miss it.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/run/run.h"

namespace sim {

enum class Race : std::uint8_t {
  none,
  uncopied,     // the leader has appended the write, and its successor has not copied it
  unanswered,   // the replicas that `acks` asks for have the write, and the producer has no answer
  uncommitted,  // a consumer has read the write, and has not committed its offset
  // These two are about time instead of a write: the cluster notices the fault as late as it can.
  after_heartbeat,  // the broker has just renewed its session
  after_isr_check,  // a leader has just looked for lagging followers
};
std::string_view name_of(Race race);
constexpr bool is_about_write(Race race) { return Race::uncopied <= race && race <= Race::uncommitted; }
// `harm` counts records.
Race race_for(EpisodeKind harm);

// Whether the producer's settings let a race lose, fail, duplicate or reorder its records. False for any other harm.
bool is_exposed(const model::ProducerConfig& producer, EpisodeKind harm);

// What distinguishes one run of an experiment from the other runs of its variant.
struct Moment {
  std::uint64_t seed = 0;
  std::vector<Time> times{};  // in the order of windows_of(), but the time of Plan::schedule comes last
  Race race = Race::none;     // the seed alone does not give the times of a race
  model::Duration shift{};    // Plan::write_shift
  bool operator==(const Moment&) const = default;
};
Moment moment_of(const Plan& plan);
Plan plan_at(Plan plan, const Moment& moment);
// Returns the plan of a run at that moment, with the end that the run has had. A trial (trial_end.h) gets the end of
// its whole run.
Plan plan_of_run(const Plan& plan, const Moment& moment, const Outcome& outcome);

}  // namespace sim
