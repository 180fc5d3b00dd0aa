#include "scenarios/write/random_cluster.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <initializer_list>
#include <span>
#include <string_view>
#include <vector>

#include "model/rules/changes.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/release.h"
#include "scenarios/write/random_settings.h"
#include "scenarios/write/writer.h"
#include "sim/kernel/dice.h"

namespace scenarios {
namespace {

bool has_key(const model::Release& release, const std::string& key) {
  const model::Change* change = model::change_that_brought(key);
  return change == nullptr || model::has(release, *change);
}

bool reads_from_followers(const model::Release& release) { return model::has(release, *model::find_change("KIP-392")); }

void put_json(Value& object, std::string_view key, std::string_view json) {
  member_in(object, key) = tree_of_json(json);
}

class ClusterDraw {
 public:
  ClusterDraw(std::uint64_t seed, const ClusterLimits& limits) : dice_(seed), feature_(limits.feature) {
    const model::Modes modes =
        limits.modes == model::Modes::both && !limits.version.empty() ? modes_of(limits.version) : limits.modes;
    is_kraft_ = modes == model::Modes::both ? chance(60, RareFeature::spare_voter) : modes == model::Modes::kraft;
    version_ = limits.version.empty() ? random_version() : limits.version;
    release_ = model::release_of(kafka_version_of(version_)).value();
    brokers_ = chance(2) ? one_of({1, 10}) : one_of({2, 3, 3, 3, 3, 4, 4, 4, 5});
  }

  std::string text() {
    member_in(cluster(), "mode") = string_value(is_kraft_ ? "kraft" : "zookeeper");
    member_in(cluster(), "version") = string_value(version_);
    member_in(cluster(), "brokers") = integer_value(brokers_);
    add_settings();
    if (is_kraft_) add_controllers();
    add_racks();
    add_topics();
    add_odd_start();
    add_clients();
    if (chance(10, RareFeature::flushes)) add_flushes();
    if (scenario_.find("pins") == nullptr) vary_clients();
    if (chance(12, RareFeature::rare_settings)) add_rare_settings();
    if (config().find("leader.replication.throttled.rate") != nullptr && scenario_.find("faults") == nullptr &&
        chance(30))
      put_json(scenario_, "faults", R"([{"at": "8s", "throttle": "400kB/s"}])");
    // The search decides when a run ends. Producers without a count write until then.
    put_json(scenario_, "until", R"("15s")");
    return json_of(scenario_);
  }

 private:
  bool chance(std::uint64_t percent) { return dice_.below(100) < percent; }
  bool chance(std::uint64_t percent, RareFeature certain) { return chance(percent) || feature_ == certain; }
  template <typename T>
  T one_of(std::initializer_list<T> values) {
    return *(values.begin() + dice_.below(values.size()));
  }
  Value& cluster() { return member_in(scenario_, "cluster"); }
  Value& config() { return member_in(cluster(), "config"); }

  // Half of the clusters have one of the newest releases, because those releases make the most promises.
  std::string random_version() {
    std::vector<std::string> versions = known_versions();
    std::erase_if(versions, [&](const std::string& one) { return !model::applies_in(modes_of(one), is_kraft_); });
    if (chance(55, RareFeature::spare_voter)) return versions[versions.size() - 1 - (chance(70) ? 0 : dice_.below(4))];
    const std::string& version = versions[dice_.below(versions.size())];
    if (chance(70)) return version;
    model::Release release = model::release_of(version).value();
    release.patch = static_cast<std::int32_t>(dice_.range(0, release.patch));
    return model::text_of(release);
  }

  // Returns the name of a release whose line is at most `older` lines before the cluster's and `newer` lines after it.
  std::string version_near(std::int32_t older, std::int32_t newer, std::int32_t first_line = 0) {
    const std::vector<std::string> versions = known_versions();
    const std::int64_t last = std::min<std::int64_t>(release_.line + newer, std::ssize(versions) - 1);
    return versions[static_cast<std::size_t>(dice_.range(std::max(release_.line - older, first_line), last))];
  }

