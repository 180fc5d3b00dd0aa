// What led to the steps that a page's story tells, back to the faults: what `why` says of them, shortened.
#pragma once

#include <cstdint>
#include <string>

#include "reports/page/page_focus.h"
#include "reports/text/json_writer.h"
#include "sim/kernel/plan.h"
#include "sim/why/causes.h"

namespace reports {

// Returns a JSON array. For each step that something led to, the array has
// {"row":…,"left":…,"steps":[{"row":…,"what":…,"why":…},…]}. The steps are rows of the timeline, oldest first, and the
// step itself is last. `left` counts the steps that are left out. "lines" lists the story lines that tell the causes,
// the most important first.
std::string causes_json(const sim::Plan& plan, const sim::CausalRun& run, const PageFocus& focus);

// Writes the members "left", "steps" and "lines" for any one row. Returns false and writes nothing if the run has no
// such row.
bool write_causes_of_row(JsonWriter& json, const sim::Plan& plan, const sim::CausalRun& run, const PageFocus& focus,
                         std::int64_t row);

}  // namespace reports
