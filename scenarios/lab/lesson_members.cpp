#include "scenarios/lab/lesson_members.h"

#include "scenarios/json/decode.h"

namespace scenarios {

const Value* find_needed(const Value& object, std::string_view key, std::string_view what, Problems& problems) {
  const Value* value = object.find(key);
  if (value == nullptr) {
    problems.error("missing-key", object.at, object.at.offset + 1,
                   std::string(what) + " has no \"" + std::string(key) + "\"");
  }
  return value;
}

std::string read_needed_text(const Value& object, std::string_view key, std::string_view what, Problems& problems) {
  const Value* value = find_needed(object, key, what, problems);
  if (value == nullptr) return {};
  return read_text(*value, "\"" + std::string(key) + "\"", problems).value_or("");
}

std::string read_optional_text(const Value& object, std::string_view key, Problems& problems) {
  const Value* value = object.find(key);
  return value == nullptr ? "" : read_text(*value, "\"" + std::string(key) + "\"", problems).value_or("");
}

std::vector<Value> read_term_names(const Value& object, std::string_view key, Problems& problems) {
  constexpr std::size_t kTermsMax = 8;  // they fit on the screen of a phone
  const Value* list = object.find(key);
  if (list == nullptr || !is_list_or_error(*list, "\"" + std::string(key) + "\"", kTermsMax, problems)) return {};
  for (const Value& item : list->items) {
    if (!read_text(item, "a term", problems)) return {};
  }
  return list->items;
}

bool is_object_or_error(const Value& value, std::string_view what, Problems& problems) {
  if (value.is_object()) return true;
  problems.error("wrong-type", value, std::string(what) + " is an object, not " + describe(value));
  return false;
}

bool is_list_or_error(const Value& value, std::string_view what, std::size_t most, Problems& problems) {
  if (value.is_array() && value.items.size() > most) {
    problems.error("too-many", value.items[most],
                   std::string(what) + " has at most " + std::to_string(most) + " entries");
    return false;
  }
  if (value.is_array() && !value.items.empty()) return true;
  problems.error("wrong-type", value, std::string(what) + " is a list of one or more, not " + describe(value));
  return false;
}

}  // namespace scenarios
