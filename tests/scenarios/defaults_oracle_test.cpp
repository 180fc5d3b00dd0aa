// Kafka's own classes list its keys and their defaults for each release (tests/oracle/defaults.jsonl). The model has
// the same defaults, says of a key that a release does not have that it has no effect there, and knows all others by
// name.
//
// ACCEPT=1 writes the lists of keys without effect, scenarios/plan/*_keys.inc.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "model/rules/releases.h"
#include "model/rules/rules.h"
#include "scenarios/loader.h"
#include "scenarios/plan/settings.h"
#include "tests/support/json.h"
#include "tests/support/model/transcripts.h"
#include "tools/wire/config_table.h"

namespace defaults_oracle_test {

using namespace scenarios;
using tests::Json;

namespace {

// --- what Kafka says ------------------------------------------------------------------------------

// Of one key, by the line of releases that brought it. nullopt: the key is gone; empty: no text could say the default.
struct Default {
  bool is_text = false;
  std::string text;
};
using History = std::map<std::int32_t, std::optional<Default>>;
using Keys = std::map<std::string, History>;

Keys keys_in(const std::string& file, const std::string& owner) {
  std::ifstream lines(file);
  REQUIRE_MESSAGE(lines.good(), "cannot read " << file);
  Keys keys;
  for (std::string line; std::getline(lines, line);) {
    const Json row = Json::parse(line);
    if (row["of"].text() != owner) continue;
    History& history = keys[row["key"].text()];
    for (const auto& [release, value] : row["since"].members()) {
      const bool is_gone = value.is<std::nullptr_t>(), is_text = value.is<std::string>();
      const Default held{is_text, is_text ? value.text() : std::string()};
      history[model::release_of(release).value().line] = is_gone ? std::nullopt : std::optional(held);
    }
  }
  return keys;
}

// nullopt: a release of this line does not have the key.
std::optional<Default> default_in(const Keys& keys, std::string_view key, const std::string& version) {
  const auto known = keys.find(std::string(key));
  if (known == keys.end()) return std::nullopt;
  const auto after = known->second.upper_bound(model::release_of(version).value().line);
  return after == known->second.begin() ? std::nullopt : std::prev(after)->second;
}

// --- what the model says --------------------------------------------------------------------------

// Real, but no properties of a process: a cluster is formatted with these feature levels.
const std::set<std::string_view> kFeatureLevels{"eligible.leader.replicas.version", "kraft.version"};

enum class Part : std::uint8_t { cluster, quorum, producer, consumer };

// Does a scenario of that version warn that this key has no effect?
bool is_told_without_effect(Part part, const model::Profile& profile, std::string_view key, const std::string& value) {
  const std::string config = Json({{"config", Json::Members{{std::string(key), value}}}}).dump();
  const std::string member = config.substr(1, config.size() - 2);
  const bool is_kraft = part == Part::quorum || !profile.zookeeper;
  std::string text = R"({"cluster": {"mode": ")" + std::string(is_kraft ? "kraft" : "zookeeper") +
                     R"(", "version": ")" + profile.version + R"(", "topics": {"t": {"partitions": [[1, 2, 3]]}})";
  if (part == Part::cluster || part == Part::quorum) text += ", " + member;
  text += "}";
  if (part == Part::producer) text += R"(, "clients": [{"producer": "p1", )" + member + "}]";
  if (part == Part::consumer && std::ranges::contains(kMemberKeys, key)) {
    text += R"(, "clients": [{"consumer": "c", "subscribe": true, )" + member.substr(0, member.rfind('}')) +
            R"(, "group.id": "g"}}])";
  } else if (part == Part::consumer) {
    text += R"(, "clients": [{"consumer": "c", )" + member + "}]";
  }
  const auto loaded = load_scenario("t.json", text + "}");
  for (const Problem& problem : loaded.errors) FAIL(headline_of(problem));
  return std::any_of(loaded.warnings.begin(), loaded.warnings.end(),
                     [](const Problem& problem) { return problem.code == "no-effect"; });
}

