// Measures how much a risk can lose, as a time of writes.
//
// The search fails a topic that is only some seconds old, so its count of lost records says little. These runs repeat
// its failures on an older topic, at several phases of the page cache, and with more time between two failures.
#pragma once

#include <cstdint>
#include <vector>

#include "tools/audit/search/worst.h"

namespace sim {

// The most destructive kind of failure in an attempt.
enum class Severity : std::uint8_t { crash, pause, cut, other, power_loss, lost_disk };

struct LossSize {
  enum class Extent : std::uint8_t { time, until_repair, since_first_failure, whole_log };
  Severity severity{};
  Extent extent{};
  model::Duration time;  // the longest time of writes that a run lost
};

struct LossWitness {
  const Plan* probe = nullptr;
  const Attempt* attempt = nullptr;
};

// Returns one size for each severity among the witnesses, which are ordered from the likeliest. `harm` is a loss. The
// producers of a probe write one record per second. Adds its runs to `runs`.
std::vector<LossSize> loss_sizes(const std::vector<LossWitness>& witnesses, Harm harm, const WorstOptions& options,
                                 std::size_t& runs);

}  // namespace sim
