#include "scenarios/plan/late_topics.h"

#include <algorithm>
#include <map>

#include "model/base/lower_case.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/topics.h"

namespace scenarios {
namespace {

using NamedTopics = std::map<std::string, std::int32_t>;  // with the number of partitions that each needs

struct TopicMention {
  std::string_view name{};  // a part of the searched text
  std::int32_t partition = 0;
};

// `text` is the value of the member `key`. The mentions are in the order of the text.
std::vector<TopicMention> topic_mentions(std::string_view key, std::string_view text) {
  if (key == "note" || key == "name") return {};
  if (key == "topic" || key == "alter_config" || key == "create_topic") return {{text}};
  std::vector<TopicMention> mentions;
  const auto add_partition = [&](std::string_view word) {
    const std::size_t dash = word.rfind('-');
    if (dash == std::string_view::npos) return;
    const std::optional<std::int32_t> number = whole_number<std::int32_t>(word.substr(dash + 1));
    if (number) mentions.push_back({word.substr(0, dash), *number});
  };
  if (key == "partition" || key == "elect" || key == "reassign") add_partition(text);
  for (std::size_t at = text.find_first_of("(,"); at != std::string_view::npos; at = text.find_first_of("(,", at + 1)) {
    const std::string_view role = text.substr(0, at), rest = text.substr(at + 1);
    if (!role.ends_with("rack") && !role.ends_with("coordinator"))
      add_partition(trimmed(rest.substr(0, rest.find_first_of("(,)"))));
  }
  return mentions;
}

void note_named_topics(std::string_view key, const Value& value, NamedTopics& named) {
  constexpr std::int32_t kNumberMax = 9'999;
  for (const Value& item : value.items) note_named_topics(key, item, named);
  for (const Member& member : value.members) note_named_topics(member.key, member.value, named);
  if (!value.is_string() || key == "create_topic") return;  // a fault creates only a declared topic
  for (const TopicMention& mention : topic_mentions(key, value.text)) {
    if (mention.partition > kNumberMax) continue;
    std::int32_t& needed = named[std::string(mention.name)];
    needed = std::max(needed, mention.partition + 1);
  }
}

std::string with_renamed_topic(std::string_view key, std::string_view text, std::string_view from,
                               std::string_view to) {
  std::string renamed;
  const char* rest = text.data();
  for (const TopicMention& mention : topic_mentions(key, text)) {
    if (mention.name != from) continue;
    renamed.append(rest, mention.name.data()).append(to);
    rest = mention.name.data() + from.size();
  }
  return renamed.append(rest, text.data() + text.size());
}

void rename_mentions(std::string_view key, Value& value, std::string_view from, std::string_view to) {
  for (Value& item : value.items) rename_mentions(key, item, from, to);
  for (Member& member : value.members) {
    member.key = with_renamed_topic("", member.key, from, to);  // a state is a key, like "isr(t-0)"
    rename_mentions(member.key, member.value, from, to);
  }
  if (value.is_string()) value.text = with_renamed_topic(key, value.text, from, to);
}

}  // namespace

bool names_topic(const Value& fault, std::string_view topic) {
  Value without = fault;
  rename_topic(without, topic, "");
  return json_of(without) != json_of(fault);
}

void rename_topic(Value& fault, std::string_view from, std::string_view to) { rename_mentions("", fault, from, to); }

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
  const bool is_flag = key == kAutoCreate || key == kDeleteEnable;
  const std::string word = key == kDeleteEnable ? model::lower_case(trimmed(text)) : std::string(text);
  if (is_flag ? word == "true" || word == "false" : whole_number<std::int16_t>(trimmed(text)) > 0) return {};
  return {false, false, "bad-value",
          std::string(key) + (is_flag ? " is true or false" : " is a number from 1 to 32767"), ""};
}

std::string setting_text(const Value& value) { return value.is_string() ? value.text : json_of(value); }

}  // namespace scenarios