template <typename Owner>
void check_release(Part part, const Keys& keys, const model::Profile& profile, const Owner& defaults,
                   std::span<const Setting<Owner>> rows) {
  for (const Setting<Owner>& row : rows) {
    if (kFeatureLevels.contains(row.key)) continue;
    if (row.key.ends_with(".throttled.rate")) continue;  // of DynamicConfig, which KafkaConfig does not list
    CAPTURE(profile.version);
    CAPTURE(row.key);
    const std::optional<Default> kafkas = default_in(keys, row.key, profile.version);
    const std::string own = value_text(row, defaults);
    // The only class without a default is that of replica.selector.class.
    const std::string shown = row.kind == SettingKind::word && kafkas && !kafkas->is_text ? "" : own;
    if (kafkas) CHECK(shown == kafkas->text);
    // The model takes racks of consumers from 2.4 on, when brokers began to look at them (KIP-392).
    const bool is_early = row.key == "client.rack" && profile.version == "2.3";
    CHECK(is_told_without_effect(part, profile, row.key, own.empty() ? "1" : own) == (!kafkas || is_early));
  }
}

// --- keys without effect --------------------------------------------------------------------------

// Modelled, but no rows of a table: a rack is one broker's, topics are not created by use, a feature level is a part of
// the version, and acks stands beside a producer's config.
const std::set<std::string> kReadApart{"acks", "auto.create.topics.enable", "broker.rack",
                                       "inter.broker.protocol.version"};

template <typename Owner>
void erase_modelled(std::span<const Setting<Owner>> rows, Keys& keys) {
  for (const Setting<Owner>& row : rows) keys.erase(std::string(row.key));
}

void check_list(const std::string& owner, const Keys& unmodelled) {
  const std::string file = "scenarios/plan/" + owner + "_keys.inc";
  std::string text = "// tests/scenarios/defaults_oracle_test.cpp writes this file.\n";
  for (const auto& [key, history] : unmodelled) {
    if (!kReadApart.contains(key)) text += "\"" + key + "\",\n";
  }
  const char* accept = std::getenv("ACCEPT");
  if (accept != nullptr && std::string(accept) == "1") std::ofstream(file, std::ios::binary) << text;
  std::ifstream listed(file, std::ios::binary);
  INFO("ACCEPT=1 rewrites " << file);
  CHECK(std::string{std::istreambuf_iterator<char>(listed), std::istreambuf_iterator<char>()} == text);
}

constexpr const char* kCommitted = "tests/oracle/defaults.jsonl";

}  // namespace

TEST_CASE("the defaults of each release are Kafka's, and a key that it lacks has no effect") {
  for (const std::string& file : tests::transcripts("defaults")) {
    CAPTURE(file);
    const Keys brokers = keys_in(file, "broker"), producers = keys_in(file, "producer"),
               consumers = keys_in(file, "consumer");
    REQUIRE(brokers.size() > 400);
    for (const model::Profile& profile : model::profiles()) {
      check_release(Part::cluster, brokers, profile, profile.broker, broker_settings());
      if (profile.kraft) check_release(Part::quorum, brokers, profile, profile.quorum, quorum_settings());
      check_release(Part::producer, producers, profile, profile.producer, producer_settings());
      check_release(Part::consumer, consumers, profile, profile.consumer, consumer_settings());
      const std::string acks = profile.producer.acks == model::Acks::all ? "all" : "1";
      CHECK(acks == default_in(producers, "acks", profile.version).value().text);
    }
  }
}

TEST_CASE("every key of Kafka is modelled, or in a list of those without effect") {
  Keys brokers = keys_in(kCommitted, "broker"), producers = keys_in(kCommitted, "producer"),
       consumers = keys_in(kCommitted, "consumer");
  erase_modelled(broker_settings(), brokers);
  erase_modelled(quorum_settings(), brokers);
  erase_modelled(producer_settings(), producers);
  erase_modelled(consumer_settings(), consumers);
  check_list("broker", brokers);
  check_list("producer", producers);
  check_list("consumer", consumers);
}

TEST_CASE("the topic keys without effect are those of any release that the model lacks") {
  Keys keys;
  for (const wire::TopicKey& row : wire::topic_keys()) keys.try_emplace(std::string(row.key));
  erase_modelled(topic_settings(), keys);
  check_list("topic", keys);
}

}  // namespace defaults_oracle_test
