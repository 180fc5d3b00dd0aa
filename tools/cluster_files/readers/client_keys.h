// The keys of a client's properties, for Kafka's Java clients and for librdkafka (its CONFIGURATION.md).
#pragma once

#include <optional>
#include <string_view>

#include "model/config.h"
#include "scenarios/plan/settings.h"

namespace scenarios {

// A key as the client gets it. An application that embeds its clients puts a prefix before their keys.
struct ClientKey {
  std::string_view prefix;         // "producer.", "kafka.consumer." and the like; may be empty
  std::string_view spelling;       // the rest of the key
  std::string_view name;           // the one name of a key that librdkafka spells in several ways
  std::optional<KeyOwner> only{};  // the prefix or the name shows that the key is a producer's or a consumer's
};
ClientKey client_key_in(std::string_view written);

// Whether a file with this key configures a producer, or a consumer.
bool is_producer_key(std::string_view key);
bool is_consumer_key(std::string_view key);
// Whether the scenario uses the key's value. A message may repeat such a value.
bool is_used_client_key(std::string_view key);
// Returns the library, if only one of the two has the key.
std::optional<model::Library> library_of_key(const ClientKey& key);

}  // namespace scenarios