  void draw_settings(std::span<const RandomSetting> settings, const std::string& prefix, const model::Release& release,
                     Value& into) {
    for (const RandomSetting& setting : settings) {
      // Brokers and clients got the limits of connecting in the same release.
      const std::string key = (setting.key.starts_with("socket.connection.") ? "" : prefix) + std::string(setting.key);
      const bool applies = model::applies_in(setting.modes, is_kraft_) && has_key(release, key);
      if (!applies || !chance(setting.percent)) continue;
      const auto unused = static_cast<std::size_t>(std::ranges::count(setting.values, ""));
      put_json(into, setting.key, setting.values[dice_.below(setting.values.size() - unused)]);
    }
  }

  void add_settings() {
    if (chance(99)) {
      draw_settings(kShortTimeouts, "", release_, config());
      if (!is_kraft_) put_json(cluster(), "zookeeper_tick_ms", "1000");
    }
    draw_settings(kRandomBrokerSettings, "", release_, config());
    if (chance(3)) {
      // Each write with acks=all now takes a whole fetch wait. A longer wait would overload the cluster.
      // A fetch waits for three small batches, unless its own limit allows fewer.
      const bool has_limit = config().find("replica.fetch.max.bytes") != nullptr ||
                             config().find("replica.fetch.response.max.bytes") != nullptr;
      put_json(config(), "replica.fetch.min.bytes", has_limit ? "30" : "200");
      put_json(config(), "replica.fetch.wait.max.ms", "200");
    }
    if (chance(45)) draw_settings(kFrequentSnapshots, "", release_, config());
    if (chance(6)) {
      std::int32_t first_line = 0;
      while (!model::applies_in(modes_of(known_versions()[static_cast<std::size_t>(first_line)]), is_kraft_))
        ++first_line;
      const std::string level = version_near(8, 0, first_line);
      member_in(config(), feature_level_key(is_kraft_)) = string_value(level);
      return;
    }
    if (is_kraft_ && has_key(release_, "eligible.leader.replicas.version"))
      put_json(config(), "eligible.leader.replicas.version", chance(80) ? "1" : "0");
    has_dynamic_voters_ = is_kraft_ && has_key(release_, "kraft.version") && chance(50, RareFeature::spare_voter);
    if (has_dynamic_voters_) put_json(config(), "kraft.version", "1");
  }

  void add_controllers() {
    if (chance(25) && feature_ != RareFeature::spare_voter) {
      put_json(cluster(), "controllers", brokers_ >= 3 && chance(85) ? R"(["b1", "b2", "b3"])" : R"(["b1"])");
      return;
    }
    if (has_dynamic_voters_ && chance(50, RareFeature::spare_voter)) {
      put_json(cluster(), "controllers", "4");
      put_json(cluster(), "voters", R"(["c1", "c2", "c3"])");
      put_json(cluster(), "bootstrap_servers", R"(["c1", "c2", "c3", "c4"])");
      controllers_ = 4;
      return;
    }
    controllers_ = chance(8) ? one_of({2, 5}) : one_of({1, 3});
    member_in(cluster(), "controllers") = integer_value(controllers_);
  }

  std::vector<std::string> servers() const {
    std::vector<std::string> names;
    for (int id = 1; id <= brokers_; ++id) names.push_back(fmt::format("b{}", id));
    for (int id = 1; id <= controllers_; ++id) names.push_back(fmt::format("c{}", id));
    if (!is_kraft_) names.emplace_back("zookeeper");
    return names;
  }

  // Distance makes every exchange take long enough for a fault to fall into it.
  void add_racks() {
    if (brokers_ == 1 || !chance(55)) return;
    racks_ = std::min(brokers_, one_of({2, 2, 3}));
    const std::vector<std::string> names = servers();
    for (std::size_t i = 0; i < names.size(); ++i) {
      Value& rack = member_in(member_in(cluster(), "racks"), rack_name(i % static_cast<std::size_t>(racks_)));
      rack.kind = Value::Kind::array;
      rack.items.push_back(string_value(names[i]));
    }
    if (chance(70)) {
      const int takes = one_of({4, 20, 40});
      put_json(cluster(), "latency",
               fmt::format(R"([{{"between": ["{}", "{}"], "takes": "{}ms", "jitter": "{}ms"}}])", rack_name(0),
                           rack_name(1), takes, takes / 2));
    }
    reads_nearby_ = reads_from_followers(release_) && chance(70);
    if (reads_nearby_)
      put_json(config(), "replica.selector.class", R"("org.apache.kafka.common.replica.RackAwareReplicaSelector")");
  }
  static std::string rack_name(std::size_t rack) { return std::array{"east", "west", "north"}[rack]; }

