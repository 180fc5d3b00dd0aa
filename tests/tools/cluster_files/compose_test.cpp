#include <doctest/doctest.h>

#include <string>

#include "tests/support/tools/cluster_files/deployments.h"

namespace compose_test {

using namespace deployments;

namespace {

// One line of a Compose file. `variables` and `more` are entries of flow mappings.
std::string service(const std::string& name, const std::string& image, const std::string& variables,
                    const std::string& more = "") {
  return "  " + name + ": {image: '" + image + "', environment: {" + variables + "}, " + more + "}\n";
}
std::string zookeeper_broker(int id, const std::string& more = "", const std::string& connect = "zk:2181") {
  return service("k" + std::to_string(id), "confluentinc/cp-kafka:7.6.1",
                 "KAFKA_BROKER_ID: " + std::to_string(id) + ", KAFKA_ZOOKEEPER_CONNECT: '" + connect + "'", more);
}
Read read_services(const std::string& services) { return read_texts({"services:\n" + services}); }

}  // namespace

TEST_CASE("Compose variables become properties that point to their place, from a mapping or a list") {
  const std::string text = R"(x-shared: &shared
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@a:9093,2@b:9093
services:
  a:
    image: apache/kafka:3.9.0
    environment:
      <<: *shared
      KAFKA_NODE_ID: 1
      KAFKA_BROKER_RACK: west
  b:
    image: apache/kafka:3.9.0
    environment:
      - KAFKA_NODE_ID=2
      - KAFKA_PROCESS_ROLES=controller
      - KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093,2@b:9093
      - "KAFKA_BROKER_RACK=east"
)";
  const Read read = read_texts({text});
  CHECK(values_of(read, "process.roles") == "a=broker,controller b=controller");
  CHECK(values_of(read, "broker.rack") == "a=west b=east");
  CHECK(assumptions_of(read) ==
        "Nobody replaces the containers of a and b, whose logs are on no volume; mount a volume at log.dirs.\n");
  for (const auto& process : read.value.value_or(scenarios::Deployment{}).processes) {
    for (const scenarios::Property& property : process.properties) {
      CHECK(text.substr(property.value_begin, property.value_end - property.value_begin) == property.value);
      CHECK(text.substr(property.key_begin, 6) == "KAFKA_");
    }
  }
}

TEST_CASE("the image tag gives Kafka's version") {
  const auto version = [](const std::string& image) {
    return version_of(read_services(service("k", image, "KAFKA_BROKER_ID: 1, KAFKA_ZOOKEEPER_CONNECT: zk")));
  };
  CHECK(version("registry.example:5000/apache/kafka-native:3.8.1@sha256:0a1b") == "3.8.1");
  CHECK(version("docker.io/bitnamilegacy/kafka:3.6.1-debian-11-r4") == "3.6.1");
  CHECK(version("confluentinc/cp-server:7.6.1.arm64") == "3.6.1");
  CHECK(version("confluentinc/cp-kafka:7.4.10") == "3.4");
  CHECK(version("confluentinc/cp-enterprise-kafka:4.1.2") == "1.1");
  CHECK(version("wurstmeister/kafka:2.13-2.8.1") == "2.8.1");
  CHECK(version("wurstmeister/kafka:0.10.2.1") == "0.10.2.1");
  CHECK(version("bitnami/kafka:${TAG:-3.5}") == "3.5");
  for (const char* image : {"apache/kafka:latest", "bitnami/kafka:3", "bitnami/kafka:${TAG}", "apache/kafka:99.1.0",
                            "debezium/kafka:2.7", "example/own:3.1"}) {
    CHECK(version(image) == "");
  }
  const Read mixed = read_services(
      zookeeper_broker(1) + service("k2", "wurstmeister/kafka:2.12-2.4.1", "KAFKA_ZOOKEEPER_CONNECT: 'zk:2181'"));
  CHECK(version_of(mixed) == "2.4.1");
  CHECK(assumes(mixed, "different versions"));
}

