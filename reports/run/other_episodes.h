// `why` explains one episode, whereas limits and remedies measure the total of all episodes of its kind.
#pragma once

#include <string>

#include "sim/run/run.h"

namespace reports {

// Whether the run's total is noticeably larger than its largest episode. `harm` is an index into sim::kHarmMeasures.
bool exceeds_each_episode(const sim::Impact& impact, std::size_t harm);

// "In total, writes stopped for 23.2 s. That includes 2 more episodes, because of the shutdown of b1." Returns "" if
// the total is not noticeably larger than this episode.
std::string total_with_other_episodes(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode);

}  // namespace reports
