#include "scenarios/write/typed_settings.h"

#include <algorithm>

#include "scenarios/plan/key_tables.h"
#include "scenarios/write/writer.h"

namespace scenarios {
namespace {

template <typename Client>
void set_in_clients(Value& scenario, std::string_view kind, const std::vector<Client>& configs, std::string_view key,
                    const Value& value) {
  if (scenario.find("clients") == nullptr) return;
  std::size_t next = 0;
  for (Value& client : member_in(scenario, "clients").items) {
    if (client.find(kind) == nullptr) continue;
    const Client& config = configs[next++];
    // librdkafka has one list of keys for producers and consumers, so Java's lists say whose key it is.
    const KeyTable<Client> table = keys_of(&config);
    const bool has_key = is_key_of(table.owner, key) &&
                         (config.library == model::Library::java || std::ranges::binary_search(table.unmodelled, key));
    if (has_key && find_in(table.modelled, key) == nullptr) member_in(config_of_client(client), key) = value;
  }
}

}  // namespace

Value& config_of_client(Value& client) {
  return member_in(client, client.find("props") != nullptr ? "props" : "config");
}

void add_unmodelled_setting(const model::ClusterConfig& config, const std::string& setting, Value& scenario) {
  const std::size_t equals = setting.find('=');
  const ScopedKey scoped = scoped_key_of(std::string_view(setting).substr(0, equals));
  const std::string_view key = scoped.key;
  const Value value = string_value(setting.substr(equals + 1));
  // Only brokers and topics have these values of compression.type, and only producers have "none".
  const bool is_for_logs = key == "compression.type" && (value.text == "producer" || value.text == "uncompressed");
  if (scoped.reaches(KeyOwner::producer) && !is_for_logs)
    set_in_clients(scenario, "producer", config.producers, key, value);
  if (scoped.reaches(KeyOwner::consumer)) set_in_clients(scenario, "consumer", config.consumers, key, value);
  if (key == "compression.type" && value.text == "none") return;
  Value& cluster = member_in(scenario, "cluster");
  if (scoped.reaches(KeyOwner::cluster) &&
      (is_unmodelled<model::BrokerSettings>(key) || key == kProtocolVersion || key == kMetadataVersion))
    member_in(member_in(cluster, "config"), key) = value;
  if (scoped.reaches(KeyOwner::topic) && is_unmodelled<model::TopicConfig>(key) && cluster.find("topics") != nullptr) {
    for (Member& topic : member_in(cluster, "topics").members) member_in(member_in(topic.value, "config"), key) = value;
  }
}

}  // namespace scenarios
