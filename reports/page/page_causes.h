// What led to the steps that a page's story tells, back to the faults: what `why` says of them, shortened.
#pragma once

#include "reports/page/page_focus.h"
#include "reports/text/json_writer.h"
#include "sim/kernel/plan.h"
#include "sim/why/causes.h"

namespace reports {

// The member "causes": for each step that something led to {"row":…,"left":…,"steps":[{"row":…,"what":…,"why":…},…]},
// with rows of the timeline, oldest first, the step itself last; `left`: how many more are left out.
void write_causes(JsonWriter& json, const sim::Plan& plan, const sim::CausalRun& run, const PageFocus& focus);

}  // namespace reports