  std::vector<int> random_replicas(int count) {
    std::vector<int> replicas;
    while (std::ssize(replicas) < count) {
      const auto broker = static_cast<int>(dice_.range(1, brokers_));
      if (std::ranges::find(replicas, broker) == replicas.end()) replicas.push_back(broker);
    }
    return replicas;
  }

  Value& add_topic(const std::string& name, int partitions) {
    const int replicas = std::min(brokers_, chance(8) ? one_of({1, 4}) : one_of({2, 3, 3}));
    Value& topic = member_in(member_in(cluster(), "topics"), name);
    put_json(topic, "partitions", "[]");
    // A fetcher opens a fetch session only if it has several partitions of one leader.
    const bool is_alike = partitions > 2 && chance(60);
    std::vector<int> assignment;
    for (int i = 0; i < partitions; ++i) {
      if (i == 0 || !is_alike) assignment = random_replicas(replicas);
      member_in(topic, "partitions").items.push_back(tree_of_json(fmt::format("[{}]", fmt::join(assignment, ", "))));
    }
    Value& settings = member_in(topic, "config");
    member_in(settings, "min.insync.replicas") = integer_value(std::min(replicas, chance(8) ? 3 : one_of({1, 2, 2})));
    put_json(settings, "unclean.leader.election.enable", chance(20) ? "true" : "false");
    return topic;
  }

  void add_topics() {
    partitions_ = chance(8) ? 5 : one_of({1, 1, 1, 2});
    Value& topic = add_topic("t", partitions_);
    if (chance(10, RareFeature::slow_copies)) add_slow_copies(topic);
    has_second_topic_ = chance(15);
    if (has_second_topic_) add_topic("u", 1);
    if (!chance(20)) return;
    add_topic("idle", one_of({1, 4, 6}));
    if (chance(30))
      put_json(scenario_, "faults", fmt::format(R"([{{"at": "{}s", "create_topic": "idle"}}])", dice_.range(4, 14)));
  }

  // A new replica then needs seconds to catch up.
  void add_slow_copies(Value& topic) {
    put_json(topic, "record_size", R"("1kB")");
    put_json(topic, "holds", R"("2MB")");
    put_json(config(), "replica.fetch.max.bytes", "500000");
    if (chance(60)) return put_json(cluster(), one_of({"network", "disk"}), R"("1MB/s")");
    for (const std::string side : {"leader", "follower"}) {
      put_json(config(), side + ".replication.throttled.rate", "200000");
      put_json(member_in(topic, "config"), side + ".replication.throttled.replicas", R"("*")");
    }
  }

  void add_odd_start() {
    if (!is_kraft_ && chance(10)) put_json(cluster(), "other_partitions", "2000");
    if (chance(8)) {
      put_json(cluster(), "boot", R"("together")");
    } else if (!is_kraft_) {
      member_in(cluster(), "boots_first") = string_value(fmt::format("b{}", dice_.range(1, brokers_)));
    }
    // The last broker is never a voter here, so Raft's guarantees are kept.
    if (brokers_ > 3 && chance(15)) put_json(cluster(), one_of({"down", "ephemeral"}), fmt::format("[{}]", brokers_));
    if (!chance(cluster().find("down") == nullptr ? 4 : 50)) return;
    Value& topic = member_in(member_in(cluster(), "topics"), "t");
    Value isr = topic.find("partitions")->items.front();
    isr.items.resize(1 + dice_.below(isr.items.size()));
    member_in(member_in(topic, "isr"), "0") = isr;
  }

  // Kafka 4.0 works with clients from 2.1 on, and its clients work with brokers from 2.1 on. That is 18 release lines.
  Value& add_client(const std::string& kind, const std::string& name, const std::string& topic) {
    constexpr std::int32_t kLinesApart = 18;
    Value& clients = member_in(scenario_, "clients");
    clients.kind = Value::Kind::array;
    Value& client = clients.items.emplace_back(tree_of_json("{}"));
    member_in(client, kind) = string_value(name);
    member_in(client, "topic") = string_value(topic);
    if (racks_ > 0)
      member_in(client, "rack") = string_value(rack_name(dice_.below(static_cast<std::uint64_t>(racks_))));
    if (chance(25)) member_in(client, "version") = string_value(version_near(kLinesApart, kLinesApart));
    const std::span<const RandomSetting> settings =
        kind == "producer" ? std::span<const RandomSetting>(kRandomProducerSettings) : kRandomConsumerSettings;
    draw_settings(settings, kind + ".", release_of(client), member_in(client, "config"));
    return client;
  }
  model::Release release_of(const Value& client) const {
    const Value* version = client.find("version");
    return version == nullptr ? release_ : model::release_of(version->text).value();
  }