TEST_CASE("Bitnami's image takes KAFKA_CFG_ names and only some unprefixed names") {
  const Read read = read_services(service("k", "bitnami/kafka:3.3",
                                          "KAFKA_BROKER_ID: 4, KAFKA_CFG_ZOOKEEPER_CONNECT: zk, "
                                          "KAFKA_CFG_NUM_PARTITIONS: 6, KAFKA_MIN_INSYNC_REPLICAS: 2"));
  CHECK(values_of(read, "broker.id") == "k=4");
  CHECK(values_of(read, "num.partitions") == "k=6");
  CHECK(values_of(read, "min.insync.replicas") == "k=-");
  CHECK(values_of(read, "offsets.topic.replication.factor") == "k=1");
  REQUIRE(read.warnings.size() == 1);
  CHECK(read.warnings.front().hint == "write KAFKA_CFG_MIN_INSYNC_REPLICAS");
}

TEST_CASE("each image has its own defaults") {
  for (const char* image : {"apache/kafka", "confluentinc/confluent-local:7.6.0"}) {
    const Read read = read_services(service("k", image, ""));
    CHECK(values_of(read, "process.roles") == "k=broker,controller");
    CHECK(values_of(read, "node.id") == "k=1");
    CHECK(values_of(read, "offsets.topic.replication.factor") == "k=1");
  }
  // One variable replaces the whole default file of Apache's image.
  CHECK(errors_of(read_services(service("k", "apache/kafka", "KAFKA_NUM_PARTITIONS: 3"))) == "1.yml:2 missing-key");
  CHECK(values_of(read_services(zookeeper_broker(1)), "offsets.topic.replication.factor") == "k1=-");
  CHECK(values_of(read_services(service("k", "quay.io/debezium/kafka:3.0", "CLUSTER_ID: x, NODE_ID: 5")),
                  "controller.quorum.voters") == "k=5@localhost:9093");
}

TEST_CASE("brokers without ids get the ids that ZooKeeper or the list of voters gives them") {
  const Read scaled =
      read_services(service("k", "wurstmeister/kafka", "KAFKA_ZOOKEEPER_CONNECT: zk", "deploy: {replicas: 3}"));
  CHECK(values_of(scaled, "broker.id") == "k-1=1001 k-2=1002 k-3=1003");
  CHECK(assumes(scaled, "no id"));
  const std::string quorum = "KAFKA_PROCESS_ROLES: controller, KAFKA_CONTROLLER_QUORUM_VOTERS: '7@b:1,8@a:1'";
  CHECK(values_of(read_services(service("a", "apache/kafka", quorum) + service("b", "apache/kafka", quorum)),
                  "node.id") == "a=8 b=7");
  CHECK(errors_of(read_services(zookeeper_broker(1, "scale: 2"))) == "1.yml:2 duplicate-id");
  CHECK(errors_of(read_services(zookeeper_broker(1, "deploy: {mode: global}"))) == "1.yml:2 hidden-settings");
  CHECK(errors_of(read_services(service("k", "wurstmeister/kafka", "KAFKA_ZOOKEEPER_CONNECT: zk",
                                        "scale: 2000000000"))) == "1.yml:2 out-of-range");
}

TEST_CASE("a variable without a default is unset, even if this process has it") {
  const Read read = read_services(service("k", "apache/kafka:3.9.0",
                                          "KAFKA_PROCESS_ROLES: controller, KAFKA_NODE_ID: '${ID:-${OTHER-3}}', "
                                          "KAFKA_CONTROLLER_QUORUM_VOTERS: '3@${HOST}:9093', KAFKA_BROKER_RACK: $PATH, "
                                          "KAFKA_NUM_PARTITIONS: , KAFKA_SSL_KEY_PASSWORD: sword$fish"));
  CHECK(values_of(read, "node.id") == "k=3");
  CHECK(values_of(read, "broker.rack") == "k=-");
  CHECK(values_of(read, "controller.quorum.voters") == "k=3@${HOST}:9093");
  CHECK(assumes(read, "no value for KAFKA_NUM_PARTITIONS and PATH,"));
  CHECK(assumes(read, "defaults apply to ID and OTHER;"));
  CHECK_FALSE(assumes(read, "fish"));
}

