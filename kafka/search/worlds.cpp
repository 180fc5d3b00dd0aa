#include "kafka/search/worlds.h"

#include <fmt/format.h>

#include <algorithm>
#include <initializer_list>
#include <span>

#include "kafka/search/wide_workloads.h"
#include "kafka/search/world_settings.h"
#include "model/rules/releases.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/write/typed_settings.h"
#include "scenarios/write/writer.h"
#include "sim/kernel/dice.h"

namespace scenarios {
namespace {

std::vector<std::string> numbered_names(char letter, std::int64_t count) {
  std::vector<std::string> names;
  for (std::int64_t i = 1; i <= count; ++i) names.push_back(letter + std::to_string(i));
  return names;
}

class WorldDraw {
 public:
  WorldDraw(std::uint64_t seed, bool is_kraft, const std::string& version, Value& scenario)
      : dice_(seed),
        is_kraft_(is_kraft),
        release_(model::nearest_release(version).value_or(model::Release{})),
        scenario_(scenario) {}

  void add_cluster_and_clients(std::uint64_t workload_seed) {
    const std::int64_t brokers = one_of({2, 3, 3, 3, 3, 4, 4});
    const std::int64_t replicas = chance(80) ? std::min<std::int64_t>(brokers, 3) : 2;
    const std::int64_t partitions = one_of({1, 2, 2, 3});
    member_in(cluster(), "brokers") = integer_value(brokers);
    add_metadata_store(brokers);
    Value& topic = member_in(member_in(cluster(), "topics"), "t");
    put(topic, fmt::format(R"("partitions": {}, "replicas": {})", partitions, replicas));
    member_in(member_in(topic, "config"), "min.insync.replicas") = integer_value(one_of({1, 2, 2}));
    if (chance(10)) put(member_in(topic, "config"), R"("unclean.leader.election.enable": true)");
    add_clients("t", replicas);
    add_wide_workloads(workload_seed, is_kraft_, release_, scenario_);
    if (chance(90)) add_racks(brokers);
  }

  void add_cluster_for_application() {
    const std::int64_t brokers = one_of({3, 3, 3, 4});
    member_in(cluster(), "brokers") = integer_value(brokers);
    add_metadata_store(brokers);
    put(cluster(), R"("topics": {"t": {"partitions": 3, "replicas": 3, "config": {"min.insync.replicas": 2}}})");
  }

  void add_clients(const std::string& topic, std::int64_t offsets_replicas) {
    Value clients = tree_of_json("[]");
    const auto add = [&](const std::string& members) -> Value& {
      return clients.items.emplace_back(
          tree_of_json(fmt::format(R"({{{}, "topic": {}}})", members, json_string(topic))));
    };
    // Without keys, a slow producer would stay with one partition for minutes.
    add(fmt::format(R"("producer": "p1", "acks": "all", "rate": "{}/s", "keys": 12)", one_of({2, 3, 5})));
    if (chance(40)) {
      const char* acks = one_of({"1", "1", R"("all", "config": {"enable.idempotence": false})"});
      add(fmt::format(R"("producer": "p2", "rate": "2/s", "keys": 12, "acks": {})", acks));
    }
    const bool is_group = chance(35);
    std::string settings = R"("auto.offset.reset": "earliest")";
    if (is_group || chance(20)) {
      settings += R"(, "group.id": "g")";
      if (has_new_coordinator() && chance(55)) settings += R"(, "group.protocol": "consumer")";
      if (chance(15)) settings += R"(, "enable.auto.commit": false)";
      put_unless_named(config(), R"("offsets.topic.num.partitions": 1)");
      put_unless_named(config(), fmt::format(R"("offsets.topic.replication.factor": {})", offsets_replicas));
    }
    for (const std::string& name : numbered_names('r', is_group ? 2 : one_of({0, 1, 1, 1})))
      add(fmt::format(R"("consumer": "{}", "subscribe": {}, "config": {{{}}})", name, is_group, settings));
    member_in(scenario_, "clients") = std::move(clients);
  }

