// The faults, modes, versions and settings that the page offers in its menus.
#pragma once

#include "playground/request.h"
#include "reports/lesson/glossary.h"

namespace playground {

void write_term(reports::JsonWriter& json, const reports::Term& term);

// Writes the members of `Catalogue` in requests.ts.
void write_catalogue(reports::JsonWriter& json);

ProblemList answer_catalogue(const scenarios::Value& request, Session& session, reports::JsonWriter& json);

}  // namespace playground
