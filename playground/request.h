// What the functions that answer requests have in common. engine.cpp has the table of these functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "playground/engine.h"
#include "reports/text/json_writer.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/result.h"

namespace playground {

using ProblemList = std::vector<scenarios::Problem>;

// Writes the members of the answer into the open object of `json`. If the function returns problems, the engine
// discards those members and answers with the problems.
using Answerer = ProblemList (*)(const scenarios::Value& request, Session& session, reports::JsonWriter& json);

// Returns a problem that has no place in a text.
scenarios::Problem problem_without_place(std::string_view code, std::string message, std::string hint = {});

// Returns the request's string of that name, or an empty string if the request has none.
std::string_view text_member(const scenarios::Value& request, std::string_view key);

// Writes a member with a list of problems, in the form of `Problem` in requests.ts.
void write_problems(reports::JsonWriter& json, std::string_view key, const ProblemList& problems);

}  // namespace playground
