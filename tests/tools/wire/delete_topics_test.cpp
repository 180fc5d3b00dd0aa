// Topics that the application deletes, and creates again.
#include <doctest/doctest.h>

#include "tests/support/tools/wire/served_cluster.h"

namespace delete_topics_test {

using namespace wire;
using tests::ServedCluster;
using Errors = std::vector<int>;

constexpr const char* kZooKeeperMode = R"("cluster": {"mode": "zookeeper", "version": "3.9"})";
constexpr ErrorCode kUnknown = ErrorCode::unknown_topic_or_partition;

Errors delete_all(ServedCluster& served, const std::vector<DeleteTopicsRequest::Topic>& topics, int broker = 1,
                  std::int16_t version = 6) {
  const auto response = served.ask<DeleteTopicsResponse>(broker, DeleteTopicsRequest{topics, 3'000}, version);
  Errors errors;
  for (const auto& row : response.responses) errors.push_back(static_cast<int>(row.error_code));
  return errors;
}

int delete_one(ServedCluster& served, const std::string& name, int broker = 1, std::int16_t version = 6) {
  return delete_all(served, {DeleteTopicsRequest::Topic{name}}, broker, version).at(0);
}

void create(ServedCluster& served, const std::vector<CreateTopicsRequest::Topic>& topics) {
  const auto response = served.ask<CreateTopicsResponse>(1, CreateTopicsRequest{topics, 3'000}, 7);
  for (const auto& row : response.topics) REQUIRE(row.error_code == ErrorCode::none);
  served.pass(500);
}

MetadataResponse::Topic metadata(ServedCluster& served, const std::string& name, bool creates = false) {
  MetadataRequest request{.allow_auto_topic_creation = creates};
  request.topics.emplace().push_back({{}, name});
  return served.ask<MetadataResponse>(1, request, 12).topics.at(0);
}

std::set<std::string> listed(ServedCluster& served) {
  const auto response = served.ask<MetadataResponse>(2, MetadataRequest{}, 12);
  std::set<std::string> names;
  for (const auto& row : response.topics) {
    if (!row.is_internal) names.insert(row.name);
  }
  return names;
}

TEST_CASE("a deleted topic is unknown to every request, and asking for it is no mistake") {
  for (const char* mode : {"", kZooKeeperMode}) {
    ServedCluster served(mode);
    served.write(1, tests::batch_with({"a"}));
    served.read(1, 0);
    served.commit("g", 1);
    CHECK(delete_one(served, "t") == 0);
    CHECK(delete_one(served, "t") == 3);
    CHECK(listed(served).empty());
    CHECK(metadata(served, "t").error_code == kUnknown);
    CHECK(served.write(1, tests::batch_with({"b"})).error_code == kUnknown);
    CHECK(served.read(1, 0).error_code == kUnknownTopicId);
    served.fetch_version = 12;
    CHECK(served.read(1, 0).error_code == kUnknown);
    CHECK(served.commits("g").topics.empty());
    const ListOffsetsRequest ends{.topics = {{"t", {{0}}}}};
    CHECK(served.ask<ListOffsetsResponse>(1, ends, 7).topics.at(0).partitions.at(0).error_code == kUnknown);
    const DescribeConfigsRequest settings{{{2, "t"}}};
    CHECK(served.ask<DescribeConfigsResponse>(1, settings, 4).results.at(0).error_code == kUnknown);
    CHECK(served.ask<ElectLeadersResponse>(1, ElectLeadersRequest{}, 2).replica_election_results.size() == 1);
    served.finish();
    CHECK(served.cluster.session().refusals.empty());
    CHECK(served.outcome.verdict == sim::Verdict::passed);
  }
}

TEST_CASE("a fetch that waits during the deletion gets no records") {
  ServedCluster served;
  served.write(1, tests::batch_with({"a"}));
  const std::uint32_t reader = served.connect(1);
  const FetchRequest request{
      .max_wait_ms = 2'000, .min_bytes = 9'000, .topics = {{"t", uuid_of({}), {{0, -1, 0, -1, -1, 99'000}}}}};
  const RequestHeader header = served.send(reader, request, 16);
  served.pass(100);
  CHECK(delete_all(served, {{std::nullopt, uuid_of({})}}) == Errors{0});
  const auto row = std::get<FetchResponse>(served.answer(reader, header).value()).responses.at(0).partitions.at(0);
  CHECK((row.error_code == kUnknownTopicId && row.records.empty()));
}

TEST_CASE("a wrong request for a deletion gets Kafka's error, and deletes nothing") {
  ServedCluster served;
  const DeleteTopicsRequest::Topic name{"t"}, id{std::nullopt, uuid_of({})}, both{"t", uuid_of({})}, neither;
  CHECK(delete_one(served, "other") == 3);
  CHECK(delete_all(served, {{std::nullopt, Uuid{1}}}) == Errors{100});
  CHECK(delete_all(served, {name, name}) == Errors{42});
  CHECK(delete_all(served, {id, id}) == Errors{42});
  CHECK(delete_all(served, {name, id}) == Errors{42});
  CHECK(delete_all(served, {both, neither}) == Errors{42, 42});
  CHECK(served.cluster.deleted_topics().empty());
  ServedCluster disabled(R"("cluster": {"config": {"delete.topic.enable": false}})");
  CHECK(delete_one(disabled, "t", 1, 3) == 73);
  CHECK(delete_one(disabled, "t", 1, 2) == 42);
}

TEST_CASE("the deletion of a topic that the model uses is refused by name") {
  for (const std::string client : {R"("producer": "p", "rate": "1/s")", R"("consumer": "r")"}) {
    ServedCluster served(R"("clients": [{"topic": "t", )" + client + "}]");
    for (const std::string name : {"t", "__consumer_offsets"}) {
      REQUIRE(delete_one(served, name) == 44);
      CHECK(served.cluster.session().refusals.back().sentence.starts_with("the topic " + name + " was not deleted"));
    }
  }
}

TEST_CASE("only a controller that the broker can reach, and that has a majority, deletes a topic") {
  for (const std::string fault :
       {R"("crash": "controllers")", R"("cut": [["b1"], ["controllers"]])", R"("pause": ["c2", "c3"])"}) {
    CAPTURE(fault);
    ServedCluster served(R"("faults": [{"at": "1s", "for": "5s", )" + fault + "}]");
    served.read(1, 0);
    served.pass(1'100);
    CHECK(delete_one(served, "t") == 7);
    served.pass(30'000);
    CHECK(delete_one(served, "t") == 0);
  }
  ServedCluster served(kZooKeeperMode);
  CHECK(delete_one(served, "t", 2) == 41);
}

TEST_CASE("a topic that is created again has its own shape and id, and neither records nor commits") {
  for (const char* mode : {"", kZooKeeperMode}) {
    ServedCluster served(mode);
    served.write(1, tests::batch_with({"a"}));
    served.read(1, 0);
    served.commit("g", 1);
    std::set<Uuid> ids{uuid_of({})};
    for (const bool is_automatic : {false, true}) {
      delete_one(served, "t");
      if (!is_automatic) create(served, {{"t", 4, 2}});
      metadata(served, "t", is_automatic);
      served.pass(1'000);
      const MetadataResponse::Topic topic = metadata(served, "t");
      ids.insert(topic.topic_id);
      CHECK(topic.partitions.size() == (is_automatic ? 1 : 4));
      CHECK(served.write(topic.partitions.at(0).leader_id, tests::batch_with({"a"})).base_offset == 0);
    }
    CHECK(ids.size() == 3);
    CHECK(served.commits("g").topics.empty());
    CHECK(served.read(1, 0).error_code == kUnknownTopicId);
    const FetchRequest stale{.topics = {{"t", {}, {{3}}}}};
    CHECK(served.ask<FetchResponse>(1, stale, 12).responses.at(0).partitions.at(0).error_code == kUnknown);
    CHECK(listed(served) == std::set<std::string>{"t"});
    served.finish();
    CHECK(served.outcome.verdict == sim::Verdict::passed);
  }
}

TEST_CASE("the plan's names for deleted topics take no name away from clients") {
  ServedCluster served;
  const std::string first(249, 'x'), second = first.substr(1) + "y";
  create(served, {{first, 1, 1}, {second, 1, 1}});
  for (const std::string& name : listed(served)) delete_one(served, name);
  create(served, {{first, 1, 1}, {second, 1, 1}, {"t", 1, 1}, {"t.deleted-1", 1, 1}});
  CHECK(served.cluster.plan().config.topics.front().name == "t.deleted-2");
  CHECK(metadata(served, "t.deleted-2").error_code == kUnknown);
  create(served, {{"t.deleted-2", 1, 1}});
  CHECK(listed(served) == std::set<std::string>{first, second, "t", "t.deleted-1", "t.deleted-2"});
  served.finish();
}

TEST_CASE("past faults stay with the deleted topic, and later ones hit the new topic") {
  ServedCluster served(R"j("faults": [{"at": "1s", "pause": "leader(t-0)", "for": "1s"},
      {"at": "10s", "pause": "leader(t-0)", "for": "1s"}])j");
  served.read(1, 0);
  CHECK(served.cluster.add_spoken_fault("pause leader(t-0) for 100ms") == "");
  served.pass(3'000);
  delete_one(served, "t");
  CHECK(served.cluster.add_spoken_fault("crash leader(t-0)") == "the application has deleted the topic t");
  create(served, {{"t", -1, -1, {{0, {2, 3}}}}});
  CHECK(served.cluster.add_spoken_fault("pause follower(t-0) for 1s") == "");
  served.pass(10'000);
  std::vector<int> paused;
  for (const sim::RecordedFault& fault : served.cluster.story().faults) {
    if (fault.applied.at >= sim::Time{0} && !fault.applied.undo)
      paused.push_back(static_cast<int>(fault.applied.who.front()));
  }
  CHECK(paused == std::vector{1, 1, 3, 2});
  served.finish();
}

}  // namespace delete_topics_test
