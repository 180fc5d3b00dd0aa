// Explains a broken invariant in at most 25 lines of plain sentences. why.h has the full chain of events.
#pragma once

#include <cstddef>
#include <string>

#include "sim/why/explain.h"
#include "sim/why/wrong_step.h"

namespace reports {

// The explanation is that of a breach. `wrong` may be null. The text begins with `opening`.
std::string text_of_violation(const sim::Plan& plan, const sim::CausalRun& run, const sim::Explanation& explanation,
                              const sim::WrongStep* wrong, std::size_t columns, const std::string& opening);

}  // namespace reports
