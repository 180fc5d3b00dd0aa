// Makes a plan small enough for one machine and a few minutes, without changing what it shows.
#pragma once

#include <compare>
#include <cstdint>
#include <set>
#include <tuple>
#include <vector>

#include "kafka/script/timing.h"
#include "sim/run/run.h"

namespace sim {

// With the boot and the settling, a play of this length takes about three minutes.
inline constexpr model::Duration kShortPlay = model::seconds(150);

// What the first seeds of a plan show, without any size or length.
class Gist {
 public:
  enum class Waits : std::uint8_t { compared, ignored };
  Gist(const Plan& plan, Waits waits);

  // Whether the same producers lose records with the plan's own seed, at least half as many seeds lose records, and at
  // least half of the seeds show what some seed of the original shows.
  bool is_kept_by(const Plan& smaller) const;
  // The time of the last fault that waits for a trigger, or 0.
  Time last_triggered() const { return last_triggered_; }

 private:
  struct OfRun {
    std::set<model::NodeId> losers;
    // Each other harm, with the moments of the timing after which a wait begins and ends. If acks=all records are lost,
    // the run is about that loss, and this is empty.
    std::set<std::tuple<EpisodeKind, std::size_t, std::size_t>> harms;
    std::vector<bool> expectations_met;
    std::size_t faults = 0;
    bool ends_healthy = false;
    bool operator==(const OfRun&) const = default;
  };
  OfRun gist_of(const Plan& plan, const Outcome& outcome) const;

  Waits waits_;
  bool is_finding_;
  std::vector<OfRun> runs_;
  Time last_triggered_;
};

// Narrows the long gaps between the faults of a plan that is longer than kShortPlay, as far as the gist allows.
Timing shortened_timing(const Plan& plan);

}  // namespace sim
