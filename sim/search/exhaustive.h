// The search of `find --exhaustive`. It adds every fault between every two steps of an election, then every pair of
// faults, and so on.
//
// Schedule 0 adds nothing. The children of a schedule add one more fault, at the same moment as its last fault or
// later. Their moments come from the run of that schedule, because a fault changes the steps that follow it. The window
// does not grow when an added fault prolongs the election, because the number of pairs would then be too large to try.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/search/election_window.h"
#include "sim/search/moments.h"
#include "sim/search/search.h"

namespace sim {

inline constexpr std::size_t kExhaustiveServersMax = 16;
// Counting runs every schedule that has children, so their number is limited.
inline constexpr std::uint64_t kExhaustiveParentsMax = 2'000'000;
// After such a crash the new process may still take part in the same election.
inline constexpr model::Duration kShortFault = model::milliseconds(10);

struct ExhaustiveSpace {
  Space space;
  std::optional<ElectionWindow> window;  // nullopt: the plan has no election, and schedule 0 is the only one
  std::vector<model::NodeId> servers;
  std::vector<Fault> faults;  // without a time
  model::Duration lasts;      // each of them, except the short and the permanent crashes
  Pruning pruning = Pruning::idle_targets;
  // children_until[k][i] is the number of children that the schedules 0 to i among those with k faults have together.
  std::vector<std::vector<std::uint64_t>> children_until;

  // Returns the number of schedules that add exactly this many faults.
  std::uint64_t count(std::size_t added) const { return added == 0 ? 1 : children_until[added - 1].back(); }
  std::uint64_t count() const;
};

// Counts the schedules with up to `options.failures` faults, on `options.jobs` threads. Returns nullopt if the plan
// exceeds one of the limits above.
std::optional<ExhaustiveSpace> exhaustive_space(const Plan& plan, const Goal& goal, const SearchOptions& options,
                                                Pruning pruning = Pruning::idle_targets);

// Looks up schedules by their numbers. It is fastest if the numbers ascend.
class ExhaustiveSchedules {
 public:
  explicit ExhaustiveSchedules(const ExhaustiveSpace& space) : space_(space) {}  // `space` outlives it

  Schedule at(std::uint64_t number);
  // Returns the last faults of the children of a schedule. `rank` counts among the schedules that add as many faults.
  const std::vector<Injection>& children_of(std::size_t added, std::uint64_t rank);

 private:
  struct Parent {
    std::optional<std::uint64_t> rank;
    std::vector<Injection> injections, children;
  };
  std::vector<Injection> injections_of(std::size_t added, std::uint64_t rank);

  const ExhaustiveSpace& space_;
  std::vector<Parent> parents_;  // the latest parent with 0, 1, ... faults
};

void search(const ExhaustiveSpace& all, const SearchOptions& options, const TakeBlock& take);

}  // namespace sim
