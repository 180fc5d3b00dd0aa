// Changes of single members and items of a JSON tree, by their paths.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "scenarios/json/json_value.h"

namespace scenarios {

using PathStep = std::variant<std::string, std::size_t>;  // a key, or an index

struct JsonEdit {
  std::vector<PathStep> path;
  std::string json{};  // the new value; empty: the member or item is removed
  bool operator==(const JsonEdit&) const = default;
};

// Creates missing objects on the way. An index past the end appends an item. The new value has no place in a file.
void apply_json_edit(const JsonEdit& edit, Value& root);
// Returns edits that turn `from` into `to`. A list whose length changes is replaced whole.
std::vector<JsonEdit> edits_between(const Value& from, const Value& to);
// [{"path": ["faults", 0, "stop"], "value": "b1"}, {"path": ["faults", 0, "crash"]}]
std::string json_of(const std::vector<JsonEdit>& edits);

// Returns the member, or a null value that has no members and no items.
const Value& part_or_null(const Value& object, std::string_view key);
// Problems in such a tree have line 0.
Value without_place(Value tree);

}  // namespace scenarios
