// `shrink --on-kafka`: goes on where the shrinking of `find --on-kafka` has run out of budget.
#pragma once

#include "cli/kafka/rehearsed_file.h"

namespace cli {

// Plays the scenario as a search does, so the play ends at its first breach or documented bug. Returns the exit code.
int shrink_on_kafka(const SearchArguments& search, const RehearseArguments& kafka);

}  // namespace cli
