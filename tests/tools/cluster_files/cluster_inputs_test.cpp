// Each kind of file that describes a cluster, alone and together with others.
#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "tests/support/tools/cluster_files/described_cluster.h"

namespace cluster_inputs_test {

using scenarios::ClusterFile;
using tests::edited, tests::given, tests::load_cluster, tests::mentions, tests::refusal_of, tests::tool_output;
using Ids = std::vector<std::int32_t>;
using Names = std::vector<std::string>;

namespace {

constexpr const char* kReplicas = "orders 1,2,3 2,3,1; page-views 1,3";

ClusterFile broker(int id, const std::string& more = "") {
  return {"b" + std::to_string(id), "process.roles=broker\nnode.id=" + std::to_string(id) +
                                        "\ncontroller.quorum.voters=21@a:1,22@b:1,23@c:1\n" + more};
}

}  // namespace

TEST_CASE("kafka-configs.sh gives every broker with its rack and the settings in force") {
  const auto cluster = load_cluster(given({tool_output("broker-configs.out")}));
  const model::ClusterConfig& config = cluster.plan.config;
  CHECK(config.brokers.size() == 3);
  CHECK(config.controller_ids == Ids{21, 22, 23});
  CHECK(config.racks == Names{"north", "south", "west"});
  CHECK(config.brokers[2].replica_lag_time_max == model::seconds(20));
  CHECK(config.topics[0].min_insync_replicas == 2);
  CHECK(config.topics[0].assignment[0].size() == 3);
  CHECK(cluster.warnings == "");
}

TEST_CASE("values in force outrank a file of the same node in either order, and the conflict is reported once") {
  const ClusterFile file = broker(1, "min.insync.replicas=3\nnum.replica.fetchers=4\n");
  for (const auto& files :
       {given({file, tool_output("broker-configs.out")}), given({tool_output("broker-configs.out"), file})}) {
    const auto cluster = load_cluster(files);
    CHECK(cluster.plan.config.topics[0].min_insync_replicas == 2);
    CHECK(cluster.plan.config.brokers[0].num_replica_fetchers == 4);
    CHECK(cluster.warnings.starts_with("b1:4:1: warning[conflict]: \"min.insync.replicas\" has another value in"));
    CHECK(std::count(cluster.warnings.begin(), cluster.warnings.end(), '\n') == 1);
  }
  const ClusterFile no_rack = edited(tool_output("broker-configs.out"), "broker.rack=north", "broker.rack=null");
  const auto cluster = load_cluster(given({no_rack, broker(1, "broker.rack=old\n")}));
  CHECK(cluster.plan.config.racks == Names{"", "south", "west"});
  CHECK(mentions(cluster.assumptions, "No file gives the broker.rack of broker 1,"));
}

TEST_CASE("dynamic settings apply on top of the files, and the cluster's defaults apply to all brokers") {
  const ClusterFile dynamic{"dynamic",
                            "Dynamic configs for broker 1 are:\nDynamic configs for broker 2 are:\n"
                            "  num.replica.fetchers=5 sensitive=false synonyms={DYNAMIC_BROKER_CONFIG:x=5}\n"
                            "Default configs for brokers in the cluster are:\n"
                            "  num.replica.fetchers=3 sensitive=false synonyms={DYNAMIC_DEFAULT_BROKER_CONFIG:x=3}\n"};
  const auto config = load_cluster(given({dynamic, broker(1, "min.insync.replicas=2\n")})).plan.config;
  REQUIRE(config.brokers.size() == 2);
  CHECK(config.brokers[0].num_replica_fetchers == 3);
  CHECK(config.brokers[1].num_replica_fetchers == 5);
  CHECK(config.topics[0].min_insync_replicas == 2);
}

TEST_CASE("a dynamic default that a broker reports also applies to a controller, which is not a broker") {
  const ClusterFile listed{"configs",
                           "All configs for broker 1 are:\n  unclean.leader.election.enable=true sensitive=false "
                           "synonyms={DYNAMIC_DEFAULT_BROKER_CONFIG:unclean.leader.election.enable=true}\n"
                           "All configs for broker 21 are:\n  process.roles=controller sensitive=false synonyms={}\n"};
  const auto config = load_cluster(given({listed, broker(1), broker(2)})).plan.config;
  CHECK(config.topics[0].unclean_leader_election_enable);
  CHECK(config.controller_ids == Ids{21, 22, 23});
  CHECK(config.brokers.size() == 2);
}

TEST_CASE("a line that has lost its separator is not repeated") {
  CHECK(mentions(load_cluster(given({broker(1, "ssl.key.passwordswordfish\n")})).warnings, "b1:4:1: warning"));
}

TEST_CASE("brokers that disagree about a topic default get the least safe value") {
  const auto cluster =
      load_cluster(given({broker(1, "min.insync.replicas=2\n"), broker(2, "unclean.leader.election.enable=true\n")}));
  CHECK(cluster.plan.config.topics[0].min_insync_replicas == 1);
  CHECK(cluster.plan.config.topics[0].unclean_leader_election_enable);
  REQUIRE(cluster.described.knowledge.not_understood.size() == 2);
  CHECK(mentions(cluster.described.knowledge.not_understood[0], "b1:4 disagree about min.insync.replicas"));
}

TEST_CASE("the last block of a server log counts, also between the lines of other containers") {
  const auto cluster = load_cluster(given({tool_output("server-log.out")}));
  CHECK(cluster.plan.config.broker_ids.front() == 2);
  CHECK(cluster.plan.config.controller_ids == Ids{21, 22, 23});
  CHECK(cluster.plan.config.topics[0].min_insync_replicas == 2);
  CHECK(cluster.plan.config.brokers[0].request_timeout == model::seconds(30));
  CHECK(cluster.plan.config.racks.empty());
  CHECK(cluster.described.plausible == std::vector<scenarios::KafkaRelease>{{"kraft", "3.7"}});
  CHECK(cluster.warnings == "");
  const ClusterFile mixed{
      "compose.log",
      "k1  | [t] INFO KafkaConfig values: \nk2  | [t] INFO KafkaConfig values: \n"
      "k1  | \tbroker.id = 1\nk2  | \tbroker.id = 2\nk2  | \tbroker.rack = b\nk1  | \tbroker.rack = a\n"};
  CHECK(load_cluster(given({mixed})).plan.config.racks == Names{"a", "b"});
}

TEST_CASE("every list of replicas gives the same topics, with --from and with --topics") {
  for (const char* name : {"topics.out", "kcat.out", "kcat-json.out", "reassignment.out", "log-dirs.out"}) {
    CAPTURE(name);
    const auto cluster = load_cluster(given({tool_output(name)}));
    CHECK(cluster.replicas() == kReplicas);
    CHECK(cluster.warnings == "");
    CHECK(cluster.described.placed_topics.empty());
    CHECK(mentions(cluster.assumptions, "Brokers have Kafka's default settings"));
    CHECK(mentions(cluster.assumptions, "The settings of orders and page-views are unknown") == (name[0] != 't'));
    CHECK(load_cluster({{}, tool_output(name), {}}).described.scenario == cluster.described.scenario);
  }
}

TEST_CASE("log directories give the size of one copy of each topic, which stays out of the scenario") {
  const auto cluster = load_cluster(given({tool_output("log-dirs.out"), tool_output("topics.out")}));
  CHECK(cluster.described.topic_bytes ==
        decltype(cluster.described.topic_bytes){{"orders", 3'006}, {"page-views", 1'003}});
  CHECK_FALSE(mentions(cluster.described.scenario, "holds"));
}

TEST_CASE("all outputs in one file describe the same cluster as separate files") {
  std::vector<ClusterFile> files;
  ClusterFile joined{"all", ""};
  for (const char* name : {"broker-configs.out", "features.out", "kcat.out", "log-dirs.out", "quorum.out",
                           "topic-configs.out", "topics.out"}) {
    files.push_back(tool_output(name));
    joined.text += files.back().text;
  }
  for (const auto& cluster : {load_cluster(given(files)), load_cluster(given({joined}))}) {
    CHECK(cluster.replicas() == kReplicas);
    CHECK(cluster.plan.config.controller_ids == Ids{21, 22, 23, 24, 25});
    CHECK(cluster.plan.config.topics[0].min_insync_replicas == 3);
    CHECK(cluster.plan.config.topics[1].min_insync_replicas == 2);
    CHECK(cluster.plan.config.topics[1].unclean_leader_election_enable);
    CHECK(cluster.assumptions + cluster.warnings + cluster.described.release_doubt == "");
  }
}

TEST_CASE("a quorum's status names controllers and brokers in the old and the new format") {
  const ClusterFile old{"old", "LeaderId: 8\nCurrentVoters:   [7,8,9]\nCurrentObservers: [4,5]\n"};
  CHECK(load_cluster(given({old})).plan.config.controller_ids == Ids{7, 8, 9});
  CHECK(load_cluster(given({old})).plan.config.broker_ids == Ids{4, 5});
  CHECK(load_cluster(given({edited(old, "[4,5]", "[]")})).plan.config.broker_ids == Ids{7, 8, 9});
  CHECK(load_cluster(given({tool_output("quorum.out")})).plan.config.brokers.size() == 3);
  CHECK(mentions(refusal_of(given({edited(old, "8,9", "8,swordfish")})), "old:2:18: error[bad-value]"));
}

TEST_CASE("a reassignment replaces the described replicas, and the tool's current assignment does not") {
  const std::string current = R"({"version":1,"partitions":[{"topic":"orders","partition":1,"replicas":[2,3,1]}]})";
  const ClusterFile plan{"plan", "Current partition replica assignment\n" + current +
                                     "\n\nProposed partition reassignment configuration\n" +
                                     edited({"", current}, "2,3,1", "4,3,1").text + "\n"};
  const auto cluster = load_cluster(given({plan, tool_output("topics.out")}));
  CHECK(cluster.replicas() == "orders 1,2,3 4,3,1; page-views 1,3");
  CHECK(mentions(cluster.assumptions, "The reassignment in plan is taken as complete: 1 partition"));
  const ClusterFile rollback{"rollback",
                             "Current partition replica assignment\n\n" + edited({"", current}, "2,3,1", "3,2").text};
  CHECK(load_cluster(given({rollback, tool_output("topics.out")})).replicas() == kReplicas);
  CHECK(load_cluster(given({plan})).described.placed_topics == Names{"orders"});  // partition 0 is not named
}

TEST_CASE("incomplete output is refused with one error") {
  CHECK(mentions(refusal_of(given({edited(tool_output("kcat.out"), "with 2", "with 3")})), "lines are missing"));
  CHECK(mentions(refusal_of(given({edited(tool_output("kcat-json.out"), "\"swordfish-7\"", "\"\" swordfish")})),
                 "JSON is damaged"));
  CHECK(mentions(refusal_of(given({edited(tool_output("reassignment.out"), "n\":1,\"r", "n\":2000000000,\"r")})),
                 "error[too-many]"));
  CHECK(mentions(refusal_of(given({tool_output("features.out")})), "names no broker and no topic"));
  std::string wide = "0";
  for (int id = 1; id < 40; ++id) wide += "," + std::to_string(id);
  CHECK(mentions(refusal_of(given({{"wide", "Topic: w\tPartition: 0\tLeader: 0\tReplicas: " + wide}})),
                 "no topic is left for a scenario: a scenario has at most 12 replicas of a partition"));
}

TEST_CASE("one template stands for every node that the voters or the topics name") {
  const ClusterFile shared{"shared",
                           "process.roles=broker,controller\nnode.id=${ID}\nmin.insync.replicas=2\nnum.thread=1\n"
                           "controller.quorum.voters=1@a:1\n"};
  const auto cluster = load_cluster(given({shared, tool_output("topics.out")}));
  CHECK(cluster.plan.config.brokers.size() == 3);
  CHECK(cluster.plan.config.voters.size() == 1);
  CHECK(cluster.assumptions == "shared has no id, so it is used for brokers 1, 2, 3.\n");
  const ClusterFile controllers{
      "c", "process.roles=controller\ncontroller.quorum.voters=21@a:1,22@b:1,23@c:1\nbroker.rack=x\n"};
  CHECK(mentions(load_cluster(given({controllers, broker(1)})).described.scenario, R"("x": ["c21", "c22", "c23"])"));
}

TEST_CASE("files with the same id are merged, and an unknown key is reported once for all files") {
  const ClusterFile second{"more", "node.id=1\nbroker.rack=r\n"};
  const auto cluster = load_cluster(given({broker(1, "num.thread=1\n"), second, broker(2, "num.thread=1\n")}));
  CHECK(cluster.plan.config.racks == Names{"r", ""});
  REQUIRE(cluster.described.knowledge.not_understood.size() == 1);
  CHECK(mentions(cluster.described.knowledge.not_understood[0], "b1:2 and more:1 disagree"));
  CHECK(cluster.warnings.find("unknown-key") == cluster.warnings.rfind("unknown-key"));
}

TEST_CASE("a producer's file sets the first client, with the defaults of its library") {
  const auto native = load_cluster(given({tool_output("producer.out"), broker(1)}));
  const model::ProducerConfig& first = native.plan.config.producers.front();
  CHECK(native.described.has_producer);
  CHECK(first.acks == model::Acks::leader);
  CHECK(first.delivery_timeout == model::seconds(8));
  CHECK(first.linger == model::milliseconds(21));
  CHECK(first.reconnect_backoff_max == model::seconds(10));
  const ClusterFile java{"java", "linger.ms=9\ndelivery.timeout.ms=2147483647\nsasl.jaas.config=swordfish\n"};
  const auto usual = load_cluster(given({java, broker(1)}));
  CHECK(usual.plan.config.producers.front().enable_idempotence);
  CHECK(usual.plan.config.producers.front().linger == model::milliseconds(9));
  CHECK(mentions(usual.assumptions, "java sets no acks"));
  const ClusterFile safe = edited(tool_output("producer.out"), "acks=1", "acks=-1");
  CHECK_FALSE(load_cluster(given({safe, broker(1)})).plan.config.producers.front().enable_idempotence);
  CHECK(load_cluster(given({safe, {"zero", "acks=0"}, broker(1)})).plan.config.producers.front().acks ==
        model::Acks::none);
  CHECK(load_cluster(given({safe, tool_output("topics.out")}, "0.10.2")).described.has_producer);
  CHECK_FALSE(load_cluster(given({broker(1)})).described.has_producer);
  CHECK(mentions(refusal_of(given({java})), "a client's configuration, which does not describe a cluster; also give"));
  CHECK(mentions(refusal_of(given({{"p", "acks=1\nenable.idempotence=true\n"}, broker(1)})), "needs acks"));
}

TEST_CASE("a file of another program is one error that names its kind") {
  const std::vector<std::pair<std::string, std::string>> files{
      {"bootstrap.servers=b:1\ngroup.id=g\nsasl.jaas.config=swordfish\n", "a client's configuration"},
      {"group.id=c\nkey.converter=x\nlisteners=http://:8083\n", "Kafka Connect"},
      {"dataDir=/data\nclientPort=2181\n", "ZooKeeper's configuration"},
      {"security.protocol=SSL\nssl.key.password=swordfish\n", "a client's connection settings"},
      {"node.id=1\nshop.name=swordfish\nshop.port=1\nshop.theme=dark\n", "neither a broker's configuration"},
      {"\n", "an empty file"}};
  for (const auto& [text, kind] : files) CHECK(mentions(refusal_of(given({{"f", text}})), kind));
}

TEST_CASE("without topics the cluster's defaults make one, and __consumer_offsets is added") {
  const auto plain = load_cluster(given({broker(1), broker(2), broker(3)}));
  CHECK(plain.plan.config.topics[0].assignment[0].size() == 1);
  CHECK(plain.plan.config.topics[1].assignment[0].size() == 3);
  CHECK(plain.described.placed_topics == Names{"t", "__consumer_offsets"});
  CHECK(mentions(plain.assumptions, "Topic t is made up, with the cluster's defaults (1 replica)"));
  const std::string keys =
      "num.partitions=8\ndefault.replication.factor=2\noffsets.topic.replication.factor=5\nbroker.rack=";
  const auto racked =
      load_cluster(given({broker(1, keys + "a"), broker(2, keys + "a"), broker(3, keys + "b"), broker(4, keys + "b")}));
  REQUIRE(racked.plan.config.topics[0].assignment.size() == 8);
  for (const model::Replicas& replicas : racked.plan.config.topics[0].assignment) {
    CHECK(racked.plan.place_of(replicas[0]) != racked.plan.place_of(replicas[1]));
  }
  CHECK(mentions(racked.assumptions, "factor of __consumer_offsets exceeds the number of brokers"));
}

TEST_CASE("a renamed rack is an assumption") {
  const auto cluster = load_cluster(given({broker(1, "broker.rack=Z\u00FCrich-1\n"), broker(2, "broker.rack=b\n")}));
  CHECK(mentions(cluster.assumptions, "\"Z\u00FCrich-1\" is Z-rich-1.\n"));
}

TEST_CASE("a Compose file and Strimzi resources become clusters with their own number of brokers") {
  const ClusterFile compose{"compose",
                            "services:\n  kafka:\n    image: apache/kafka:4.1.0\n    environment:\n"
                            "      KAFKA_NODE_ID: 5\n      KAFKA_PROCESS_ROLES: broker,controller\n"
                            "      KAFKA_CONTROLLER_QUORUM_VOTERS: 5@kafka:9093\n"
                            "      KAFKA_MIN_INSYNC_REPLICA: swordfish\n"};
  const auto single = load_cluster(given({compose}));
  CHECK(single.plan.config.broker_ids == Ids{5});
  CHECK(single.described.plausible ==
        std::vector<scenarios::KafkaRelease>{{"kraft", "4.1.0"}, {"kraft", "4.1.0", true}});
  const ClusterFile kafka{"kafka",
                          "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: k}\nspec:\n  kafka:\n"
                          "    version: 3.8.1\n    replicas: 2\n    storage: {type: ephemeral}\n"
                          "  zookeeper: {replicas: 3, storage: {type: persistent-claim}}\n"};
  const ClusterFile topic{"topic",
                          "apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: {name: jobs}\n"
                          "spec: {partitions: 4, replicas: 2, config: {min.insync.replicas: 2}}\n"};
  const auto strimzi = load_cluster(given({topic, kafka}));
  CHECK(strimzi.plan.config.broker_ids == Ids{0, 1});
  CHECK(strimzi.plan.ephemeral.size() == 2);
  CHECK(strimzi.plan.config.topics[0].assignment.size() == 4);
  CHECK(strimzi.plan.config.topics[0].min_insync_replicas == 2);
  CHECK(strimzi.described.placed_topics == Names{"jobs", "__consumer_offsets"});
  CHECK(strimzi.described.plausible == std::vector<scenarios::KafkaRelease>{{"zookeeper", "3.8"}});
}

}  // namespace cluster_inputs_test
