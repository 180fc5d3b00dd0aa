#include "scenarios/plan/settings.h"

#include <algorithm>
#include <set>
#include <string>
#include <type_traits>
#include <vector>

#include <doctest/doctest.h>

#include "scenarios/loader.h"

namespace settings_test {

using model::BrokerSettings;
using model::ProducerConfig;
using model::TopicConfig;
using namespace scenarios;

namespace {

template <typename Owner>
struct Applied {
  Owner owner;
  std::vector<Problem> errors, warnings;
};

template <typename Owner>
Applied<Owner> apply_text(std::string_view json) {
  const Source source("config.json", json);
  Problems problems(source);
  const auto value = parse_json(problems);
  REQUIRE(value);
  Owner owner;
  if constexpr (std::is_same_v<Owner, model::BrokerSettings>) {
    model::QuorumSettings quorum;  // as in the config of a cluster
    apply_config(*value, NodeSettings{owner, &quorum}, problems);
  } else {
    apply_config(*value, owner, problems);
  }
  auto result = problems.finish(0);
  return {owner, result.errors, result.warnings};
}

sim::Plan plan_of(std::string_view text) {
  auto result = load_scenario("plan.json", text);
  REQUIRE(result.ok());
  return std::move(*result.value);
}

constexpr std::string_view kPlan = R"({
  "cluster": {"topics": {"t": {"partitions": [[1, 2, 3]]}, "u": {"partitions": [[1]]}}},
  "clients": [{"producer": "p1", "topic": "t"}, {"producer": "p2", "topic": "t", "acks": 1}]
})";

// `client`: more members of the producer.
Result<sim::Plan> load_with_producer(const std::string& version, std::string_view client) {
  const std::string mode = version == "4.0" ? "kraft" : "zookeeper";
  return load_scenario("t.json", R"({"cluster": {"mode": ")" + mode + R"(", "version": ")" + version + R"(",
  "topics": {"t": {"partitions": [[1, 2, 3]]}}},
 "clients": [{"producer": "p1", )" + std::string(client) +
                                     "}]}");
}

template <typename Owner>
void check_table(std::span<const Setting<Owner>> rows, std::span<const std::string_view> unmodelled) {
  CHECK(std::is_sorted(unmodelled.begin(), unmodelled.end()));
  CHECK(std::adjacent_find(unmodelled.begin(), unmodelled.end()) == unmodelled.end());
  const auto by_key = [](const auto& a, const auto& b) { return a.key < b.key; };
  CHECK(std::is_sorted(rows.begin(), rows.end(), by_key));
  for (const Setting<Owner>& row : rows) {
    CAPTURE(row.key);
    CHECK_FALSE(std::binary_search(unmodelled.begin(), unmodelled.end(), row.key));
    const Owner untouched;
    if (row.kind == SettingKind::text || value_text(row, untouched).empty()) continue;
    CHECK(row.get(untouched) >= row.min);
    CHECK(row.get(untouched) <= row.max);
  }
}

// Two values that differ from each other, a header and whole records as batch.size wants them: a row that sets another
// row's member shows.
template <typename Owner>
void check_every_row_has_a_member_of_its_own(std::span<const Setting<Owner>> rows) {
  for (const Setting<Owner>& row : rows) {
    CAPTURE(row.key);
    if (row.kind == SettingKind::text) continue;
    Owner owner;
    const std::int64_t before = row.get(owner);
    const std::int64_t wanted = row.kind == SettingKind::boolean ? 1 - before : (before == 325 ? 215 : 325);
    const std::int64_t value = std::min(std::max(wanted, row.min), row.max);
    row.set(owner, value);
    CHECK(row.get(owner) == value);
    for (const Setting<Owner>& other : rows) {
      const Owner untouched;
      if (other.key != row.key && other.kind != SettingKind::text) CHECK(other.get(owner) == other.get(untouched));
    }
  }
}

}  // namespace

TEST_CASE("The tables are sorted, disjoint, and hold Kafka's defaults within their limits") {
  check_table(broker_settings(), unmodelled_broker_keys());
  check_table(topic_settings(), unmodelled_topic_keys());
  check_table(producer_settings(), unmodelled_producer_keys());
  check_table(consumer_settings(), unmodelled_consumer_keys());
  CHECK(unmodelled_broker_keys().size() + unmodelled_topic_keys().size() + unmodelled_producer_keys().size() >= 120);
}

TEST_CASE("Every key sets one member and no other") {
  check_every_row_has_a_member_of_its_own(broker_settings());
  check_every_row_has_a_member_of_its_own(topic_settings());
  check_every_row_has_a_member_of_its_own(producer_settings());
  check_every_row_has_a_member_of_its_own(consumer_settings());
}

