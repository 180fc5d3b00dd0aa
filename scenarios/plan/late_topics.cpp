#include "scenarios/plan/late_topics.h"

#include <algorithm>
#include <map>

#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/topics.h"

namespace scenarios {
namespace {

using NamedTopics = std::map<std::string, std::int32_t>;  // with the number of partitions that each needs

void note_named_partition(std::string_view text, NamedTopics& named) {
  constexpr std::int32_t kNumberMax = 9'999;
  const std::size_t dash = text.rfind('-');
  if (dash == std::string_view::npos) return;
  const std::optional<std::int32_t> number = whole_number<std::int32_t>(text.substr(dash + 1));
  if (!number || *number > kNumberMax) return;
  std::int32_t& needed = named[std::string(text.substr(0, dash))];
  needed = std::max(needed, *number + 1);
}

void note_named_topics(std::string_view key, const Value& value, NamedTopics& named) {
  for (const Value& item : value.items) note_named_topics(key, item, named);
  for (const Member& member : value.members) note_named_topics(member.key, member.value, named);
  if (!value.is_string() || key == "note" || key == "name") return;
  if (key == "topic" || key == "alter_config") named.try_emplace(value.text, 1);
  if (key == "partition" || key == "elect" || key == "reassign") note_named_partition(value.text, named);
  const std::string_view text = value.text;
  for (std::size_t at = text.find_first_of("(,"); at != std::string_view::npos; at = text.find_first_of("(,", at + 1)) {
    const std::string_view role = text.substr(0, at), rest = text.substr(at + 1);
    if (!role.ends_with("rack") && !role.ends_with("coordinator"))
      note_named_partition(trimmed(rest.substr(0, rest.find_first_of("(,)"))), named);
  }
}

}  // namespace

Value late_topics_of(const Value& scenario) {
  const auto topics_in = [&](std::string_view key) {
    const Value* topics = scenario.find(key) == nullptr ? nullptr : scenario.find(key)->find("topics");
    return topics == nullptr ? tree_of_json("{}") : *topics;
  };
  Value late = topics_in("session");
  NamedTopics named;
  for (const Member& member : scenario.members) {
    if (member.key == "faults" || member.key == "expect") note_named_topics("", member.value, named);
  }
  named.erase(std::string(model::kOffsetsTopic));
  for (const Value& known : {late, topics_in("cluster")}) {
    for (const Member& topic : known.members) named.erase(topic.key);
  }
  for (const auto& [name, partitions] : named) {
    if (is_topic_name(name)) member_in(late, name) = tree_of_json(std::to_string(partitions));
  }
  return late;
}

Complaint check_new_topic_setting(std::string_view key, std::string_view text) {
  const bool is_flag = key == kAutoCreate;
  if (is_flag ? text == "true" || text == "false" : whole_number<std::int16_t>(trimmed(text)) > 0) return {};
  return {false, false, "bad-value",
          std::string(key) + (is_flag ? " is true or false" : " is a number from 1 to 32767"), ""};
}

std::string setting_text(const Value& value) { return value.is_string() ? value.text : json_of(value); }

}  // namespace scenarios
