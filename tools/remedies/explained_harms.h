// Which harms of a run `why` explains. The remedies are sought for the same harms.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "sim/run/run.h"

namespace remedies {

// Returns the upper limits and guards that the run has broken, one for each harm.
std::vector<const sim::Expectation*> broken_limits(const sim::Plan& plan, const sim::Outcome& outcome);

// No episode stands for a latency, so a run without faults must show whether the faults have broken such a limit.
// Returns the latency in that run, if it breaks the first broken limit too.
std::optional<sim::Measure> breach_without_faults(const sim::Plan& plan, const sim::Outcome& outcome);

// Returns the worst episode of the kind with that name. Without a name, the first broken limit chooses the episode, and
// may have none. Otherwise the worst episode is taken, but a stop of several seconds comes before records that were
// read again. If the episode has only failed or repeated records, the worst wait of a client follows it. Writes and
// reads may share an episode (reports/story/waits.h).
std::vector<sim::Episode> explained_episodes(const sim::Plan& plan, const sim::Outcome& outcome, std::string_view kind);

// Returns the harms of up to two broken limits, or else those of the explained episodes, as indexes into
// sim::kHarmMeasures. No setting mends a broken invariant, and a real application would have behaved differently after
// any change, so such a run has none. An upgrade can cure the known bug of an old release, and a design the loss of the
// controllers' disks.
std::vector<std::size_t> harms_to_cure(const sim::Plan& plan, const sim::Outcome& outcome, std::string_view kind);

// Returns the kind of episode that is nearest to a harm: writes_slow for the latency of writes.
sim::EpisodeKind kind_of_measure(std::size_t harm);

}  // namespace remedies
