#include "kafka/search/wide_workloads.h"

#include <fmt/format.h>

#include <initializer_list>
#include <span>
#include <string_view>

#include "model/config.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/kafka_only.h"
#include "sim/kernel/dice.h"

namespace scenarios {
namespace {

enum class Workload : std::uint8_t { transactions, groups, cleaning, directories };

class WorkloadDraw {
 public:
  WorkloadDraw(std::uint64_t seed, bool is_kraft, model::Release release, Value& scenario)
      : dice_(seed), is_kraft_(is_kraft), release_(release), scenario_(scenario) {}

  void add_some() {
    using enum Workload;
    // Only these workloads run the code of transactions and of the cleaner (tests/jvm/search_mix.md).
    if (chance(25)) return;
    const Workload first = one_of({transactions, transactions, transactions, groups, cleaning, cleaning, directories});
    const auto has = [&](Workload workload) { return workload == first || chance(20); };
    // KIP-858 brought several directories to KRaft.
    const bool has_directories = has(directories) && (!is_kraft_ || has_feature_of("3.7.0"));
    if (has_directories)
      put(member_in(scenario_, kOnKafka), fmt::format(R"("log_directories": {})", one_of({2, 2, 3})));
    if (has_directories && is_kraft_ && chance(50)) put(config(), R"("log.dir.failure.timeout.ms": 4000)");
    if (has(transactions)) add_transactions();
    if (has(groups)) add_group();
    if (has(cleaning) || (first == directories && !has_directories)) add_cleaning();
    // Otherwise, the retention that an operator gives the brokers would delete the groups.
    if (member_in(member_in(scenario_, "cluster"), "topics").find(model::kOffsetsTopic) != nullptr)
      put(topic(model::kOffsetsTopic), R"("config": {"cleanup.policy": "compact"})");
  }

 private:
  bool chance(std::uint64_t percent) { return dice_.below(100) < percent; }
  template <typename T>
  T one_of(std::initializer_list<T> values) {
    return std::span(values)[dice_.below(values.size())];
  }
  static void put(Value& object, std::string_view members) {
    merge_patch(object, tree_of_json(fmt::format("{{{}}}", members)));
  }
  Value& config() { return member_in(member_in(scenario_, "cluster"), "config"); }
  Value& topic(std::string_view name) { return member_in(member_in(member_in(scenario_, "cluster"), "topics"), name); }
  std::int64_t replicas() { return part_or_null(topic("t"), "replicas").integer; }
  Value& add_client(std::string_view members) {
    put(member_in(scenario_, "clients").items.emplace_back(tree_of_json("{}")), members);
    return member_in(scenario_, "clients").items.back();
  }
  // A cluster with an older feature level lacks the features of its jars.
  bool has_feature_of(std::string_view first) {
    return release_ >= model::release_of(first) && config().find("metadata.version") == nullptr;
  }
  void put_protocol(Value& client) {
    if (!has_feature_of("4.0.0") || chance(50)) return;
    put(member_in(client, "config"), R"("group.protocol": "consumer")");
    if (chance(30)) put(member_in(client, "config"), R"("group.remote.assignor": "range")");
  }
  void add_coordinator_of_groups() {
    put(config(),
        fmt::format(R"("offsets.topic.num.partitions": 1, "offsets.topic.replication.factor": {})", replicas()));
  }

  void add_transactions() {
    // The scenario declares the coordinators' topic, so that an operator can move its partition.
    const std::int64_t least = one_of<std::int64_t>({1, 2, 2});
    put(topic("__transaction_state"),
        fmt::format(R"("partitions": 1, "replicas": {}, "config": {{"min.insync.replicas": {},
                       "cleanup.policy": "compact"}})",
                    replicas(), least));
    put(config(), R"("transaction.abort.timed.out.transaction.cleanup.interval.ms": 2000)");
    // A distant follower that fetches one batch at a time never catches up with the coordinator's many small writes.
    if (part_or_null(config(), "replica.fetch.max.bytes").integer == 1)
      put(config(), R"("replica.fetch.max.bytes": 400)");
    if (is_kraft_ && has_feature_of("4.0.0") && chance(20)) put(config(), R"("transaction.version": 1)");
    const int timeout_ms = one_of({4'000, 15'000, 15'000});
    add_transactional_producer("p3", 0, timeout_ms);
    if (chance(30)) add_transactional_producer("p4", dice_.range(15, 150), timeout_ms);
    add_client(R"("consumer": "r3", "topic": "t",
                  "config": {"auto.offset.reset": "earliest", "isolation.level": "read_committed"})");
    if (chance(50)) add_copiers(timeout_ms);
  }

  void add_transactional_producer(std::string_view name, std::int64_t start_seconds, int timeout_ms) {
    Value& producer = add_client(fmt::format(
        R"("producer": "{}", "topic": "t", "acks": "all", "rate": "2/s", "keys": 12, "start": "{}s",
           "config": {{"transactional.id": "tx", "transaction.timeout.ms": {}}})",
        name, start_seconds, timeout_ms));
    Value& plan = member_in(producer, "transactions");
    const int records = one_of({1, 2, 4});
    put(plan, fmt::format(R"("records": {})", records));
    if (chance(80)) put(plan, fmt::format(R"("abort_every": {})", one_of({2, 3, 5})));
    if (!chance(50)) return;
    const bool is_long = one_of({false, true});
    put(plan, is_long ? R"("open_for": "3s")" : R"("open_for": "300ms")");
    // A test of the saved play waits for every record that was due, so the producer must keep up with its rate.
    if (is_long) put(producer, fmt::format(R"("rate": "{}.{:02}/s")", records / 4, records % 4 * 25));
  }

