// The known deviations of the model that can decide the result of a run.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "reports/text/json_writer.h"
#include "sim/run/run.h"

namespace reports {

struct ModelLimit {
  std::string_view name;  // of a row of `describe fidelity`
  std::string_view text;
};

// Returns the limits that the run touches. The outcome has its figures.
std::vector<ModelLimit> limits_of(const sim::Plan& plan, const sim::Outcome& outcome);
// Returns "" unless the budget has left a cause unproven.
std::string skipped_proofs_note(const sim::Outcome& outcome);
// Returns a line for each model limit and for each blind spot that no check names, that note, and a warning if the
// totals of the run do not add up.
std::vector<std::string> caveat_lines(const sim::Plan& plan, const sim::Outcome& outcome);
// Adds the number of the expectations that --mode has dropped to the last finding of a verdict's line. As a finding of
// its own, it might not fit into that line.
void count_dropped(const std::vector<std::string>& dropped, std::vector<std::string>& findings);
void write_limits(JsonWriter& json, const std::vector<ModelLimit>& limits);  // the member "limits"

}  // namespace reports