  void add_producer(const std::string& name, const std::string& topic, std::string_view acks) {
    Value& producer = add_client("producer", name, topic);
    put_json(producer, "acks", acks);
    put_json(producer, "start", R"("0s")");
    // A distant follower that gets one batch per fetch could never keep up with a fast producer.
    const bool is_fast = cluster().find("latency") == nullptr && chance(5);
    member_in(producer, "rate") = integer_value(is_fast ? 10 : one_of({1, 2, 2, 3}));
    if (chance(8)) member_in(producer, "count") = integer_value(dice_.range(1, 30));
    if (topic == "t" && partitions_ > 1 && chance(60)) {
      const bool has_keys = chance(30);
      put_json(producer, has_keys ? "keys" : "partition", has_keys ? R"(["alice", "bob", "carol", "dave"])" : "0");
    }
    if (chance(5)) draw_settings(kSmallBuffer, "producer.", release_of(producer), member_in(producer, "config"));
    const bool may_be_idempotent = acks == R"("all")" && chance(80);
    draw_settings(may_be_idempotent ? kWithIdempotence : kWithoutIdempotence, "producer.", release_of(producer),
                  member_in(producer, "config"));
  }

  void add_consumer(const std::string& name) {
    Value& consumer = add_client("consumer", name, "t");
    member_in(consumer, "start") = time_value(model::seconds(chance(65) ? 1 : dice_.range(2, 14)));
    if (chance(3)) member_in(consumer, "seek") = integer_value(0);
    if (chance(3)) put_json(member_in(consumer, "config"), "auto.offset.reset", R"("none")");
    if (!reads_nearby_ || !reads_from_followers(release_of(consumer))) return;
    const Value rack = *consumer.find("rack");
    member_in(member_in(consumer, "config"), "client.rack") = rack;
  }

  void add_clients() {
    add_producer("p1", "t", chance(92) ? R"("all")" : "1");
    if (has_second_topic_ || chance(35))
      add_producer("p2", has_second_topic_ ? "u" : "t", one_of({"1", "1", "1", "0", R"("all")"}));
    if (!reads_nearby_ && !chance(50)) return;
    add_consumer("r1");
    if (chance(30)) add_consumer("r2");
    if (cluster().find("down") == nullptr && feature_ == RareFeature::none && chance(8)) join_group();
  }

  Value& topic_config() { return member_in(member_in(member_in(cluster(), "topics"), "t"), "config"); }
  std::vector<Value>& clients() { return member_in(scenario_, "clients").items; }

  // With these settings, the search also makes disks fail and hang.
  void add_flushes() {
    draw_settings(kBrokerFlushes, "", release_, config());
    draw_settings(kTopicFlushes, "", release_, topic_config());
    if (chance(30)) put_json(cluster(), "log_recovery", R"("2s")");
  }

  void draw_for_client(std::span<const RandomSetting> settings, Value& client) {
    const bool is_java = client.find("library") == nullptr;
    const model::Release release = is_java ? release_of(client) : model::release_of(known_versions().back()).value();
    const std::string prefix = client.find("producer") != nullptr ? "producer." : "consumer.";
    draw_settings(settings, prefix, release, member_in(client, "config"));
  }

  void vary_clients() {
    const bool commits = chance(10, RareFeature::commits) || feature_ == RareFeature::group;
    const bool subscribes = commits && feature_ != RareFeature::commits && chance(70, RareFeature::group);
    for (const std::string name : {"r3", "r4"}) {
      const auto has_consumers = [&](std::ptrdiff_t count) {
        return std::ranges::count_if(clients(), [](const Value& one) { return one.find("consumer") != nullptr; }) >=
               count;
      };
      if (commits && !has_consumers(subscribes ? 2 : 1)) add_consumer(name);
    }
    const bool has_librdkafka = chance(commits ? 30 : 10, RareFeature::librdkafka);
    for (Value& client : clients()) {
      if (has_librdkafka && chance(75, RareFeature::librdkafka)) use_librdkafka(client);
    }
    if (commits) add_group(subscribes);
  }

