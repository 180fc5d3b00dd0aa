#include <doctest/doctest.h>

#include <string>

#include "tests/support/tools/cluster_files/deployments.h"

namespace strimzi_test {

using namespace deployments;

namespace {

// A resource on one line, as a document. `metadata` and `spec` are entries of flow mappings.
std::string resource(const std::string& kind, const std::string& metadata, const std::string& spec,
                     const std::string& status = "") {
  return "--- {apiVersion: kafka.strimzi.io/v1beta2, kind: " + kind + ", metadata: {" + metadata + "}, spec: {" + spec +
         "}, status: {" + status + "}}\n";
}
std::string named(const std::string& name, const std::string& cluster = "c") {
  return "name: " + name + ", labels: {strimzi.io/cluster: " + cluster + "}";
}
std::string kafka(const std::string& spec = "") { return resource("Kafka", "name: c", "kafka: {" + spec + "}"); }
std::string pool(const std::string& name, int replicas, const std::string& roles, const std::string& more = "") {
  return resource("KafkaNodePool", named(name),
                  "replicas: " + std::to_string(replicas) + ", roles: [" + roles + "], " + more);
}

}  // namespace

TEST_CASE("node pools give the nodes of a KRaft cluster, from files in any order") {
  const Read read = read_texts({pool("q", 1, "controller") + "--- {apiVersion: v1, kind: Secret}\n",
                                kafka("version: 3.9.0, config: {min.insync.replicas: 2, node.id: 9, strimzi.a.b: 1}"),
                                pool("b", 2, "broker") + pool("empty", 0, "broker")});
  CHECK(values_of(read, "node.id") == "c-b-0=0 c-b-1=1 c-q-2=2");
  CHECK(values_of(read, "process.roles") == "c-b-0=broker c-b-1=broker c-q-2=controller");
  CHECK(values_of(read, "min.insync.replicas") == "c-b-0=2 c-b-1=2 c-q-2=2");
  CHECK(values_of(read, "strimzi.a.b") == "c-b-0=- c-b-1=- c-q-2=-");
  CHECK(values_of(read, "controller.quorum.voters").starts_with("c-b-0=2@"));
  CHECK(version_of(read) == "3.9.0");
  CHECK(assumes(read, "alphabetical order"));
  for (const auto& process : read.value.value_or(scenarios::Deployment{}).processes) CHECK(process.file == 1);
  CHECK(assumes(read_texts({kafka("version: 4.1.0, metadataVersion: 3.9-IV0") + pool("a", 1, "broker, controller")}),
                "metadataVersion is 3.9-IV0"));
}

TEST_CASE("a Kafka resource with spec.zookeeper has its own brokers") {
  const Read read = read_texts(
      {resource("Kafka", "name: c", "kafka: {replicas: 2, storage: {type: ephemeral}}, zookeeper: {replicas: 3}")});
  CHECK(values_of(read, "broker.id") == "c-kafka-0=0 c-kafka-1=1");
  CHECK(values_of(read, "process.roles") == "c-kafka-0=- c-kafka-1=-");
  CHECK(values_of(read, "zookeeper.connect").starts_with("c-kafka-0=zookeeper"));
  CHECK(ephemeral_in(read) == "c-kafka-0 c-kafka-1");
  CHECK(version_of(read) == "");
}

TEST_CASE("node ids come from the status, then from the annotation, then from the lowest free number") {
  const Read read =
      read_texts({kafka() +
                  resource("KafkaNodePool", named("a") + ", annotations: {strimzi.io/next-node-ids: '[7, 10-11]'}",
                           "replicas: 3, roles: [broker]") +
                  resource("KafkaNodePool", named("z"), "replicas: 2, roles: [controller]", "nodeIds: [0, 10]")});
  CHECK(values_of(read, "node.id") == "c-a-1=1 c-a-7=7 c-a-11=11 c-z-0=0 c-z-10=10");
}

TEST_CASE("brokers take three assumed zones in turn, and dedicated controllers have no rack") {
  const Read read =
      read_texts({kafka("rack: {topologyKey: zone}") + pool("a", 1, "controller") + pool("b", 4, "broker")});
  CHECK(values_of(read, "broker.rack") == "c-a-0=- c-b-1=zone-1 c-b-2=zone-2 c-b-3=zone-3 c-b-4=zone-1");
  CHECK(assumes(read, "3 zones"));
}

TEST_CASE("an ephemeral volume inside JBOD makes a node ephemeral") {
  const Read read = read_texts(
      {kafka() + pool("a", 1, "controller", "storage: {type: jbod, volumes: [{type: persistent-claim}]}") +
       pool("b", 1, "broker", "storage: {type: jbod, volumes: [{type: persistent-claim}, {type: ephemeral}]}")});
  CHECK(ephemeral_in(read) == "c-b-1");
  CHECK(assumes(read, "Only some volumes of b"));
}

TEST_CASE("topics are read from a list, and those of another cluster are left out") {
  const auto item = [](const std::string& document) { return "- " + document.substr(4); };
  const std::string topics =
      resource("KafkaTopic", named("a"), "topicName: Orders_1, partitions: 6, replicas: 3, config: {retention.ms: 5}");
  const std::string list = "apiVersion: v1\nkind: List\nitems:\n" + item(topics) + item(kafka()) +
                           item(pool("p", 1, "broker, controller")) + item(resource("KafkaTopic", named("plain"), "")) +
                           item(resource("KafkaTopic", named("far", "other"), "partitions: 1"));
  CHECK(scenarios::is_deployment(list));
  CHECK(topics_of(read_texts({list})) == "Orders_1 6x3 plain -x-");
  CHECK(assumes(read_texts({list}), "labelled for other"));
  const scenarios::Deployment alone = read_texts({topics}).value.value_or(scenarios::Deployment{});
  CHECK(alone.processes.empty());
  REQUIRE(alone.topics.size() == 1);
  REQUIRE(alone.topics.front().config.size() == 1);
  CHECK(alone.topics.front().config.front().value == "5");
}

TEST_CASE("incomplete or contradictory Strimzi resources give one error") {
  const std::string both = pool("a", 1, "broker, controller"), topic = resource("KafkaTopic", named("t"), "");
  CHECK(errors_of(read_texts({kafka("replicas: 3")})) == "1.yml:1 missing-resource");
  CHECK(errors_of(read_texts({kafka() + pool("a", 3, "broker")})) == "1.yml:1 missing-resource");
  CHECK(errors_of(read_texts({both})) == "1.yml:1 missing-resource");
  CHECK(errors_of(read_texts({kafka() + both, kafka()})) == "2.yml:1 several-clusters");
  CHECK(errors_of(read_texts({topic + resource("KafkaTopic", named("u", "d"), "")})) == "1.yml:2 several-clusters");
  CHECK(errors_of(read_texts({kafka() + both + both})) == "1.yml:3 conflict");
  CHECK(errors_of(read_texts({topic + topic})) == "1.yml:2 conflict");
  CHECK(errors_of(read_texts({kafka() + pool("a", 1, "leader")})) == "1.yml:2 bad-value");
  CHECK(errors_of(read_texts({kafka() + pool("a", 2'000'000'000, "broker")})) == "1.yml:2 out-of-range");
  CHECK(errors_of(read_texts({resource("KafkaTopic", named("t"), "replicas: $N")})) == "1.yml:1 bad-value");
  CHECK(errors_of(read_texts({"services: {k: {image: apache/kafka}}", topic})) == "2.yml:1 several-clusters");
}

}  // namespace strimzi_test