TEST_CASE("only the services that run Kafka's server are brokers") {
  const std::string inherited = "KAFKA_BROKER_ID: 1, KAFKA_ZOOKEEPER_CONNECT: 'zk:2181'";
  const Read read = read_services(
      service("zk", "confluentinc/cp-zookeeper:7.6.1", "ZOOKEEPER_CLIENT_PORT: 2181") +
      zookeeper_broker(1, "command: bash -c 'kafka-storage format && /etc/confluent/docker/run'") +
      service("init", "confluentinc/cp-kafka:7.6.1", inherited, "entrypoint: [sh, -c, kafka-topics --create]") +
      service("shell", "confluentinc/cp-kafka:7.6.1", inherited, "command: /bin/bash") +
      service("setup", "confluentinc/cp-kafka:7.6.1", "KAFKA_BROKER_ID: ignored, KAFKA_ZOOKEEPER_CONNECT: ignored",
              "command: ./setup.sh") +
      service("connect", "confluentinc/cp-kafka-connect:7.6.1", "", "command: /etc/confluent/docker/run") +
      service("ui", "example/kafka-ui", "KAFKA_ZOOKEEPER_CONNECT: 'zk:2181'") +
      "  own: {build: ., environment: [KAFKA_ZOOKEEPER_CONNECT=zk:2181, KAFKA_BROKER_ID=2]}\n" +
      service("direct", "quay.io/strimzi/kafka:0.40.0-kafka-3.6.1", "ZK: 'zk:2181'",
              "command: 'bin/kafka-server-start.sh a --override broker.id=3 --override zookeeper.connect=$${ZK}'") +
      zookeeper_broker(4, "profiles: [large]") + zookeeper_broker(5, "scale: 0"));
  CHECK(values_of(read, "broker.id") == "k1=1 own=2 direct=3");
  CHECK(assumes(read, "do not run (k4)"));
  CHECK(errors_of(read_services(service("db", "postgres", ""))) == "1.yml:1 no-broker");
}

TEST_CASE("format 1, extends and override files are resolved") {
  const std::string old = R"(a:
  image: wurstmeister/kafka
  environment: {KAFKA_BROKER_ID: 1, KAFKA_ZOOKEEPER_CONNECT: zk, KAFKA_NUM_PARTITIONS: 4}
b:
  extends: {service: a}
  environment: [KAFKA_BROKER_ID=2]
)";
  CHECK(scenarios::is_deployment(old));
  CHECK(values_of(read_texts({old}), "broker.id") == "a=1 b=2");
  CHECK(values_of(read_texts({old}), "num.partitions") == "a=4 b=4");
  const Read overridden = read_texts({"services:\n  b:\n    environment: {KAFKA_NUM_PARTITIONS: 9}\n", old});
  CHECK(values_of(overridden, "num.partitions") == "a=4 b=9");
  // Compose resolves `extends` first, so `!override` also drops the inherited variables.
  CHECK(errors_of(read_texts({"services:\n  b:\n    environment: !override {KAFKA_NUM_PARTITIONS: 9}\n", old})) ==
        "2.yml:4 missing-key");
  CHECK(values_of(read_texts({old, "services:\n  c: {extends: {file: ../1.yml, service: a}}\n"}), "broker.id") ==
        "b=2 c=1");
  CHECK(errors_of(read_services("  a: {extends: b}\n  b: {extends: a}\n")) == "1.yml:2 too-deep");
}

TEST_CASE("hidden settings give an error, or an assumption if the cluster is visible") {
  const std::string mounted = "volumes: ['./s.properties:/mnt/shared/config/server.properties:ro']";
  for (const std::string& more : {std::string("env_file: kafka.env"), mounted}) {
    CHECK(errors_of(read_services(service("k", "apache/kafka", "", more))) == "1.yml:2 hidden-settings");
    CHECK(assumes(read_services(zookeeper_broker(1, more)), "Further settings of k1"));
  }
  CHECK(errors_of(read_services(zookeeper_broker(1) + "  kafka-2: {build: ., env_file: a}\n")) ==
        "1.yml:3 hidden-settings");
  CHECK(errors_of(read_services("  k: {extends: {file: base.yml, service: kafka}}\n")) == "1.yml:2 hidden-settings");
  CHECK(errors_of(read_texts({"include: [kafka.yml]\n"})) == "1.yml:1 hidden-settings");
  CHECK(assumes(read_texts({"include: [more.yml]\nservices:\n" + zookeeper_broker(1)}), "under include"));
}

