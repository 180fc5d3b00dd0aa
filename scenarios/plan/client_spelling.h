// The spellings that client libraries accept for a key or a value (ConfigDef.parseType; rd_kafka_conf_set). apply_key
// uses them for scenarios, for --set and for the files of a cluster's clients.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "scenarios/plan/settings.h"

namespace scenarios {

// librdkafka's names for keys and values that Java's clients have under another name. The most similar spelling would
// often be a different setting.
struct LibrdkafkaName {
  KeyOwner owner{};
  std::string_view theirs, java;
};
inline constexpr auto kLibrdkafkaAliases = std::to_array<LibrdkafkaName>({
    {KeyOwner::producer, "compression.codec", "compression.type"},
    {KeyOwner::producer, "max.in.flight", "max.in.flight.requests.per.connection"},
    {KeyOwner::producer, "message.send.max.retries", "retries"},
    {KeyOwner::producer, "message.timeout.ms", "delivery.timeout.ms"},
    {KeyOwner::producer, "queue.buffering.max.ms", "linger.ms"},
    {KeyOwner::producer, "request.required.acks", "acks"},
    {KeyOwner::producer, "topic.metadata.refresh.interval.ms", "metadata.max.age.ms"},
    {KeyOwner::consumer, "fetch.message.max.bytes", "max.partition.fetch.bytes"},
    {KeyOwner::consumer, "fetch.wait.max.ms", "fetch.max.wait.ms"},
    {KeyOwner::consumer, "topic.metadata.refresh.interval.ms", "metadata.max.age.ms"},
});

// Returns the one name of a key that has several. librdkafka has aliases, and allows "topic." before a topic's key.
std::string_view client_key_of(model::Library library, std::string_view key);

// Returns the value as the tables of settings spell it, or unchanged if the library would not accept it either. `max`
// is the largest value of the table's row.
std::string client_value_of(model::Library library, std::string_view key, SettingKind kind, std::int64_t max,
                            std::string_view text);

inline constexpr std::string_view kBootstrapServers = "bootstrap.servers";
// Reads a bootstrap list that names brokers, such as "b1,b2". Returns nullopt for real addresses, which the model
// lacks.
std::optional<model::BootstrapIds> bootstrap_ids_of(std::string_view text);
std::string bootstrap_text_of(const model::BootstrapIds& ids);

}  // namespace scenarios
