// The requests that run a scenario. Both keep the run in the session.
#pragma once

#include "playground/request.h"

namespace playground {

// Loads the scenario in that member of the request, and checks scenario_limits.h.
scenarios::Result<sim::Plan> load_within_limits(const scenarios::Value& request, std::string_view key = "text");

// Answers with the data that `report` embeds, and with what the page needs to edit the scenario's text. With
// "lanes": false, the data lacks what only the lanes show, and the answer comes sooner.
ProblemList answer_run(const scenarios::Value& request, Session& session, reports::JsonWriter& json);

// Answers with the steps that led to one row. The scenario runs again only if the session holds another one.
ProblemList answer_why(const scenarios::Value& request, Session& session, reports::JsonWriter& json);

// Runs "text" and "other", and describes them side by side.
ProblemList answer_compare(const scenarios::Value& request, Session& session, reports::JsonWriter& json);

}  // namespace playground
