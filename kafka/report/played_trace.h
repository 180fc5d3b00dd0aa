// The answer of `why --on-kafka` about a broken invariant.
#pragma once

#include <string>

#include "kafka/report/played_run.h"
#include "kafka/verdict/breach_trace.h"

namespace reports {

// `breach` is a check of `run`. Of the options, the colour, the columns, -q and -v count.
std::string text_of_trace(const PlayedRun& run, const sim::Check& breach, const scenarios::BreachTrace& trace,
                          const TextOptions& options);

}  // namespace reports
