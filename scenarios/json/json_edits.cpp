#include "scenarios/json/json_edits.h"

#include "scenarios/json/value_tree.h"

namespace scenarios {
namespace {

std::vector<PathStep> path_below(std::vector<PathStep> path, PathStep step) {
  path.push_back(std::move(step));
  return path;
}

void add_differences(const Value& from, const Value& to, const std::vector<PathStep>& path,
                     std::vector<JsonEdit>& edits) {
  if (json_of(from) == json_of(to)) return;
  if (from.is_object() && to.is_object()) {
    for (const Member& member : to.members)
      add_differences(part_or_null(from, member.key), member.value, path_below(path, member.key), edits);
    for (const Member& member : from.members) {
      if (to.find(member.key) == nullptr) edits.push_back({path_below(path, member.key)});
    }
  } else if (from.is_array() && to.is_array() && from.items.size() == to.items.size()) {
    for (std::size_t i = 0; i < to.items.size(); ++i)
      add_differences(from.items[i], to.items[i], path_below(path, i), edits);
  } else {
    edits.push_back({path, json_of(to)});
  }
}

}  // namespace

void apply_json_edit(const JsonEdit& edit, Value& root) {
  Value* place = &root;
  for (const PathStep& step : edit.path) {
    if (const auto* index = std::get_if<std::size_t>(&step)) {
      place->kind = Value::Kind::array;
      if (edit.json.empty() && &step == &edit.path.back()) {
        if (*index < place->items.size())
          place->items.erase(place->items.begin() + static_cast<std::ptrdiff_t>(*index));
        return;
      }
      place = *index < place->items.size() ? &place->items[*index] : &place->items.emplace_back();
    } else if (edit.json.empty() && &step == &edit.path.back()) {
      return erase_member(*place, std::get<std::string>(step));
    } else {
      place = &member_in(*place, std::get<std::string>(step));
    }
  }
  *place = without_place(tree_of_json(edit.json));
}

std::vector<JsonEdit> edits_between(const Value& from, const Value& to) {
  std::vector<JsonEdit> edits;
  add_differences(from, to, {}, edits);
  return edits;
}

std::string json_of(const std::vector<JsonEdit>& edits) {
  std::string text = "[";
  for (const JsonEdit& edit : edits) {
    text += text.ends_with('[') ? R"({"path":[)" : R"(,{"path":[)";
    for (const PathStep& step : edit.path) {
      if (!text.ends_with('[')) text += ',';
      const auto* key = std::get_if<std::string>(&step);
      text += key != nullptr ? json_string(*key) : std::to_string(std::get<std::size_t>(step));
    }
    text += edit.json.empty() ? "]}" : R"(],"value":)" + edit.json + "}";
  }
  return text + "]";
}

const Value& part_or_null(const Value& object, std::string_view key) {
  static const Value kNull;
  return object.find(key) == nullptr ? kNull : *object.find(key);
}

Value without_place(Value tree) {
  Value nowhere;
  nowhere.at.line = nowhere.at.column = 0;
  move_to(tree, nowhere);
  return tree;
}

}  // namespace scenarios
