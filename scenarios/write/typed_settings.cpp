#include "scenarios/write/typed_settings.h"

#include <algorithm>
#include <array>

#include "scenarios/plan/file_clients.h"
#include "scenarios/plan/kafka_clients.h"
#include "scenarios/plan/key_tables.h"
#include "scenarios/write/writer.h"

namespace scenarios {
namespace {

template <typename Client>
void set_in_clients(Value& scenario, std::string_view kind, const std::vector<Client>& configs, std::string_view key,
                    const Value& value, const std::vector<std::string>& files) {
  if (scenario.find("clients") == nullptr) return;
  std::size_t next = 0;
  for (Value& client : member_in(scenario, "clients").items) {
    if (client.find(kind) == nullptr) continue;
    const Client& config = configs[next++];
    // librdkafka has one list of keys for producers and consumers, so Java's lists say whose key it is.
    const KeyTable<Client> table = keys_of(&config);
    const bool has_key = is_key_of(table.owner, key) &&
                         (config.library == model::Library::java || std::ranges::binary_search(table.unmodelled, key));
    if (has_key && find_in(table.modelled, key) == nullptr && is_of_files(client, files))
      member_in(config_of_client(client), key) = value;
  }
}

// A copier keeps its own identity, and the settings on which its checks rely.
void set_in_copiers(const ScopedKey& scoped, const Value& value, Value& scenario) {
  constexpr auto kOwnKeys =
      std::to_array<std::string_view>({"acks", "auto.offset.reset", "enable.auto.commit", "enable.idempotence",
                                       "group.id", "group.instance.id", "isolation.level", kTransactionalId});
  const auto has_key = [&](KeyOwner owner) { return scoped.reaches(owner) && is_key_of(owner, scoped.key); };
  const bool is_of_java = is_unmodelled<model::ProducerConfig>(scoped.key) ||
                          is_unmodelled<model::ConsumerConfig>(scoped.key) ||
                          find_setting<model::ProducerConfig>(scoped.key) != nullptr ||
                          find_setting<model::ConsumerConfig>(scoped.key) != nullptr;
  if (scenario.find("clients") == nullptr || !is_of_java || std::ranges::contains(kOwnKeys, scoped.key)) return;
  if (!has_key(KeyOwner::producer) && !has_key(KeyOwner::consumer)) return;
  for (Value& client : member_in(scenario, "clients").items) {
    if (is_copier(client)) member_in(config_of_client(client), scoped.key) = value;
  }
}

}  // namespace

Value& config_of_client(Value& client) { return member_in(client, "config"); }

void add_unmodelled_setting(const model::ClusterConfig& config, const std::string& setting, Value& scenario,
                            const std::vector<std::string>& files) {
  const std::size_t equals = setting.find('=');
  const ScopedKey scoped = scoped_key_of(std::string_view(setting).substr(0, equals));
  const std::string_view key = scoped.key;
  const Value value = string_value(setting.substr(equals + 1));
  if (const std::size_t colon = key.find(':'); colon != std::string_view::npos) {
    if (!is_unmodelled<model::TopicConfig>(key.substr(colon + 1))) return;
    for (Member& topic : member_in(member_in(scenario, "cluster"), "topics").members) {
      if (topic.key == key.substr(0, colon)) member_in(member_in(topic.value, "config"), key.substr(colon + 1)) = value;
    }
    return;
  }
  // Only brokers and topics have these values of compression.type, and only producers have "none".
  const bool is_for_logs = key == "compression.type" && (value.text == "producer" || value.text == "uncompressed");
  if (scoped.reaches(KeyOwner::producer) && !is_for_logs)
    set_in_clients(scenario, "producer", config.producers, key, value, files);
  if (scoped.reaches(KeyOwner::consumer)) set_in_clients(scenario, "consumer", config.consumers, key, value, files);
  if (!is_for_logs) set_in_copiers(scoped, value, scenario);
  if (key == "compression.type" && value.text == "none") return;
  Value& cluster = member_in(scenario, "cluster");
  const bool is_of_servers = is_unmodelled<model::BrokerSettings>(key) || key == kAutoCreate ||
                             key == kProtocolVersion || key == kMetadataVersion;
  if (scoped.reaches(KeyOwner::cluster) && is_of_servers) {
    member_in(member_in(cluster, "config"), key) = value;
    if (cluster.find("per_broker") != nullptr) {
      for (Member& broker : member_in(cluster, "per_broker").members) erase_member(broker.value, key);
    }
  }
  if (scoped.reaches(KeyOwner::topic) && is_unmodelled<model::TopicConfig>(key) && cluster.find("topics") != nullptr) {
    for (Member& topic : member_in(cluster, "topics").members) member_in(member_in(topic.value, "config"), key) = value;
  }
}

}  // namespace scenarios
