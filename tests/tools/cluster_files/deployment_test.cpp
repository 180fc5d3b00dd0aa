#include "tools/cluster_files/deployments/deployment.h"

#include <doctest/doctest.h>

#include <set>
#include <string>

#include "tests/support/scenarios/damage.h"
#include "tests/support/scenarios/soundness.h"
#include "tests/support/tools/cluster_files/deployments.h"

namespace deployment_test {

using namespace scenarios;

namespace {

constexpr std::string_view kCompose = R"(x-shared: &shared
  KAFKA_ZOOKEEPER_CONNECT: zk:2181
  KAFKA_SSL_KEY_PASSWORD: swordfish
  KAFKA_CREATE_TOPICS: "orders:6:2"
services:
  a:
    image: wurstmeister/kafka:${TAG:-2.13-2.8.1}
    tmpfs: [/kafka]
    environment:
      <<: *shared
      KAFKA_BROKER_RACK: Zürich
  b:
    extends: a
    deploy: {replicas: 2}
    environment:
      - KAFKA_SSL_KEYSTORE_PASSWORD=swordfish
      - KAFKA_MIN_INSYNC_REPLICAS=${ISR}
)";

constexpr std::string_view kStrimzi = R"(apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: shop}
spec:
  kafka:
    version: 4.0.0
    rack: {topologyKey: zone}
    config: {min.insync.replicas: 2, ssl.key.password: swordfish}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  name: all
  annotations: {strimzi.io/next-node-ids: "[1-2]"}
spec:
  replicas: 3
  roles: [broker, controller]
  storage: {type: jbod, volumes: [{type: ephemeral}]}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaTopic
metadata: {name: orders}
spec: {partitions: 6, replicas: 3, config: {min.insync.replicas: 1}}
)";

std::string damaged(std::string text, damage::Random& random) {
  constexpr std::string_view kBytes = ":-[]{}&*!|>'\"#$,\t \r\n09\xE9";
  const std::size_t at = random.below(text.size());
  const std::size_t other = random.below(text.size());
  const std::size_t begin = text.rfind('\n', at) + 1;
  const std::string line = text.substr(begin, text.find('\n', begin) + 1 - begin);
  switch (random.below(6)) {
    case 0:
      return text.substr(0, at + 1);
    case 1:
      return text.erase(begin, line.size()) + "\n";
    case 2:
      return text.insert(text.rfind('\n', other) + 1, line);
    case 3:
      return text.insert(at, 1, kBytes[random.below(kBytes.size())]);
    case 4:
      return text.insert(at, std::to_string(random.below(5'000'000'000)));
    default:
      text[at] = kBytes[random.below(kBytes.size())];
      return text;
  }
}

bool has_sound_properties(const DeployedProcess& process, std::size_t file_size) {
  std::set<std::string> keys;
  for (const Property& property : process.properties) {
    const bool is_inside = property.key_begin <= property.key_end && property.key_end <= file_size &&
                           property.value_begin <= property.value_end && property.value_end <= file_size;
    if (!is_inside || !keys.insert(property.key).second) return false;
  }
  return keys.contains("node.id") || keys.contains("broker.id");
}

}  // namespace

TEST_CASE("two thousand damaged deployments give one error with a place, or sound processes, and never a secret") {
  damage::Random random{20'261'226};
  std::size_t read_count = 0;
  for (std::size_t i = 0; i < 2'000; ++i) {
    std::string text = damaged(std::string(i % 2 == 0 ? kCompose : kStrimzi), random);
    if (i % 3 == 0) text = damaged(text, random);
    CAPTURE(text);
    const deployments::Read read = deployments::read_texts({text});
    CHECK(unsoundness_of(read, text) == "");
    CHECK(read.errors.size() <= 1);
    CHECK_FALSE((is_deployment(text) && foreign_file_of(text)));
    std::string told = deployments::assumptions_of(read);
    for (const Problem& problem : read.errors) told += text_of(problem);
    for (const Problem& problem : read.warnings) told += text_of(problem);
    CHECK(told.find("fish") == std::string::npos);
    if (!read.value) continue;
    ++read_count;
    for (const DeployedProcess& process : read.value->processes) CHECK(has_sound_properties(process, text.size()));
  }
  CHECK(read_count > 400);
  CHECK(read_count < 1'600);
}

TEST_CASE("replicas cannot multiply a large setting without limit") {
  const std::string text =
      "services:\n  k:\n    image: wurstmeister/kafka\n    scale: 1000\n    environment:\n"
      "      KAFKA_ZOOKEEPER_CONNECT: zk\n      KAFKA_LISTENERS: " +
      std::string(100'000, 'x') + "\n";
  CHECK(deployments::errors_of(deployments::read_texts({text})) == "1.yml:2 too-large");
}

}  // namespace deployment_test
