// Reads the members of a lesson's objects. Each function reports a missing or mistyped value, and `what` names the
// object or the value in that message.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/json/json_value.h"

namespace scenarios {

const Value* find_needed(const Value& object, std::string_view key, std::string_view what, Problems& problems);
// These two return an empty text if the member is missing or wrong.
std::string read_needed_text(const Value& object, std::string_view key, std::string_view what, Problems& problems);
std::string read_optional_text(const Value& object, std::string_view key, Problems& problems);
// Reads a list of up to eight texts. The result is empty if the member is missing or wrong.
std::vector<Value> read_term_names(const Value& object, std::string_view key, Problems& problems);

bool is_object_or_error(const Value& value, std::string_view what, Problems& problems);
// Accepts a list of 1 to `most` entries.
bool is_list_or_error(const Value& value, std::string_view what, std::size_t most, Problems& problems);

}  // namespace scenarios
