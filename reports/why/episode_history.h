// Explains one episode in plain sentences: for harmed records the history of one record, and for a wait what was
// waited for.
#pragma once

#include <string>

#include "sim/run/run.h"

namespace reports {

// The text begins with `head`, and has at most 25 lines at 80 columns or more. For harmed records the outcome must have
// all facts, including those of each record.
std::string text_of_episode(const sim::Plan& plan, const sim::Outcome& outcome, const sim::Episode& episode,
                            std::size_t columns, std::string head);

}  // namespace reports