  void add_settings(const std::set<std::string>& typed_keys) {
    typed_keys_ = typed_keys;
    if (chance(95) && part_or_null(scenario_, "faults").items.empty()) add_rows(kDrawnTimeouts);
    add_rows(kDrawnSettings);
    if (chance(35)) put_unless_named(member_in(scenario_, kOnKafka), R"("delayed_threads": true)");
    add_rows(kDrawnCompression);
  }

 private:
  bool chance(std::uint64_t percent) { return dice_.below(100) < percent; }
  template <typename T>
  T one_of(std::initializer_list<T> values) {
    return std::span(values)[dice_.below(values.size())];
  }
  Value& cluster() { return member_in(scenario_, "cluster"); }
  Value& config() { return member_in(cluster(), "config"); }
  bool is_since(std::string_view first) const { return release_ >= model::release_of(first); }
  bool has_new_coordinator() { return is_since("4.0.0") && config().find("metadata.version") == nullptr; }

  static Value object_of(std::string_view members) { return tree_of_json(fmt::format("{{{}}}", members)); }
  static void put(Value& object, std::string_view members) { merge_patch(object, object_of(members)); }

  void put_unless_named(Value& object, std::string_view members) const {
    const std::vector<Member>& brokers = part_or_null(part_or_null(scenario_, "cluster"), "per_broker").members;
    const auto is_named = [&](const Member& member) {
      return object.find(member.key) != nullptr || typed_keys_.contains(member.key) ||
             std::ranges::any_of(brokers, [&](const Member& one) { return one.value.find(member.key) != nullptr; });
    };
    if (std::ranges::none_of(object_of(members).members, is_named)) put(object, members);
  }

  void add_metadata_store(std::int64_t brokers) {
    if (is_kraft_) add_controllers(brokers);
    if (!is_kraft_) put(cluster(), R"("zookeeper_tick_ms": 1000)");  // a session lasts from 2 to 20 ticks
    add_feature_levels();
  }

  void add_controllers(std::int64_t brokers) {
    const bool is_combined = brokers >= 3 && chance(35);
    const bool is_dynamic = is_since("3.9.0") && chance(35);
    const std::int64_t voters = is_combined ? 3 : one_of({1, 1, 3, 3, 3, 3, 3, 5});
    const std::int64_t all = voters + (is_dynamic && !is_combined && voters < 5 ? 1 : 0);
    member_in(cluster(), "controllers") = is_combined ? strings_value(numbered_names('b', all)) : integer_value(all);
    if (is_dynamic) put(config(), R"("kraft.version": 1)");
    if (all == voters) return;
    member_in(cluster(), "voters") = strings_value(numbered_names('c', voters));
    member_in(cluster(), "bootstrap_servers") = strings_value(numbered_names('c', all));
  }

  // A cluster keeps an older level after an upgrade of its jars.
  void add_feature_levels() {
    const std::int32_t oldest = model::release_of(is_kraft_ ? "3.3" : "2.7").value_or(release_).line;
    if (release_.line > oldest && config().find("kraft.version") == nullptr && chance(20)) {
      const std::int64_t line = dice_.range(std::max(oldest, release_.line - 3), release_.line - 1);
      member_in(config(), is_kraft_ ? "metadata.version" : "inter.broker.protocol.version") =
          string_value(std::string(model::release_lines()[static_cast<std::size_t>(line)].name));
    } else if (is_since("4.1.0") && chance(25)) {
      put(config(), R"("eligible.leader.replicas.version": 0)");
    }
  }

