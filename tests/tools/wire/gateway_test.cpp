#include <doctest/doctest.h>

#include "sim/kernel/dice.h"
#include "tests/support/tools/wire/served_cluster.h"

namespace gateway_test {

using namespace wire;
using tests::batch_with, tests::contents_of, tests::ServedCluster;

bool has_refused(ServedCluster& served, std::string_view words) {
  return model::has_any(served.cluster.session().refusals,
                        [&](const sim::Refusal& refusal) { return refusal.sentence.find(words) != std::string::npos; });
}

JoinGroupRequest joining(const std::vector<JoinGroupRequest::Protocol>& protocols) {
  return {"g", 10'000, 10'000, "", {}, "consumer", protocols};
}

TEST_CASE("a fetch returns whole batches, up to its limit in real bytes") {
  ServedCluster served;
  const Bytes large = batch_with({std::string(500, 'a'), "b"}), small = batch_with({"c"});
  CHECK(served.write(1, large).base_offset == 0);
  CHECK(served.write(1, small).base_offset == 2);
  CHECK(contents_of(served.read(1, 1).records) == contents_of(large + small));
  CHECK(served.read(1, 0, -1, 600).records.substr(16) == large.substr(16));
  CHECK(served.read(1, 9).error_code == ErrorCode::offset_out_of_range);
}

TEST_CASE("a fetch that fills its partition's limit does not wait for that many bytes") {
  ServedCluster served;
  served.patience_ms = 100;
  for (const char* value : {"a", "b", "c"}) served.write(1, batch_with({value}));
  FetchRequest request{.max_wait_ms = 5'000, .min_bytes = 200, .topics = {{"t", {}, {{0, -1, 0, -1, -1, 200}}}}};
  CHECK(served.try_to_ask(1, request, 12));
  request.topics[0].partitions[0].fetch_offset = 1;
  CHECK(!served.try_to_ask(1, request, 12));
}

TEST_CASE("a zombie describes the cluster as it last knew it") {
  for (const char* members : {R"("faults": [{"at": "1s", "cut": [["b1"], ["b2", "b3", "controllers"]]}])",
                              R"("cluster": {"mode": "zookeeper", "version": "3.9", "boots_first": "b2"},
                                 "faults": [{"at": "1s", "cut": [["b1"], ["b2", "b3", "zookeeper"]]}])"}) {
    ServedCluster served(members);
    served.read(1, 0);
    served.pass(25'000);
    const auto stale = served.ask<MetadataResponse>(1, MetadataRequest{}, 12).topics.at(0).partitions.at(0);
    const auto current = served.ask<MetadataResponse>(2, MetadataRequest{}, 12).topics.at(0).partitions.at(0);
    CHECK((stale.leader_id == 1 && stale.leader_epoch == 0 && stale.isr_nodes.size() == 3));
    CHECK((current.leader_id == 2 && current.leader_epoch == 1 && current.isr_nodes.size() == 2));
    CHECK(current.offline_replicas == std::vector{1});
  }
}

TEST_CASE("a refused write and a fenced fetch name the new leader") {
  ServedCluster served(R"("faults": [{"at": "1s", "stop": "b1"}])");
  served.read(1, 0);
  served.pass(5'000);
  CHECK(served.write(3, batch_with({"a"})).current_leader.leader_id == 2);
  CHECK(served.read(3, 0, 0).current_leader.leader_id == 2);
}

TEST_CASE("a paused broker answers nothing, and then answers in the order of the requests") {
  ServedCluster served(R"("faults": [{"at": "1s", "pause": "b1", "for": "2s"}])");
  served.read(1, 0);
  served.pass(1'100);
  const RequestHeader first = served.send(0, SaslHandshakeRequest{"PLAIN"}, 1);
  const RequestHeader second = served.send(0, MetadataRequest{}, 12);
  served.pass(1'000);
  CHECK(served.frames[0].empty());
  CHECK(served.answer(0, first));
  CHECK(served.answer(0, second));
}

TEST_CASE("an offset is found by its timestamp") {
  ServedCluster served;
  for (const std::int64_t timestamp : {100, 300, 200}) served.write(1, batch_with({"a", "b"}, timestamp));
  for (const auto& [timestamp, offset] : std::map<int, int>{{-3, 2}, {-2, 0}, {-1, 6}, {100, 0}, {101, 2}, {301, -1}}) {
    const ListOffsetsRequest request{.topics = {{"t", {{0, -1, timestamp}}}}};
    CHECK(served.ask<ListOffsetsResponse>(1, request, 7).topics.at(0).partitions.at(0).offset == offset);
  }
}

TEST_CASE("a timestamp finds no record above the high watermark") {
  ServedCluster served(R"("faults": [{"at": "1s", "pause": "b2", "for": "2s"}])");
  served.read(1, 0);
  served.pass(1'100);
  served.write(1, batch_with({"a"}, 100), 1);
  const ListOffsetsRequest request{.topics = {{"t", {{0, -1, 100}}}}};
  CHECK(served.ask<ListOffsetsResponse>(1, request, 7).topics.at(0).partitions.at(0).offset == -1);
  served.pass(3'000);
  CHECK(served.ask<ListOffsetsResponse>(1, request, 7).topics.at(0).partitions.at(0).offset == 0);
}

TEST_CASE("a new leader tells where the previous leader epoch ends") {
  ServedCluster served(R"("faults": [{"at": "1s", "crash": "b1"}])");
  served.write(1, batch_with({"a", "b"}));
  served.pass(15'000);
  CHECK(served.write(2, batch_with({"c"})).base_offset == 2);
  const auto end_of_first_epoch = [&](std::int32_t current_leader_epoch) {
    const OffsetForLeaderEpochRequest request{-1, {{"t", {{0, current_leader_epoch, 0}}}}};
    return served.ask<OffsetForLeaderEpochResponse>(2, request, 3).topics.at(0).partitions.at(0);
  };
  CHECK(end_of_first_epoch(1).end_offset == 2);
  CHECK(end_of_first_epoch(0).error_code == ErrorCode::fenced_leader_epoch);
}

TEST_CASE("acks=2 is refused, and a refused write with acks=0 closes its connection") {
  ServedCluster served;
  CHECK(served.write(1, batch_with({"a"}), 2).error_code == ErrorCode::invalid_required_acks);
  for (const std::int32_t partition : {0, 1}) {
    served.send(0, ProduceRequest{{}, 0, 100, {{"t", {}, {{partition, batch_with({"a"})}}}}}, 8);
    served.pass(10);
    CHECK((served.frames[0].empty() && served.closed.contains(0) == (partition == 1)));
  }
}

TEST_CASE("a heartbeat tells a member that its group rebalances") {
  ServedCluster served;
  const auto joined = served.ask<JoinGroupResponse>(3, joining({{"range", "one"}}), 3);
  served.ask<SyncGroupResponse>(3, SyncGroupRequest{"g", joined.generation_id, joined.member_id}, 3);
  const HeartbeatRequest heartbeat{"g", joined.generation_id, joined.member_id};
  CHECK(served.ask<HeartbeatResponse>(3, heartbeat, 3).error_code == ErrorCode::none);
  served.send(served.connect(3), joining({{"range", "two"}}), 3);
  served.pass(10);
  CHECK(served.ask<HeartbeatResponse>(3, heartbeat, 3).error_code == ErrorCode::rebalance_in_progress);
}

TEST_CASE("a group chooses the assignor that its members share, and refuses a member without it") {
  ServedCluster served;
  const std::uint32_t first = served.connect(3);
  const RequestHeader header = served.send(first, joining({{"sticky", "one"}, {"range", "secret two"}}), 3);
  served.pass(10);
  CHECK(served.ask<JoinGroupResponse>(3, joining({{"range", "three"}}), 3).protocol_name == "range");
  const auto leader = std::get<JoinGroupResponse>(served.answer(first, header).value());
  CHECK((leader.members.at(0).metadata == "secret two" && leader.members.at(1).metadata == "three"));
  const SyncGroupRequest sync{"g", leader.generation_id, leader.member_id, {}, {}, {}, {{leader.member_id, "secret"}}};
  CHECK(served.ask<SyncGroupResponse>(3, sync, 3).assignment == "secret");
  CHECK(served.ask<JoinGroupResponse>(3, joining({{"sticky", ""}}), 5).error_code ==
        ErrorCode::inconsistent_group_protocol);
  CHECK(served.ask<ListGroupsResponse>(3, ListGroupsRequest{}, 4).groups.at(0).group_state == "Stable");
  CHECK(served.ask<ListGroupsResponse>(1, ListGroupsRequest{}, 4).groups.empty());
  served.finish();
}

TEST_CASE("a commit survives its coordinator") {
  ServedCluster served(R"("faults": [{"at": "1s", "crash": "b3"}])");
  served.read(1, 0);
  served.commit("g", 5);
  CHECK(served.commits("g", 2).error_code == ErrorCode::not_coordinator);
  served.pass(15'000);
  const auto stored = served.commits("g", 2).topics.at(0).partitions.at(0);
  CHECK((stored.committed_offset == 5 && stored.metadata == "note"));
}

TEST_CASE("a refusal that keeps the application from writing is named, and makes the session vacuous") {
  for (const auto& [words, request] : std::map<std::string, Request>{
           {"transactions", FindCoordinatorRequest{1, {"id"}}},
           {"add --topic orders", ProduceRequest{{}, 1, 100, {{"orders", {}, {{0, batch_with({"a"})}}}}}},
           {"message.timestamp.after.max.ms",
            ProduceRequest{{}, 1, 100, {{"t", {}, {{0, batch_with({"b"}, tests::kOpenedMs * 1'000)}}}}}}}) {
    ServedCluster served;
    served.write(1, batch_with({"a"}));
    served.try_to_ask(1, request, 4);
    served.finish();
    const bool is_named = has_refused(served, words);
    CHECK((is_named && served.outcome.verdict == sim::Verdict::undecided));
  }
}

TEST_CASE("a refused administrative request gets an error, and makes the session vacuous") {
  ServedCluster served;
  served.write(1, batch_with({"a"}));
  served.gateway.receive(0, Bytes{0, 0, 0, 17, 0, 42, 0, 1, 0, 0, 0, 9, 0, 0, 0, 0, 0, 1, 0, 1, 'g'});
  served.pass(10);
  CHECK(served.frames[0].at(0) == Bytes{0, 0, 0, 17, 0, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 1, 0, 1, 'g', 0, 35});
  served.finish();
  CHECK((has_refused(served, "DeleteGroups") && served.outcome.verdict == sim::Verdict::undecided));
}

TEST_CASE("a session passes although Kafka Streams could not purge a repartition topic") {
  for (const std::string topic : {"a-repartition", "other-records"}) {
    ServedCluster served;
    served.write(1, batch_with({"a"}));
    const Bytes start{0, 0, 0, 37, 0, 21, 0, 1, 0, 0, 0, 9, 0, 0, 0, 0, 0, 1, 0, 13};  // DeleteRecords
    served.gateway.receive(0, start + topic + Bytes(8, '\0'));
    served.pass(10);
    served.finish();
    CHECK(has_refused(served, "DeleteRecords"));
    CHECK(served.outcome.verdict == (topic == "a-repartition" ? sim::Verdict::passed : sim::Verdict::undecided));
  }
}

TEST_CASE("retries and unread answers take no more memory") {
  ServedCluster served;
  for (int i = 0; i < 5; ++i) CHECK(served.write(1, batch_with({std::string(600'000, 'a')}, 0, 0)).base_offset == 0);
  served.reads = false;
  for (int i = 0; i < 10; ++i) served.send(0, FetchRequest{.topics = {{"t", {}, {{0, -1, 0, -1, -1, 1 << 20}}}}}, 12);
  served.pass(1'000);
  CHECK(served.frames[0].size() == 2);
  served.reads = true;
  for (const Bytes& frame : served.frames[0]) served.gateway.on_sent(0, frame.size());
  for (int i = 0; i < 100; ++i) served.pass(10);
  CHECK((served.frames[0].size() == 10 && served.cluster.session().refusals.empty()));
}

TEST_CASE("a malformed or oversized request closes only its own connection") {
  ServedCluster served;
  served.read(1, 0);
  for (const auto& [word, bytes] : std::map<std::string, Bytes>{{"TLS", {0x16, 3, 1, 2, 0}},
                                                                {"oversized", "zzzz"},
                                                                {"HTTP", "GET / HTTP/1.1"},
                                                                {"malformed", {0, 0, 0, 2, 0, 3}}}) {
    const std::uint32_t connection = served.connect(1);
    served.gateway.receive(connection, bytes);
    served.pass(5);
    CHECK((served.closed.contains(connection) && has_refused(served, word)));
  }
  Bytes damaged = batch_with({"a"});
  damaged.back() = 'x';
  CHECK(served.write(1, damaged).error_code == kCorruptMessage);
  CHECK(served.write(1, batch_with({"a"})).base_offset == 0);
  CHECK(!served.closed.contains(0));
}

TEST_CASE("connections and stored bytes have limits") {
  ServedCluster served("", 1'000);
  served.link(1);
  for (std::size_t i = 1; i < kConnectionsMax; ++i) served.connect(2);
  CHECK((!served.gateway.open(model::NodeId{1}) && has_refused(served, "connections")));
  served.write(1, batch_with({std::string(1'000, 'a')}));
  CHECK(served.write(1, batch_with({"b"})).error_code == ErrorCode::network_exception);
  served.finish();
  CHECK(served.outcome.verdict == sim::Verdict::undecided);
}

TEST_CASE("a session with damaged requests still replays") {
  const std::vector<std::pair<Request, std::int16_t>> requests{
      {ProduceRequest{{}, -1, 100, {{"t", {}, {{0, batch_with({"a", "b"})}, {0, batch_with({"c"}, 0, 0)}}}}}, 8},
      {FetchRequest{.topics = {{"t", {}, {{0, 0, 1, 0, 0, 99}}}}}, 12},
      {ListOffsetsRequest{.topics = {{"t", {{0, 0, 0}}}}}, 5},
      {OffsetForLeaderEpochRequest{-1, {{"t", {{0, 0, 0}}}}}, 3},
      {OffsetCommitRequest{.group_id = "h", .topics = {{"t", {}, {{0, 1}}}}}, 7},
      {OffsetFetchRequest{{{"h"}, {"g"}}}, 8},
      {joining({{"range", "a"}}), 3},
      {SyncGroupRequest{"g", 1, "writer-0.1", {}, {}, {}, {{"writer-0.1", "a"}}}, 3},
      {HeartbeatRequest{"g", 1, "writer-0.1"}, 3},
      {LeaveGroupRequest{"g", {{"writer-0.1"}}}, 3},
      {DescribeConfigsRequest{{{2, "t"}, {4, "1"}}}, 2},
      {ListPartitionReassignmentsRequest{}, 0}};
  ServedCluster served;
  sim::Dice dice(1);
  for (int i = 0; i < 3'000; ++i) {
    const auto& [request, version] = requests[dice.below(requests.size())];
    Bytes frame = encode_request({supported_apis()[request.index()].key, version}, request);
    const std::size_t place = 4 + dice.below(frame.size() - 4);
    frame[place] = std::array{'\0', '\1', '\x7f', '\x80', '\xff'}.at(dice.below(5));
    const std::uint32_t connection = served.connect(dice.below(2) == 0 ? 1 : 3);
    served.gateway.receive(connection, frame);
    served.pass(3);
    served.gateway.close(connection);
  }
  served.finish();
  CHECK(served.outcome.verdict == sim::Verdict::undecided);  // because of the refusals
  CHECK(served.outcome.impact.consumers.at(0).read > 0);
}

}  // namespace gateway_test
