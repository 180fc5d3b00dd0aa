// Which harms of a run `why` explains. The remedies are sought for the same harms.
#pragma once

#include <string_view>
#include <vector>

#include "sim/run/run.h"

namespace remedies {

// Returns the worst episode of the kind with that name. Without a name, the first broken limit chooses the kind, or
// else the worst episode is taken. If that one has only failed or repeated records, the worst wait of a client follows
// it. Writes and reads may share an episode (reports/story/waits.h).
std::vector<sim::Episode> explained_episodes(const sim::Plan& plan, const sim::Outcome& outcome, std::string_view kind);

// Returns the kinds of those episodes. No setting mends a broken invariant, and a real application would have behaved
// differently after any change, so such a run has none. An upgrade can cure the known bug of an old release.
std::vector<sim::EpisodeKind> harms_to_cure(const sim::Plan& plan, const sim::Outcome& outcome, std::string_view kind);

}  // namespace remedies
