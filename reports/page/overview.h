// A whole run as the page's charts and its impact panel show it. reports/page/src/charts/overview.ts has the types.
#pragma once

#include <string_view>

#include "reports/text/json_writer.h"
#include "sim/run/run.h"

namespace reports {

// Writes one object. The outcome must have its episodes and series.
void write_overview(JsonWriter& json, const sim::Plan& plan, const sim::Outcome& outcome);

}  // namespace reports
