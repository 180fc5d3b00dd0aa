#include "sim/run/budget.h"

#include <algorithm>

namespace sim {
namespace {

// One share takes about a second, or else two runs.
constexpr std::uint64_t kEventsOfShare = 2'000'000, kRunsOfShare = 2;
// A sum of a few such budgets still fits into 63 bits.
constexpr std::uint64_t kEndless = UINT64_MAX / 16;

}  // namespace

Budget::Budget(Work work, const Plan& plan, std::uint64_t run_cost)
    : left_(plan.origins.has_no_budget
                ? kEndless
                : static_cast<std::uint64_t>(work) * std::max(kEventsOfShare, kRunsOfShare * run_cost)) {}

std::uint64_t cost_until(Time until, const Plan& plan, const Outcome& outcome) {
  const auto seconds = [](Time end) {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(end.us, 0) / model::seconds(1).us) + 1;
  };
  return cost_of(plan, outcome) * seconds(until) / seconds(outcome.until);
}

}  // namespace sim
