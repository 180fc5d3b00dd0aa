// Kafka's configuration keys: which the model implements, how each is read, and which real ones it does
// not implement. A value may be a number, a boolean, or a string as in a properties file.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <array>
#include "model/config.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/result.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// word: one of Setting::words, as its place there; text: any.
enum class SettingKind : std::uint8_t { milliseconds, seconds, integer, boolean, word, text };

template <typename Owner>
struct Setting {
  std::string_view key;
  SettingKind kind{};
  std::int64_t min = 0;  // in the key's own unit
  std::int64_t max = 0;
  void (*set)(Owner&, std::int64_t) = nullptr;  // value in the key's own unit; booleans 0 and 1
  std::int64_t (*get)(const Owner&) = nullptr;
  std::span<const std::string_view> words = {};
  std::string Owner::*text = nullptr;  // in the place of set and get
  // Released versions of Fencepost did not read the key, so stored scenarios may have any value. A bad one only warns.
  bool was_ignored = false;
};
// A setting's value as it would be written in a properties file.
template <typename Owner>
std::string value_text(const Setting<Owner>& row, const Owner& owner) {
  if (row.kind == SettingKind::text) return owner.*(row.text);
  const std::int64_t value = row.get(owner);
  if (row.kind == SettingKind::word) return std::string(row.words[static_cast<std::size_t>(value)]);
  if (value == model::kInherited && row.min >= 0) return "";
  return row.kind == SettingKind::boolean ? (value != 0 ? "true" : "false") : std::to_string(value);
}
// Keys that the model implements, alphabetically.
std::span<const Setting<model::BrokerSettings>> broker_settings();
std::span<const Setting<model::QuorumSettings>> quorum_settings();  // keys of brokers and controllers of KRaft mode
std::span<const Setting<model::TopicConfig>> topic_settings();
std::span<const Setting<model::ProducerConfig>> producer_settings(model::Library library = model::Library::java);
std::span<const Setting<model::ConsumerConfig>> consumer_settings(model::Library library = model::Library::java);

// Real keys of Kafka without effect in the model, alphabetically: they warn.
std::span<const std::string_view> unmodelled_broker_keys();
std::span<const std::string_view> unmodelled_topic_keys();
std::span<const std::string_view> unmodelled_producer_keys();
std::span<const std::string_view> unmodelled_consumer_keys();
// Every key of librdkafka, alphabetically. A producer accepts the keys of a consumer too, and ignores them.
std::span<const std::string_view> librdkafka_keys();

// Whose configuration a key may stand in.
enum class KeyOwner : std::uint8_t { cluster, topic, producer, consumer };
bool is_key_of(KeyOwner owner, std::string_view key);
// "\"linger.ms\" is a producer key of Kafka: write it in the \"config\" of a producer"; empty: it is no key of Kafka.
std::string home_of_key(std::string_view key);

// How real keys begin that no list can hold, since somebody chooses the rest: "listener.name.", "confluent.".
std::span<const std::string_view> key_families(KeyOwner owner);
// For a key of such a family that has a misspelt key of Kafka in it: how it is meant. Empty: nothing is wrong with it.
std::string meant_in_family(std::string_view key);

// A JSON object of keys. Each mistake is a problem at its key or value; the others take effect. A key that has an
// effect in the other mode only warns.
//
// `version`: the Kafka that reads them. A key that it does not have only warns. Empty: it has all.
// `quorum`: of the whole cluster. Null: the keys are those of one broker.
struct NodeSettings {
  model::BrokerSettings& broker;
  model::QuorumSettings* quorum = nullptr;
  bool is_kraft = false;
  std::string* rack = nullptr;    // broker.rack of that one broker
  std::string_view version = {};  // as below
};
void apply_config(const Value& object, NodeSettings settings, Problems& problems);
void apply_config(const Value& object, model::TopicConfig& topic, Problems& problems);
void apply_config(const Value& object, model::ProducerConfig& producer, Problems& problems,
                  std::string_view version = {});
void apply_config(const Value& object, model::ConsumerConfig& consumer, Problems& problems,
                  std::string_view version = {});

// Settings that hold back what comes with a feature level (release.h): the first in ZooKeeper mode, the second in KRaft
// mode.
inline constexpr std::string_view kProtocolVersion = "inter.broker.protocol.version";
inline constexpr std::string_view kMetadataVersion = "metadata.version";

inline constexpr std::string_view kThrottledLeaders = "leader.replication.throttled.replicas";
inline constexpr std::string_view kThrottledFollowers = "follower.replication.throttled.replicas";

// Only a consumer that subscribes uses these keys.
inline constexpr auto kMemberKeys = std::to_array<std::string_view>(
    {"group.instance.id", "heartbeat.interval.ms", "max.poll.interval.ms", "session.timeout.ms"});

// Topics are never created by use in the model, so that only `true` asks for something else.
inline constexpr std::string_view kAutoCreate = "auto.create.topics.enable";

// What apply_setting() changes, alphabetically.
std::vector<std::string> setting_keys();

// "0", "1", "all", "-1"
std::optional<model::Acks> acks_of(std::string_view word);

// Why a real key has no effect with the plan's version. Empty: it may have one.
std::string why_without_effect(std::string_view key, const sim::Plan& plan);

// Returns a warning if no broker has the rack of a client.rack, and else an empty text.
std::string why_rack_is_unknown(std::string_view rack, const model::ClusterConfig& config);

// Applies the "key=value" of `--set` to every broker, topic, producer and consumer that has the key. A prefix selects
// one kind of owner (key_tables.h). An owner that rejects a value which others accept keeps its own, with a warning.
// Returns errors and warnings; with an error the plan is as it was. A feature level is only checked here: the plan must
// have been loaded with it (LoadOptions).
std::vector<Problem> apply_setting(sim::Plan& plan, std::string_view assignment);
// The same, but returns only whether Kafka accepts the setting.
bool try_setting(sim::Plan& plan, std::string_view assignment);
// Applies all of them, and returns the problems of each. A setting may rely on a later one to resolve its conflict.
// A setting does not reach an owner for which a later one replaces it.
std::vector<std::vector<Problem>> apply_settings(sim::Plan& plan, const std::vector<std::string>& assignments);

}  // namespace scenarios
