// Draws schedules, and learns from their runs. A run with rare facts, or one that came near the goal, gets another
// fault at one of its moments. It keeps its seed, so it is the same run until that fault.
//
// Each Aim has a focus of its own: a part of the cluster, and some of the kinds of faults (Groce and others, "Swarm
// Testing", 2012). It knows no defect and no particular invariant.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/kernel/dice.h"
#include "sim/search/scout.h"
#include "sim/search/space.h"

namespace sim {

class Aim {
 public:
  // `space` outlives it. The same arguments and the same runs give the same schedules, of at most `failures` faults.
  Aim(const Space& space, std::uint64_t seed, std::int32_t failures);

  // Its last fault is the new one.
  Schedule next();
  // `near`: from 0 to 100.
  void learn(Schedule schedule, Scout scout, std::int64_t near);

 private:
  struct Known {
    Schedule schedule;
    std::vector<Opening> openings;
    std::int64_t near = 0;
  };
  struct Branch {
    Schedule before;
    Opening opening;
  };

  bool chance(std::uint64_t percent) { return dice_.below(100) < percent; }
  template <typename T>
  const T& one_of(const std::vector<T>& some) {
    return some[dice_.below(some.size())];
  }
  model::Duration length(model::Duration most);
  std::int64_t rarity(const Opening& opening) const { return 100 / runs_with_[opening.feature]; }
  const Known& parent();
  Branch new_branch();
  const Opening& opening_of(const Known& known);
  Fault any_fault(Time at);
  Fault listed_fault(Time at, model::NodeId node);
  Fault aimed_fault(const Opening& opening, const Schedule& before);
  std::optional<Fault> taken_back(const Fault& act) const;
  bool is_allowed(const Fault& fault) const;

  const Space& space_;
  Dice dice_;
  std::size_t failures_;
  std::uint64_t first_seed_ = 1;
  std::uint64_t kinds_ = ~std::uint64_t{0};     // bit i: FaultKind i is drawn
  std::vector<model::NodeId> focus_;            // empty: the whole cluster
  model::NodeId wiped_voter_ = model::kNoNode;  // in a search for broken invariants, the only one that may be wiped
  std::vector<Known> known_;
  std::optional<Branch> branch_;  // of the last schedule, if it was aimed
  std::vector<std::int32_t> runs_with_ = std::vector<std::int32_t>(kFeatures);
};

}  // namespace sim