TEST_CASE("several clusters in one Compose file are refused") {
  CHECK(errors_of(read_services(zookeeper_broker(1) + zookeeper_broker(2, "", "other:2181"))) ==
        "1.yml:3 several-clusters");
  CHECK(errors_of(read_services(zookeeper_broker(1) + zookeeper_broker(2, "", "zk:2181/b"))) ==
        "1.yml:3 several-clusters");
  CHECK(errors_of(read_services(service("a", "apache/kafka", "") + service("b", "apache/kafka", ""))) ==
        "1.yml:3 several-clusters");
  const std::string servers = "ZOO_SERVERS: 'server.1=zk:2888:3888 server.2=other:2888:3888'";
  CHECK(values_of(read_services(zookeeper_broker(1) + zookeeper_broker(2, "", "other:2181") +
                                service("zk", "zookeeper", servers) + service("other", "zookeeper", servers)),
                  "broker.id") == "k1=1 k2=2");
}

TEST_CASE("the image's own variables are dropped, but a misspelt replication setting is kept for a warning") {
  const Read read = read_services(service(
      "k", "confluentinc/cp-server:7.6.1",
      "KAFKA_BROKER_ID: 1, KAFKA_ZOOKEEPER_CONNECT: zk, KAFKA_HEAP_OPTS: -Xmx1G, KAFKA_JMX_PORT: 1, CLUSTER_ID: a, "
      "KAFKA_LOG4J_LOGGERS: a, KAFKA_CONFLUENT_LICENSE_TOPIC_REPLICATION_FACTOR: 1, "
      "KAFKA_SSL_KEYSTORE_FILENAME: a, KAFKA_MIN_INSYNC_REPLICA: 2"));
  const scenarios::Deployment deployment = read.value.value_or(scenarios::Deployment{});
  REQUIRE(deployment.processes.size() == 1);
  std::string keys;
  for (const scenarios::Property& property : deployment.processes.front().properties) keys += property.key + " ";
  CHECK(keys == "broker.id min.insync.replica zookeeper.connect ");
}

TEST_CASE("only tmpfs on the log directory makes a container ephemeral") {
  const Read read = read_texts(
      {"volumes: {ram: {driver_opts: {type: tmpfs}}}\nservices:\n" + zookeeper_broker(1) +
       zookeeper_broker(2, "tmpfs: '/var/lib/kafka:size=1g'") + zookeeper_broker(3, "tmpfs: [/var/lib/kaf]") +
       zookeeper_broker(4, "volumes: [{type: tmpfs, target: /var/lib/kafka/data}]") +
       zookeeper_broker(5, "tmpfs: /var, volumes: ['disk:/var/lib/kafka/data']") +
       zookeeper_broker(6, "volumes: ['ram:/var/lib/kafka/data']") +
       service("k7", "apache/kafka", "KAFKA_ZOOKEEPER_CONNECT: zk, KAFKA_LOG_DIRS: /logs", "tmpfs: /logs")});
  CHECK(ephemeral_in(read) == "k2 k4 k6 k7");
}

TEST_CASE("KAFKA_CREATE_TOPICS gives topics") {
  const auto with = [](const std::string& image, const std::string& topics) {
    return read_services(service("k", image, "KAFKA_ZOOKEEPER_CONNECT: zk, KAFKA_CREATE_TOPICS: '" + topics + "'"));
  };
  CHECK(topics_of(with("wurstmeister/kafka", "orders:6:3, state:1:2:compact,plain")) ==
        "orders 6x3 state 1x2 plain -x-");
  CHECK_FALSE(assumes(with("wurstmeister/kafka", "a:1:1"), "KAFKA_CREATE_TOPICS"));
  CHECK(assumes(with("bitnami/kafka", "a:1:1"), "ignores KAFKA_CREATE_TOPICS"));
  CHECK(errors_of(with("wurstmeister/kafka", "a:0:1")) == "1.yml:2 bad-value");
  CHECK(errors_of(with("wurstmeister/kafka", "a/b:1:1")) == "1.yml:2 bad-value");
}

}  // namespace compose_test
