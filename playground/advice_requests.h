// The answers of `fencepost run` and `fencepost why` for the page. Each takes dozens of runs.
#pragma once

#include "playground/request.h"

namespace playground {

// The harms over the moments of the windows. Faults with exact times move together, as in the table of `why`.
ProblemList answer_range(const scenarios::Value& request, Session& session, reports::JsonWriter& json);
// The recommended remedies, each with the edits that apply it to the text.
ProblemList answer_advice(const scenarios::Value& request, Session& session, reports::JsonWriter& json);

}  // namespace playground
