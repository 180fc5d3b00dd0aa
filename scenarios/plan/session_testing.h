// The members of a saved session that say how the application was tested, and what only the live session could count.
#pragma once

#include <span>

#include "scenarios/json/decode.h"
#include "scenarios/json/value_tree.h"
#include "sim/kernel/session.h"

namespace scenarios {

// A missing member has its default.
struct SessionMembers {
  const Value& object;
  Problems& problems;

  std::optional<std::int64_t> integer(const std::string& key, std::int64_t least, std::int64_t most) const {
    const Value* value = object.find(key);
    return value == nullptr ? std::nullopt : read_integer(*value, json_string(key), least, most, problems);
  }
  std::string text(const std::string& key) const {
    const Value* value = object.find(key);
    return value == nullptr ? "" : read_text(*value, json_string(key), problems).value_or("");
  }
  bool flag(const std::string& key) const {
    const Value* value = object.find(key);
    return value != nullptr && read_boolean(*value, json_string(key), problems).value_or(false);
  }
  std::span<const Value> list(const std::string& key, std::size_t most) const;
  std::vector<std::string> texts(const std::string& key, std::size_t most) const {
    std::vector<std::string> all;
    for (const Value& item : list(key, most)) all.push_back(read_text(item, "an entry", problems).value_or(""));
    return all;
  }
};

// The plan must have the session's writers.
void read_testing(const SessionMembers& members, sim::Plan& plan);
void write_testing(const sim::Plan& plan, Value& value);

}  // namespace scenarios
