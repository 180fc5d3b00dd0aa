// What Kafka's own classes say about the settings of brokers and topics, in each release line.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "model/rules/releases.h"

namespace wire {

// The numbers are those of DescribeConfigs.
inline constexpr std::int8_t kBooleanType = 1, kIntType = 3, kLongType = 5, kDoubleType = 6, kListType = 7,
                             kPasswordType = 9;

// A row holds until the next row of the same key. A null value is Kafka's null.
struct BrokerDefault {
  std::string_view key{};
  std::int8_t type = 0;
  bool is_read_only = false;
  std::string_view since{};
  const char* value = nullptr;
};
std::span<const BrokerDefault> broker_defaults();

// What a value must satisfy besides its type. For a list, it applies to each element.
struct Validator {
  enum class Kind : std::uint8_t { none, range, choices, replicas, version };
  Kind kind = Kind::none;
  std::string_view choices{};  // separated by commas; a range accepts them too
  std::int64_t min = INT64_MIN, max = INT64_MAX;
};

// A key has one row for each run of release lines that treat it alike.
struct TopicKey {
  std::string_view key{};
  std::int8_t type = 0;
  std::string_view first{}, last{};  // release lines; `last` is empty if the row still holds
  std::string_view broker_key{};     // from which the topic inherits; empty: none
  const char* value = nullptr;       // the newest default; null for an internal or a removed key
  Validator validator{};
};
std::span<const TopicKey> topic_keys();
bool holds_in(const TopicKey& row, const model::Release& release);
// Returns null if the release lacks the key.
const TopicKey* find_topic_key(std::string_view key, const model::Release& release);

}  // namespace wire
