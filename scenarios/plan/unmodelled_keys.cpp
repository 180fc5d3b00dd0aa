// Real keys that the model does not implement. Naming them tells a key without effect from a misspelt one.
//
// Those that Kafka's own classes list stand in *_keys.inc. tests/scenarios/defaults_oracle_test.cpp writes these files.
#include <algorithm>
#include <array>
#include <iterator>

#include "scenarios/plan/settings.h"

namespace scenarios {
namespace {

constexpr std::string_view kBrokerKeys[] = {
#include "scenarios/plan/broker_keys.inc"
};
constexpr std::string_view kIdleTopicKeys[] = {
#include "scenarios/plan/topic_keys.inc"
};
constexpr std::string_view kIdleProducerKeys[] = {
#include "scenarios/plan/producer_keys.inc"
};
constexpr std::string_view kKeysOfLibrdkafka[] = {
#include "scenarios/plan/librdkafka_keys.inc"
};
constexpr std::string_view kIdleConsumerKeys[] = {
#include "scenarios/plan/consumer_keys.inc"
};

// In no list of KafkaConfig, since other classes of the broker read them.
constexpr auto kMoreBrokerKeys = std::to_array<std::string_view>({
    // kafka-configs.sh sets them while a broker runs (DynamicConfig.Broker)
    "replica.alter.log.dirs.io.max.bytes.per.second",
    // AclAuthorizer, StandardAuthorizer
    "allow.everyone.if.no.acl.found",
    "authorizer.zookeeper.connection.timeout.ms",
    "authorizer.zookeeper.max.in.flight.requests",
    "authorizer.zookeeper.session.timeout.ms",
    "authorizer.zookeeper.url",
    "super.users",
    // JmxReporter, KafkaCSVMetricsReporter
    "kafka.csv.metrics.dir",
    "kafka.csv.metrics.reporter.enabled",
    "metrics.jmx.blacklist",
    "metrics.jmx.exclude",
    "metrics.jmx.include",
    "metrics.jmx.whitelist",
    // a feature level, which only a play on Kafka's code sets
    "transaction.version",
    // KIP-966 names it, and no release has it yet
    "unclean.recovery.strategy",
});

constexpr std::string_view kListener = "listener.name.";
// What Confluent Platform adds, and what classes are given that somebody names in another key.
constexpr auto kFamilies = std::to_array<std::string_view>(
    {"confluent.", "config.providers.", "metrics.context.", kListener, "rlmm.config.", "rsm.config."});
constexpr std::size_t kFamiliesOfTopics = 1, kFamiliesOfClients = 3;

std::vector<std::string_view> all_broker_keys() {
  std::vector<std::string_view> keys(std::begin(kBrokerKeys), std::end(kBrokerKeys));
  keys.append_range(kMoreBrokerKeys);
  std::sort(keys.begin(), keys.end());
  return keys;
}

// One slip: up to two characters beside each other are wrong, missing, too many or swapped. Thousands of keys are
// compared with hundreds, so this does not count how far apart two words are.
bool is_slip(std::string_view a, std::string_view b) {
  constexpr std::size_t kSlipMax = 2;
  while (!a.empty() && !b.empty() && a.front() == b.front()) {
    a.remove_prefix(1);
    b.remove_prefix(1);
  }
  while (!a.empty() && !b.empty() && a.back() == b.back()) {
    a.remove_suffix(1);
    b.remove_suffix(1);
  }
  return std::max(a.size(), b.size()) <= kSlipMax;
}

// "listener.name.internal.ssl.keystore.type" has a broker's key behind a name, "listener.name.internal.plain.KEY"
// behind two: a mechanism's comes first.
std::string meant_listener_key(std::string_view key) {
  constexpr std::string_view kPlain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  if (key.find_first_not_of(kPlain) != std::string_view::npos) return {};
  const std::span<const std::string_view> known = unmodelled_broker_keys();
  std::size_t begin = kListener.size();
  for (int names = 0; names < 2; ++names) {
    begin = key.find('.', begin);
    if (begin == std::string_view::npos) break;
    const std::string_view rest = key.substr(++begin);
    if (std::binary_search(known.begin(), known.end(), rest)) return {};
    const auto meant =
        std::find_if(known.begin(), known.end(), [&](std::string_view each) { return is_slip(rest, each); });
    if (meant != known.end()) return std::string(key.substr(0, begin)) + std::string(*meant);
  }
  return {};
}

}  // namespace

std::span<const std::string_view> unmodelled_broker_keys() {
  static const std::vector<std::string_view> kAll = all_broker_keys();
  return kAll;
}
std::span<const std::string_view> unmodelled_topic_keys() { return kIdleTopicKeys; }
std::span<const std::string_view> unmodelled_producer_keys() { return kIdleProducerKeys; }
std::span<const std::string_view> unmodelled_consumer_keys() { return kIdleConsumerKeys; }
std::span<const std::string_view> librdkafka_keys() { return kKeysOfLibrdkafka; }

std::span<const std::string_view> key_families(KeyOwner owner) {
  const std::span<const std::string_view> all(kFamilies);
  if (owner == KeyOwner::cluster) return all;
  return all.first(owner == KeyOwner::topic ? kFamiliesOfTopics : kFamiliesOfClients);
}

std::string meant_in_family(std::string_view key) {
  return key.starts_with(kListener) ? meant_listener_key(key) : std::string();
}

}  // namespace scenarios
