// Tries remedies through the loader of the command line, so that their options give the same runs when a user types
// them.
#pragma once

#include "cli/load.h"
#include "tools/remedies/trials.h"

namespace cli {

// `outcome` is that of the loaded plan, and has its episodes.
remedies::Advice advice_for(const RunArguments& arguments, const LoadedPlan& loaded, const sim::Outcome& outcome,
                            sim::EpisodeKind harm);

}  // namespace cli
