#include "scenarios/plan/apply_key.h"

#include <algorithm>
#include <array>
#include <limits>
#include <optional>

#include "model/base/lower_case.h"
#include "model/data/throttles.h"
#include "model/rules/changes.h"
#include "model/rules/rules.h"
#include "scenarios/json/lookalikes.h"
#include "scenarios/json/quantities.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/client_spelling.h"
#include "scenarios/plan/key_tables.h"
#include "scenarios/plan/librdkafka_checks.h"

namespace scenarios {
namespace {

using model::BrokerSettings;
using model::ConsumerConfig;
using model::Duration;
using model::ProducerConfig;
using model::QuorumSettings;
using model::TopicConfig;

std::string_view unit_of(SettingKind kind) {
  switch (kind) {
    case SettingKind::milliseconds:
      return " milliseconds";
    case SettingKind::seconds:
      return " seconds";
    case SettingKind::integer:
    case SettingKind::boolean:
    case SettingKind::word:
    case SettingKind::text:
      return "";
  }
  return "";
}

// What to write for a text that is no whole number: "30s" is a duration, but a key counts its own unit.
std::string advice_on_count(SettingKind kind, std::string_view text) {
  const std::int64_t unit = kind == SettingKind::milliseconds ? 1'000 : kind == SettingKind::seconds ? 1'000'000 : 0;
  const auto read = duration_of(text);
  const auto* duration = std::get_if<Duration>(&read);
  const bool is_count = unit > 0 && duration != nullptr && duration->us % unit == 0;
  if (is_count) return "write " + std::to_string(duration->us / unit) + ", which are" + std::string(unit_of(kind));
  return advice_on_number(text, true);
}

constexpr auto kLibrdkafkaResets = std::to_array<LibrdkafkaName>({
    {KeyOwner::consumer, "beginning", "earliest"},
    {KeyOwner::consumer, "smallest", "earliest"},
    {KeyOwner::consumer, "end", "latest"},
    {KeyOwner::consumer, "largest", "latest"},
    {KeyOwner::consumer, "error", "none"},
});

// Empty: `word` is not among `names`.
std::string advice_on_librdkafka(std::span<const LibrdkafkaName> names, KeyOwner owner, std::string_view word) {
  for (const LibrdkafkaName& name : names) {
    if (name.owner != owner || name.theirs != word) continue;
    return "that is librdkafka's name: add \"library\": \"librdkafka\" to the client, or write \"" +
           std::string(name.java) + "\"";
  }
  return {};
}

template <typename Owner>
Complaint read_value(const Setting<Owner>& row, std::string_view text, std::int64_t& value) {
  const std::string shown = text.size() <= 40 ? "\"" + std::string(text) + "\"" : "a long text";
  if (row.kind == SettingKind::boolean) {
    if (text == "true" || text == "false") {
      value = text == "true" ? 1 : 0;
      return {};
    }
    return {false, false, "bad-value", std::string(row.key) + " is true or false, not " + shown,
            advice_on_boolean(text)};
  }
  if (row.kind == SettingKind::word) {
    const auto at = std::find(row.words.begin(), row.words.end(), text);
    value = at - row.words.begin();
    if (at != row.words.end()) return {};
    const std::string java =
        row.key == "auto.offset.reset" ? advice_on_librdkafka(kLibrdkafkaResets, KeyOwner::consumer, text) : "";
    return {false, false, "bad-value", shown + " is not a value of " + std::string(row.key),
            java.empty() ? did_you_mean_or_list(text, row.words, "known") : java};
  }
  const std::optional<std::int64_t> number = whole_number<std::int64_t>(text);
  if (!number) {
    return {false, false, "bad-value", std::string(row.key) + " is a whole number, not " + shown,
            advice_on_count(row.kind, text)};
  }
  if (*number < row.min || *number > row.max) {
    return {false,
            false,
            "out-of-range",
            std::string(row.key) + " is " + std::to_string(row.min) + " to " + std::to_string(row.max) +
                std::string(unit_of(row.kind)) + ", not " + std::to_string(*number),
            {}};
  }
  value = *number;
  return {};
}

constexpr std::string_view kBrokerRack = "broker.rack";
// The keys of KIP-601 begin with this text. Brokers and Java clients got them in the same release.
constexpr std::string_view kSetupTimeouts = "socket.connection.setup.timeout.";

template <typename Owner>
std::string hint_for_unknown(std::string_view key) {
  std::string java = advice_on_librdkafka(kLibrdkafkaAliases, keys_of<Owner>().owner, key);
  if (!java.empty()) return java;
  const std::string meant = meant_in_family(key);
  if (keys_of<Owner>().owner >= KeyOwner::producer && std::ranges::binary_search(librdkafka_keys(), key))
    return R"(that is a key of librdkafka: add "library": "librdkafka" to the client)";
  if (!meant.empty()) return "did you mean \"" + meant + "\"?";
  const KeyTable<Owner> table = keys_of<Owner>();
  std::vector<std::string_view> known(table.unmodelled.begin(), table.unmodelled.end());
  for (const Setting<Owner>& row : table.modelled) known.push_back(row.key);
  if constexpr (std::is_same_v<Owner, BrokerSettings>) {
    for (const auto& row : quorum_settings()) known.push_back(row.key);
    known.insert(known.end(), {kAutoCreate, kBrokerRack, kProtocolVersion, kMetadataVersion});
  }
  return did_you_mean(key, known);
}

template <typename Owner>
Complaint unknown_key(std::string_view key) {
  const std::string name = "\"" + std::string(key) + "\" is ";
  const std::string home = kind_of_key(key);
  return {false,
          true,
          "unknown-key",
          name + "not " + std::string(kind_of(keys_of<Owner>().owner)),
          home.empty() ? hint_for_unknown<Owner>(key) : home,
          home_of_key(key)};
}

// As the changes of Kafka name it.
template <typename Owner>
std::string full_key(std::string_view key) {
  if constexpr (std::is_same_v<Owner, ProducerConfig>) return "producer." + std::string(key);
  if constexpr (std::is_same_v<Owner, ConsumerConfig>) return "consumer." + std::string(key);
  return std::string(key);
}

// The change that brought a key which the version does not have yet; nullptr: it has the key.
template <typename Owner>
const model::Change* later_change(std::string_view version, std::string_view key) {
  if (version.empty()) return nullptr;
  const model::Change* change = model::change_that_brought(full_key<Owner>(key));
  if (change == nullptr && key.starts_with(kSetupTimeouts)) change = model::change_that_brought(key);
  const std::optional<model::Release> release = model::nearest_release(version);
  return change == nullptr || !release || model::has(*release, *change) ? nullptr : change;
}

// Kafka ignores a key that it does not have, with a warning in its log.
template <typename Owner>
Complaint missing_in(std::string_view version, std::string_view key) {
  const model::Change* change = later_change<Owner>(version, key);
  if (change == nullptr) return {};
  return {true, true, "no-effect", "\"" + std::string(key) + "\" has no effect in Kafka " + std::string(version),
          "it came with " + std::string(change->since.front()) + " (" + std::string(change->id) + ")"};
}

template <typename Owner>
Complaint apply(const Setting<Owner>& row, std::string_view text, Owner& owner) {
  if ((row.key == kThrottledLeaders || row.key == kThrottledFollowers) && !model::throttled_replicas_of(text)) {
    return {false, false, "bad-value", std::string(row.key) + " is \"*\" or a list of partition:broker",
            "write \"0:1,0:2,1:2\""};
  }
  if (row.kind == SettingKind::text) {
    owner.*(row.text) = text;
    return {};
  }
  std::int64_t value = 0;
  Complaint complaint = read_value(row, text, value);
  if (complaint.message.empty()) row.set(owner, value);
  if (row.was_ignored && !complaint.message.empty()) {
    complaint.is_warning = true;
    complaint.message += ", so the value is ignored";
  }
  return complaint;
}

Complaint not_modelled(std::string_view key) {
  if (key == "controller.quorum.bootstrap.servers") {
    return {true, true, "not-modelled",
            R"("controller.quorum.bootstrap.servers" is ignored, because "bootstrap_servers" of the cluster sets it)",
            R"(write "bootstrap_servers": ["c1", "c2", "c3"] in the cluster, or leave it out to use the first voters)"};
  }
  if (key == "process.roles" || key == "controller.quorum.voters") {
    return {true, true, "not-modelled",
            "\"" + std::string(key) + "\" is ignored, because \"controllers\" of the cluster says which nodes vote",
            R"(write "controllers": ["b1", "b2"] for brokers with both roles, or "controllers": 3 for separate ones)"};
  }
  const std::string_view whose = key.starts_with("confluent.") ? "Confluent Platform" : "Kafka";
  return {true,
          true,
          "not-modelled",
          "\"" + std::string(key) + "\" is a real key of " + std::string(whose) + ", but has no effect in the model",
          {}};
}

template <typename Client>
Complaint apply_to_librdkafka(std::string_view key, std::string_view text, Client& client) {
  if (key == "partitioner" && text == "random")
    return {true, false, "not-modelled", "the partitioner random is not modelled, so the default one applies", {}};
  if (const Setting<Client>* row = find_in(keys_of(&client).modelled, key)) {
    Complaint complaint = apply(*row, text, client);
    // Stored scenarios may have these two values, so the model still runs them.
    const std::string setting = std::string(key).append("=").append(text);
    if (setting != "auto.offset.reset=none" && setting != "batch.size=0") return complaint;
    return {true,
            false,
            "conflict",
            "librdkafka does not start with " + setting,
            text == "0" ? "write 1" : "write \"error\"",
            {},
            true};
  }
  const std::string name = "\"" + std::string(key) + "\" is ";
  if (std::ranges::binary_search(librdkafka_keys(), key))
    return {true, true, "not-modelled", name + "a real key of librdkafka, but has no effect in the model", {}};
  const auto alias = std::ranges::find(kLibrdkafkaAliases, key, &LibrdkafkaName::java);
  return {false, true, "unknown-key", name + "not a key of librdkafka",
          alias != kLibrdkafkaAliases.end()         ? "write \"" + std::string(alias->theirs) + "\""
          : is_key_of(keys_of<Client>().owner, key) ? "only the Java client has it"
                                                    : did_you_mean(key, librdkafka_keys())};
}

template <typename Owner>
Complaint apply(std::string_view key, std::string_view text, Owner& owner) {
  if constexpr (std::is_same_v<Owner, BrokerSettings>) {
    if (key == kAutoCreate && text == "false") return {};
    if (key == kAutoCreate && text == "true") return not_modelled(key);
    if (key == kAutoCreate) {
      return {false, false, "bad-value", std::string(key) + " is true or false", advice_on_boolean(text)};
    }
  }
  if (const Setting<Owner>* row = find_setting<Owner>(key)) return apply(*row, text, owner);
  // No socket buffer limits a connection in the model, as when Linux sizes the buffers.
  if (key.ends_with(".buffer.bytes") && text == "-1" && is_unmodelled<Owner>(key)) return {};
  return is_unmodelled<Owner>(key) ? not_modelled(key) : unknown_key<Owner>(key);
}

// Keys without a meaning in KRaft mode: nobody has a session with ZooKeeper, brokers ask for their shutdown with each
// heartbeat, and the controller moves every leader that is not the preferred one.
constexpr std::string_view kZooKeeperKeys[] = {
    "controlled.shutdown.max.retries", "controlled.shutdown.retry.backoff.ms", "leader.imbalance.per.broker.percentage",
    "zookeeper.connection.timeout.ms", "zookeeper.session.timeout.ms"};

Complaint no_effect(std::string_view key, std::string_view mode) {
  return {true, true, "no-effect", "\"" + std::string(key) + "\" has no effect in " + std::string(mode) + " mode",
          {},   {},   false,       true};
}

Complaint only_for_cluster(std::string_view key) {
  return {true, true, "no-effect", "\"" + std::string(key) + "\" has no effect on a single broker in the model",
          "set it in the \"config\" of the cluster"};
}

// Of a broker's or controller's properties, whichever table has the key.
Complaint apply(std::string_view key, std::string_view text, NodeSettings settings) {
  if (key == kBrokerRack && settings.rack != nullptr) {
    *settings.rack = text;
    return {};
  }
  if (key == kBrokerRack) {
    return {false, true, "conflict", "\"broker.rack\" belongs to a single broker",
            "write \"racks\": {\"us-east\": [1, 2]}"};
  }
  if (key == kProtocolVersion && settings.is_kraft) return no_effect(key, "KRaft");
  if (key == kMetadataVersion && !settings.is_kraft) return no_effect(key, "ZooKeeper");
  const bool is_one_broker = settings.quorum == nullptr;
  // read_release() reads the feature level.
  if (key == kProtocolVersion || key == kMetadataVersion) return is_one_broker ? only_for_cluster(key) : Complaint{};
  const Setting<QuorumSettings>* row = find_quorum_setting(key);
  if (row == nullptr) {
    Complaint complaint = apply(key, text, settings.broker);
    const bool is_of_zookeeper =
        std::find(std::begin(kZooKeeperKeys), std::end(kZooKeeperKeys), key) != std::end(kZooKeeperKeys);
    if (complaint.message.empty() && settings.is_kraft && is_of_zookeeper) return no_effect(key, "KRaft");
    // Topics take their defaults from the cluster.
    const bool is_topic_default = find_setting<model::TopicConfig>(key) != nullptr;
    if (complaint.message.empty() && is_one_broker && is_topic_default) return only_for_cluster(key);
    return complaint;
  }
  QuorumSettings probe;
  const bool is_effective = settings.is_kraft && settings.quorum != nullptr;
  Complaint complaint = apply(*row, text, is_effective ? *settings.quorum : probe);
  if (!complaint.message.empty()) return complaint;
  if (!settings.is_kraft) return no_effect(key, "ZooKeeper");
  if (settings.quorum != nullptr) return {};
  return {false, true, "conflict", "\"" + std::string(key) + "\" is the same for all nodes of the model",
          "set it in the \"config\" of the cluster"};
}

// Clients that have no setting for the longest wait always wait as long as the other one says.
template <typename Client>
void settle_waits(std::string_view version, Client& client) {
  const auto lacks = [&](std::string_view key) { return later_change<Client>(version, key) != nullptr; };
  if (lacks("retry.backoff.max.ms")) client.retry_backoff_max = client.retry_backoff;
  if (lacks("reconnect.backoff.max.ms")) client.reconnect_backoff_max = client.reconnect_backoff;
}

template <typename Owner>
Complaint apply_in(std::string_view version, std::string_view key, std::string_view text, Owner&& owner) {
  Complaint complaint = missing_in<std::remove_cvref_t<Owner>>(version, key);
  return complaint.message.empty() ? apply(key, text, owner) : complaint;
}

// These keys can ask for a protocol that the model lacks.
std::optional<Complaint> of_other_protocol(KeyOwner owner, std::string_view key, std::string_view text) {
  const std::string lower = model::lower_case(trimmed(text));
  const auto unless = [&](bool is_modelled, std::string_view instead) {
    return is_modelled ? Complaint{}
                       : Complaint{true,
                                   true,
                                   "not-modelled",
                                   "\"" + std::string(key) + "\" has no effect, because " + std::string(instead),
                                   {}};
  };
  if (key == (owner == KeyOwner::producer ? "transactional.id" : "isolation.level"))
    return unless(lower == "read_uncommitted", "the model has no transactions");
  if (owner != KeyOwner::consumer) return std::nullopt;
  if (key == "group.protocol") return unless(lower == "classic", "the model has only the classic group protocol");
  if (key != "partition.assignment.strategy") return std::nullopt;
  const std::string first = lower.substr(0, lower.find(','));
  return unless(first == "range" || first.ends_with(".rangeassignor"),
                "the model has only eager rebalances with range assignment");
}

template <typename Client>
Complaint apply_to_client(std::string_view version, std::string_view written, std::string_view text, Client& client) {
  const std::string_view key = client_key_of(client.library, written);
  if (key == kBootstrapServers) {
    std::optional<model::BootstrapIds> ids = bootstrap_ids_of(text);
    if (!ids) {
      return {true, true, "not-modelled", R"("bootstrap.servers" has no effect in the model with real addresses)",
              R"(name the brokers, as in "b1,b2")"};
    }
    client.bootstrap_servers = *std::move(ids);
    return {};
  }
  const Setting<Client>* row = find_in(keys_of(&client).modelled, key);
  if (row == nullptr && client.library == model::Library::librdkafka) {
    if (std::string advice = advice_on_librdkafka_value(key, text); !advice.empty())
      return {true, false, "bad-value", "librdkafka does not start with this value of " + std::string(written),
              std::move(advice)};
  }
  if (std::optional<Complaint> complaint = of_other_protocol(keys_of<Client>().owner, key, text))
    return *std::move(complaint);
  const std::string value =
      row == nullptr ? std::string(text) : client_value_of(client.library, key, row->kind, row->max, text);
  if (client.library == model::Library::librdkafka)  // a message names the alias that the user wrote
    return apply_to_librdkafka(written.starts_with("topic.") ? key : written, value, client);
  Complaint complaint = apply_in(version, key, value, client);
  settle_waits(version, client);
  return complaint;
}

}  // namespace

std::optional<std::string> last_value_in(const std::vector<std::string>& settings, std::string_view key) {
  const std::string prefix = std::string(key) + "=";
  std::optional<std::string> last;
  for (const std::string& setting : settings) {
    if (setting.starts_with(prefix) || setting.starts_with("broker." + prefix))
      last = setting.substr(setting.find('=') + 1);
  }
  return last;
}

std::optional<std::string> last_producer_value(std::span<const std::string> settings, model::Library library,
                                               std::string_view key) {
  std::optional<std::string> last;
  for (const std::string_view setting : settings) {
    const std::size_t equals = setting.find('=');
    const ScopedKey scoped = scoped_key_of(setting.substr(0, equals));
    if (equals != std::string_view::npos && scoped.reaches(KeyOwner::producer) &&
        client_key_of(library, scoped.key) == client_key_of(library, key))
      last = setting.substr(equals + 1);
  }
  return last;
}

std::string advice_on_broker_key(std::string_view key) { return hint_for_unknown<BrokerSettings>(key); }

Complaint apply_key(std::string_view version, std::string_view key, std::string_view text, NodeSettings settings) {
  return apply_in(version, key, text, settings);
}
Complaint apply_key(std::string_view version, std::string_view key, std::string_view text, BrokerSettings& broker) {
  return apply_in(version, key, text, broker);
}
Complaint apply_key(std::string_view version, std::string_view key, std::string_view text, TopicConfig& topic) {
  return apply_in(version, key, text, topic);
}
Complaint apply_key(std::string_view version, std::string_view key, std::string_view text, ProducerConfig& producer) {
  if (client_key_of(producer.library, key) != "acks") return apply_to_client(version, key, text, producer);
  const std::optional<model::Acks> acks = acks_of(model::lower_case(trimmed(text)));
  if (!acks) return {false, false, "bad-value", "acks is 0, 1, all or -1", advice_on_text(text)};
  producer.acks = *acks;
  return {};
}
Complaint apply_key(std::string_view version, std::string_view key, std::string_view text, ConsumerConfig& consumer) {
  return apply_to_client(version, key, text, consumer);
}

}  // namespace scenarios
