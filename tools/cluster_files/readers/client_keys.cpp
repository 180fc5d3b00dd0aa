#include "tools/cluster_files/readers/client_keys.h"

#include <algorithm>
#include <array>
#include <utility>

#include "model/base/small_vec.h"
#include "scenarios/plan/client_spelling.h"
#include "scenarios/plan/key_tables.h"

namespace scenarios {
namespace {

using model::Library;

constexpr auto kClientPrefixes = std::to_array<std::pair<std::string_view, KeyOwner>>({
    {"kafka.producer.", KeyOwner::producer},
    {"producer.override.", KeyOwner::producer},
    {"producer.", KeyOwner::producer},
    {"kafka.consumer.", KeyOwner::consumer},
    {"consumer.override.", KeyOwner::consumer},
    {"consumer.", KeyOwner::consumer},
});

// librdkafka has one list of keys for both kinds of clients. These lists have the starts of those that the model lacks.
constexpr auto kOfLibrdkafkaProducers =
    std::to_array<std::string_view>({"batch.num.messages", "compression.level", "delivery.report.only.error",
                                     "enable.gapless.guarantee", "queue.buffering.", "sticky.partitioning."});
constexpr auto kOfLibrdkafkaConsumers =
    std::to_array<std::string_view>({"coordinator.query.interval.ms", "enable.auto.offset.store",
                                     "enable.partition.eof", "fetch.queue.backoff.ms", "queued.m"});

bool has_client_key(KeyOwner owner, std::string_view name) {
  const auto begins_name = [&](std::string_view start) { return name.starts_with(start); };
  if (is_key_of(owner, name)) return true;
  if (owner == KeyOwner::consumer) {
    return find_in(consumer_settings(Library::librdkafka), name) != nullptr ||
           model::has_any(kOfLibrdkafkaConsumers, begins_name);
  }
  return name == "acks" || find_in(producer_settings(Library::librdkafka), name) != nullptr ||
         model::has_any(kOfLibrdkafkaProducers, begins_name);
}

bool shows_owner(std::string_view written, KeyOwner owner) {
  const ClientKey key = client_key_in(written);
  const bool may_be_of_broker = key.prefix.empty() && is_key_of(KeyOwner::cluster, key.spelling);
  return key.only == owner && has_client_key(owner, key.name) && !may_be_of_broker;
}

}  // namespace

ClientKey client_key_in(std::string_view written) {
  ClientKey key;
  for (const auto& [prefix, owner] : kClientPrefixes) {
    if (key.only || !written.starts_with(prefix)) continue;
    key.prefix = prefix;
    key.only = owner;
  }
  key.spelling = written.substr(key.prefix.size());
  key.name =
      key.spelling == "metadata.broker.list" ? kBootstrapServers : client_key_of(Library::librdkafka, key.spelling);
  if (key.only) return key;
  const bool is_of_producer = has_client_key(KeyOwner::producer, key.name);
  if (is_of_producer != has_client_key(KeyOwner::consumer, key.name))
    key.only = is_of_producer ? KeyOwner::producer : KeyOwner::consumer;
  return key;
}

bool is_producer_key(std::string_view key) { return shows_owner(key, KeyOwner::producer); }

bool is_consumer_key(std::string_view key) { return shows_owner(key, KeyOwner::consumer); }

bool is_used_client_key(std::string_view key) {
  const std::string_view name = client_key_in(key).name;
  return name == "acks" || std::ranges::any_of(std::array{Library::java, Library::librdkafka}, [&](Library library) {
           return find_in(producer_settings(library), name) != nullptr ||
                  find_in(consumer_settings(library), name) != nullptr;
         });
}

std::optional<Library> library_of_key(const ClientKey& key) {
  if (key.name != key.spelling) return Library::librdkafka;
  const bool is_of_java =
      key.name == "acks" || is_key_of(KeyOwner::producer, key.name) || is_key_of(KeyOwner::consumer, key.name);
  if (is_of_java == std::ranges::binary_search(librdkafka_keys(), key.name)) return std::nullopt;
  if (is_of_java) return Library::java;
  // People also copy a broker's keys, such as message.max.bytes, into the file of a Java client.
  if (is_key_of(KeyOwner::cluster, key.name) || key.name == "debug") return std::nullopt;
  return Library::librdkafka;
}

}  // namespace scenarios
