// What a scenario says in the wrong place, or in one where it changes nothing.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "scenarios/loader.h"
#include "sim/run/run.h"
#include "tests/support/sim/campaign.h"

namespace misplaced_test {

using namespace scenarios;

namespace {

struct Told {
  std::vector<std::string> errors, warnings;
};
std::vector<std::string> headlines(const std::vector<Problem>& problems) {
  std::vector<std::string> lines;
  for (const Problem& problem : problems) lines.push_back(headline_of(problem));
  return lines;
}
Told told_by(const std::string& text) {
  const auto loaded = load_scenario("t.json", text);
  return {headlines(loaded.errors), headlines(loaded.warnings)};
}

using Lines = std::vector<std::string>;

// Two racks with an ocean between them.
std::string with_clients(const std::string& clients, const std::string& more_latency = "") {
  return R"({"cluster": {"version": "3.9", "racks": {"us-east": [1, 2], "jp-tokyo": [3]},
 "latency": [{"between": ["us-east", "jp-tokyo"], "takes": "75ms"})" +
         more_latency + R"(],
 "topics": {"t": {"partitions": [[1, 2, 3]]}}},
 "clients": [)" +
         clients + "]}";
}

std::string with_topics(const std::string& topics) {
  return R"({"cluster": {"topics": )" + topics + R"json(}, "clients": [{"producer": "p1", "topic": "t"}],
 "faults": [{"at": "5s", "crash": "leader(t-0)"}], "until": "20s", "expect": [{"at": "9s", "leader(t-0)": "b2"}]})json";
}

}  // namespace

TEST_CASE("a client without a rack among racks that lie apart is told of") {
  const Told told = told_by(with_clients(R"({"producer": "p1"},
 {"consumer": "c", "config": {"client.rack": "jp-tokyo"}})"));
  CHECK(told.errors.empty());
  CHECK(told.warnings == Lines{"t.json:4:27: warning[no-rack]: p1 has no rack, so no latency applies to it, as if it "
                               "were next to every node; add \"rack\": \"us-east\" or \"jp-tokyo\""});
}

TEST_CASE("a client in a rack where nobody else stands is told the nearest one that is there") {
  const Told told = told_by(with_clients(R"({"producer": "p1", "rack": "us-esat"},
 {"consumer": "c", "config": {"client.rack": "jp-tokio"}})"));
  CHECK(told.warnings ==
        Lines{"t.json:4:41: warning[unknown-rack]: no other node is in \"us-esat\"; did you mean \"us-east\"?",
              "t.json:5:46: warning[unknown-rack]: no other node is in \"jp-tokio\"; did you mean \"jp-tokyo\"?"});
}

TEST_CASE("an office without a broker is a rack if a latency says how far away it is") {
  const std::string way = R"(, {"between": ["office", "us-east"], "takes": "20ms"})";
  CHECK(told_by(with_clients(R"({"producer": "p1", "rack": "office"})", way)).warnings.empty());
}

TEST_CASE("the way between two racks is told once, whichever is named first") {
  const std::string again = R"(, {"between": ["jp-tokyo", "us-east"], "takes": "1ms"})";
  const Told told = told_by(with_clients(R"({"producer": "p1", "rack": "us-east"})", again));
  REQUIRE(told.errors.size() == 1);
  CHECK(told.errors[0].find("error[conflict]: the latency between \"jp-tokyo\" and \"us-east\" appears twice") !=
        std::string::npos);
}

TEST_CASE("settings that choose a replica to read from say that a version before 2.4 has no choice") {
  const auto scenario = [](const std::string& version) {
    return R"({"cluster": {"version": ")" + version + R"(", "racks": {"a": [1, 2], "b": [3]},
 "config": {"replica.selector.class": "org.apache.kafka.common.replica.RackAwareReplicaSelector"},
 "topics": {"t": {"partitions": [[1, 2, 3]]}}}, "clients": [{"consumer": "c", "config": {"client.rack": "b"}}]})";
  };
  CHECK(told_by(scenario("2.6")).warnings.empty());
  const Told told = told_by(scenario("2.1"));
  REQUIRE(told.warnings.size() == 2);
  CHECK(told.warnings[0] ==
        "t.json:2:13: warning[no-effect]: \"replica.selector.class\" chooses no replica in Kafka 2.1: only leaders "
        "serve consumers before 2.4 (KIP-392)");
  CHECK(told.warnings[1].find("\"client.rack\" chooses no replica in Kafka 2.1") != std::string::npos);
}

