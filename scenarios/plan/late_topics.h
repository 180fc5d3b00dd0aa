// The topics that a real application creates during a session. They follow all other topics in the plan, so that a new
// topic changes no id that the session has used.
#pragma once

#include <array>

#include "scenarios/plan/apply_key.h"

namespace scenarios {

// Returns an object like "cluster.topics". It has the topics that the session has created, and then a placeholder for
// each other topic that a fault or an expectation names.
Value late_topics_of(const Value& scenario);

// Whether a fault, or a text such as "leader(t-0)", names the topic or one of its partitions.
bool names_topic(const Value& fault, std::string_view topic);
// Replaces the name in all such places.
void rename_topic(Value& fault, std::string_view from, std::string_view to);

// These settings of brokers have an effect only in a session.
inline constexpr std::string_view kNumPartitions = "num.partitions", kDefaultReplicas = "default.replication.factor";
inline constexpr std::string_view kDeleteEnable = "delete.topic.enable";
inline constexpr std::array kNewTopicKeys{kAutoCreate, kNumPartitions, kDefaultReplicas, kDeleteEnable};
Complaint check_new_topic_setting(std::string_view key, std::string_view text);

// The value of a member of a "config", as a properties file has it.
std::string setting_text(const Value& value);

}  // namespace scenarios
