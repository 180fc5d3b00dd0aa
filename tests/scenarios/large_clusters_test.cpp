// Clusters of real size: ids as they are, topics by the number of their partitions, limits that are told at once.
#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "scenarios/loader.h"
#include "scenarios/plan/placement.h"
#include "sim/run/run.h"

namespace large_clusters_test {

using model::NodeId;
using namespace scenarios;

namespace {

sim::Plan plan_of(const std::string& text) {
  auto loaded = load_scenario("large.json", text);
  for (const Problem& problem : loaded.errors) MESSAGE(problem.message);
  REQUIRE(loaded.ok());
  return std::move(*loaded.value);
}

std::string error_of(const std::string& text) {
  const auto loaded = load_scenario("large.json", text);
  REQUIRE_FALSE(loaded.ok());
  return loaded.errors.front().message + "; " + loaded.errors.front().hint;
}

std::vector<model::Replicas> placed(std::size_t partitions, std::size_t replicas, std::size_t brokers,
                                    const std::vector<std::string>& racks = {}) {
  return place_replicas({partitions, replicas, brokers, racks});
}

}  // namespace

TEST_CASE("brokers and controllers keep the ids that they have") {
  const sim::Plan plan = plan_of(R"({"cluster": {"mode": "kraft", "brokers": [101, 0, 7], "controllers": [3000, 3001],
    "racks": {"a": [0, "b101"]}, "per_broker": {"b7": {"num.replica.fetchers": 2}},
    "topics": {"t": {"partitions": [[101, 0], ["b7"]]}}}, "faults": [{"at": "1s", "crash": "b101"}]})");
  const model::ClusterConfig& config = plan.config;
  CHECK(config.name_of(NodeId{1}) == "b0");
  CHECK(config.name_of(NodeId{3}) == "b101");
  CHECK(config.name_of(config.controller(2)) == "c3001");
  CHECK(config.topics[0].assignment[0] == model::Replicas{NodeId{3}, NodeId{1}});
  CHECK(config.racks == std::vector<std::string>{"a", "", "a"});
  CHECK(config.broker(NodeId{2}).num_replica_fetchers == 2);
}

TEST_CASE("what is no broker of the list is told") {
  const std::string cluster = R"({"cluster": {"brokers": [0, 7], "topics": {"t": {"partitions": [[1]]}}}})";
  CHECK(error_of(cluster) == "the number 1 is not a broker; \"brokers\" lists their ids, from 0 to 7");
  CHECK(error_of(R"({"cluster": {"brokers": [3, 3]}})").starts_with("3 appears twice"));
  CHECK(error_of(R"({"cluster": {"brokers": [0, 7]}, "faults": [{"at": "1s", "crash": "b1"}]})")
            .starts_with("\"b1\" is not a node"));
}

TEST_CASE("a topic may say how many partitions and replicas it has") {
  const sim::Plan plan = plan_of(
      R"({"cluster": {"brokers": 5, "topics": {"a": {"partitions": 50, "replicas": 2}, "b": {"partitions": 3}}}})");
  REQUIRE(plan.config.partitions.size() == 53);
  for (const model::Replicas& replicas : plan.config.topics[0].assignment) CHECK(replicas.size() == 2);
  for (const model::Replicas& replicas : plan.config.topics[1].assignment) CHECK(replicas.size() == 3);
  CHECK(error_of(R"({"cluster": {"topics": {"t": {"partitions": 5, "replicas": 4}}}})").find("1 to 3") !=
        std::string::npos);
  CHECK(error_of(R"({"cluster": {"topics": {"t": {"partitions": [[1]], "replicas": 1}}}})")
            .starts_with("\"partitions\" already lists the replicas"));
}

TEST_CASE("leaders take turns, and the replicas of a partition are different brokers") {
  std::map<NodeId, int> led, held;
  for (const model::Replicas& replicas : placed(60, 3, 6)) {
    ++led[replicas.front()];
    for (const NodeId replica : replicas) {
      ++held[replica];
      CHECK(std::count(replicas.begin(), replicas.end(), replica) == 1);
    }
  }
  for (std::size_t broker = 1; broker <= 6; ++broker) {
    CHECK(led[model::node_id(broker)] == 10);
    CHECK(held[model::node_id(broker)] == 30);
  }
}

TEST_CASE("replicas stand in different racks while there are enough of them") {
  const std::vector<std::string> racks{"a", "a", "b", "b", "c", "c"};
  for (const model::Replicas& replicas : placed(60, 3, 6, racks)) {
    std::vector<std::string> there;
    for (const NodeId replica : replicas) there.push_back(racks[static_cast<std::size_t>(replica) - 1]);
    std::sort(there.begin(), there.end());
    CHECK(there == std::vector<std::string>{"a", "b", "c"});
  }
  for (const model::Replicas& replicas : placed(60, 5, 6, racks)) CHECK(replicas.size() == 5);
}

TEST_CASE("more than a scenario holds is refused") {
  CHECK(error_of(R"({"cluster": {"brokers": 1001}})").find("1000") != std::string::npos);
  CHECK(error_of(R"({"cluster": {"topics": {"t": {"partitions": 400000, "replicas": 3}}}})") ==
        "at most 500000 replicas of all partitions together; ");
  std::string brokers;
  for (int i = 1; i <= 13; ++i) brokers += (i == 1 ? "\"b" : ", \"b") + std::to_string(i) + "\"";
  CHECK(error_of(R"({"cluster": {"mode": "kraft", "brokers": 20, "controllers": [)" + brokers + "]}}") ==
        "at most 12 brokers are controllers as well, not 13; ");
}

namespace {

void check_run(const std::string& text) {
  const sim::Outcome outcome = sim::run(plan_of(text), {});
  for (const sim::ExpectationResult& result : outcome.expectations) CHECK_MESSAGE(result.met, result.found);
  CHECK(outcome.verdict == sim::Verdict::passed);
}

}  // namespace

TEST_CASE("brokers beyond the 255th are told apart in a run") {
  check_run(R"({"cluster": {"mode": "kraft", "brokers": 300, "topics": {"t": {"partitions": [[299, 300, 1]]}}},
    "clients": [{"producer": "p1", "topic": "t", "acks": "all", "rate": "20/s"}],
    "faults": [{"at": "1s", "crash": "b299"}], "until": "14s",
    "expect": [{"fact": "became_leader", "node": "b300", "partition": "t-0", "after": "1s"},
               {"fact": "records_acknowledged", "node": "p1", "after": "12s"}, {"never": "record_lost"}]})");
}

TEST_CASE("partitions beyond the 65,536th are told apart in a run") {
  check_run(R"({"cluster": {"mode": "kraft", "brokers": 1, "controllers": 1, "topics": {
      "idle": {"partitions": 66000, "replicas": 1}, "t": {"partitions": [[1]]}}},
    "clients": [{"producer": "p1", "topic": "t", "acks": "all", "rate": "20/s"}], "until": "2s",
    "expect": [{"fact": "records_acknowledged", "partition": "t-0"}, {"never": "records_failed"}]})");
}

}  // namespace large_clusters_test
