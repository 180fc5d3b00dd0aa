// Clusters of real size from their files: all of it, and what is said beyond the limits.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "scenarios/loader.h"
#include "tools/cluster_files/from_cluster.h"

namespace from_large_cluster_test {

using namespace scenarios;

namespace {

struct Described {
  std::string name;
  std::size_t partitions = 1;
  std::vector<std::int32_t> replicas;  // of each partition
};
std::string description_of(const std::vector<Described>& topics) {
  std::string text;
  for (const Described& topic : topics) {
    std::string replicas;
    for (const std::int32_t id : topic.replicas) replicas += (replicas.empty() ? "" : ",") + std::to_string(id);
    text += "Topic: " + topic.name + "\tPartitionCount: " + std::to_string(topic.partitions) + "\tConfigs: \n";
    for (std::size_t p = 0; p < topic.partitions; ++p) {
      text += "\tTopic: " + topic.name + "\tPartition: " + std::to_string(p) +
              "\tLeader: " + std::to_string(topic.replicas.front()) + "\tReplicas: " + replicas + "\tIsr: " + replicas +
              "\n";
    }
  }
  return text;
}
ClusterFiles with_topics(const std::string& properties, const std::vector<Described>& topics) {
  return {{{"server.properties", properties}}, ClusterFile{"topics", description_of(topics)}, {}};
}

sim::Plan plan_of(const Result<std::string>& made) {
  REQUIRE(made.ok());
  auto loaded = load_scenario("made.json", *made.value);
  REQUIRE(loaded.ok());
  CHECK(loaded.warnings.empty());
  return std::move(*loaded.value);
}
bool has(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

}  // namespace

TEST_CASE("a large cluster is there as a whole, under its own ids") {
  std::vector<Described> topics;
  for (std::int32_t t = 0; t < 400; ++t) {
    const std::int32_t id = 100 + t % 58;
    topics.push_back({(t == 7 ? std::string(240, 'x') : "topic-") + std::to_string(t), 25, {id, id + 1, id + 2}});
  }
  const auto made = scenario_from_cluster(with_topics("broker.id=100\nbroker.rack=a\n", topics));
  const sim::Plan plan = plan_of(made);
  const model::ClusterConfig& config = plan.config;
  REQUIRE(config.brokers.size() == 60);
  CHECK(config.broker_ids.front() == 100);
  CHECK(config.broker_ids.back() == 159);
  CHECK(config.racks.front() == "a");
  CHECK(config.partitions.size() == 10'000);
  CHECK(config.other_partitions.count == 0);
  REQUIRE(config.topics.size() == topics.size());
  for (std::size_t t = 0; t < topics.size(); ++t) {
    CHECK(config.topics[t].name == topics[t].name);
    REQUIRE(config.topics[t].assignment.size() == 25);
    for (const model::Replicas& replicas : config.topics[t].assignment) {
      std::vector<std::int32_t> ids;
      for (const model::NodeId replica : replicas) ids.push_back(config.kafka_id(replica));
      CHECK(ids == topics[t].replicas);
    }
  }
  CHECK(made.warnings.empty());
  CHECK(has(*made.value, "are set up as server.properties says: 101 to 159;"));
}

TEST_CASE("what a scenario has no room for is counted, and said") {
  const std::vector<std::int32_t> twelve{0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11};
  std::vector<std::int32_t> thirteen = twelve;
  thirteen.push_back(12);
  const auto made = scenario_from_cluster(with_topics(
      "broker.id=0\n", {{"wide", 2, thirteen}, {"t", 41'666, twelve}, {"late", 3, {5, 6, 7}}, {"u", 1, {9}}}));
  const sim::Plan plan = plan_of(made);
  // "late" is the weakest topic, and has its room first.
  REQUIRE(plan.config.topics.size() == 3);
  CHECK(plan.config.topics[0].assignment.size() == 41'665);
  CHECK(plan.config.topics[1].assignment.size() == 3);
  CHECK(plan.config.topics[2].name == "u");
  CHECK(plan.config.other_partitions.count == 2 + 1);
  std::string warnings;
  for (const Problem& problem : made.warnings) warnings += headline_of(problem) + "\n";
  CHECK(has(warnings,
            "topics:1:8: warning[left-out]: a scenario has at most 12 replicas of a partition: of the 2 "
            "partitions of \"wide\" it shows none; the others are only counted"));
  CHECK(has(warnings,
            "at most 500000 replicas of all partitions together: of the 41666 partitions of \"t\" it shows the "
            "first 41665; the others are only counted"));
}

TEST_CASE("more brokers than a scenario has are refused") {
  std::vector<Described> topics;
  for (std::int32_t t = 0; t < 1'001; ++t) topics.push_back({"t" + std::to_string(t), 1, {t}});
  const auto refused = scenario_from_cluster(with_topics("broker.id=0\n", topics));
  REQUIRE(refused.errors.size() == 1);
  CHECK(headline_of(refused.errors.front()) ==
        "server.properties:1:1: error[out-of-range]: a scenario has at most 1000 brokers, not 1001");
  topics.pop_back();
  CHECK(plan_of(scenario_from_cluster(with_topics("broker.id=0\n", topics))).config.brokers.size() == 1'000);
}

}  // namespace from_large_cluster_test
