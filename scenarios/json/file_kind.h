// Recognizes the kinds of JSON files of this project, for a user who gave one in the place of another.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "scenarios/json/json_value.h"

namespace scenarios {

// sheet: the answers of a lesson
enum class FileKind : std::uint8_t { other, scenario, recording, sheet };
FileKind kind_of(const Value& root);
std::string_view name_of(FileKind kind);  // "a scenario"

// Like parse_json(), for a file that a user has named. If none of its outermost keys resembles one of `own_keys`, the
// file is another program's, and its errors quote nothing. An own key that ends in { must have an object as its value.
std::optional<Value> parse_json_file(Problems& problems, std::initializer_list<std::string_view> own_keys);

// Says what `root` is and which command takes it, if it is a file of another kind. False: it is not.
bool refuse_other_kind(const Value& root, FileKind wanted, Problems& problems);

}  // namespace scenarios
