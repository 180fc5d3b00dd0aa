// Whose key is it?
#include <algorithm>
#include <array>
#include <set>

#include "scenarios/plan/key_tables.h"

namespace scenarios {
namespace {

using model::BrokerSettings;
using model::ConsumerConfig;
using model::ProducerConfig;
using model::TopicConfig;

template <typename Owner>
bool is_known(std::string_view key) {
  return find_setting<Owner>(key) != nullptr || is_unmodelled<Owner>(key);
}

struct Home {
  KeyOwner owner{};
  std::string_view kind;   // "a broker key of Kafka"
  std::string_view whose;  // "the cluster"
  std::string_view prefix;
};
constexpr std::array<Home, 4> kHomes{{{KeyOwner::cluster, "a broker key of Kafka", "the cluster", "broker."},
                                      {KeyOwner::topic, "a topic key of Kafka", "a topic", "topic."},
                                      {KeyOwner::producer, "a producer key of Kafka", "a producer", "producer."},
                                      {KeyOwner::consumer, "a consumer key of Kafka", "a consumer", "consumer."}}};
const Home* find_home(std::string_view key) {
  const auto home =
      std::find_if(kHomes.begin(), kHomes.end(), [&](const Home& row) { return is_key_of(row.owner, key); });
  return home == kHomes.end() ? nullptr : &*home;
}

}  // namespace

std::string_view kind_of(KeyOwner owner) { return kHomes[static_cast<std::size_t>(owner)].kind; }

bool is_key_of(KeyOwner owner, std::string_view key) {
  switch (owner) {
    case KeyOwner::cluster:
      return is_known<BrokerSettings>(key) || find_quorum_setting(key) != nullptr || key == kAutoCreate ||
             key == kProtocolVersion || key == kMetadataVersion;
    case KeyOwner::topic:
      return is_known<TopicConfig>(key);
    case KeyOwner::producer:
      return is_known<ProducerConfig>(key);
    case KeyOwner::consumer:
      return is_known<ConsumerConfig>(key);
  }
  return false;
}

ScopedKey scoped_key_of(std::string_view written) {
  if (find_home(written) != nullptr || written.find(':') != std::string_view::npos) return {written};
  for (const Home& home : kHomes) {
    if (!written.starts_with(home.prefix)) continue;
    const std::string_view key = written.substr(home.prefix.size());
    // Many keys begin with "broker." or "topic.", and a misspelt one needs its whole name for the hint.
    if (home.owner >= KeyOwner::producer || is_key_of(home.owner, key)) return {key, home.owner};
  }
  return {written};
}

std::string home_of_key(std::string_view key) {
  const Home* home = find_home(key);
  if (home == nullptr) return {};
  return "\"" + std::string(key) + "\" is " + std::string(home->kind) + ": write it in the \"config\" of " +
         std::string(home->whose);
}

std::string kind_of_key(std::string_view key) {
  const Home* home = find_home(key);
  return home == nullptr ? std::string() : "\"" + std::string(key) + "\" is " + std::string(home->kind);
}

std::vector<std::string> setting_keys() {
  std::set<std::string> keys{"acks"};
  const auto add = [&](const auto& rows) {
    for (const auto& row : rows) keys.emplace(row.key);
  };
  add(broker_settings());
  add(quorum_settings());
  add(topic_settings());
  add(producer_settings());
  add(consumer_settings());
  return {keys.begin(), keys.end()};
}

}  // namespace scenarios
