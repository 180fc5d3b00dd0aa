#include "scenarios/json/value_tree.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "model/base/ensure.h"

namespace scenarios {
namespace {

constexpr std::size_t kTreeColumns = 100;
constexpr std::size_t kTreeIndent = 2;

std::string scalar_text(const Value& value) {
  switch (value.kind) {
    case Value::Kind::null:
      return "null";
    case Value::Kind::boolean:
      return value.boolean ? "true" : "false";
    case Value::Kind::integer:
    case Value::Kind::number:
      return value.text.empty() ? std::to_string(value.integer) : value.text;
    case Value::Kind::string:
      return json_string(value.text);
    case Value::Kind::array:
    case Value::Kind::object:
      break;
  }
  return {};
}

bool is_number(const Value& value) { return value.is_integer() || value.is(Value::Kind::number); }

}  // namespace

void merge_patch(Value& target, const Value& patch) {
  if (!patch.is_object()) {
    target = patch;
    return;
  }
  if (!target.is_object()) {
    target.kind = Value::Kind::object;
    target.members.clear();
    target.at = patch.at;
    target.end = patch.end;
  }
  for (const Member& member : patch.members) {
    const auto at = std::find_if(target.members.begin(), target.members.end(),
                                 [&](const Member& known) { return known.key == member.key; });
    if (member.value.is(Value::Kind::null)) {
      if (at != target.members.end()) target.members.erase(at);
    } else if (at != target.members.end()) {
      merge_patch(at->value, member.value);
    } else {
      Member added = member;
      added.value = Value{};
      merge_patch(added.value, member.value);
      target.members.push_back(std::move(added));
    }
  }
}

Value tree_of_json(std::string_view json) {
  const Source source("", json);
  Problems problems(source);
  std::optional<Value> tree = parse_json(problems);
  ENSURE(tree.has_value());
  return std::move(*tree);
}

Value& member_in(Value& object, std::string_view key) {
  for (Member& member : object.members) {
    if (member.key == key) return member.value;
  }
  Member& added = object.members.emplace_back();
  added.key = key;
  added.value.kind = Value::Kind::object;
  return added.value;
}

void erase_member(Value& object, std::string_view key) {
  std::erase_if(object.members, [&](const Member& member) { return member.key == key; });
}

std::size_t count_holes(const Value& tree) {
  std::size_t holes = tree.is_string() && tree.text == kHole ? 1 : 0;
  for (const Value& item : tree.items) holes += count_holes(item);
  for (const Member& member : tree.members) holes += count_holes(member.value);
  return holes;
}

void fill_holes(Value& tree, const Value& filling) {
  if (tree.is_string() && tree.text == kHole) {
    tree = filling;
    return;
  }
  for (Value& item : tree.items) fill_holes(item, filling);
  for (Member& member : tree.members) fill_holes(member.value, filling);
}

void move_to(Value& tree, const Value& place) {
  tree.at = place.at;
  tree.end = place.end;
  for (Value& item : tree.items) move_to(item, place);
  for (Member& member : tree.members) {
    member.key_at = place.at;
    member.key_end = place.end;
    move_to(member.value, place);
  }
}

bool same_value(const Value& a, const Value& b) {
  if (is_number(a) && is_number(b)) {
    return a.is_integer() && b.is_integer() ? a.integer == b.integer : a.number == b.number;
  }
  if (a.kind != b.kind || a.items.size() != b.items.size() || a.members.size() != b.members.size()) return false;
  if (a.is_string()) return a.text == b.text;
  if (a.is(Value::Kind::boolean)) return a.boolean == b.boolean;
  const auto has_same = [&](const Member& member) {
    const Value* other = b.find(member.key);
    return other != nullptr && same_value(member.value, *other);
  };
  return std::is_permutation(a.items.begin(), a.items.end(), b.items.begin(), same_value) &&
         std::all_of(a.members.begin(), a.members.end(), has_same);
}

std::string json_string(std::string_view text) {
  return nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string json_of(const Value& value) {
  if (value.is_array()) {
    std::string text;
    for (const Value& item : value.items) text += (text.empty() ? "" : ", ") + json_of(item);
    return "[" + text + "]";
  }
  if (!value.is_object()) return scalar_text(value);
  std::string text;
  for (const Member& member : value.members) {
    text += (text.empty() ? "" : ", ") + json_string(member.key) + ": " + json_of(member.value);
  }
  return "{" + text + "}";
}

std::string json_text_of(const Value& value, std::size_t indent) {
  const std::string line = json_of(value);
  const bool is_container = value.is_array() || value.is_object();
  if (!is_container || indent + line.size() <= kTreeColumns) return line;
  const std::string margin(indent + kTreeIndent, ' ');
  std::string text;
  for (const Value& item : value.items) {
    // Short lists, such as the replicas of partitions, share their lines.
    if (item.is_array() && !text.empty() && text.size() - text.rfind('\n') + json_of(item).size() + 2 <= kTreeColumns) {
      text += ", " + json_of(item);
      continue;
    }
    text += (text.empty() ? "\n" : ",\n") + margin + json_text_of(item, indent + kTreeIndent);
  }
  for (const Member& member : value.members) {
    text += (text.empty() ? "\n" : ",\n") + margin + json_string(member.key) + ": " +
            json_text_of(member.value, indent + kTreeIndent);
  }
  text += "\n" + std::string(indent, ' ');
  return value.is_array() ? "[" + text + "]" : "{" + text + "}";
}

}  // namespace scenarios
