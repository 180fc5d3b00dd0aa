// What led to the steps that a page's story tells, back to the faults: what `why` says of them, shortened.
#pragma once

#include <cstdint>

#include "reports/page/page_focus.h"
#include "reports/text/json_writer.h"
#include "sim/kernel/plan.h"
#include "sim/why/causes.h"

namespace reports {

// The member "causes": for each step that something led to {"row":…,"left":…,"steps":[{"row":…,"what":…,"why":…},…]},
// with rows of the timeline, oldest first, the step itself last; `left`: how many more are left out.
void write_causes(JsonWriter& json, const sim::Plan& plan, const sim::CausalRun& run, const PageFocus& focus);

// Writes the members "left" and "steps" for any one row. Returns false and writes nothing if the run has no such row.
bool write_causes_of_row(JsonWriter& json, const sim::Plan& plan, const sim::CausalRun& run, const PageFocus& focus,
                         std::int64_t row);

}  // namespace reports
