// The one limit on work that decides no verdict. It counts events (cost_of), because time would not give the same
// answer on every machine. It grows with the cost of the asked run, so a large cluster gets its reruns too.
//
// Whoever skips work for this limit must say so in the answer. Plan::Origins::has_no_budget lifts it.
#pragma once

#include <cstdint>

#include "sim/run/run.h"

namespace sim {

// The values are the shares of the budget.
enum class Work : std::uint8_t {
  proof = 1,      // the reruns that prove the causes of one run, or its timeouts
  moments = 3,    // the moments and races of one variant without expectations
  remedies = 12,  // all trials of remedies
  slices = 10,    // the events through which a page traces the causes of its steps
};

class Budget {
 public:
  // `run_cost` is that of the asked run of `plan`.
  Budget(Work work, const Plan& plan, std::uint64_t run_cost);

  std::uint64_t left() const { return left_; }
  bool allows(std::uint64_t cost) const { return cost <= left_; }
  void charge(std::uint64_t cost) { left_ -= cost < left_ ? cost : left_; }

 private:
  std::uint64_t left_;
};

// Estimates what the run would cost if it ended at `until`, which may be later than its end.
std::uint64_t cost_until(Time until, const Plan& plan, const Outcome& outcome);

}  // namespace sim
