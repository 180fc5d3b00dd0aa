// Looks keys up in the tables of settings.h, by the type that a key is about.
#pragma once

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "scenarios/plan/settings.h"

namespace scenarios {

template <typename Owner>
struct KeyTable {
  KeyOwner owner{};
  std::span<const Setting<Owner>> modelled;
  std::span<const std::string_view> unmodelled;
};
inline KeyTable<model::BrokerSettings> keys_of(const model::BrokerSettings*) {
  return {KeyOwner::cluster, broker_settings(), unmodelled_broker_keys()};
}
inline KeyTable<model::TopicConfig> keys_of(const model::TopicConfig*) {
  return {KeyOwner::topic, topic_settings(), unmodelled_topic_keys()};
}
inline KeyTable<model::ProducerConfig> keys_of(const model::ProducerConfig* client) {
  if (client != nullptr && client->library == model::Library::librdkafka)
    return {KeyOwner::producer, producer_settings(client->library), librdkafka_keys()};
  return {KeyOwner::producer, producer_settings(), unmodelled_producer_keys()};
}
inline KeyTable<model::ConsumerConfig> keys_of(const model::ConsumerConfig* client) {
  if (client != nullptr && client->library == model::Library::librdkafka)
    return {KeyOwner::consumer, consumer_settings(client->library), librdkafka_keys()};
  return {KeyOwner::consumer, consumer_settings(), unmodelled_consumer_keys()};
}
template <typename Owner>
KeyTable<Owner> keys_of() {
  return keys_of(static_cast<const Owner*>(nullptr));
}

template <typename Owner>
const Setting<Owner>* find_in(std::span<const Setting<Owner>> rows, std::string_view key) {
  const auto row = std::find_if(rows.begin(), rows.end(), [&](const Setting<Owner>& each) { return each.key == key; });
  return row == rows.end() ? nullptr : &*row;
}
template <typename Owner>
const Setting<Owner>* find_setting(std::string_view key) {
  return find_in(keys_of<Owner>().modelled, key);
}
inline const Setting<model::QuorumSettings>* find_quorum_setting(std::string_view key) {
  return find_in(quorum_settings(), key);
}

// A real key without effect: of a list, or of a family.
template <typename Owner>
bool is_unmodelled(std::string_view key) {
  const KeyTable<Owner> table = keys_of<Owner>();
  if (std::binary_search(table.unmodelled.begin(), table.unmodelled.end(), key)) return true;
  const auto families = key_families(table.owner);
  return std::any_of(families.begin(), families.end(),
                     [&](std::string_view begin) { return key.size() > begin.size() && key.starts_with(begin); }) &&
         meant_in_family(key).empty();
}

// A key of `--set`, without the prefix that selects its owner: "broker.", "topic.", "producer." or "consumer.".
struct ScopedKey {
  std::string_view key;
  std::optional<KeyOwner> only{};
  bool reaches(KeyOwner owner) const { return !only || *only == owner; }
};
// A key of Kafka that begins like a prefix, such as broker.session.timeout.ms, stays whole.
ScopedKey scoped_key_of(std::string_view written);

// "a broker key of Kafka"
std::string_view kind_of(KeyOwner owner);
// "\"linger.ms\" is a producer key of Kafka"; empty: it is no key of Kafka.
std::string kind_of_key(std::string_view key);

}  // namespace scenarios