TEST_CASE("Every member of BrokerSettings has a key") {
  std::size_t members = 0;
  model::for_each_field(BrokerSettings{}, [&](std::string_view, const auto&) { ++members; });
  CHECK(broker_settings().size() == members);
}

TEST_CASE("Values may be numbers, booleans or strings") {
  const auto applied = apply_text<BrokerSettings>(R"({
    "replica.lag.time.max.ms": 10000, "zookeeper.session.timeout.ms": "6000",
    "unclean.leader.election.enable": "true", "controlled.shutdown.enable": false,
    "leader.imbalance.check.interval.seconds": 5, "min.insync.replicas": "2"})");
  CHECK(applied.errors.empty());
  CHECK(applied.warnings.empty());
  CHECK(applied.owner.replica_lag_time_max == model::seconds(10));
  CHECK(applied.owner.zookeeper_session_timeout == model::seconds(6));
  CHECK(applied.owner.unclean_leader_election_enable);
  CHECK_FALSE(applied.owner.controlled_shutdown_enable);
  CHECK(applied.owner.leader_imbalance_check_interval == model::seconds(5));
  CHECK(applied.owner.min_insync_replicas == 2);
}

TEST_CASE("batch.size becomes a number of records") {
  CHECK(apply_text<ProducerConfig>(R"({"batch.size": 16384})").owner.batch_records == 1483);
  CHECK(apply_text<ProducerConfig>(R"({"batch.size": 1600})").owner.batch_records == 139);
  CHECK(apply_text<ProducerConfig>(R"({"batch.size": 0})").owner.batch_records == 1);
}

TEST_CASE("A real key without effect in the model warns, and changes nothing") {
  const auto broker = apply_text<BrokerSettings>(R"({"log.retention.hours": 24})");
  CHECK(broker.errors.empty());
  REQUIRE(broker.warnings.size() == 1);
  CHECK(broker.warnings[0].code == "not-modelled");
  CHECK(broker.owner == BrokerSettings{});
  CHECK(apply_text<TopicConfig>(R"({"cleanup.policy": "compact"})").warnings.size() == 1);
  CHECK(apply_text<ProducerConfig>(R"({"compression.type": "lz4"})").warnings.size() == 1);
}

TEST_CASE("A key that chooses the controllers names the member that does so in a scenario") {
  for (const std::string key : {"process.roles", "controller.quorum.voters"}) {
    const auto applied = apply_text<BrokerSettings>("{\"" + key + "\": \"x\"}");
    REQUIRE(applied.warnings.size() == 1);
    CHECK(applied.warnings[0].hint.find(R"("controllers": ["b1", "b2"])") != std::string::npos);
  }
}

TEST_CASE("No key of Kafka is refused, and none is accepted in silence if it does nothing") {
  const auto only_warns = [](const auto& applied) {
    return applied.errors.empty() && applied.warnings.size() == 1 && applied.warnings[0].code == "not-modelled";
  };
  for (const std::string key :
       {"sasl.jaas.config", "group.share.enable", "advertised.host.name", "log.cleaner.min.cleanable.ratio",
        "replica.alter.log.dirs.io.max.bytes.per.second", "super.users", "listener.name.internal.ssl.keystore.location",
        "listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config", "confluent.balancer.enable"}) {
    CAPTURE(key);
    CHECK(only_warns(apply_text<BrokerSettings>("{\"" + key + "\": \"x\"}")));
  }
  CHECK(only_warns(apply_text<TopicConfig>(R"({"confluent.value.schema.validation": true})")));
  for (const std::string key : {"ssl.protocol", "sasl.login.callback.handler.class", "confluent.monitoring.x"}) {
    CAPTURE(key);
    CHECK(only_warns(apply_text<ProducerConfig>("{\"" + key + "\": \"x\"}")));
    CHECK(only_warns(apply_text<model::ConsumerConfig>("{\"" + key + "\": \"x\"}")));
  }
}

TEST_CASE("A misspelt key behind the name of a listener is told as it is meant") {
  const auto told = [](const std::string& key) {
    const auto applied = apply_text<BrokerSettings>("{\"" + key + "\": \"x\"}");
    REQUIRE(applied.errors.size() == 1);
    return applied.errors[0].hint;
  };
  CHECK(told("listener.name.internal.ssl.keystore.locatoin") ==
        "did you mean \"listener.name.internal.ssl.keystore.location\"?");
  CHECK(told("listener.name.sasl_ssl.plain.sasl.jas.config") ==
        "did you mean \"listener.name.sasl_ssl.plain.sasl.jaas.config\"?");
  CHECK(told("sasl.enabled.mechanism") == "did you mean \"sasl.enabled.mechanisms\"?");
  CHECK(told("broker.rak") == "did you mean \"broker.rack\"?");
}

