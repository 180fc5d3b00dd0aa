// Another timing of a plan. The gaps between the moments of its faults change, and their order stays.
#pragma once

#include <cstddef>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/replay/scripted_faults.h"

namespace sim {

struct Timing {
  struct Moment {
    Time written, played;
  };
  // Ascending: 0, each start and end of a fault that has a time, and the end of the plan.
  std::vector<Moment> moments;

  // Returns the index of the last moment at or before a time of the plan as written.
  std::size_t moment_at(Time written) const;
  // A time between two moments keeps its distance from the earlier one. Times of the boot and open ends stay.
  Time played(Time written) const;
  // Makes the gap before a moment longer, by moving that moment and all later ones.
  void widen(std::size_t moment, model::Duration by);
};

// The timing that changes nothing.
Timing timing_of(const Plan& plan);

// Moves the faults, the starts of clients, the windows of expectations and the end. A producer that had enough records
// to send until the end still has. The texts of faults and expectations stay as written.
Plan retimed(const Plan& plan, const Timing& timing);

// A play with an open end lasts at most this long after its last fault, because it costs far more than a run.
inline constexpr model::Duration kLongestPlayedAftermath = model::seconds(360);

// No record becomes due after the end of the returned plan.
Plan with_last_writes(Plan plan);
// Nor does a timed fault end after it.
Plan stopped_at_end(Plan plan);

}  // namespace sim
