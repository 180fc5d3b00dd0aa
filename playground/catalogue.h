// The faults, modes, versions and settings that the page offers in its menus.
#pragma once

#include "playground/request.h"

namespace playground {

// Writes the members of `Catalogue` in requests.ts.
void write_catalogue(reports::JsonWriter& json);

ProblemList answer_catalogue(const scenarios::Value& request, Session& session, reports::JsonWriter& json);

}  // namespace playground
