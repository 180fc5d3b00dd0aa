#include <doctest/doctest.h>

#include <string>

#include "tools/cluster_files/deployments/deployment.h"

namespace foreign_file_test {

namespace {

std::string kind_of(const std::string& text) {
  const auto foreign = scenarios::foreign_file_of(text);
  if (scenarios::is_deployment(text)) return foreign ? "both" : "deployment";
  if (!foreign) return "";
  CHECK(foreign->hint.starts_with("give "));
  return foreign->kind;
}

}  // namespace

TEST_CASE("the files of other programs are named, even if they hold broker keys") {
  const std::string topic = "apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\n";
  CHECK(kind_of("broker:\n  replicaCount: 5\nextraConfig: |\n  min.insync.replicas=2\n") == "a file of Helm values");
  CHECK(kind_of("kafka:\n  image: bitnami/kafka\n  replicaCount: 3\n") == "a file of Helm values");
  CHECK(kind_of("{{- if .Values.on }}\n" + topic + "{{- end }}\n") == "a Helm template");
  CHECK(kind_of(topic + "metadata:\n  name: \"{{ .Release.Name }}\"\n") == "a Helm template");
  CHECK(kind_of("resource \"a\" \"b\" {\n  p = <<END\nmin.insync.replicas=2\nEND\n}\n") == "a Terraform file");
  CHECK(kind_of("server_properties = <<END\nmin.insync.replicas=2\nEND\n") == "a Terraform file");
  CHECK(kind_of("[brokers]\nk[1:3].example broker_id=1\n") == "an Ansible inventory");
  CHECK(kind_of("all:\n  hosts:\n    k1:\n      broker.rack: a\n") == "an Ansible file");
  CHECK(kind_of("- name: Install\n  become: true\n  tasks: []\n") == "an Ansible file");
  CHECK(kind_of("kafka_version: 3.6.1\nkafka_heap: 1G\n") == "an Ansible file");
  CHECK(kind_of("services:\n{% for i in ids %}\n  k{{ i }}:\n    image: a\n{% endfor %}\n") ==
        "a template of a YAML file");
  CHECK(kind_of("\xEF\xBB\xBFspring:\r\n  kafka:\r\n    request.timeout.ms: 5\r\n") == "a Spring configuration");
  CHECK(kind_of("server.port=80\nspring.kafka.producer.acks=1\n") == "a Spring configuration");
  CHECK(kind_of("apiVersion: v1\nkind: ConfigMap\ndata:\n  a: |\n    broker.id=1\n")
            .starts_with("a Kubernetes manifest"));
  CHECK(kind_of("apiVersion: kafka.strimzi.io/v1\nkind: KafkaUser\n").starts_with("a Kubernetes manifest"));
  CHECK(kind_of("meta:\n  name: t\nspec:\n  partitions: 3\n") == "a topicctl file");
  CHECK(kind_of("topics:\n- name: t\n  min.insync.replicas: 2\n").starts_with("a YAML file"));
}

TEST_CASE("a deployment is not foreign, even with a syntax error or with braces in a text") {
  CHECK(kind_of("services:\n  k:\n    image: a\n   ports: [\n") == "deployment");
  CHECK(kind_of("services:\n  k:\n    image: a\n    command: docker inspect -f '{{.State}}'\n") == "deployment");
  CHECK(kind_of("apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata:\n  annotations: {a: '{{ b }}'}\n") ==
        "deployment");
}

TEST_CASE("properties, variables, JSON and the output of Kafka's tools are never foreign") {
  for (const char* text : {
           "",
           "broker.id: 1\nbroker.rack:\n  log.dirs: /data\nlisteners: PLAINTEXT://:9092\n",
           "{% if kraft %}\nnode.id={{ id }}\n{% endif %}\nmin.insync.replicas={{ .Values.isr }}\n",
           "[kafka]\nbootstrap.servers = a:9092\n",
           "acks: all\nretries: 3\n",
           "# services:\nexport KAFKA_NODE_ID=1\nKAFKA_OPTS=-Dimage:a\nspring.profile=a\n",
           "{\n\"brokers\": [\n  {\"id\": 1}\n],\n\"services\":\n  1}\n",
           "topics:\n\tTopic: services\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n",
           "All configs for broker 1 are:\n  broker.id=1 sensitive=false synonyms={}\n",
           "Feature: metadata.version\tSupportedMinVersion: 3.3-IV3\tFinalizedVersionLevel: 3.9-IV0\n",
           "ClusterId: abc\nLeaderId: 1\nCurrentVoters:\n  [1,2]\n",
           "Metadata for all topics (from broker 1: a:9092/1):\n 1 brokers:\n  broker 1 at a:9092\n",
           "Querying brokers for log directories information\n{\"brokers\":[]}\n",
           "[2026-01-05 09:00:01,120] INFO KafkaConfig values: \n\tbroker.id = 1\n (kafka.server.KafkaConfig)\n",
           "[2026-01-05 09:00:01,120] INFO up\nstate:\n  a: b\n[2026] INFO KafkaConfig values:\n\tbroker.id = 1\n",
       }) {
    CAPTURE(std::string(text));
    CHECK(kind_of(text) == "");
  }
}

}  // namespace foreign_file_test
