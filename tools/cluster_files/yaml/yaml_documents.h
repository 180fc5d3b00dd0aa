// Reads YAML with libyaml into the same tree as JSON, so that every value knows its place in the file.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "scenarios/json/json_value.h"
#include "scenarios/json/result.h"
#include "scenarios/json/source.h"

namespace scenarios {

// The most values that all aliases of a file may repeat together.
inline constexpr std::size_t kAliasValuesMax = 200'000;

// Returns the documents of a UTF-8 text, or the first error. The error has no source line, because a line may hold a
// secret.
//
// Every scalar is a string or null: YAML would read the version 3.10 as the number 3.1. Aliases and `<<` are expanded,
// and a repeated value keeps the place of its anchor. Tags are ignored. If a key appears twice, its last value is used.
// The limits kTextBytesMax, kDepthMax, kMembersMax and kValuesMax apply to the expanded tree, and they are checked
// before that tree is built.
Result<std::vector<Value>> read_yaml(const Source& source);

// Follows a path of keys that are separated by spaces, such as "spec kafka version". The result is null if a key is
// missing or its value is null.
const Value* value_at(const Value& root, std::string_view path);
// Returns the scalar at that path, or an empty text.
std::string_view text_at(const Value& root, std::string_view path);

}  // namespace scenarios
