// The clients of a scenario that stand for a real client's properties file.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/json_value.h"

namespace scenarios {

// The member of a client that names its file. Several clients have the same file if they use several topics.
inline constexpr std::string_view kClientFile = "file";

// Whether the client has one of these files. An empty list stands for all clients.
bool is_of_files(const Value& client, const std::vector<std::string>& files);

// Returns notes that say which client has which file, and which settings of the files the model ignores. The scenario
// has no errors.
std::vector<std::string> notes_on_client_files(const Value& root, bool is_for_kafka);

}  // namespace scenarios