  void add_copiers(int timeout_ms) {
    const std::int64_t partitions = one_of({1, 2});
    const std::int64_t copies = one_of<std::int64_t>({1, 2, replicas()});
    put(topic("u"), fmt::format(R"("partitions": {}, "replicas": {}, "config": {{"min.insync.replicas": {}}})",
                                partitions, copies, copies > 2 ? 2 : 1));
    add_coordinator_of_groups();
    const bool has_two = chance(40);
    for (const std::string_view name : {"x1", "x2"}) {
      // Each poll is a transaction, so the copier lets its input gather.
      Value& copier = add_client(fmt::format(
          R"("copier": "{}", "from": "t", "to": "u", "config": {{"group.id": "copiers", "transaction.timeout.ms": {},
             "fetch.min.bytes": 2000, "max.poll.records": 500, "max.partition.fetch.bytes": 1048576}})",
          name, timeout_ms));
      if (chance(60)) put(copier, fmt::format(R"("abort_every": {})", one_of({3, 7})));
      put_protocol(copier);
      if (!has_two) break;
    }
  }

  void add_group() {
    add_coordinator_of_groups();
    const bool is_static = chance(25);
    const bool commits_itself = chance(20);
    for (const std::string_view name : {"m1", "m2", "m3"}) {
      Value& member = add_client(fmt::format(R"("consumer": "{}", "topic": "t", "subscribe": true,
                                                "config": {{"group.id": "h", "auto.offset.reset": "earliest"}})",
                                             name));
      if (chance(50)) put(member, fmt::format(R"("start": "{}ms")", dice_.range(1, 40'000)));
      if (is_static) put(member_in(member, "config"), fmt::format(R"("group.instance.id": "{}")", name));
      if (commits_itself) put(member_in(member, "config"), R"("enable.auto.commit": false)");
      put_protocol(member);
    }
    if (chance(50)) return;
    // Members with different subscriptions need other assignors.
    put(topic("v"), fmt::format(R"("partitions": 3, "replicas": {})", replicas()));
    put_protocol(add_client(R"("consumer": "m4", "topic": "v", "subscribe": true, "config": {"group.id": "h"})"));
  }

  void add_cleaning() {
    put(config(), R"("log.cleaner.backoff.ms": 1000, "log.retention.check.interval.ms": 1000)");
    if (release_ >= model::release_of("3.8.0")) put(config(), R"("log.initial.task.delay.ms": 1000)");
    const std::string_view policy = one_of<std::string_view>({"compact", "compact", "delete", "compact,delete"});
    Value& settings = member_in(topic("t"), "config");
    put(settings, fmt::format(R"("cleanup.policy": "{}", "segment.ms": {})", policy, one_of({1'500, 4'000})));
    if (policy.ends_with("delete"))
      put(settings, one_of({R"("retention.ms": 5000)", R"("retention.ms": 20000)", R"("retention.bytes": 2000)"}));
    if (!policy.starts_with("compact")) return;
    put(settings, fmt::format(R"("min.cleanable.dirty.ratio": 0.01, "delete.retention.ms": {})",
                              one_of({4'000, 20'000, 60'000})));
    for (Value& client : member_in(scenario_, "clients").items) {
      if (client.find("producer") != nullptr && chance(80))
        put(client, fmt::format(R"("tombstone_every": {})", one_of({5, 7})));
    }
  }

  sim::Dice dice_;
  bool is_kraft_;
  model::Release release_;
  Value& scenario_;
};

}  // namespace

void add_wide_workloads(std::uint64_t seed, bool is_kraft, model::Release release, Value& scenario) {
  WorkloadDraw(seed, is_kraft, release, scenario).add_some();
}

}  // namespace scenarios
