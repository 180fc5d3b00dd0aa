// The schedules that a search may try on a plan: which failures, when, for how long, and when their runs end.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/search/failures.h"
#include "sim/search/goal.h"

namespace sim {

struct Space {
  Plan plan;  // without expectations, unless the goal is about them
  Goal goal;
  Pace pace;
  std::vector<Failure> failures;
  Time first, busy_until, last;  // faults begin from `first` to `last`; clients have work until `busy_until`
  model::Duration longest;       // that a fault lasts
  Time earliest_end;             // of a run
  Time own_faults_end;           // the time to recover counts from here, unless an added fault ends later
  model::Duration settles;       // after the last fault, until the goal's liveness invariants can be judged...
  model::Duration recovers;      // ...and those of them that are not periodic
};
Space space_of(const Plan& plan, const Goal& goal, StruckPartitions struck = StruckPartitions::used);

// The plan as it is, then each failure with three lengths at two moments.
std::uint64_t count_enumerated(const Space& space);
Schedule enumerated(const Space& space, std::uint64_t number);

// The run ends once the cluster had time to recover, and the goal can be judged. A search for any invariant waits for
// the periodic ones only if `is_patient`.
Plan plan_in(const Space& space, const Schedule& schedule, bool is_patient);
// From when on a run of that plan may end, if the cluster has recovered. nullopt: the goal needs the whole run.
std::optional<Time> early_end(const Space& space, const Schedule& schedule, bool is_patient);

}  // namespace sim
