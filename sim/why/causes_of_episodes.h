// Proves the causes of a run's episodes, by running the plan again without some of its faults, or with shorter
// timeouts.
#pragma once

#include <span>
#include <string_view>

#include "sim/run/run.h"

namespace sim {

// The proven faults are sufficient: a run with only these faults has four fifths of the episode. If the candidates are
// not sufficient, all earlier faults become candidates. Then the candidates are removed one at a time, the latest
// first, and a fault stays removed if the rest is still sufficient. The worst episodes come first, and all episodes
// share the reruns. Beyond the budget (sim/run/budget.h), an episode keeps its candidates, Episode::is_proven stays
// false, and Outcome::has_skipped_proofs says so.
//
// The function includes test_waits(). `outcome` is that of `plan`, and has its episodes.
void prove_causes(const Plan& plan, Outcome& outcome);

// Applies "key=value" to a plan. Returns false if Kafka would refuse the setting.
using ApplySetting = bool (*)(Plan&, std::string_view);

// Sets Phase::is_decisive, by one rerun with half of each timeout. The longest waits come first, and a timeout beyond
// the budget stays unproven, as above.
void prove_timeouts(const Plan& plan, ApplySetting apply, std::span<Episode> episodes, Outcome& outcome);

}  // namespace sim