TEST_CASE("Topics are never created by use, so only true warns") {
  CHECK(apply_text<BrokerSettings>(R"({"auto.create.topics.enable": false})").warnings.empty());
  CHECK(apply_text<BrokerSettings>(R"({"auto.create.topics.enable": "true"})").warnings.size() == 1);
  CHECK(apply_text<BrokerSettings>(R"({"auto.create.topics.enable": 3})").errors.size() == 1);
}

TEST_CASE("An unknown key is an error with a suggestion, or with the place where the key belongs") {
  const auto near = apply_text<BrokerSettings>(R"({"replica.lag.time.max": 1})");
  REQUIRE(near.errors.size() == 1);
  CHECK(near.errors[0].code == "unknown-key");
  CHECK(near.errors[0].hint == "did you mean \"replica.lag.time.max.ms\"?");
  const auto elsewhere = apply_text<ProducerConfig>(R"({"min.insync.replicas": 2})");
  REQUIRE(elsewhere.errors.size() == 1);
  CHECK(elsewhere.errors[0].hint ==
        "\"min.insync.replicas\" is a broker key of Kafka: write it in the \"config\" of the cluster");
}

TEST_CASE("Every mistake of an object is reported, and the rest takes effect") {
  const auto applied = apply_text<BrokerSettings>(
      R"({"min.insync.replicas": 0, "nonsense": 1, "request.timeout.ms": null, "num.replica.fetchers": 4})");
  REQUIRE(applied.errors.size() == 3);
  CHECK(applied.errors[0].code == "out-of-range");
  CHECK(applied.errors[1].code == "unknown-key");
  CHECK(applied.errors[2].code == "wrong-type");
  CHECK(applied.owner.num_replica_fetchers == 4);
}

TEST_CASE("--set changes every broker, and topics that have the key") {
  sim::Plan plan = plan_of(kPlan);
  CHECK(apply_setting(plan, "min.insync.replicas=2").empty());
  for (const BrokerSettings& broker : plan.config.brokers) CHECK(broker.min_insync_replicas == 2);
  for (const TopicConfig& topic : plan.config.topics) CHECK(topic.min_insync_replicas == 2);
  CHECK(apply_setting(plan, "replica.lag.time.max.ms=12000").empty());
  CHECK(plan.config.brokers[2].replica_lag_time_max == model::seconds(12));
}

TEST_CASE("--set changes every owner of a key, unless a prefix selects one") {
  sim::Plan plan = plan_of(kPlan);
  CHECK(apply_setting(plan, "linger.ms=5").empty());
  CHECK(plan.config.producers[1].linger == model::milliseconds(5));
  CHECK(apply_setting(plan, "producer.request.timeout.ms=20000").empty());
  CHECK(plan.config.producers[0].request_timeout == model::seconds(20));
  CHECK(plan.config.brokers[0].request_timeout == model::seconds(30));
  CHECK(apply_setting(plan, "broker.request.timeout.ms=10000").empty());
  CHECK(plan.config.producers[0].request_timeout == model::seconds(20));
  CHECK(plan.config.brokers[0].request_timeout == model::seconds(10));
  CHECK(apply_setting(plan, "request.timeout.ms=5000").empty());
  CHECK(plan.config.producers[0].request_timeout == model::seconds(5));
  CHECK(plan.config.brokers[0].request_timeout == model::seconds(5));
}

TEST_CASE("--set changes acks, as a file would that says so") {
  const auto plan_with = [](const std::string& acks) {
    return plan_of(R"({"cluster": {"topics": {"t": {"partitions": [[1, 2, 3]]}}},
      "clients": [{"producer": "p1", "acks": )" +
                   acks + "}]}");
  };
  const std::vector<std::pair<std::string, std::string>> words{{"all", "\"all\""}, {"1", "1"}, {"0", "0"}};
  for (const auto& from : words) {
    for (const auto& to : words) {
      CAPTURE(from.first);
      CAPTURE(to.first);
      sim::Plan plan = plan_with(from.second);
      CHECK(apply_setting(plan, "acks=" + to.first).empty());
      CHECK(plan.config.producers == plan_with(to.second).config.producers);
    }
  }
  sim::Plan plan = plan_of(kPlan);
  const auto refused = apply_setting(plan, "acks=2");
  REQUIRE(refused.size() == 1);
  CHECK(headline_of(refused[0]) == "--set: error[bad-value]: acks is 0, 1 or all, not \"2\"");
}

TEST_CASE("--set turns idempotence off where it cannot hold, and refuses to turn it on there") {
  sim::Plan plan = plan_of(kPlan);
  CHECK(plan.config.producers[0].enable_idempotence);
  CHECK_FALSE(plan.config.producers[1].enable_idempotence);
  const auto refused = apply_setting(plan, "enable.idempotence=true");
  REQUIRE(refused.size() == 1);
  CHECK(headline_of(refused[0]) == "--set: error[conflict]: p2: enable.idempotence needs acks \"all\"");
  CHECK(apply_setting(plan, "retries=0").empty());
  CHECK_FALSE(plan.config.producers[0].enable_idempotence);
}

TEST_CASE("--set takes a key of consumers that producers have without effect") {
  sim::Plan plan = plan_of(R"({"cluster": {"racks": {"a": [1, 2, 3]}, "topics": {"t": {"partitions": [[1, 2, 3]]}}},
    "clients": [{"producer": "p1"}, {"consumer": "c"}]})");
  CHECK(apply_setting(plan, "client.rack=a").empty());
  CHECK(plan.config.consumers[0].client_rack == "a");
}

