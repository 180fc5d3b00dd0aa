// Topics that the application creates, and the other requests that a broker passes on to the controller.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <sstream>

#include "sim/kernel/dice.h"
#include "sim/verdict/exit_code.h"
#include "tests/support/tools/wire/served_cluster.h"

namespace new_topics_test {

using namespace wire;
using tests::ServedCluster;

constexpr const char* kZooKeeperMode = R"("cluster": {"mode": "zookeeper", "version": "3.9"})";

ErrorCode create(ServedCluster& served, const CreateTopicsRequest::Topic& topic, int broker = 1) {
  return served.ask<CreateTopicsResponse>(broker, CreateTopicsRequest{{topic}, 3'000}, 5).topics.at(0).error_code;
}

MetadataResponse::Topic metadata(ServedCluster& served, const std::string& name, bool creates = false, int broker = 1) {
  MetadataRequest request{.allow_auto_topic_creation = creates};
  request.topics.emplace().push_back({{}, name});
  return served.ask<MetadataResponse>(broker, request, 12).topics.at(0);
}

ErrorCode write_to(ServedCluster& served, const std::string& name) {
  const ProduceRequest request{
      {}, -1, 3'000, {{name, {}, {{0, tests::batch_with({std::to_string(served.requests)})}}}}};
  const int leader = metadata(served, name).partitions.at(0).leader_id;
  return served.ask<ProduceResponse>(leader, request, 9).responses.at(0).partition_responses.at(0).error_code;
}

TEST_CASE("a topic is created on request or on first use, and earlier records and commits stay") {
  for (const char* mode : {"", kZooKeeperMode}) {
    ServedCluster served(mode);
    CHECK(create(served, {"early", 2, 3}) == ErrorCode::none);
    served.write(1, tests::batch_with({"a"}));
    served.read(1, 0);
    served.commit("g", 1);
    CHECK(create(served, {"orders", 6, 2, {}, {{"cleanup.policy", "compact"}}}) == ErrorCode::none);
    CHECK(metadata(served, "used", true).partitions.empty());
    CHECK(metadata(served, "unused").partitions.empty());
    served.pass(1'000);
    CHECK(metadata(served, "orders").partitions.at(5).replica_nodes.size() == 2);
    CHECK(metadata(served, "unused").partitions.empty());
    for (const char* name : {"early", "orders", "used"}) CHECK(write_to(served, name) == ErrorCode::none);
    CHECK(tests::contents_of(served.read(1, 0).records).size() == 1);
    CHECK(served.commits("g").topics.at(0).partitions.at(0).metadata == "note");
    const DescribeConfigsRequest request{{{2, "orders", std::vector<std::string>{"cleanup.policy", "retention.ms"}}}};
    const auto configs = served.ask<DescribeConfigsResponse>(1, request, 4).results.at(0).configs;
    CHECK((configs.at(0).value == "compact" && configs.at(1).value == "604800000"));
    served.finish();
    CHECK(served.outcome.verdict == sim::Verdict::passed);
    CHECK(served.outcome.impact.episodes.empty());
  }
}

TEST_CASE("modelled clients that name no topic keep theirs when the application creates another") {
  ServedCluster served(R"("clients": [{"producer": "p1", "rate": 10, "count": 20}, {"consumer": "r1"}])");
  served.pass(1'000);
  for (const char* name : {"a", "z"}) CHECK(create(served, {name, 1, 3}) == ErrorCode::none);
  served.pass(3'000);
  CHECK(write_to(served, "a") == ErrorCode::none);
  served.finish();
  CHECK(served.outcome.impact.producers.at(0).acknowledged == 20);
  CHECK(served.outcome.impact.consumers.at(0).read == 20);
  CHECK(served.outcome.verdict == sim::Verdict::passed);
}

TEST_CASE("a wrong request for a topic gets Kafka's error, and creates nothing") {
  ServedCluster served;
  const std::vector<std::pair<CreateTopicsRequest::Topic, int>> cases{
      {{"t", 1, 1}, 36},
      {{"a b", 1, 1}, 17},
      {{"__consumer.offsets", 1, 1}, 17},
      {{"__cluster_metadata", 1, 1}, 42},
      {{"a", 0, 1}, 37},
      {{"a", 1, 4}, 38},
      {{"a", -1, -1, {{0, {1, 1}}}}, 39},
      {{"a", -1, -1, {{1, {1}}}}, 39},
      {{"a", 1, 1, {{0, {1}}}}, 42},
      {{"a", 1, 1, {}, {{"colour", "red"}}}, 40},
      {{"a", 1, 1, {}, {{"retention.ms", "long"}}}, 40},
      {{"a", 1, 1, {}, {{"cleanup.policy", "tidy"}}}, 40},
      {{"a", INT32_MAX, 1}, 44}};
  for (const auto& row : cases) CHECK(static_cast<int>(create(served, row.first)) == row.second);
  CHECK(served.ask<CreateTopicsResponse>(1, CreateTopicsRequest{{{"a", 4, 1}}, 100, true}, 5)
            .topics.at(0)
            .num_partitions == 4);
  CHECK(served.cluster.plan().config.late_topics == 0);
}

std::string with_version(const std::string& version) {
  return R"("cluster": {"mode": ")" + std::string(version < "4" ? "zookeeper" : "kraft") + R"(", "version": ")" +
         version + "\"}";
}

// Blanks separate the topics, and semicolons the settings of one topic. One request creates them all.
void check_settings(const std::string& members, const std::string& accepted, const std::string& refused) {
  CreateTopicsRequest request{{}, 3'000};
  std::map<std::string, std::pair<std::string, int>> expected;
  for (const int error : {0, 40}) {
    std::istringstream topics(error == 0 ? accepted : refused);
    for (std::string text; topics >> text;) {
      request.topics.push_back({fmt::format("s{}", expected.size()), 1, 1});
      expected[request.topics.back().name] = {text, error};
      std::istringstream settings(text);
      for (std::string one; std::getline(settings, one, ';');)
        request.topics.back().configs.push_back({one.substr(0, one.find('=')), one.substr(one.find('=') + 1)});
    }
  }
  const auto response = ServedCluster(members).ask<CreateTopicsResponse>(1, request, 3);
  REQUIRE(response.topics.size() == expected.size());
  for (const CreateTopicsResponse::Topic& row : response.topics) {
    CAPTURE(expected[row.name].first);
    CHECK(static_cast<int>(row.error_code) == expected[row.name].second);
  }
}

TEST_CASE("the settings of a new topic get the answers that a real Kafka 4.4.0 gave") {
  check_settings(
      "",
      "retention.ms=1000 retention.ms=-1 segment.bytes=1048576 min.cleanable.dirty.ratio=0.1 "
      "min.insync.replicas=3 max.message.bytes=0 max.message.bytes=2147483647 flush.messages=9223372036854775807 "
      "flush.ms=9223372036854775807 cleanup.policy=compact unclean.leader.election.enable=TRUE ",
      "retention.ms=-2 retention.ms=7d retention.hours=1 log.retention.ms=1 retention.msec=1 colour=blue "
      "acks=all replication.factor=1 num.partitions=1 confluent.tier.enable=true note=x segment.bytes=1024 "
      "segment.bytes=4294967296 segment.ms=0 delete.retention.ms=-1 min.cleanable.dirty.ratio=50 "
      "min.cleanable.dirty.ratio=half min.insync.replicas=0 max.message.bytes=-1 flush.messages=0 "
      "cleanup.policy=Compact compression.type=none compression.zstd.level=99 remote.storage.enable=true "
      "message.format.version=2.8 message.downconversion.enable=true message.timestamp.difference.max.ms=1000 "
      "min.compaction.lag.ms=9;max.compaction.lag.ms=1 ");
}

TEST_CASE("the keys of a topic and their limits are those of the release") {
  check_settings(with_version("2.0"), "retention.ms=-2 flush.messages=0",
                 "compression.type=zstd max.compaction.lag.ms=1");
  check_settings(with_version("3.9"), "message.format.version=2.8 compression.gzip.level=-1",
                 "message.format.version=4.0 compression.gzip.level=0 remote.copy.lag.ms=0");
  check_settings(with_version("4.0"), "segment.bytes=14", "segment.bytes=13 message.format.version=2.8");
  check_settings(with_version("4.1.0"), "segment.bytes=1048576", "segment.bytes=1048575");
}

TEST_CASE("a topic with tiered storage is not compacted, and keeps no more locally than in all") {
  check_settings(R"("cluster": {"config": {"remote.log.storage.system.enable": true}})",
                 "remote.storage.enable=true;local.retention.ms=5;retention.ms=5 local.retention.ms=6;retention.ms=5",
                 "remote.storage.enable=true;local.retention.ms=6;retention.ms=5 "
                 "remote.storage.enable=true;cleanup.policy=compact");
}

TEST_CASE("a value in any spelling that Kafka reads takes effect") {
  ServedCluster served;
  const std::vector<CreateTopicsRequest::Config> configs{{"unclean.leader.election.enable", "\tTRUE "},
                                                         {"min.insync.replicas", "2147483647"},
                                                         {"max.message.bytes", " +0100"},
                                                         {"cleanup.policy", "delete , compact"}};
  REQUIRE(create(served, {"a", 1, 1, {}, configs}) == ErrorCode::none);
  served.finish();
  const model::TopicConfig& topic = served.plan.config.topics.back();
  CHECK((topic.unclean_leader_election_enable && topic.min_insync_replicas == INT32_MAX &&
         topic.max_message_bytes == 100));
}

TEST_CASE("a new topic can copy the described settings of another") {
  for (const char* version : {"2.0", "3.3", "3.9", "4.4"}) {
    ServedCluster served(with_version(version));
    const auto described = served.ask<DescribeConfigsResponse>(1, DescribeConfigsRequest{{{2, "t"}}}, 2);
    CreateTopicsRequest request{{{"copy", 1, 1}}, 3'000};
    for (const auto& row : described.results.at(0).configs) request.topics[0].configs.push_back({row.name, row.value});
    CHECK(served.ask<CreateTopicsResponse>(1, request, 3).topics.at(0).error_code == ErrorCode::none);
  }
}

TEST_CASE("only a controller that the broker can reach creates a topic") {
  for (const std::string fault :
       {R"("crash": "controllers")", R"("cut": [["b1"], ["controllers"]])", R"("pause": ["c2", "c3"])"}) {
    CAPTURE(fault);
    ServedCluster served(R"("faults": [{"at": "1s", "for": "5s", )" + fault + "}]");
    served.read(1, 0);
    served.pass(1'100);
    CHECK(create(served, {"orders", 1, 3}) == ErrorCode::request_timed_out);
    CHECK(metadata(served, "orders", false, 2).partitions.empty());
    served.pass(30'000);
    create(served, {"orders", 1, 3});
    CHECK(write_to(served, "orders") == ErrorCode::none);
    served.finish();
  }
  ServedCluster served(kZooKeeperMode);
  CHECK(create(served, {"orders", 1, 3}, 2) == ErrorCode::not_controller);
}

TEST_CASE("a fault names a topic before it exists, and decides nothing if the topic never fits") {
  for (const std::int32_t partitions : {0, 1, 2}) {
    ServedCluster served(R"j("faults": [{"at": "1s", "crash": "leader(orders-1)", "for": "2s"}])j");
    create(served, {"other", 2, 3});
    create(served, {"orders", partitions, 3});
    const int leader = partitions == 2 ? metadata(served, "orders").partitions.at(1).leader_id : 0;
    served.read(2, 0);
    served.pass(1'500);
    for (const int broker : {1, 2, 3}) {
      CHECK(served.cluster.world().is_running(model::node_id(broker)) == (broker != leader));
      served.read(broker, 0);
    }
    served.finish();
    CHECK(served.outcome.verdict == (partitions == 2 ? sim::Verdict::passed : sim::Verdict::undecided));
  }
}

TEST_CASE("a new topic never changes the past") {
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    CAPTURE(seed);
    sim::Dice dice(seed);
    const char* verb = std::array{"crash", "pause", "isolate", "stop"}.at(dice.below(4));
    const char* target = std::array{"controller", "b1", "b3"}.at(dice.below(3));
    ServedCluster served(
        fmt::format(R"({}, "until": "3m", "clients": [{{"producer": "p", "topic": "t", "rate": "2/s"}}],
        "faults": [{{"at": "3s", "{}": "{}", "for": "22s"}}])",
                    seed % 2 == 0 ? kZooKeeperMode : R"("seed": 2)", verb, target));
    served.read(2, 0);
    for (int i = 0; i < 10; ++i) {
      served.pass(static_cast<std::int64_t>(dice.below(9'000)));
      metadata(served, fmt::format("topic{}", i), true, 2);
    }
    CHECK(served.cluster.session().refusals.empty());
    CHECK(served.cluster.plan().config.late_topics > 0);
    served.finish();
    CHECK(sim::exit_code(served.outcome.verdict) != 10);
  }
}

ErrorCode elect(ServedCluster& served, std::int8_t type) {
  ElectLeadersRequest request{type};
  request.topic_partitions.emplace().push_back({"orders", {0}});
  return served.ask<ElectLeadersResponse>(1, request, 2)
      .replica_election_results.at(0)
      .partition_result.at(0)
      .error_code;
}

TEST_CASE("a client asks for an unclean election, and later for the preferred leader") {
  for (const std::string mode : {R"("seed": 1)", kZooKeeperMode}) {
    ServedCluster served(
        mode +
        R"(, "faults": [{"at": "1s", "crash": "b3", "for": "40s"}, {"at": "40s", "crash": "b2", "for": "40s"}])");
    create(served, {"orders", -1, -1, {{0, {2, 3}}}});
    served.read(1, 0);
    CHECK(elect(served, 0) == ErrorCode::election_not_needed);
    served.pass(35'000);
    CHECK(write_to(served, "orders") == ErrorCode::none);
    served.pass(35'000);
    CHECK(elect(served, 0) == ErrorCode::preferred_leader_not_available);
    CHECK(elect(served, 1) == ErrorCode::none);
    served.pass(40'000);
    CHECK(metadata(served, "orders").partitions.at(0).leader_id == 3);
    CHECK(elect(served, 0) == ErrorCode::none);
    served.pass(1'000);
    CHECK(metadata(served, "orders").partitions.at(0).leader_id == 2);
    served.finish();
    CHECK(served.outcome.failing_loss == 1);
  }
}

TEST_CASE("a description of the quorum waits for the new leader") {
  ServedCluster served(R"("faults": [{"at": "1s", "crash": "controller"}])");
  const DescribeQuorumRequest request{{{"__cluster_metadata", {0}}}};
  const auto before = served.ask<DescribeQuorumResponse>(1, request, 2).topics.at(0).partitions.at(0);
  CHECK((before.current_voters.size() == 3 && before.observers.size() == 3 && before.leader_id == 1001));
  served.read(1, 0);
  served.pass(1'100);
  const auto after = served.ask<DescribeQuorumResponse>(1, request, 2).topics.at(0).partitions.at(0);
  CHECK((after.leader_id != before.leader_id && after.leader_epoch > before.leader_epoch));
}

}  // namespace new_topics_test
