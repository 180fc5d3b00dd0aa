// Tries remedies through the loader of the command line, so that their options give the same runs when a user types
// them.
#pragma once

#include "cli/load.h"
#include "tools/remedies/trials.h"

namespace cli {

// Returns the arguments with that change and without the expectations. It may respell the proposal's options. nullopt:
// the change does not apply.
std::optional<RunArguments> arguments_with_remedy(RunArguments run, const LoadedPlan& loaded,
                                                  remedies::Proposal& proposal);

// `loaded` has the plan that these arguments load, at any of its moments. `outcome` is its outcome, with the episodes.
remedies::Advice advice_for(const RunArguments& arguments, const LoadedPlan& loaded, const sim::Outcome& outcome,
                            remedies::AdviceRequest request);

}  // namespace cli
