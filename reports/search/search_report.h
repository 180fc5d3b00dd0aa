// What `find` and `merge` print. `folder`: where the scenarios are, with its slash.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/search/exhaustive.h"
#include "sim/search/goal.h"
#include "sim/search/record.h"

namespace reports {

// What a schedule does that reaches it: "breaks leader-complete".
std::string goal_words(const sim::Goal& goal);

// Describes a random cluster: "Kafka 4.1 in KRaft mode with 3 brokers and 1 controller".
std::string cluster_words(const sim::Plan& plan);

// Returns the line that an exhaustive search prints before it starts.
std::string text_of_schedule_count(const sim::ExhaustiveSpace& all);
// Returns sentences that say what an exhaustive search covers. The space must have a window.
std::vector<std::string> bounds_of(const sim::ExhaustiveSpace& all);

// `call(command, file)`: a command line for that scenario.
std::string text_of_search(const sim::SearchRecord& record,
                           const std::function<std::string(const char*, const std::string&)>& call,
                           std::size_t columns);
std::string json_of_search(const sim::SearchRecord& record, const std::string& folder);

}  // namespace reports
