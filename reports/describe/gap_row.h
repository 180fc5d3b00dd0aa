// A row of the table of gaps, as `describe fidelity` prints it.
#pragma once

#include "model/rules/gaps.h"
#include "reports/describe/tables.h"

namespace reports {

// The versions in the text are the minor releases whose rules have the gap.
TableRow gap_row(const model::Gap& gap);

}  // namespace reports
