// Makes a failing play on Kafka's code smaller, for `find --on-kafka` and `shrink --on-kafka`.
#pragma once

#include <cstdint>
#include <functional>

#include "cli/kafka/play_orders.h"

namespace cli {

// Shrinking ends at either limit.
struct ShrinkingBudget {
  std::int64_t plays = 0, switches = 0;  // of threads
};

struct ShrinkingResult {
  int exit = 0;  // as of play_orders()
  std::int64_t plays = 0;
  bool is_cut_short = false;  // the budget has left a proposal untried
};

// Plays smaller versions of the order's scenario, and skips those that the player would refuse. `fails_alike` gets each
// play, and shrinking goes on from the first one that it accepts. The result does not depend on the number of jobs.
ShrinkingResult shrink_play(Player player, const RehearseArguments& arguments, scenarios::PlayOrder order,
                            ShrinkingBudget budget, const TakePlay& fails_alike);

}  // namespace cli
