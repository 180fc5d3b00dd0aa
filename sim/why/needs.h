// Which faults an event needs. To find out, the plan runs again without them. A run depends on its plan alone: if the
// event is missing in the second run, it needs the fault.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/kernel/condition.h"
#include "sim/kernel/plan.h"
#include "sim/why/causes.h"

namespace sim {

// Returns the plan without these rows of Plan::faults.
Plan without_faults(Plan plan, const std::set<std::size_t>& rows);

// What a run showed, in a form that can be looked for in another run.
struct Finding {
  enum class Kind : std::uint8_t {
    none,    // a step without a fact: it cannot be looked for in another run
    fact,    // `pattern` was told `times` times or more
    breach,  // the invariant was broken
    state,   // `condition`'s word had the value `value` at that time
  };
  Kind kind{};
  FactPattern pattern;
  std::int32_t times = 1;
  bool comes_anyway =
      false;  // sooner or later, like the next record: it is then found only if it comes at the same time
  std::size_t invariant = 0;
  Condition condition;
  Time at;                                      // when it was so
  std::optional<model::PartitionId> partition;  // that it is about
  std::string value;
};

// Facts are the same if they are about the same: offsets, epochs and counts may differ.
Finding finding_of_fact(const Plan& plan, const CausalRun& run, std::size_t fact);
// Looks for the step's first fact that is not routine, else for its first fact.
Finding finding_of_step(const Plan& plan, const CausalRun& run, Cause step);

// What the run without the fault shows instead.
struct Instead {
  std::optional<Time> at;  // the fact came then
  std::string value;       // the state was that
};
struct Needs {
  bool is_known = false;        // false: no run was made, since there is no way to ask or since it would take too many
  bool has_met_budget = false;  // the latter (sim/run/budget.h)
  std::size_t tried = 0;        // faults that came before
  // Of Plan::faults, in their order. Operators' acts are among them, what belongs to the boot is not.
  std::vector<std::size_t> each;    // without any one of them it is not found...
  std::vector<Instead> instead;     // ...but this: by `each`
  std::vector<std::size_t> enough;  // `each`, and as many of the others as it takes: with these alone it is found
};
// Faults after `until` are left out: they came too late to matter.
Needs needs_of(const Plan& plan, const CausalRun& run, const Finding& finding, Time until);

}  // namespace sim