  void use_librdkafka(Value& client) {
    const bool reads_nearby = client.find("config")->find("client.rack") != nullptr;
    erase_member(client, "version");
    put_json(client, "library", R"("librdkafka")");
    put_json(client, "config", "{}");
    draw_for_client(kLibrdkafkaConnections, client);
    if (client.find("consumer") != nullptr) {
      if (reads_nearby) member_in(member_in(client, "config"), "client.rack") = *client.find("rack");
      return draw_for_client(kRandomLibrdkafkaConsumer, client);
    }
    draw_for_client(kRandomLibrdkafkaProducer, client);
    if (client.find("acks")->text == "all" && has_key(release_, "producer.enable.idempotence") && chance(50))
      put_json(member_in(client, "config"), "enable.idempotence", "true");
  }

  void add_group(bool subscribes) {
    add_topic("__consumer_offsets", 1);
    if (subscribes) draw_settings(kRandomCoordinatorSettings, "", release_, config());
    for (Value& client : clients()) {
      if (client.find("consumer") == nullptr) continue;
      erase_member(client, "seek");
      draw_for_client(kRandomCommitSettings, client);
      if (!subscribes) return;  // two such consumers would overwrite each other's commits
      put_json(client, "subscribe", "true");
      draw_for_client(kRandomMemberSettings, client);
      const std::string key = "consumer.group.instance.id";
      if (has_key(release_, key) && has_key(release_of(client), key) && chance(25))
        member_in(member_in(client, "config"), "group.instance.id") = *client.find("consumer");
    }
  }

  void add_rare_settings() {
    draw_settings(kRareBrokerSettings, "", release_, config());
    for (Value& client : clients()) {
      draw_for_client(kRareClientSettings, client);
      if (client.find("library") == nullptr) draw_for_client(kRareJavaSettings, client);
    }
  }

  // Recordings put a consumer into a group with the pins of a boot. Pins must list every process that starts.
  void join_group() {
    erase_member(cluster(), "boot");
    erase_member(cluster(), "boots_first");
    Value starts = tree_of_json("[]");
    const auto start = [&](const std::string& node, const std::string& at) -> Value& {
      return starts.items.emplace_back(tree_of_json(fmt::format(R"({{"node": "{}", "at": "{}"}})", node, at)));
    };
    for (const std::string& server : servers()) start(server, server == "zookeeper" ? "-15s" : "-14s");
    for (const Value& client : scenario_.find("clients")->items) {
      Value& pins = start(client.members.front().value.text, client.find("start")->text);
      if (client.find("consumer") == nullptr) continue;
      merge_patch(pins, tree_of_json(R"({"group_join": "3s", "first_metadata_max": "1s", "group_offsets": "t-0"})"));
    }
    member_in(member_in(scenario_, "pins"), "starts") = starts;
  }

  sim::Dice dice_;
  RareFeature feature_;
  Value scenario_ = tree_of_json("{}");
  bool is_kraft_ = false, has_dynamic_voters_ = false, has_second_topic_ = false, reads_nearby_ = false;
  std::string version_;
  model::Release release_;
  int brokers_ = 0, controllers_ = 0, racks_ = 0, partitions_ = 0;  // `partitions_` are those of the topic "t"
};

}  // namespace

RareFeature reserved_feature(std::uint64_t cluster) {
  using enum RareFeature;
  constexpr std::uint64_t kEvery = 4;
  // Groups have the most invariants of their own.
  constexpr std::array kRotation{group, flushes, spare_voter, librdkafka, group, commits, slow_copies, rare_settings};
  return cluster % kEvery == kEvery - 1 ? kRotation.at(cluster / kEvery % kRotation.size()) : none;
}

std::string random_cluster(std::uint64_t seed, const ClusterLimits& limits) { return ClusterDraw(seed, limits).text(); }

model::Modes modes_of(const std::string& version) {
  const model::Profile* profile = model::find_profile(kafka_version_of(version));
  ENSURE(profile != nullptr);
  if (profile->kraft == profile->zookeeper) return model::Modes::both;
  return profile->kraft ? model::Modes::kraft : model::Modes::zookeeper;
}

}  // namespace scenarios