// ProducerConfig.postProcessAndValidateIdempotenceConfigs, KafkaProducer.configureInflightRequests.
TEST_CASE("More than five requests in flight turn idempotence off, and since 4.0 Kafka refuses them") {
  constexpr std::string_view kMany = R"("config": {"max.in.flight.requests.per.connection": 10})";
  const auto before = load_with_producer("3.9", kMany), now = load_with_producer("4.0", kMany);
  REQUIRE(before.ok());
  CHECK(before.warnings.empty());
  CHECK_FALSE(before.value->config.producers[0].enable_idempotence);
  REQUIRE(now.ok());
  CHECK_FALSE(now.value->config.producers[0].enable_idempotence);
  REQUIRE(now.warnings.size() == 1);
  CHECK(headline_of(now.warnings[0]) ==
        "t.json:3:85: warning[conflict]: a producer of Kafka 4.0 does not start with "
        "max.in.flight.requests.per.connection=10 unless enable.idempotence is false; the model runs it without "
        "idempotence; set it to at most 5, or enable.idempotence to false");
  CHECK(load_with_producer("4.0", R"("acks": 1, )" + std::string(kMany)).warnings.size() == 1);
  const std::string beside = R"("config": {"max.in.flight.requests.per.connection": 10, "enable.idempotence": )";
  CHECK(load_with_producer("4.0", beside + "false}").warnings.empty());
  CHECK(load_with_producer("4.0", beside + "true}").errors.size() == 1);
  CHECK(load_with_producer("3.9", beside + "true}").errors.size() == 1);

  sim::Plan plan = *load_with_producer("4.0", R"("acks": "all")").value;
  const auto told = apply_setting(plan, "max.in.flight.requests.per.connection=6");
  REQUIRE(told.size() == 1);
  CHECK(told[0].severity == Problem::Severity::warning);
  CHECK(plan.config.producers[0].max_in_flight == 6);
  CHECK_FALSE(plan.config.producers[0].enable_idempotence);
}

TEST_CASE("An idempotent producer of Kafka 0.11 has one request in flight") {
  const std::string idempotent = R"("acks": "all", "config": {"enable.idempotence": true, "retries": 3)";
  const auto usual = load_with_producer("0.11.0", idempotent + "}"),
             chosen = load_with_producer("0.11.0", idempotent + R"(, "max.in.flight.requests.per.connection": 3})");
  REQUIRE(usual.ok());
  CHECK(usual.value->config.producers[0].max_in_flight == 1);
  CHECK(usual.warnings.empty());
  REQUIRE(chosen.ok());
  CHECK(chosen.value->config.producers[0].max_in_flight == 3);
  CHECK(chosen.value->config.producers[0].enable_idempotence);
  CHECK(chosen.warnings.size() == 1);
  CHECK(load_with_producer("1.0", idempotent + "}").value.value().config.producers[0].max_in_flight == 5);
}

TEST_CASE("A --set that is wrong leaves the plan as it was") {
  sim::Plan plan = plan_of(kPlan);
  const model::ClusterConfig before = plan.config;
  for (const std::string_view wrong :
       {"", "=", "=1", "min.insync.replicas", "min.insync.replicas=", "min.insync.replicas=0", "min.insync.replicas=2 ",
        "min.insync.replica=2", "replica.lag.time.max.ms=1", "replica.lag.time.max.ms=99999999999999999999",
        "controlled.shutdown.enable=1", "producer.min.insync.replicas=1", "delivery.timeout.ms=5"}) {
    CAPTURE(wrong);
    const auto problems = apply_setting(plan, wrong);
    REQUIRE(problems.size() == 1);
    CHECK(problems[0].severity == Problem::Severity::error);
    CHECK(plan.config == before);
  }
  const auto warning = apply_setting(plan, "log.dirs=data");
  REQUIRE(warning.size() == 1);
  CHECK(warning[0].severity == Problem::Severity::warning);
  CHECK(plan.config == before);
}

}  // namespace settings_test
