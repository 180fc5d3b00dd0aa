#include "tools/cluster_files/readers/topic_description.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "tests/support/scenarios/soundness.h"

namespace topic_description_test {

using namespace scenarios;

namespace {

using Ids = std::vector<std::int32_t>;

struct Read {
  std::vector<DescribedTopic> topics;
  std::vector<std::string> errors, warnings;
};
Read read(const std::string& text) {
  const Source source("topics", text);
  Problems problems(source);
  Read found;
  found.topics = read_topic_description(problems);
  const Result<int> result = problems.finish(0);
  CHECK(unsoundness_of(result, text) == "");
  for (const Problem& problem : result.errors) found.errors.push_back(headline_of(problem));
  for (const Problem& problem : result.warnings) found.warnings.push_back(headline_of(problem));
  return found;
}

std::vector<DescribedTopic> good(const std::string& text) {
  Read found = read(text);
  REQUIRE(found.errors == std::vector<std::string>{});
  return found.topics;
}

const std::string kHeader = "Topic: t\tPartitionCount: 1\tReplicationFactor: 2\tConfigs: \n";

}  // namespace

TEST_CASE("2.3 puts no blank behind the colons of a topic's line") {
  const auto topics = good(
      "Topic:orders\tPartitionCount:1\tReplicationFactor:3\tConfigs:min.insync.replicas=2,cleanup.policy=compact,"
      "delete\n"
      "\tTopic: orders\tPartition: 0\tLeader: 102\tReplicas: 102,205,101\tIsr: 102,205\n");
  REQUIRE(topics.size() == 1);
  CHECK(topics[0].name == "orders");
  REQUIRE(topics[0].configs.size() == 2);
  CHECK(topics[0].configs[0].key == "min.insync.replicas");
  CHECK(topics[0].configs[0].value == "2");
  CHECK(topics[0].configs[1].value == "compact,delete");
  REQUIRE(topics[0].partitions.size() == 1);
  CHECK(topics[0].partitions[0].leader == 102);
  CHECK(topics[0].partitions[0].replicas == Ids{102, 205, 101});
  CHECK(topics[0].partitions[0].isr == Ids{102, 205});
}

TEST_CASE("3.6 names the topic's id, and what a reassignment adds and removes") {
  const auto topics = good(
      "Topic: t\tTopicId: sE05QnUPQQ-FLs5ekB8NLQ\tPartitionCount: 1\tReplicationFactor: 3\tConfigs: segment.bytes=1\n"
      "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 4,1,2\tIsr: 1,2\tAdding Replicas: 4\tRemoving Replicas: 2\n");
  REQUIRE(topics.size() == 1);
  CHECK(topics[0].partitions[0].adding == Ids{4});
  CHECK(topics[0].partitions[0].removing == Ids{2});
}

TEST_CASE("4.0 names eligible leaders, and a terminal makes blanks of the tabs") {
  const auto topics = good(
      "Topic: t        TopicId: VqFKdC5sTr2UaholaO9PSg PartitionCount: 1       ReplicationFactor: 3    Configs: \r\n"
      "        Topic: t        Partition: 0    Leader: none    Replicas: 2,0,1 Isr:    Elr: 2  LastKnownElr: \r\n");
  REQUIRE(topics.size() == 1);
  CHECK(topics[0].configs.empty());
  CHECK_FALSE(topics[0].partitions[0].leader.has_value());
  CHECK(topics[0].partitions[0].isr.empty());
  CHECK(topics[0].partitions[0].has_isr);
  CHECK(good(kHeader + "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1\tElr: N/A\tLastKnownElr: N/A\n")
            .size() == 1);
}

TEST_CASE("topics marked for deletion, and brokers that are offline, are told from the rest") {
  const auto topics = good(
      "Topic: t\tPartitionCount: 1\tReplicationFactor: 2\tConfigs: \tMarkedForDeletion: true\n"
      "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1\tOffline: 2\tMarkedForDeletion: true\n");
  REQUIRE(topics.size() == 1);
  CHECK(topics[0].is_deleted);
  CHECK(topics[0].configs.empty());
}

TEST_CASE("the command and warnings that were pasted along are passed over, with a warning") {
  const Read found = read(
      "$ kafka-topics.sh --bootstrap-server x:9092 --describe\n"
      "[2024-05-01 10:00:00,123] WARN something (org.apache.kafka.clients.NetworkClient)\n" +
      kHeader + "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\n");
  CHECK(found.errors == std::vector<std::string>{});
  CHECK(found.warnings.size() == 2);
  CHECK(found.topics.size() == 1);
}

TEST_CASE("wrapped lines, joined lines and other text are errors with their places") {
  const Read wrapped = read(kHeader + "\tTopic: t\tPartition: 0\tLeader: 1\n  Replicas: 1,2\tIsr: 1,2\n");
  CHECK(wrapped.errors ==
        std::vector<std::string>{
            "topics:2:22: error[missing-column]: the line has no \"Replicas:\"; join a wrapped line into one line",
            "topics:3:3: error[bad-line]: a line begins with \"Topic:\"; this line seems to be wrapped; write its "
            "output to a file: kafka-topics.sh --describe ... > topics.txt"});
  CHECK(read(kHeader + "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr:\n1,2\n").errors.size() == 1);
  CHECK(read("Topic: t\tPartitionCount: 1 Topic: t\tPartition: 0\tReplicas: 1\n")
            .errors.front()
            .find("error[bad-line]") != std::string::npos);
  CHECK(read("{\"cluster\": {}}\n").errors.size() == 1);
  CHECK(read("\n\n").errors ==
        std::vector<std::string>{"topics:1:1: error[no-topic]: no topic is described here; give the "
                                 "output of kafka-topics.sh --describe"});
}

TEST_CASE("partitions that are missing or stand twice are errors: a scenario numbers them from 0") {
  const std::string two = "Topic: t\tPartitionCount: 2\tReplicationFactor: 1\tConfigs: \n";
  const std::string second = "\tTopic: t\tPartition: 1\tLeader: 1\tReplicas: 1\tIsr: 1\n";
  CHECK(read(two + second).errors.front().find("error[missing-partition]: t-0 is missing") != std::string::npos);
  CHECK(read(second + second).errors.front().find("t-0 is missing") != std::string::npos);
  CHECK(read(two).errors.front().find("\"t\" has 2 partitions, but 0 are described") != std::string::npos);
  const std::string first = "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1\tIsr: 1\n";
  CHECK(read(two + first + first).errors.front().find("error[duplicate-partition]") != std::string::npos);
  CHECK(read(two + second + first).errors.empty());
  CHECK(read(two + first + second + two).errors.front().find("error[duplicate-topic]") != std::string::npos);
}

TEST_CASE("brokers that are no numbers, stand twice or are in the ISR alone are errors") {
  const auto error = [](const std::string& columns) {
    return read(kHeader + "\tTopic: t\tPartition: 0\tLeader: 1\t" + columns + "\n").errors.front();
  };
  CHECK(error("Replicas: 1,x\tIsr: 1").find("topics:2:46: error[bad-value]") == 0);
  CHECK(error("Replicas: 1,1\tIsr: 1").find("broker 1 appears twice") != std::string::npos);
  CHECK(error("Replicas: 1,2\tIsr: 3").find("broker 3 is in the ISR, but not among the replicas") != std::string::npos);
  CHECK(error("Replicas: \tIsr: ").find("the partition has no replicas") != std::string::npos);
}

TEST_CASE("observers are no replicas: no write waits for them, and nobody elects them") {
  for (const std::string column : {"Observers: 3,4", "LiveObservers: 3,4"}) {
    const Read found =
        read(kHeader + "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2,3,4\tIsr: 1,2\tOffline: \t" + column + "\n");
    CAPTURE(column);
    CHECK(found.errors == std::vector<std::string>{});
    REQUIRE(found.topics.size() == 1);
    CHECK(found.topics[0].partitions[0].replicas == Ids{1, 2});
    CHECK(found.topics[0].partitions[0].observers == Ids{3, 4});
    REQUIRE(found.warnings.size() == 1);
    CHECK(found.warnings[0].find("observers are not modelled; they are left out of the replicas of 1 partition") !=
          std::string::npos);
  }
  // One that was promoted stands in the ISR.
  CHECK(good(kHeader + "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2,3\tIsr: 1,3\tObservers: 3\n")[0]
            .partitions[0]
            .isr == Ids{1});
  CHECK(read(kHeader + "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1\tObservers: \n").warnings.empty());
}

TEST_CASE("the prompt of a shell behind the output is named and left out, whatever shell it is") {
  const std::string described = kHeader + "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\n";
  for (const std::string prompt :
       {"ada@kafka-1:~$", "ada@kafka-1:~/kafka$ ", "root@kafka-0:/# exit", "bash-4.4$", "$", "PS C:\\kafka>",
        "C:\\kafka>", "ada@mac ~ %", "\u276F", "\u279C  ~", "I have no name!@kafka-0:/$ \n\n"}) {
    CAPTURE(prompt);
    const Read found = read(described + prompt);
    CHECK(found.errors == std::vector<std::string>{});
    REQUIRE(found.warnings.size() == 1);
    CHECK(found.warnings[0].find("a copied shell prompt") != std::string::npos);
    // In the middle it is no prompt, but a line that is missing.
    if (prompt != "$") CHECK(read(prompt + "\n" + described).errors.size() == 1);
  }
  CHECK(read(described + "what is this").errors.size() == 1);
}

TEST_CASE("a description keeps its sense with the no-break spaces of a web page and the colours of a terminal") {
  const std::string row = "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\n";
  std::string of_page;
  for (const char c : kHeader + row) of_page += c == ' ' || c == '\t' ? std::string("\u00A0") : std::string(1, c);
  CHECK(good(of_page)[0].partitions[0].replicas == Ids{1, 2});
  const std::string moved = "\tTopic: t\tPartition: 0\tLeader: 1\tReplicas: 1,2\tIsr: 1,2\tAdding\u00A0Replicas: 2\n";
  CHECK(good(kHeader + moved)[0].partitions[0].adding == Ids{2});
  const std::string coloured =
      kHeader + "\t\x1B[1;32mTopic:\x1B[0m t\tPartition: 0\tLeader: 1\tReplicas: \x1B[1m1,2\x1B[m\tIsr: 1\x1B[K\n";
  CHECK(good(coloured)[0].partitions[0].replicas == Ids{1, 2});
}

}  // namespace topic_description_test
