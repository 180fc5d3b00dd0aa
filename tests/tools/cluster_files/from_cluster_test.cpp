#include "tools/cluster_files/from_cluster.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "scenarios/json/text_file.h"
#include "scenarios/loader.h"
#include "tests/support/golden.h"
#include "tests/support/scenarios/damage.h"
#include "tests/support/scenarios/soundness.h"

namespace from_cluster_test {

using namespace scenarios;

namespace {

ClusterFile file(const std::string& name) {
  std::ifstream stream("tests/cluster_files/" + name, std::ios::binary);
  REQUIRE_MESSAGE(stream.good(), name);
  std::ostringstream text;
  text << stream.rdbuf();
  return {name, text.str()};
}
ClusterFiles files(const std::vector<std::string>& properties, const std::string& topics = "") {
  ClusterFiles made;
  for (const std::string& name : properties) made.properties.push_back(file(name));
  if (!topics.empty()) made.topics = file(topics);
  return made;
}
const std::vector<std::string> kZooKeeper{"zk-broker-101.properties", "zk-broker-102.properties",
                                          "zk-broker-205.properties"};

std::string all_text(const std::vector<Problem>& problems) {
  std::string text;
  for (const Problem& problem : problems) text += text_of(problem) + "\n";
  return text;
}
std::string good(const ClusterFiles& from) {
  const auto made = scenario_from_cluster(from);
  REQUIRE_MESSAGE(made.ok(), all_text(made.errors));
  return *made.value;
}
sim::Plan plan_of(const ClusterFiles& from) {
  auto loaded = load_scenario("made.json", good(from));
  REQUIRE_MESSAGE(loaded.ok(), all_text(loaded.errors));
  CHECK(all_text(loaded.warnings) == "");
  return std::move(*loaded.value);
}
ClusterFiles one(const std::string& properties) { return {{{"server.properties", properties}}, {}, {}}; }
std::vector<std::string> headlines(const std::vector<Problem>& problems) {
  std::vector<std::string> lines;
  for (const Problem& problem : problems) lines.push_back(headline_of(problem));
  return lines;
}
bool has(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

const std::string kTopic =
    "Topic: t\tPartitionCount: 1\tReplicationFactor: 2\tConfigs: \n"
    "\tTopic: t\tPartition: 0\tLeader: 7\tReplicas: 7,9\tIsr: 7,9\n";

}  // namespace

TEST_CASE("brokers with files of their own and topics of 2.3 become a scenario with ZooKeeper") {
  const ClusterFiles from = files(kZooKeeper, "topics-2.3.describe");
  const auto made = scenario_from_cluster(from);
  REQUIRE(made.ok());
  tests::check_golden("from_cluster.txt",
                      "What `new --from` makes of three brokers' files and the topics that kafka-topics.sh described:\n"
                      "their ids, what differs between brokers, what was not as a run begins, and a crash with\n"
                      "expectations that hold for every seed. Nothing of a password; keys without effect by name.\n\n" +
                          *made.value);
  const sim::Plan plan = plan_of(from);
  CHECK(plan.mode == "zookeeper");
  CHECK(plan.config.racks == std::vector<std::string>{"eu-west-1a", "eu-west-1b", "eu-west-1c"});
  CHECK(plan.config.brokers[2].num_replica_fetchers == 4);
  CHECK(plan.config.brokers[0].num_replica_fetchers == 2);
  CHECK(plan.config.topics.size() == 3);
  CHECK(plan.config.topics.back().name == "__consumer_offsets");
}

TEST_CASE("passwords are neither in the scenario nor in what is said about the files") {
  ClusterFiles from = files(kZooKeeper, "topics-2.3.describe");
  // What goes wrong near a password: a misspelt key, a broken line, an escape, a key that stands twice.
  from.properties[0].text +=
      "ssl.keystore.pasword=swordfish-5\nssl.key.password=swordfish-6\nsasl.jaas.config=x required\n"
      "  password=\"swordfish-7\";\nswordfish-8\nsasl.login.pass:swordfish-9\\\nswordfish-10\n";
  for (const bool is_bad : {false, true}) {
    if (is_bad) from.properties[1].text += "ssl.truststore.password=swordfish-11\\u12\nreplica.lag.time.max.ms=x\n";
    const auto made = scenario_from_cluster(from);
    CHECK(made.ok() != is_bad);
    const std::string said = made.value.value_or("") + all_text(made.errors) + all_text(made.warnings);
    CHECK(has(said, "did you mean \"ssl.keystore.password\"?"));
    CHECK_FALSE(has(said, "swordfish"));
  }
}

TEST_CASE("a combined node is one of its voters") {
  const sim::Plan plan = plan_of(files({"kraft-combined.properties"}, "topics-4.0-pasted.describe"));
  CHECK(plan.mode == "kraft");
  CHECK(plan.config.brokers.size() == 4);  // 0 to 2 have replicas, 3 is a voter
}

TEST_CASE("voters without a description are the brokers where both roles are in one process") {
  const sim::Plan plan = plan_of(files({"kraft-combined.properties"}));
  CHECK(plan.config.brokers.size() == 3);
  CHECK(plan.config.controllers == 0);
  CHECK(plan.config.voters.size() == 3);
  CHECK(plan.config.topics[0].min_insync_replicas == 2);
}

TEST_CASE("controllers of their own are as many as the voters, and their properties count where they decide") {
  const ClusterFiles from =
      files({"kraft-controller-3000.properties", "kraft-broker-0.properties"}, "topics-4.0-pasted.describe");
  const sim::Plan plan = plan_of(from);
  CHECK(plan.config.controllers == 3);
  CHECK(plan.config.brokers.size() == 3);
  CHECK_FALSE(plan.config.brokers[0].auto_leader_rebalance_enable);
  CHECK(plan.config.racks[0] == "rack-0");
  CHECK(plan.config.controller_ids == std::vector<std::int32_t>{3000, 3001, 3002});
  CHECK(plan.config.broker_ids == std::vector<std::int32_t>{0, 1, 2});
  CHECK(has(good(from), "broker-topic-2 out of the ISR: 2."));
}

TEST_CASE("voters that have replicas are brokers, whatever the one file says of its own node") {
  ClusterFiles from = one("process.roles=broker\nnode.id=4\ncontroller.quorum.voters=7@a:1,8@b:1,9@c:1\n");
  from.topics = ClusterFile{"topics", kTopic};
  const sim::Plan plan = plan_of(from);
  CHECK(plan.config.controllers == 0);
  CHECK(plan.config.voters.size() == 3);
  CHECK(plan.config.brokers.size() == 4);
}

TEST_CASE("what a controller's file says of brokers is without effect, and listed") {
  ClusterFiles from = files({"kraft-broker-0.properties"}, "topics-4.0-pasted.describe");
  from.properties.push_back({"c",
                             "process.roles=controller\nnode.id=3000\nnum.replica.fetchers=7\n"
                             "controller.quorum.voters=3000@c:1\nunclean.leader.election.enable=true\n"});
  CHECK(has(good(from), "num.replica.fetchers"));
  const sim::Plan plan = plan_of(from);
  CHECK(plan.config.brokers[0].num_replica_fetchers == 1);
  CHECK(plan.config.brokers[0].unclean_leader_election_enable);
}

TEST_CASE("a file of thousands of unknown keys is listed as far as a reader would go") {
  std::string text = "broker.id=1\n";
  for (int i = 0; i < 9'000; ++i) {
    text +=
        (i % 2 == 0 ? "confluent.some.long.name.of.a.key." : "some.long.name.of.a.key.") + std::to_string(i) + "=1\n";
  }
  const auto made = scenario_from_cluster(one(text));
  REQUIRE(made.ok());
  CHECK(made.value->size() < 50'000);
  CHECK(has(*made.value, "and 4250 more."));
  REQUIRE(made.warnings.size() == 7);
  CHECK(made.warnings.back().code == "too-many-warnings");
}

TEST_CASE("one file with CR LF of a node that Kafka's own example describes is a cluster of one") {
  const sim::Plan plan = plan_of(files({"kraft-quickstart-crlf.properties"}));
  CHECK(plan.config.brokers.size() == 1);
  CHECK(plan.config.voters.size() == 1);
  CHECK(plan.config.quorum.kraft_version == 1);
}

TEST_CASE("without a description one file stands for three brokers, and the topic is made up") {
  const ClusterFiles from = one("broker.id=7\nnum.partitions=2\ndefault.replication.factor=2\n");
  const sim::Plan plan = plan_of(from);
  CHECK(plan.config.brokers.size() == 3);
  REQUIRE(plan.config.topics.size() == 2);
  CHECK(plan.config.topics[1].name == "__consumer_offsets");
  CHECK(plan.config.topics[0].assignment.size() == 2);
  CHECK(plan.config.topics[0].assignment[0].size() == 2);
  CHECK(has(good(from), "Topic t is made up"));
  CHECK(plan.config.broker_ids == std::vector<std::int32_t>{7, 8, 9});
  CHECK(has(good(from), "how many brokers there are. Added, with the same settings: 8, 9;"));
}

TEST_CASE("ids that are assumed belong to nobody else, and plain ones stay a number") {
  const auto config = [](const std::string& text) { return plan_of(one(text)).config; };
  const std::string voters = "process.roles=broker\ncontroller.quorum.voters=2@a:1,3@b:1,4@c:1\n";
  CHECK(config(voters + "node.id=1\n").broker_ids == std::vector<std::int32_t>{1, 5, 6});
  CHECK(config(voters + "node.id=2147483647\n").broker_ids == std::vector<std::int32_t>{1, 5, 2147483647});
  const std::string found = "controller.quorum.bootstrap.servers=a:1,b:1,c:1\n";
  const model::ClusterConfig controller = config("process.roles=controller\nnode.id=1\n" + found);
  CHECK(controller.broker_ids == std::vector<std::int32_t>{2, 3, 4});
  CHECK(controller.controller_ids == std::vector<std::int32_t>{1, 5, 6});
  const model::ClusterConfig combined = config("process.roles=broker,controller\nnode.id=30\n" + found);
  CHECK(combined.broker_ids == std::vector<std::int32_t>{30, 31, 32});
  CHECK(combined.voters.size() == 3);
  CHECK(has(good(one("broker.id=1\n")), "\"brokers\": 3,"));
}

TEST_CASE("the version is what the option says, else the nearest to the protocol's, else the newest of the mode") {
  CHECK(plan_of(one("broker.id=1\n")).version == plan_of(one("zookeeper.connect=z:2181\n")).version);
  CHECK(plan_of(one("broker.id=1\ninter.broker.protocol.version=2.6-IV0\n")).version == "2.6");
  CHECK(plan_of(one("broker.id=1\ninter.broker.protocol.version=3.5\n")).version == "3.5");
  CHECK(plan_of(one("broker.id=1\ninter.broker.protocol.version=0.9.0\n")).version == "0.10.2");
  CHECK(plan_of(one("process.roles=broker\nnode.id=1\ncontroller.quorum.voters=9@c:1\n")).version == "4.4");
  ClusterFiles from = one("broker.id=1\ninter.broker.protocol.version=2.6\n");
  from.version = "3.7";
  CHECK(plan_of(from).version == "3.7");
  from.version = "4.0";
  CHECK(headlines(scenario_from_cluster(from).errors) ==
        std::vector<std::string>{"--kafka-version: error[wrong-mode]: Kafka 4.0 does not run in ZooKeeper mode"});
}

TEST_CASE("what is wrong in all of the files is told at once, with places") {
  ClusterFiles from;
  from.properties = {{"a.properties", "broker.id=1\nreplica.lag.time.max.ms=soon\nmin.insync.replicas=0\n"},
                     {"b.properties", "broker.id=2\nunclean.leader.election.enable=maybe\n"}};
  from.topics = ClusterFile{"topics", "Topic: t\tPartitionCount: 1\n"};
  CHECK(
      headlines(scenario_from_cluster(from).errors) ==
      std::vector<std::string>{
          "a.properties:2:25: error[bad-value]: replica.lag.time.max.ms is a whole number",
          "a.properties:3:21: error[out-of-range]: min.insync.replicas is 1 to 2147483647, not 0",
          "b.properties:2:32: error[bad-value]: unclean.leader.election.enable is true or false",
          "topics:1:8: error[missing-partition]: \"t\" has 1 partitions, but 0 are described; give the whole output of "
          "kafka-topics.sh --describe"});
}

TEST_CASE("files that do not belong together are told from those that do") {
  const auto error = [](const std::string& a, const std::string& b) {
    ClusterFiles from;
    from.properties = {{"a.properties", a}, {"b.properties", b}};
    return all_text(scenario_from_cluster(from).errors);
  };
  CHECK(has(error("process.roles=broker\nnode.id=1\n", "broker.id=2\nzookeeper.connect=z:1\n"),
            "b.properties:2:1: error[conflict]: the other files are for KRaft mode"));
  CHECK(has(error("broker.id=1\n", "zookeeper.connect=z:1\n"), "b.properties:1:1: error[missing-key]"));
  CHECK(has(error("broker.id=1\nnode.id=2\n", "broker.id=3\n"), "a.properties:2:9: error[conflict]"));
  CHECK(has(all_text(scenario_from_cluster(one("log4j.rootLogger=INFO\n")).errors), "error[no-broker]"));
  CHECK(has(all_text(scenario_from_cluster(one("process.roles=brokr\n")).errors), "did you mean \"broker\"?"));
  CHECK(has(all_text(scenario_from_cluster(one("process.roles=broker\ncontroller.quorum.voters=1\n")).errors),
            "a voter is written id@host:port"));
  CHECK(has(all_text(scenario_from_cluster(one("broker.id=1\nreplica.fetch.wait.max.ms=40000\n")).errors),
            "server.properties:2:27: error[conflict]"));
}

TEST_CASE("keys are told apart: modelled, real without effect, of the other mode, of nobody") {
  const ClusterFiles from =
      one("broker.id=1\nlisteners=x\nreplica.lag.tme.max.ms=1\noffsets.commit.required.acks=1\nbroker.session.timeout."
          "ms=9000\n"
          "unclean.leader.election.enable = TRUE \nnum.replica.fetchers=+2\nreplica.selector.class=com.example.Mine\n"
          "auto.create.topics.enable=False\nport=9092\nquota.producer.default=1\n");
  const auto made = scenario_from_cluster(from);
  REQUIRE(made.ok());
  CHECK(
      headlines(made.warnings) ==
      std::vector<std::string>{
          "server.properties:3:1: warning[unknown-key]: \"replica.lag.tme.max.ms\" is not a broker key of Kafka; did "
          "you "
          "mean \"replica.lag.time.max.ms\"?",
          "server.properties:4:1: warning[not-modelled]: \"offsets.commit.required.acks\" is a real key of Kafka, but "
          "has no "
          "effect in the model",
          "server.properties:5:1: warning[no-effect]: \"broker.session.timeout.ms\" has no effect in ZooKeeper mode",
          "server.properties:8:1: warning[not-modelled]: \"replica.selector.class\" is a real key of Kafka, but has no "
          "effect in the model"});
  CHECK(has(*made.value, "\"num.replica.fetchers\": 2,\n      \"unclean.leader.election.enable\": true\n"));
  CHECK(has(*made.value, "without effect here: auto.create.topics.enable, broker.session.timeout.ms,"));
  CHECK(has(*made.value, "left out: replica.lag.tme.max.ms."));
}

TEST_CASE("what differs between brokers is of single brokers, even where one has the default") {
  ClusterFiles from;
  from.properties = {{"a", "broker.id=7\nnum.replica.fetchers=4\nreplica.fetch.wait.max.ms=700\n"},
                     {"b", "broker.id=9\nreplica.fetch.wait.max.ms=700\nbroker.rack=R 2/x\n"}};
  from.topics = ClusterFile{"topics", kTopic};
  const sim::Plan plan = plan_of(from);
  CHECK(plan.config.brokers[0].num_replica_fetchers == 4);
  CHECK(plan.config.brokers[1].num_replica_fetchers == 1);
  CHECK(plan.config.brokers[1].replica_fetch_wait_max == model::milliseconds(700));
  CHECK(plan.config.racks == std::vector<std::string>{"", "R-2-x"});
}

TEST_CASE("Kafka's own topics alone leave nothing to show") {
  ClusterFiles from = one("broker.id=1\n");
  from.topics = ClusterFile{"topics",
                            "Topic: __consumer_offsets\tPartitionCount: 1\tConfigs: \n"
                            "\tTopic: __consumer_offsets\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n"};
  CHECK(has(all_text(scenario_from_cluster(from).errors), "topics:1:8: error[no-topic]"));
}

TEST_CASE("a placeholder that nobody has filled in is no value, and is said with its line") {
  ClusterFiles from;
  for (const char* id : {"1", "2", "3"}) {
    from.properties.push_back({std::string(id) + ".properties", "broker.id=" + std::string(id) +
                                                                    "\nbroker.rack=${RACK}\nmin.insync.replicas=2\n"
                                                                    "num.replica.fetchers={{ fetchers }}\n"});
  }
  const auto made = scenario_from_cluster(from);
  REQUIRE(made.ok());
  CHECK(made.warnings.size() == 6);
  CHECK(has(headline_of(made.warnings[0]), "1.properties:2:13: warning[placeholder]"));
  CHECK(has(headline_of(made.warnings[1]), "1.properties:4:22: warning[placeholder]"));
  const sim::Plan plan = plan_of(from);
  CHECK(plan.config.racks.empty());
  CHECK(plan.config.brokers[0].min_insync_replicas == 2);
  CHECK(plan.config.brokers[0].num_replica_fetchers == 1);
  // A number that is missing is one that the broker gets later.
  const std::string open = "broker.id=${BROKER_ID}\nzookeeper.connect=z:2181\n";
  CHECK(plan_of(one(open)).config.brokers.size() == 3);
  from.properties = {{"a", open}, {"b", "broker.id=1\n"}, {"c", open}, {"d", open}};
  CHECK(plan_of(from).config.brokers.size() == 4);
  CHECK(has(good(from), "\"a is used as the file of node 2."));
  CHECK(has(good(from), "\"d is used as the file of node 4."));
  // Of hosts a scenario needs none, of voters their numbers.
  const std::string voters = "node.id=1\nprocess.roles=broker\ncontroller.quorum.voters=";
  CHECK(scenario_from_cluster(one(voters + "7@${A}:1,8@${B}:1,9@${C}:1,10@${D}:1,11@${E}:1\n")).warnings.empty());
  CHECK(plan_of(one(voters + "7@${A}:1,8@${B}:1,9@${C}:1,10@${D}:1,11@${E}:1\n")).config.controllers == 5);
  CHECK(scenario_from_cluster(one(voters + "${C1}@a:1,${C2}@b:1\n")).warnings.size() == 1);
  // Which of the described brokers it is cannot be guessed.
  from.topics = ClusterFile{"topics", kTopic};
  CHECK(has(all_text(scenario_from_cluster(from).errors), "a:1:1: error[missing-key]"));
}

TEST_CASE("racks that differ in letters that a scenario does not take stay different racks") {
  ClusterFiles from;
  int id = 0;
  for (const std::string rack : {"Z\u00FCrich", "Z\u00F6rich", "Z rich", "Z\u00FCrich", "\u6771", "\u897F"}) {
    const std::string number = std::to_string(++id);
    from.properties.push_back({number, "broker.id=" + number + "\nbroker.rack=" + rack + "\n"});
  }
  const std::vector<std::string> racks = plan_of(from).config.racks;
  CHECK(racks == std::vector<std::string>{"Z-rich", "Z-rich-2", "Z-rich-3", "Z-rich", "rack", "rack-2"});
}

TEST_CASE("what a controller's file has without effect is not said of a key that a broker's file sets") {
  ClusterFiles from;
  from.properties = {
      {"b", "process.roles=broker\nnode.id=1\nmin.insync.replicas=2\ncontroller.quorum.voters=9@c:1\n"},
      {"c", "process.roles=controller\nnode.id=9\nmin.insync.replicas=2\ncontroller.quorum.voters=9@c:1\n"}};
  CHECK_FALSE(has(good(from), "without effect here"));
  CHECK(plan_of(from).config.topics[0].min_insync_replicas == 2);
}

TEST_CASE("the variables of Docker images are read as the properties that they become") {
  const sim::Plan bitnami =
      plan_of(one("# kafka-0\nALLOW_PLAINTEXT_LISTENER=yes\nexport KAFKA_CFG_NODE_ID=4\nKAFKA_HEAP_OPTS=-Xmx1g\n"
                  "KAFKA_CFG_PROCESS_ROLES=\"broker,controller\"\nKAFKA_CFG_MIN_INSYNC_REPLICAS='2'\r\n"
                  "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=4@a:1,5@b:1,6@c:1\nKAFKA_BROKER_RACK=none\n"));
  CHECK(bitnami.mode == "kraft");
  CHECK(bitnami.config.voters.size() == 3);
  CHECK(bitnami.config.topics[0].min_insync_replicas == 2);
  CHECK(bitnami.config.racks.empty());
  const ClusterFiles apache =
      one("PATH=/bin\nKAFKA_BROKER_ID=1\nKAFKA_ZOOKEEPER_CONNECT=z:2181\nKAFKA_BROKER_RACK=a=b\n"
          "KAFKA_LISTENER_NAME_X_SSL_KEY_PASSWORD=swordfish\nKAFKA_JMX_PORT=99\nKAFKA_MIN_INSYNC_REPLICA=2\n");
  const auto made = scenario_from_cluster(apache);
  REQUIRE(made.ok());
  CHECK(plan_of(apache).config.racks == std::vector<std::string>{"a-b", "", ""});
  REQUIRE(made.warnings.size() == 1);
  CHECK(has(headline_of(made.warnings[0]), "server.properties:7:1: warning[unknown-key]: \"min.insync.replica\""));
  CHECK_FALSE(has(*made.value + all_text(made.warnings), "swordfish"));
}

TEST_CASE("a file in a language of its own is refused with its cause, and with nothing else") {
  for (const auto& [text, wanted] :
       {std::pair{"apiVersion: apps/v1\nkind: StatefulSet\nspec:\n  replicas: 3\n  broker.id: 1\n", "a Kubernetes"},
        std::pair{"resource \"aws_msk_configuration\" \"c\" {\n  server_properties = <<P\nbroker.id=1\nP\n}\n",
                  "a Terraform file"},
        std::pair{"{\"cluster\": {\"brokers\": 3}}\n", "a Fencepost scenario"}}) {
    const auto made = scenario_from_cluster(one(text));
    REQUIRE(made.errors.size() == 1);
    CHECK(made.warnings.empty());
    CHECK(has(headline_of(made.errors[0]), "error[wrong-file]: this is " + std::string(wanted)));
  }
}

namespace {

std::string damaged(std::string text, damage::Random& random) {
  if (text.empty()) return text;
  const std::size_t at = random.below(text.size()), other = random.below(text.size());
  const std::size_t begin = text.rfind('\n', at) == std::string::npos ? 0 : text.rfind('\n', at) + 1;
  const std::size_t end = std::min(text.find('\n', at), text.size() - 1) + 1;
  const std::string line = text.substr(begin, end - begin);
  constexpr std::string_view kBytes = "=:\\#!,\t \r\n@u0919-.\xE9\x80%";
  switch (random.below(9)) {
    case 0:
      return text.substr(0, at);
    case 1:
      return text.erase(begin, line.size());
    case 2:
      return text.insert(std::min(other, text.size()), line);
    case 3:
      text[at] = kBytes[random.below(kBytes.size())];
      return text;
    case 4:
      return text.insert(at, 1, kBytes[random.below(kBytes.size())]);
    case 5:
      return text.erase(at, 1 + random.below(12));
    case 6:
      return text.insert(at, std::to_string(random.below(5'000'000'000)));
    case 7:
      text[end - 1] = ' ';
      return text;
    default:
      text[at] = static_cast<char>(random.below(256));
      return text;
  }
}

}  // namespace

TEST_CASE("two thousand damaged sets of files give positioned errors, or scenarios that load") {
  const std::array<ClusterFiles, 10> originals{
      files(kZooKeeper, "topics-2.3.describe"),
      files({"kraft-combined.properties"}, "topics-3.6.describe"),
      files({"kraft-controller-3000.properties", "kraft-broker-0.properties"}, "topics-4.0-pasted.describe"),
      files({"kraft-quickstart-crlf.properties"}),
      files({"kraft-broker-0.properties"}),
      files({"outputs/broker-configs.out", "outputs/topic-configs.out"}, "outputs/kcat.out"),
      files({"outputs/server-log.out", "outputs/producer.out"}, "outputs/kcat-json.out"),
      files({"outputs/features.out", "outputs/quorum.out"}, "outputs/log-dirs.out"),
      files({"outputs/reassignment.out"}, "outputs/topics.out"),
      files({"outputs/log-dirs.out", "outputs/kcat.out"})};
  damage::Random random{20'240'731};
  std::size_t made_count = 0;
  for (std::size_t i = 0; i < 2'000; ++i) {
    ClusterFiles from = originals[i % originals.size()];
    for (std::size_t k = 0; k <= random.below(3); ++k) {
      const std::size_t which = random.below(from.properties.size() + 1);
      std::string& text = which < from.properties.size() ? from.properties[which].text
                          : from.topics                  ? from.topics->text
                                                         : from.properties[0].text;
      text = text_of_bytes("damaged", damaged(text, random), Unmarked::latin1).value.value_or(text);
    }
    std::string all;  // in which every place must be
    for (const ClusterFile& part : from.properties) all += part.text + "\n";
    if (from.topics) all += from.topics->text;
    CAPTURE(i);
    CAPTURE(all);
    const auto made = scenario_from_cluster(from);
    CHECK(unsoundness_of(made, all) == "");
    for (const Problem& problem : made.errors) CHECK_FALSE(has(problem.message, "would not load"));
    CHECK_FALSE(has(made.value.value_or("") + all_text(made.warnings), "swordfish"));
    if (i % originals.size() >= 5) CHECK_FALSE(has(all_text(made.errors), "swordfish"));
    made_count += made.ok() ? 1 : 0;
  }
  CHECK(made_count > 600);
  CHECK(made_count < 1'800);
}

}  // namespace from_cluster_test