  // A consumer can repeat a fetch without a pause. From afar, it sends 25 requests per second instead of 900.
  void add_racks(std::int64_t brokers) {
    const bool reads_from_follower = chance(25);
    Value latencies = tree_of_json("[]");
    put(cluster(), R"("racks": {"a": [], "b": [2]})");
    for (std::int64_t id = 1; id <= brokers; ++id) {
      if (id != 2) member_in(member_in(cluster(), "racks"), "a").items.push_back(integer_value(id));
    }
    if (chance(30)) latencies.items.push_back(object_of(R"("between": ["a", "b"], "takes": "30ms", "jitter": "10ms")"));
    bool has_consumer = false;
    for (Value& client : member_in(scenario_, "clients").items) {
      put(client, R"("rack": "a")");
      if (client.find("consumer") == nullptr) continue;
      has_consumer = true;
      put(client, reads_from_follower ? R"("rack": "far", "config": {"client.rack": "b"})" : R"("rack": "far")");
    }
    for (const char* rack : {"a", "b"}) {
      if (has_consumer)
        latencies.items.push_back(object_of(fmt::format(R"("between": ["{}", "far"], "takes": "20ms")", rack)));
    }
    if (!latencies.items.empty()) member_in(cluster(), "latency") = std::move(latencies);
    if (has_consumer && reads_from_follower)
      put(config(), R"("replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector")");
  }

  std::vector<Value*> configs_of(DrawnFor owner) {
    using enum DrawnFor;
    if (owner == servers || owner == (is_kraft_ ? kraft : zookeeper) || (owner == new_coordinator && is_since("4.0.0")))
      return {&config()};
    std::vector<Value*> configs;
    for (Value& client : member_in(scenario_, "clients").items) {
      const std::string protocol = part_or_null(config_of_client(client), "group.protocol").text;
      const bool is_classic = (part_or_null(client, "subscribe").boolean || client.find("copier") != nullptr) &&
                              (protocol.empty() || protocol == "classic");
      if (owner == (client.find("producer") != nullptr ? producer : consumer) ||
          (owner == classic_member && is_classic))
        configs.push_back(&config_of_client(client));
    }
    return configs;
  }

  void add_rows(std::span<const DrawnSettings> rows) {
    for (const DrawnSettings& row : rows) {
      if (!chance(row.percent)) continue;
      const auto unused = static_cast<std::size_t>(std::ranges::count(row.choices, ""));
      const std::string_view choice = row.choices.at(dice_.below(row.choices.size() - unused));
      for (Value* config : configs_of(row.owner)) put_unless_named(*config, choice);
    }
  }

  sim::Dice dice_;
  bool is_kraft_;
  model::Release release_;
  Value& scenario_;
  std::set<std::string> typed_keys_;
};

}  // namespace

Value random_world(std::uint64_t seed, bool is_kraft, const std::string& version, bool is_for_application) {
  Value scenario = tree_of_json(
      fmt::format(R"({{"cluster": {{"mode": "{}", "version": "{}"}}}})", is_kraft ? "kraft" : "zookeeper", version));
  WorldDraw draw(seed, is_kraft, version, scenario);
  if (is_for_application) draw.add_cluster_for_application();
  if (!is_for_application) draw.add_cluster_and_clients(sim::mix(seed + 1));
  return scenario;
}

void add_upgrade(const std::string& release, Value& scenario) {
  member_in(scenario, "faults").kind = Value::Kind::array;
  member_in(scenario, "faults")
      .items.push_back(
          tree_of_json(fmt::format(R"({{"at": "10s", "upgrade": "cluster", "to": {}}})", json_string(release))));
}

void add_random_clients(std::uint64_t seed, const sim::Plan& plan, Value& scenario) {
  const model::TopicConfig& topic = plan.config.topics.front();
  WorldDraw(seed, plan.config.is_kraft(), plan.version, scenario)
      .add_clients(topic.name, std::ssize(topic.assignment.front()));
}

void add_random_settings(std::uint64_t seed, const sim::Plan& plan, const std::set<std::string>& typed_keys,
                         Value& scenario) {
  member_in(scenario, "clients").kind = Value::Kind::array;
  WorldDraw(seed, plan.config.is_kraft(), plan.version, scenario).add_settings(typed_keys);
}

}  // namespace scenarios
