// Which Kafka a scenario is about: numbers, feature levels, changes that are put back, clients of another version.
#include <string>

#include <doctest/doctest.h>

#include "model/rules/rules.h"
#include "scenarios/loader.h"
#include "scenarios/plan/release.h"

namespace release_test {

using namespace scenarios;

namespace {

Result<sim::Plan> load(const std::string& cluster, const std::string& clients = "", const LoadOptions& options = {}) {
  return load_scenario("s.json",
                       R"({"title": "t", "until": "5s", "cluster": {)" + cluster +
                           R"(, "brokers": 3, "topics": {"t": [[1, 2, 3]]}}, "clients": [)" + clients + "]}",
                       options);
}

std::string errors_of(const Result<sim::Plan>& loaded) {
  std::string text;
  for (const Problem& problem : loaded.errors) text += text_of(problem) + "\n";
  return text;
}
std::string warnings_of(const Result<sim::Plan>& loaded) {
  std::string text;
  for (const Problem& problem : loaded.warnings) text += text_of(problem) + "\n";
  return text;
}
bool has(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

}  // namespace

TEST_CASE("a version is a release, a patch release or one of Confluent Platform") {
  CHECK(load(R"("mode": "zookeeper")").value->version == "3.9");
  CHECK(load(R"("version": "2.8")").value->version == "2.8");
  const auto patched = load(R"("version": "3.7.0", "mode": "kraft", "controllers": 1)");
  REQUIRE(patched.ok());
  CHECK(patched.value->version == "3.7.0");
  CHECK(patched.value->rules->kraft.repeated_registration == model::RepeatedRegistration::begins_anew);
  const auto platform = load(R"("version": "7.6.1")");
  REQUIRE(platform.ok());
  CHECK(platform.value->version == "3.6.1");
  CHECK(platform.value->platform == "Confluent Platform 7.6.1");
}

TEST_CASE("a version that does not exist, or has no such mode, is refused with the reason") {
  const std::string unknown = errors_of(load(R"("version": "2.55")"));
  CHECK(has(unknown, "not a known release"));
  CHECK(has(unknown, "0.10.2 to 3.9"));
  const std::string early = errors_of(load(R"("version": "2.8", "mode": "kraft", "controllers": 1)"));
  CHECK(has(early, "Fencepost does not run Kafka 2.8 in KRaft mode"));
  CHECK(has(early, "modelled from 3.3 on"));
  CHECK(has(errors_of(load(R"("version": "4.2", "mode": "zookeeper")")), "does not run in ZooKeeper mode"));
  CHECK(has(errors_of(load(R"("version": 3.9)")), "is a string"));
}

TEST_CASE("a feature level holds back what comes with it") {
  const auto held = load(R"("version": "2.8", "config": {"inter.broker.protocol.version": "2.6-IV0"})");
  REQUIRE(held.ok());
  CHECK(warnings_of(held) == "");
  CHECK(held.value->rules->isr_channel == model::IsrChannel::zookeeper);
  CHECK(has(errors_of(load(R"("version": "2.6", "config": {"inter.broker.protocol.version": "2.8"})")), "newer than"));
  CHECK(has(errors_of(load(R"("config": {"inter.broker.protocol.version": "old"})")), "is not a value"));
}

TEST_CASE("a setting that came later has no effect, and the scenario says so") {
  const std::string producer = R"({"producer": "p", "config": {"delivery.timeout.ms": 40000, "retries": 5}})";
  const auto old = load(R"("version": "1.1")", producer);
  REQUIRE(old.ok());
  CHECK(has(warnings_of(old), "\"delivery.timeout.ms\" has no effect in Kafka 1.1"));
  CHECK(old.value->config.producers.front().delivery_timeout == model::find_profile("1.1")->producer.delivery_timeout);
  CHECK(old.value->config.producers.front().retries == 5);
  const auto since = load(R"("version": "2.1")", producer);
  CHECK(warnings_of(since) == "");
  CHECK(since.value->config.producers.front().delivery_timeout == model::seconds(40));
}

TEST_CASE("a client has a version of its own, or the cluster's") {
  const auto mixed =
      load(R"("version": "3.9")",
           R"({"producer": "old", "version": "1.1"}, {"producer": "new"}, {"consumer": "c", "version": "4.0"})");
  REQUIRE(mixed.ok());
  const sim::Plan& plan = *mixed.value;
  CHECK(plan.config.producers[0].retries == 0);
  CHECK(plan.config.producers[1].enable_idempotence);
  CHECK(sim::version_of(plan, plan.config.producer_id(0)) == "1.1");
  CHECK(sim::version_of(plan, plan.config.producer_id(1)) == "3.9");
  CHECK(!sim::rules_of(plan, plan.config.producer_id(0)).batches_have_delivery_timeout);
  CHECK(plan.config.consumers.front().metadata_recovery_strategy == model::RecoveryStrategy::rebootstrap);
  CHECK(has(errors_of(load(R"("version": "3.9")", R"({"producer": "p", "version": "5"})")), "not a known release"));
}

TEST_CASE("a change can be put back, and what that means is told") {
  LoadOptions options;
  options.without = {"KIP-101"};
  const auto without = load(R"("version": "3.9")", "", options);
  REQUIRE(without.ok());
  CHECK(without.value->rules->truncation == model::TruncationProtocol::high_watermark);
  CHECK(has(warnings_of(without), "KIP-595"));
  options.without = {"KAFKA-15583"};
  CHECK(has(warnings_of(load(R"("version": "2.6")", "", options)), "has no effect on Kafka 2.6.3"));
}

}  // namespace release_test
