// A follower's fetcher: what it asks its leader, what it makes of each answer, and when it asks again
// (server/AbstractFetcherThread, ReplicaFetcherThread).
#include <vector>

#include <doctest/doctest.h>

#include "tests/support/model/broker/following_broker.h"

namespace replica_fetcher_test {

using namespace sim::test;
using model::ChannelKind;
using model::ErrorCode;
using model::FetchRequest;
using model::NodeId;
using model::Offset;
using model::TimerKind;

TEST_CASE("a fetcher asks for all partitions of its leader at once, with the follower's own limits") {
  const FollowingBroker follower;
  const auto request = follower.only<FetchRequest>();
  CHECK(request.replica == kBroker);
  CHECK(request.max_wait == model::milliseconds(300));
  CHECK(request.min_bytes == 7);
  CHECK(request.partition_max_bytes == 900);
  REQUIRE(request.partitions.size() == 2);
  CHECK(request.partitions[1].partition == kPartition1);
  CHECK(request.partitions[1].current_leader_epoch == 0);
  CHECK(follower.armed_ms(TimerKind::fetcher_timeout, 20'000));
}

TEST_CASE("with num.replica.fetchers=2 two connections share the partitions of a leader") {
  const FollowingBroker follower(2);
  REQUIRE(follower.opened.size() == 2);
  CHECK(follower.opened[0].index != follower.opened[1].index);
  CHECK(follower.only<FetchRequest>().partitions.size() == 1);
}

// AbstractFetcherManager.getFetcherId: 31 * topic.hashCode + partition.
TEST_CASE("partitions of the same number in two topics may have different fetchers") {
  model::ClusterConfig config = FollowingBroker::config_with(2);
  config.topics[0].assignment.pop_back();
  config.topics.push_back(config.topics[0]);
  config.topics[1].first_partition = 1;
  config.partitions = {{model::TopicId{0}, 0}, {model::TopicId{1}, 0}};
  KraftBroker broker(config);
  broker.run();
  broker.commit({model::TopicRecord{model::TopicId{0}}, model::TopicRecord{model::TopicId{1}},
                 model::PartitionRecord{kPartition0, {kOne, kBroker}, {kOne, kBroker}, kOne},
                 model::PartitionRecord{kPartition1, {kOne, kBroker}, {kOne, kBroker}, kOne}});
  CHECK(broker.connects(ChannelKind::fetch).size() == 2);
}

TEST_CASE("what is fetched is appended, and the next request goes out at once from there") {
  FollowingBroker follower;
  model::FetchData data = data_of(kPartition0);
  data.records.push_back(records(0, 3));
  data.high_watermark = 2;
  follower.answer_fetch({data, data_of(kPartition1)});
  CHECK(follower.log().end() == 3);
  CHECK(follower.partition().high_watermark == 2);
  CHECK(follower.asked() == Asked{{kPartition0, 3}, {kPartition1, 0}});
  CHECK(follower.only<FetchRequest>().partitions[0].last_fetched_epoch == 0);
  // A leader may know more to be committed than has arrived here.
  data.records = {records(3, 1)};
  data.high_watermark = 9;
  follower.answer_fetch({data});
  CHECK(follower.partition().high_watermark == 4);
  data.records.clear();
  follower.answer_fetch({data});
  CHECK(follower.told<model::HighWatermarkMoved>().empty());
}

TEST_CASE("a partition that fails waits for replica.fetch.backoff.ms, and the others go on") {
  for (const ErrorCode error : {ErrorCode::not_leader_or_follower, ErrorCode::unknown_leader_epoch}) {
    FollowingBroker follower;
    follower.answer_fetch({data_of(kPartition0, error), data_of(kPartition1)});
    CHECK(follower.asked() == Asked{{kPartition1, 0}});
    CHECK(follower.armed_ms(TimerKind::fetch_backoff, 1'100));
    follower.fire(TimerKind::fetch_backoff);
    follower.answer_fetch({data_of(kPartition1)});
    CHECK(follower.asked() == Asked{{kPartition0, 0}, {kPartition1, 0}});
  }
}

TEST_CASE("a partition that backs off already does not wait for longer when its fetcher loses the connection") {
  FollowingBroker follower;
  follower.answer_fetch({data_of(kPartition0, ErrorCode::not_leader_or_follower), data_of(kPartition1)});
  follower.give(model::Disconnected{follower.opened[0], model::DisconnectReason::reset});
  REQUIRE(follower.effects().arms.size() == 1);
  CHECK(follower.effects().arms[0].key.about == index(kPartition1));
}

TEST_CASE("what an answer has for a partition that follows another leader now, or was not asked for, is left out") {
  FollowingBroker follower;
  model::FetchData before = data_of(kPartition0);
  before.records.push_back(records(0, 2));
  follower.answer_fetch({before, data_of(kPartition1)});
  follower.answer_fetch({data_of(kPartition0, ErrorCode::fenced_leader_epoch), data_of(kPartition1)});
  REQUIRE(follower.asked() == Asked{{kPartition1, 0}});
  follower.commit({led_by(kPartition0, kOne), led_by(kPartition1, model::kNoNode)});
  model::FetchData first = data_of(kPartition0), second = data_of(kPartition1);
  first.records.push_back(records(2, 3));
  second.records.push_back(records(0, 3));
  follower.answer_fetch({first, second});
  CHECK(follower.log(0).end() == 2);
  CHECK(follower.log(1).end() == 0);
  CHECK(follower.asked() == Asked{{kPartition0, 2}});
}

TEST_CASE("each leader is asked for its own partitions, on a connection of its own") {
  KraftBroker broker(kraft_config({{kOne, kBroker}, {NodeId{3}, kBroker}}));
  broker.run();
  broker.commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, {kOne, kBroker}, {kOne, kBroker}, kOne},
                 model::PartitionRecord{kPartition1, {NodeId{3}, kBroker}, {NodeId{3}, kBroker}, NodeId{3}}});
  const std::vector<model::ConnectionId> opened = broker.connects(ChannelKind::fetch);
  REQUIRE(opened.size() == 2);
  for (const model::ConnectionId& id : opened) {
    broker.give(model::Connected{id});
    CHECK(broker.told<model::Truncated>().size() == 1);  // to the high watermark, as a log without an epoch is
    REQUIRE(broker.only<FetchRequest>().partitions.size() == 1);
    CHECK(broker.only<FetchRequest>().partitions[0].partition == (id.server == kOne ? kPartition0 : kPartition1));
  }
}

TEST_CASE("before KAFKA-18723, an answer that fences an epoch which is over already only delays the partition") {
  FollowingBroker follower;
  follower.rules.late_fetch_answers_are_ignored = false;
  model::FetchData data = data_of(kPartition0);
  data.records.push_back(records(0, 3));
  data.high_watermark = 3;
  follower.answer_fetch({data, data_of(kPartition1)});
  SUBCASE("if it fetches in the next one") {
    follower.commit({led_by(kPartition0, kOne)});
    follower.answer_fetch({data_of(kPartition0, ErrorCode::fenced_leader_epoch), data_of(kPartition1)});
    CHECK(follower.armed_ms(TimerKind::fetch_backoff, 1'100));
  }
  SUBCASE("and records that come while it has to ask for the end of its epoch are left out") {
    follower.rules.truncation = model::TruncationProtocol::offsets_for_leader_epoch;
    follower.commit({led_by(kPartition0, kOne)});
    data.records = {records(3, 1)};
    follower.answer_fetch({data, data_of(kPartition1)});
    CHECK(follower.log().end() == 3);
    follower.commit({led_by(kPartition0, model::kNoNode)});  // it follows nobody when the answer comes
    follower.receive(follower.opened[0],
                     model::OffsetsForLeaderEpochResponse{{{kPartition0, ErrorCode::none, 1, {0, 1}}}});
    CHECK(follower.log().end() == 3);
  }
}

// KIP-595: AbstractFetcherThread.truncateOnFetchResponse.
TEST_CASE("a follower whose log parts from the leader's cuts it there and fetches on") {
  FollowingBroker follower;
  model::FetchData data = data_of(kPartition0);
  data.records.push_back(records(0, 8));
  data.high_watermark = 3;
  follower.answer_fetch({data, data_of(kPartition1)});
  model::FetchData diverging = data_of(kPartition0);
  diverging.diverging = {0, 6};
  follower.answer_fetch({diverging, data_of(kPartition1)});
  CHECK(follower.log().end() == 6);
  CHECK(follower.partition().high_watermark == 3);
  CHECK(follower.asked() == Asked{{kPartition0, 6}, {kPartition1, 0}});
  diverging.diverging = {0, 3};
  follower.answer_fetch({diverging});
  CHECK(follower.told<model::HighWatermarkMoved>().empty());
  diverging.diverging = {0, 2};
  follower.answer_fetch({diverging});
  CHECK(follower.partition().high_watermark == 2);
}

TEST_CASE("a new leader epoch ends the back-off of a partition") {
  FollowingBroker follower;
  follower.answer_fetch({data_of(kPartition0, ErrorCode::not_leader_or_follower), data_of(kPartition1)});
  follower.commit({led_by(kPartition0, kOne)});
  CHECK_FALSE(follower.is_running(TimerKind::fetch_backoff));
  follower.answer_fetch({data_of(kPartition1)});
  CHECK(follower.asked() == Asked{{kPartition0, 0}, {kPartition1, 0}});
}

// KIP-595: the leader answers where the two logs part.
TEST_CASE("in a new leader epoch a follower names the epoch of its last record") {
  FollowingBroker follower;
  model::FetchData data = data_of(kPartition0);
  data.records.push_back(records(0, 3));
  follower.answer_fetch({data, data_of(kPartition1)});
  follower.commit({led_by(kPartition0, kOne)});
  follower.answer_fetch({data_of(kPartition1)});
  const auto request = follower.only<FetchRequest>();
  CHECK(request.partitions[0].current_leader_epoch == 1);
  CHECK(request.partitions[0].last_fetched_epoch == 0);
  CHECK(request.partitions[0].fetch_offset == 3);
  CHECK(request.partitions[1].last_fetched_epoch == model::kNoEpoch);  // it has none
}

TEST_CASE("a follower whose epoch is fenced does not ask again before it knows the next one") {
  FollowingBroker follower;
  follower.answer_fetch({data_of(kPartition0, ErrorCode::fenced_leader_epoch), data_of(kPartition1)});
  CHECK(follower.asked() == Asked{{kPartition1, 0}});
  CHECK_FALSE(follower.is_running(TimerKind::fetch_backoff));
  follower.commit({led_by(kPartition0, kOne)});
  follower.answer_fetch({data_of(kPartition1)});
  CHECK(follower.asked() == Asked{{kPartition0, 0}, {kPartition1, 0}});
}

// AbstractFetcherThread.fetchOffsetAndTruncate.
TEST_CASE("a follower that is out of range asks where the leader's log ends, and cuts its own there") {
  FollowingBroker follower;
  model::FetchData data = data_of(kPartition0);
  data.records.push_back(records(0, 8));
  follower.answer_fetch({data, data_of(kPartition1)});
  follower.answer_fetch({data_of(kPartition0, ErrorCode::offset_out_of_range), data_of(kPartition1)});
  const auto asked = follower.only<model::ListOffsetsRequest>();
  CHECK(asked.partition == kPartition0);
  CHECK(asked.current_leader_epoch == 0);
  SUBCASE("it ends earlier") {
    follower.receive(follower.opened[0], model::ListOffsetsResponse{kPartition0, ErrorCode::none, 0, 5});
    CHECK(follower.log().end() == 5);
    CHECK(follower.asked() == Asked{{kPartition0, 5}, {kPartition1, 0}});
  }
  SUBCASE("it goes on") {
    follower.receive(follower.opened[0], model::ListOffsetsResponse{kPartition0, ErrorCode::none, 0, 20});
    CHECK(follower.log().end() == 8);
    CHECK(follower.told<model::Truncated>().empty());
    CHECK(follower.asked() == Asked{{kPartition0, 8}, {kPartition1, 0}});
  }
  SUBCASE("it ends at the same offset") {
    follower.receive(follower.opened[0], model::ListOffsetsResponse{kPartition0, ErrorCode::none, 0, 8});
    CHECK(follower.told<model::Truncated>().empty());
    CHECK(follower.only<FetchRequest>().partitions[0].last_fetched_epoch == 0);
  }
  SUBCASE("planted: a follower that never truncates waits for the leader's log to grow") {
    follower.rules.truncation = model::TruncationProtocol::never;
    follower.receive(follower.opened[0], model::ListOffsetsResponse{kPartition0, ErrorCode::none, 0, 5});
    CHECK(follower.log().end() == 8);
    CHECK(follower.armed_ms(TimerKind::fetch_backoff, 1'100));
    follower.fire(TimerKind::fetch_backoff);
    follower.answer_fetch({data_of(kPartition1)});
    follower.receive(follower.opened[0], model::ListOffsetsResponse{kPartition0, ErrorCode::none, 0, 9});
    CHECK(follower.asked() == Asked{{kPartition0, 8}, {kPartition1, 0}});
  }
  SUBCASE("it ended earlier in an epoch that is over") {
    for (const NodeId leader : {kOne, model::kNoNode}) {
      follower.partition().out_of_range = follower.partition().out_of_range || leader == model::kNoNode;
      follower.commit({led_by(kPartition0, leader)});
      follower.receive(follower.opened[0], model::ListOffsetsResponse{kPartition0, ErrorCode::none, 0, 5});
      CHECK(follower.log().end() == 8);
    }
  }
  SUBCASE("it is not its leader any more") {
    follower.receive(follower.opened[0],
                     model::ListOffsetsResponse{kPartition0, ErrorCode::not_leader_or_follower, 0, 0});
    CHECK(follower.log().end() == 8);
    CHECK(follower.asked() == Asked{{kPartition1, 0}});
    CHECK(follower.armed_ms(TimerKind::fetch_backoff, 1'100));
  }
}

TEST_CASE("a fetcher asks for the offsets of one partition at a time") {
  FollowingBroker follower;
  follower.answer_fetch(
      {data_of(kPartition0, ErrorCode::offset_out_of_range), data_of(kPartition1, ErrorCode::offset_out_of_range)});
  CHECK(follower.only<model::ListOffsetsRequest>().partition == kPartition0);
  follower.receive(follower.opened[0], model::ListOffsetsResponse{kPartition0, ErrorCode::none, 0, 0});
  CHECK(follower.only<model::ListOffsetsRequest>().partition == kPartition1);
}

TEST_CASE("records that do not follow what is there are not appended, and end the fetching of their partition") {
  FollowingBroker follower;
  model::FetchData data = data_of(kPartition0);
  data.records.push_back(records(2, 1));
  follower.answer_fetch({data, data_of(kPartition1)});
  CHECK(follower.log().end() == 0);
  CHECK(follower.asked() == Asked{{kPartition1, 0}});
}

// KIP-101, KIP-279: OffsetsForLeaderEpoch before the first fetch of an epoch.
TEST_CASE("a follower that asks where its last epoch ended cuts to its high watermark if nobody knows") {
  FollowingBroker follower;
  follower.rules.truncation = model::TruncationProtocol::offsets_for_leader_epoch;
  model::FetchData data = data_of(kPartition0);
  data.records.push_back(records(0, 8));
  data.high_watermark = 3;
  follower.answer_fetch({data, data_of(kPartition1)});
  follower.commit({led_by(kPartition0, kOne)});
  follower.answer_fetch({data_of(kPartition1)});
  const auto asked = follower.only<model::OffsetsForLeaderEpochRequest>();
  REQUIRE(asked.partitions.size() == 1);
  CHECK(asked.partitions[0].epoch == 0);
  CHECK(asked.partitions[0].current_leader_epoch == 1);
  const auto answer = [&](model::EpochEnd end, ErrorCode error = ErrorCode::none) {
    follower.receive(follower.opened[0], model::OffsetsForLeaderEpochResponse{{{kPartition0, error, 1, end}}});
    return follower.log().end();
  };
  SUBCASE("unknown") {
    CHECK(answer({}) == 3);
    CHECK(follower.asked() == Asked{{kPartition0, 3}, {kPartition1, 0}});
  }
  SUBCASE("it ended before") {
    CHECK(answer({0, 6}) == 6);
    CHECK(follower.asked() == Asked{{kPartition0, 6}, {kPartition1, 0}});
  }
  SUBCASE("it ended later") { CHECK(answer({0, 20}) == 8); }
  SUBCASE("a leader before KIP-279 says where, and not of which epoch") {
    CHECK(answer({model::kNoEpoch, 6}) == 6);
    CHECK(follower.asked() == Asked{{kPartition0, 6}, {kPartition1, 0}});
  }
  SUBCASE("an error") {
    CHECK(answer({}, ErrorCode::unknown_leader_epoch) == 8);
    CHECK(follower.asked() == Asked{{kPartition1, 0}});
    CHECK(follower.armed_ms(TimerKind::fetch_backoff, 1'100));
  }
}

// KIP-279: the leader has no records of our last epoch, and we have none of the one that it names.
TEST_CASE("if neither log has the other's epoch the follower cuts its last epoch off and asks again") {
  FollowingBroker follower;
  follower.rules.truncation = model::TruncationProtocol::offsets_for_leader_epoch;
  model::FetchData data = data_of(kPartition0);
  data.records = {records(0, 4, 0), records(4, 4, 2)};
  follower.answer_fetch({data, data_of(kPartition1)});
  follower.commit({led_by(kPartition0, kOne)});
  follower.answer_fetch({data_of(kPartition1)});
  REQUIRE(follower.only<model::OffsetsForLeaderEpochRequest>().partitions[0].epoch == 2);
  follower.receive(follower.opened[0],
                   model::OffsetsForLeaderEpochResponse{{{kPartition0, ErrorCode::none, 1, {1, 6}}}});
  CHECK(follower.log().end() == 4);
  CHECK(follower.only<model::OffsetsForLeaderEpochRequest>().partitions[0].epoch == 0);
}

// KAFKA-7164.
TEST_CASE("before 2.1 a follower did not truncate for the leader that it had followed already") {
  for (const bool truncates : {true, false}) {
    KraftBroker broker(kraft_config({{kOne, kBroker, NodeId{3}}}));
    broker.rules.truncation = model::TruncationProtocol::offsets_for_leader_epoch;
    broker.rules.truncates_for_same_leader = truncates;
    broker.run();
    model::append(broker.log(), records(0, 3));
    const model::Replicas all{kOne, kBroker, NodeId{3}};
    broker.commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, all, all, kOne}});
    const auto asks_first = [&](NodeId leader) {
      broker.commit({led_by(kPartition0, leader)});
      return broker.partition().fetch_state == model::FetchState::truncating;
    };
    CHECK(asks_first(kOne) == truncates);
    CHECK(asks_first(NodeId{3}));
  }
}

TEST_CASE("a fetcher whose connection is gone, or whose request is not answered, connects again after the back-off") {
  FollowingBroker follower;
  SUBCASE("gone") { follower.give(model::Disconnected{follower.opened[0], model::DisconnectReason::reset}); }
  SUBCASE("not answered") {
    follower.fire(TimerKind::fetcher_timeout);
    CHECK(follower.closes(ChannelKind::fetch));
  }
  CHECK(follower.connects(ChannelKind::fetch).empty());
  CHECK(follower.armed_ms(TimerKind::fetch_backoff, 1'100));
  CHECK_FALSE(follower.is_running(TimerKind::fetcher_timeout));
  follower.answer_fetch({data_of(kPartition0)});  // of the old connection
  CHECK(follower.sent<FetchRequest>().empty());
  follower.fire(TimerKind::fetch_backoff);
  REQUIRE(follower.connects(ChannelKind::fetch).size() == 1);
  CHECK(follower.connects(ChannelKind::fetch)[0].number > follower.opened[0].number);
  follower.give(model::Connected{follower.connects(ChannelKind::fetch)[0]});
  REQUIRE(follower.sent<FetchRequest>().size() == 1);
  follower.answer_fetch({data_of(kPartition0)});  // of the old connection, later still
  CHECK(follower.sent<FetchRequest>().empty());
  for (const model::Body& late : {model::Body{model::ListOffsetsResponse{kPartition0, ErrorCode::none, 0, 0}},
                                  model::Body{model::OffsetsForLeaderEpochResponse{}}}) {
    follower.receive(follower.opened[0], late);
    CHECK(follower.effects().sends.empty());
  }
  follower.give(model::Disconnected{follower.opened[0], model::DisconnectReason::reset});
  follower.give(model::Connected{follower.opened[0]});
  CHECK(follower.is_running(TimerKind::fetcher_timeout));
}

TEST_CASE("a fetcher that is not connected when its last partition goes has no connection to close") {
  FollowingBroker follower;
  follower.give(model::Disconnected{follower.opened[0], model::DisconnectReason::reset});
  follower.commit({led_by(kPartition0, kBroker), led_by(kPartition1, kBroker)});
  CHECK(follower.partition().role == model::Role::leader);
  CHECK_FALSE(follower.closes(ChannelKind::fetch));
  CHECK_FALSE(follower.is_running(TimerKind::fetch_backoff));
}

TEST_CASE("an attempt to connect that nobody answers is given up, and made again after the back-off") {
  FollowingBroker follower;
  follower.give(model::Disconnected{follower.opened[0], model::DisconnectReason::reset});
  follower.fire(TimerKind::fetch_backoff);
  REQUIRE(follower.connects(ChannelKind::fetch).size() == 1);
  const model::ConnectionId late = follower.connects(ChannelKind::fetch)[0];
  follower.fire(TimerKind::fetcher_timeout);
  CHECK(follower.closes(ChannelKind::fetch));
  CHECK(follower.armed_ms(TimerKind::fetch_backoff, 1'100));
  follower.give(model::Connected{late});
  follower.fire(TimerKind::fetch_backoff);
  CHECK(follower.connects(ChannelKind::fetch).size() == 1);
}

// BrokerBlockingSender.sendRequest, ClusterConnectionStates: 10 s, give or take a fifth.
TEST_CASE("an attempt to connect ends with replica.socket.timeout.ms if that comes first, and asks nothing before") {
  for (const std::int64_t timeout_ms : {7'900, 8'100}) {
    model::ClusterConfig config = FollowingBroker::config_with(1);
    for (auto& settings : config.brokers) settings.replica_socket_timeout = model::milliseconds(timeout_ms);
    KraftBroker broker(config);
    broker.run();
    const model::Replicas both{kOne, kBroker};
    broker.commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, both, both, kOne}});
    if (timeout_ms < 8'000) CHECK(broker.armed_ms(TimerKind::fetcher_timeout, 7'900));
    if (timeout_ms > 8'000) CHECK(broker.armed_ms(TimerKind::fetcher_timeout, 8'000, 12'000));
    broker.commit({model::PartitionRecord{kPartition1, both, both, kOne}});
    CHECK(broker.connects(ChannelKind::fetch).empty());
    CHECK(broker.effects().sends.empty());
  }
}

TEST_CASE("a fetcher whose partitions all back off when it has connected waits for no answer") {
  FollowingBroker follower;
  follower.give(model::Disconnected{follower.opened[0], model::DisconnectReason::reset});
  follower.fire(TimerKind::fetch_backoff);  // of the first partition
  const model::ConnectionId next = follower.connects(ChannelKind::fetch).at(0);
  follower.commit({led_by(kPartition0, model::kNoNode)});
  follower.give(model::Connected{next});
  CHECK(follower.effects().sends.empty());
  CHECK_FALSE(follower.is_running(TimerKind::fetcher_timeout));
}

TEST_CASE("a follower does not take the end of another broker's connection for that of its fetcher") {
  FollowingBroker follower;
  const std::uint32_t number = follower.opened[0].number;  // each client counts for itself
  follower.give(model::Disconnected{{kOne, kBroker, ChannelKind::fetch, 0, number}, model::DisconnectReason::reset});
  CHECK_FALSE(follower.is_armed(TimerKind::fetch_backoff));
}

TEST_CASE("a broker that closes down ends its fetchers") {
  FollowingBroker follower;
  follower.give(model::Act{model::Stop{}});
  follower.heard(true, false, true);
  CHECK(follower.closes(ChannelKind::fetch));
  CHECK_FALSE(follower.is_running(TimerKind::fetcher_timeout));
}

TEST_CASE("a fetcher with nothing to ask for keeps its connection: request.timeout.ms is about requests") {
  FollowingBroker follower;
  follower.answer_fetch(
      {data_of(kPartition0, ErrorCode::fenced_leader_epoch), data_of(kPartition1, ErrorCode::fenced_leader_epoch)});
  REQUIRE(follower.sent<FetchRequest>().empty());
  follower.fire(TimerKind::fetcher_timeout);
  CHECK_FALSE(follower.closes(ChannelKind::fetch));
}

}  // namespace replica_fetcher_test