TEST_CASE("a key in the wrong object is told where it goes") {
  const auto hint_of = [](const std::string& text) {
    const Told told = told_by(text);
    REQUIRE(told.errors.size() == 1);
    return told.errors[0].substr(told.errors[0].find("; ") + 2);
  };
  const std::string topics = R"("topics": {"t": {"partitions": [[1, 2, 3]]}})";
  CHECK(hint_of(R"({"cluster": {"min.insync.replicas": 2, )" + topics + "}}") ==
        "write \"config\": {\"min.insync.replicas\": ...}");
  CHECK(hint_of(R"({"cluster": {"topics": {"t": {"partitions": [[1]], "min.insync.replicas": 2}}}})") ==
        "write \"config\": {\"min.insync.replicas\": ...}");
  CHECK(hint_of(R"({"cluster": {)" + topics + R"(}, "clients": [{"producer": "p", "linger.ms": 5}]})") ==
        "write \"config\": {\"linger.ms\": ...}");
  CHECK(hint_of(R"({"cluster": {"linger.ms": 5, )" + topics + "}}") ==
        "\"linger.ms\" is a producer key of Kafka: write it in the \"config\" of a producer");
  CHECK(hint_of(R"({"cluster": {)" + topics + R"(}, "brokers": 3})") == "write it in \"cluster\"");
  CHECK(hint_of(R"({"cluster": {"until": "20s", )" + topics + "}}") == "write it beside \"cluster\"");
}

TEST_CASE("clients have their keys in config or in props, but no key in both") {
  const auto client = [](const std::string& keys) {
    return R"({"cluster": {"topics": {"t": {"partitions": [[1, 2, 3]]}}}, "clients": [{"producer": "p1", )" + keys +
           "}]}";
  };
  for (const char* name : {"config", "props"}) {
    const auto loaded = load_scenario("t.json", client("\"" + std::string(name) + "\": {\"linger.ms\": 7}"));
    REQUIRE(loaded.ok());
    CHECK(loaded.value->config.producers[0].linger == model::milliseconds(7));
  }
  const auto joined = load_scenario("t.json", client(R"("config": {"linger.ms": 7}, "props": {"retries": 3})"));
  REQUIRE(joined.ok());
  CHECK(joined.value->config.producers[0].linger == model::milliseconds(7));
  CHECK(joined.value->config.producers[0].retries == 3);
  const Told told = told_by(client(R"("config": {"retries": 7}, "props": {"retries": 3})"));
  REQUIRE(told.errors.size() == 1);
  CHECK(told.errors[0].find("\"props\" is the same as \"config\"") != std::string::npos);
}

TEST_CASE("topics that cannot be read are one mistake, not one for each place that names them") {
  CHECK(told_by(with_topics(R"({"t": {"partitions": [[1, 2, 3]]}})")).errors.empty());
  for (const char* topics : {R"(["t"])", R"({"t": {}})", R"({"t": "3"})"}) {
    CAPTURE(topics);
    CHECK(told_by(with_topics(topics)).errors.size() == 1);
  }
  // Topics that were read have no part in it.
  CHECK(told_by(with_topics(R"({"u": {"partitions": [[1, 2, 3]]}})")).errors.size() == 3);
}

}  // namespace misplaced_test
