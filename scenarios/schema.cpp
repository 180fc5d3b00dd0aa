#include "scenarios/schema.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "model/base/ensure.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/source.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"

namespace scenarios {
namespace {

constexpr std::string_view kKey = "$schema";

std::optional<Value> tree_of(std::string_view text) {
  const Source source("", text);
  Problems problems(source);
  return parse_json(problems);
}

std::string text_of_member(const Value& object, std::string_view key) {
  const Value* value = object.find(key);
  return value != nullptr && value->is_string() ? value->text : "";
}

// "Fencepost 0.1.0" as numbers, which compare as releases do; empty: it names none.
std::vector<int> release_of(const Value& schema) {
  const std::string comment = text_of_member(schema, "$comment");
  std::vector<int> numbers;
  for (std::size_t begin = comment.rfind(' ') + 1; begin < comment.size();) {
    const std::size_t end = std::min(comment.find('.', begin), comment.size());
    numbers.push_back(whole_number<int>(std::string_view(comment).substr(begin, end - begin)).value_or(0));
    begin = end + 1;
  }
  return numbers;
}

}  // namespace

std::string schema_of(std::string_view scenario) {
  const std::optional<Value> root = tree_of(scenario);
  return root ? text_of_member(*root, kKey) : "";
}

std::string with_schema(std::string_view scenario, std::string_view schema) {
  const std::optional<Value> root = tree_of(scenario);
  std::string text(scenario);
  if (!root || root->members.empty()) return text;
  if (const Value* old = root->find(kKey)) {
    return text.replace(old->at.offset, old->end - old->at.offset, json_string(schema));
  }
  // Each member may have a line of its own, which then ends and begins like this one.
  const std::size_t first = root->members.front().key_at.offset;
  const std::size_t gap = scenario.find_last_not_of(" \t\r\n", first - 1) + 1;
  const std::string_view blanks = scenario.substr(gap, first - gap);
  const std::string between(blanks.find('\n') == std::string_view::npos ? " " : blanks);
  return text.insert(first, json_string(kKey) + ": " + json_string(schema) + "," + between);
}

SchemaAge age_of_schema(std::string_view text) {
  if (text == schema_text()) return SchemaAge::same;
  const std::optional<Value> theirs = tree_of(text), ours = tree_of(schema_text());
  ENSURE(ours);
  if (!theirs || text_of_member(*theirs, "$id") != kSchemaFile) return SchemaAge::foreign;
  // Editors and formatters lay it out anew, and Git changes its line ends.
  if (json_of(*theirs) == json_of(*ours)) return SchemaAge::same;
  return release_of(*ours) < release_of(*theirs) ? SchemaAge::newer : SchemaAge::older;
}

}  // namespace scenarios
