// What `find` and `merge` print. `folder`: where the scenarios are, with its slash.
#pragma once

#include <functional>
#include <string>

#include "sim/search/goal.h"
#include "sim/search/record.h"

namespace reports {

// What a schedule does that reaches it: "breaks leader-complete".
std::string goal_words(const sim::Goal& goal);

// `call(command, file)`: a command line for that scenario.
std::string text_of_search(const sim::SearchRecord& record,
                           const std::function<std::string(const char*, const std::string&)>& call,
                           std::size_t columns);
std::string json_of_search(const sim::SearchRecord& record, const std::string& folder);

}  // namespace reports
