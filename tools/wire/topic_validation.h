// Validates the settings of a new topic, as Kafka's ConfigDef.parse and LogConfig.validate do.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "tools/wire/config_table.h"
#include "tools/wire/configs.h"

namespace wire {

// Returns the value in its plain spelling, such as "true" for " TRUE" and "5" for "+05", which a scenario accepts too.
// Returns nullopt if Kafka refuses the value.
std::optional<std::string> parse_setting(const TopicKey& row, std::string_view text, const model::Release& release);
// Completes the sentence "KEY must be ...".
std::string accepted_values(const TopicKey& row);

// Returns why the topic's own and inherited settings do not fit together, or "".
std::string conflict_in_settings(const Configs& own, const ConfigRows& of_broker, const model::Release& release);

}  // namespace wire
