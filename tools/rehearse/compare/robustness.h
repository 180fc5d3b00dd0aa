// Does the outcome of a scenario depend on a timing that a real cluster cannot keep? If it does, a search looks for a
// timing with the same outcome that does not.
//
// Outcomes also vary by seed alone, for example in which broker wins an election. A run therefore keeps the outcome if
// it equals one of the usual outcomes. These are the outcomes of the first seeds that lose, duplicate and reorder
// records if and only if the scenario's own seed does. The sizes of losses are not compared. The outcome survives a
// change if the changed plan keeps it at least half as often as the plan as written.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "kafka/script/timing.h"
#include "sim/kernel/plan.h"

namespace sim {

inline constexpr model::Duration kNudge = model::seconds(1);
// A real server takes 2 to 4 s from its start to its registration. The model's takes about 1.5 s.
inline constexpr model::Duration kSlowRestart = model::seconds(4);
// A play goes on for this long after its last restart. A result of `find` ends as soon as the simulated server is back.
inline constexpr model::Duration kAfterRestart = model::seconds(10);

// One small change of one fault. Faults that wait for a trigger are not moved, but their restarts are slowed.
struct Nudge {
  enum class Kind : std::uint8_t {
    begin,         // its end stays, unless the fault lasts no longer than kNudge
    end,           // of a fault with "for"
    slow_restart,  // the servers that it starts take kSlowRestart
  };
  std::size_t row = 0;  // of Plan::faults
  Kind kind{};
  bool is_later = true;
};

struct TimingCheck {
  enum class Status : std::uint8_t {
    skipped,    // nobody asked for the check
    robust,     // the outcome survives every nudge
    retimed,    // it does so only with `timing`
    sensitive,  // it does not, and the search found no better timing
    chance,     // so few seeds have the outcome that the effect of a nudge cannot be told from chance
    too_large,  // the budget ended before every nudge had been tried
  };
  Status status = Status::skipped;
  Timing timing;                 // to be played; it moves faults only if it is shortened or `retimed`
  std::vector<Nudge> sensitive;  // the nudges that the outcome does not survive as written
  bool is_shortened = false;
};

// A long plan is shortened first (shortening.h).
// The work is bounded by a count of events, so the result is the same on every machine.
TimingCheck check_timing(const Plan& plan);

}  // namespace sim
