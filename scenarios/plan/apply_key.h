// One key of Kafka with its value, applied to the settings that it is about.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "scenarios/plan/settings.h"

namespace scenarios {

// What is wrong with a key or its value. An empty message: it is right.
struct Complaint {
  bool is_warning = false;
  bool is_about_key = false;
  std::string_view code;
  std::string message;
  std::string hint;
  std::string hint_in_file = {};  // in the place of `hint`, where there is a file to write in; empty: the same
  bool is_applied = false;        // the value counts all the same
  bool is_of_other_mode = false;
};

// "did you mean \"log.dirs\"?", for a key that brokers do not have. May be empty.
std::string advice_on_broker_key(std::string_view key);

// Returns the value that the last of these "key=value" settings gives to the key.
std::optional<std::string> last_value_in(const std::vector<std::string>& settings, std::string_view key);

// The same for a producer of that library. The key may have any of its spellings, and the prefix "producer.".
std::optional<std::string> last_producer_value(std::span<const std::string> settings, model::Library library,
                                               std::string_view key);

// As the Kafka of `version` reads it; empty: it has all keys. With a complaint the settings are as they were.
Complaint apply_key(std::string_view version, std::string_view key, std::string_view text, NodeSettings settings);
Complaint apply_key(std::string_view version, std::string_view key, std::string_view text,
                    model::BrokerSettings& broker);
Complaint apply_key(std::string_view version, std::string_view key, std::string_view text, model::TopicConfig& topic);
Complaint apply_key(std::string_view version, std::string_view key, std::string_view text,
                    model::ProducerConfig& producer);
Complaint apply_key(std::string_view version, std::string_view key, std::string_view text,
                    model::ConsumerConfig& consumer);

}  // namespace scenarios
