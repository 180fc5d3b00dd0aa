// What a broker answers to those who read: records, offsets, epochs, metadata and coordinators.
#include <vector>

#include <doctest/doctest.h>

#include "tests/support/model/broker/leading_broker.h"

namespace fetch_service_test {

using namespace sim::test;
using model::Acks;
using model::ChannelKind;
using model::ErrorCode;
using model::kNoEpoch;
using model::kNoNode;
using model::NodeId;
using model::Offset;
using model::TimerKind;

namespace {

constexpr NodeId kStranger{8};

// b2 leads with three batches of four records. Nobody has fetched.
LeadingBroker with_batches() {
  LeadingBroker leader;
  for (const std::int32_t sequence : {0, 4, 8}) leader.produce(batch_of(4, sequence));
  REQUIRE(leader.log().end() == 12);
  return leader;
}

model::FetchRequest fetch_of(NodeId replica, Offset from, std::int32_t records_max = 0) {
  model::FetchRequest request{replica, model::milliseconds(500), 1, {{kPartition0, 0, kNoEpoch, from}}};
  const std::int32_t batches = (records_max + 3) / 4;
  request.partition_max_bytes = batches * 61 + records_max * model::ClusterConfig{}.record_bytes;
  if (replica == kNoNode) request.client = kConsumer;
  return request;
}

model::FetchData read(LeadingBroker& leader, const model::FetchRequest& request) {
  leader.ask(request.replica == kNoNode ? kConsumer : request.replica, ChannelKind::fetch, request);
  return leader.fetched();
}

// Where each batch of an answer begins, and how many records it has.
std::vector<std::pair<Offset, std::int32_t>> spans(const model::FetchData& data) {
  std::vector<std::pair<Offset, std::int32_t>> found;
  for (const model::Batch& batch : data.records) found.push_back({batch.base_offset, batch.count});
  return found;
}
using Spans = std::vector<std::pair<Offset, std::int32_t>>;

}  // namespace

// --- records --------------------------------------------------------------------------------------

TEST_CASE("a fetch gets whole batches up to its limit, but at least one, and from its offset on") {
  LeadingBroker leader = with_batches();
  CHECK(spans(read(leader, fetch_of(kOne, 0))) == Spans{{0, 4}, {4, 4}, {8, 4}});
  CHECK(spans(read(leader, fetch_of(kOne, 0, 8))) == Spans{{0, 4}, {4, 4}});
  CHECK(spans(read(leader, fetch_of(kOne, 0, 7))) == Spans{{0, 4}});
  CHECK(spans(read(leader, fetch_of(kOne, 0, 1))) == Spans{{0, 4}});
  model::FetchRequest smallest = fetch_of(kOne, 0);
  smallest.partition_max_bytes = 1;
  CHECK(spans(read(leader, smallest)) == Spans{{0, 4}});
  const model::FetchData within = read(leader, fetch_of(kOne, 5, 8));
  CHECK(spans(within) == Spans{{5, 3}, {8, 4}});
  CHECK(within.records[0].first_value == 101);
  CHECK(within.records[0].first_sequence == 5);
  CHECK(read(leader, fetch_of(kOne, 1)).records[0].first_sequence == 1);
  leader.produce(batch_of(4));
  CHECK(read(leader, fetch_of(kOne, 13)).records[0].first_sequence == -1);  // it had none
  for (int i = 0; i < 2; ++i) leader.produce(batch_of(1));
  CHECK(spans(read(leader, fetch_of(kOne, 16, 1))) == Spans{{16, 1}});
}

// KIP-595, Partition.readRecords with lastFetchedEpoch.
TEST_CASE("a follower whose log parts from the leader's is told where, and gets no records") {
  LeadingBroker leader;
  leader.produce(batch_of(4));
  leader.move_to(kBroker);
  leader.move_to(kBroker);  // nothing was written in epoch 1
  leader.produce(batch_of(4));
  const auto ask = [&](model::LeaderEpoch last_epoch, Offset from) {
    model::FetchRequest request = fetch_of(kOne, from);
    request.partitions[0].current_leader_epoch = 2;
    request.partitions[0].last_fetched_epoch = last_epoch;
    return read(leader, request);
  };
  const model::FetchData later = ask(0, 6);
  CHECK(later.error == ErrorCode::none);
  CHECK(later.diverging == model::EpochEnd{0, 4});
  CHECK(later.records.empty());
  CHECK(ask(2, 9).diverging == model::EpochEnd{2, 8});
  CHECK(ask(1, 4).diverging == model::EpochEnd{0, 4});
  CHECK(ask(3, 8).error == ErrorCode::offset_out_of_range);  // the leader has never heard of that epoch
  CHECK(ask(3, 4).diverging == model::EpochEnd{});
  CHECK(ask(3, 4).records.empty());
  CHECK(model::find_remote(leader.partition(), kOne)->log_end == model::kUnknownOffset);
  CHECK(spans(ask(0, 4)) == Spans{{4, 4}});
  CHECK(spans(ask(2, 6)) == Spans{{6, 2}});
  leader.log().start = 4;
  CHECK(ask(0, 3).error == ErrorCode::offset_out_of_range);
  CHECK(ask(1, 3).error == ErrorCode::offset_out_of_range);  // before that, where the logs part does not matter
  CHECK(ask(1, 3).diverging == model::EpochEnd{});
  CHECK(spans(ask(0, 4)) == Spans{{4, 4}});
}

TEST_CASE("a fetch of no partition is answered at once") {
  LeadingBroker leader;
  leader.ask(kOne, ChannelKind::fetch, model::FetchRequest{kOne, model::milliseconds(500), 1, {}});
  CHECK(leader.only<model::FetchResponse>().partitions.empty());
}

TEST_CASE("a consumer reads up to the high watermark, and a follower up to the end") {
  LeadingBroker leader = with_batches();
  leader.fetch(kOne, 8);
  leader.fetch(kThree, 8);
  REQUIRE(leader.partition().high_watermark == 8);
  const model::FetchData shown = read(leader, fetch_of(kNoNode, 0));
  CHECK(spans(shown) == Spans{{0, 4}, {4, 4}});
  CHECK(shown.high_watermark == 8);
  CHECK(spans(read(leader, fetch_of(kOne, 4))) == Spans{{4, 4}, {8, 4}});
}

TEST_CASE("an offset beyond the leader's end is out of range, and the end itself is not") {
  LeadingBroker leader = with_batches();
  CHECK(read(leader, fetch_of(kOne, 13)).error == ErrorCode::offset_out_of_range);
  leader.ask(kOne, ChannelKind::fetch, fetch_of(kOne, 12));
  CHECK(leader.sent<model::FetchResponse>().empty());  // it waits for the next record
  leader.log().start = 4;
  CHECK(read(leader, fetch_of(kOne, 3)).records.empty());
  CHECK(read(leader, fetch_of(kOne, 3)).error == ErrorCode::offset_out_of_range);
  CHECK(read(leader, fetch_of(kOne, 4)).error == ErrorCode::none);
  CHECK(read(leader, fetch_of(kOne, 4)).log_start == 4);
}

// DelayedFetch: replica.fetch.min.bytes and replica.fetch.wait.max.ms.
TEST_CASE("a fetch waits until there are as many bytes as it wants, or for as long as it may") {
  LeadingBroker leader;
  const std::int32_t two_records = 2 * (61 + model::ClusterConfig{}.record_bytes);  // each in a batch of its own
  const model::ConnectionId via = leader.fetch(kOne, 0, two_records);
  CHECK(leader.effects().sends.empty());
  CHECK(leader.armed_ms(TimerKind::fetch_wait, 500));
  leader.produce(batch_of(1));
  CHECK(leader.sent<model::FetchResponse>().empty());
  leader.produce(batch_of(1));
  CHECK(spans(leader.fetched()) == Spans{{0, 1}, {1, 1}});
  CHECK_FALSE(leader.is_running(TimerKind::fetch_wait));

  leader.receive(via,
                 model::FetchRequest{kOne, model::milliseconds(500), two_records, {{kPartition0, 0, kNoEpoch, 1}}});
  CHECK(leader.effects().sends.empty());
  leader.fire(TimerKind::fetch_wait);
  CHECK(spans(leader.fetched()) == Spans{{1, 1}});
  leader.fire(TimerKind::fetch_wait);  // a late one has nothing to end
  CHECK(leader.effects().sends.empty());
}

TEST_CASE("a fetch that waits is answered as soon as the broker does not lead any more") {
  LeadingBroker leader;
  leader.fetch(kOne, 0);
  leader.move_to(kThree);
  CHECK(leader.fetched().error == ErrorCode::fenced_leader_epoch);
}

// Partition.fetchRecords, getReplicaOrException.
TEST_CASE("only replicas of the partition fetch as followers") {
  LeadingBroker leader = with_batches();
  model::FetchRequest request = fetch_of(kStranger, 0);
  CHECK(read(leader, request).error == ErrorCode::unknown_leader_epoch);  // it knows of an assignment that we do not
  request.partitions[0].current_leader_epoch = kNoEpoch;
  CHECK(read(leader, request).error == ErrorCode::not_leader_or_follower);
  leader.move_to(kOne);
  CHECK(read(leader, fetch_of(kThree, 0)).error == ErrorCode::fenced_leader_epoch);
  request = fetch_of(kThree, 0);
  request.partitions[0].current_leader_epoch = 1;
  CHECK(read(leader, request).error == ErrorCode::not_leader_or_follower);  // a follower serves consumers only
  CHECK(read(leader, request).records.empty());
  request = fetch_of(kNoNode, 0);
  request.max_wait = model::milliseconds(0);
  request.partitions[0].current_leader_epoch = 1;
  CHECK(read(leader, request).error == ErrorCode::none);
  leader.rules.consumers_read_from_followers = false;  // before KIP-392
  CHECK(read(leader, request).error == ErrorCode::not_leader_or_follower);
  leader.move_to(kBroker);
  request.partitions[0].current_leader_epoch = 2;
  CHECK(read(leader, request).error == ErrorCode::none);
}

TEST_CASE("a fetch of a partition that the metadata does not have says so") {
  KraftBroker empty(led_config({{kBroker, kOne}}));
  empty.run();
  empty.receive(empty.accept(kOne, ChannelKind::fetch), fetch_of(kOne, 0));
  CHECK(empty.only<model::FetchResponse>().partitions[0].error == ErrorCode::unknown_topic_or_partition);
}

// --- what a leader learns from a fetch ---------------------------------------------------------------

// Replica.updateFetchStateOrThrow: whoever asks for what was the end when it asked before, was caught up then.
TEST_CASE("a follower that is always one record behind stays in the ISR, and one that stands still leaves it") {
  LeadingBroker leader;
  for (std::int32_t i = 0; i < 30; ++i) {
    leader.produce(batch_of(1));
    leader.fetch(kOne, i);  // has all that was there when it fetched last
    leader.fetch(kThree, 0);
    leader.wait(model::seconds(1));
    leader.fire(TimerKind::isr_check);
    for (const auto& proposed : leader.told<model::IsrShrinkProposed>()) {
      CHECK(proposed.to == model::Replicas{kBroker, kOne});
      CHECK(i >= 10);
    }
  }
  CHECK(leader.partition().proposed == model::Replicas{kBroker, kOne});
}

// A follower that has lost records fetches from a lower offset than before.
TEST_CASE("what a leader knows of a follower's log end may fall, unless a planted defect keeps it") {
  for (const bool falls : {true, false}) {
    LeadingBroker leader = with_batches();
    leader.rules.known_replica_end_may_fall = falls;
    leader.fetch(kOne, 8);
    leader.fetch(kOne, 4);
    CHECK(model::find_remote(leader.partition(), kOne)->log_end == (falls ? 4 : 8));
  }
}

// KIP-320: before it, a leader did not know in which epoch a follower fetched.
TEST_CASE("a fetch in another leader epoch may count for the ISR and for the high watermark, as the rules say") {
  for (const bool joins : {true, false}) {
    for (const bool moves : {true, false}) {
      LeadingBroker leader({kBroker, kThree});
      leader.rules.check_fetch_epoch = [](model::LeaderEpoch, model::LeaderEpoch) { return ErrorCode::none; };
      leader.rules.other_epochs_join_isr = joins;
      leader.rules.other_epochs_move_high_watermark = moves;
      leader.produce(batch_of(4));
      model::FetchRequest request = fetch_of(kOne, 4);
      request.partitions[0].current_leader_epoch = 7;
      leader.ask(kOne, ChannelKind::fetch, request);
      CHECK(leader.told<model::IsrExpandProposed>().size() == (joins ? 1U : 0U));
      CHECK(model::find_remote(leader.partition(), kOne)->log_end == (moves ? 4 : model::kUnknownOffset));
      request.partitions[0].current_leader_epoch = kNoEpoch;  // one that names none counts in any case
      leader.ask(kOne, ChannelKind::fetch, request);
      CHECK(leader.partition().pending == model::PendingIsr::expand);
      CHECK(model::find_remote(leader.partition(), kOne)->log_end == 4);
    }
  }
}

TEST_CASE("a fetch in the leader's own epoch counts in any case") {
  LeadingBroker leader({kBroker, kThree});
  leader.rules.other_epochs_join_isr = false;
  leader.rules.other_epochs_move_high_watermark = false;
  leader.fetch(kOne, 0);
  CHECK(leader.partition().pending == model::PendingIsr::expand);
  CHECK(model::find_remote(leader.partition(), kOne)->log_end == 0);
}

// Partition.updateFollowerFetchState: leaderHWIncremented.
TEST_CASE("a follower that fetches where it did before moves no high watermark, even if it could go on by now") {
  LeadingBroker leader({kBroker}, 2);
  leader.commit({model::BrokerRegistrationChangeRecord{kOne, 5, model::FenceChange::fence, false}});
  leader.produce(batch_of(1));
  leader.fetch(kOne, 0);
  leader.commit({model::ConfigRecord{model::TopicId{0}, {1, false}}});  // min.insync.replicas=1
  leader.fetch(kOne, 0);
  CHECK(leader.partition().high_watermark == 0);
  leader.fetch(kOne, 1);
  CHECK(leader.partition().high_watermark == 1);
}

// DelayedOperationPurgatory: watchers are kept by partition.
TEST_CASE("a fetch that waits is looked at when something happens to its own partition") {
  KraftBroker leader(led_config({{kBroker, kOne}, {kBroker, kOne}}));
  leader.run();
  leader.commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, {kBroker, kOne}, {kBroker, kOne}, kBroker},
                 model::PartitionRecord{kPartition1, {kBroker, kOne}, {kBroker, kOne}, kBroker}});
  leader.receive(leader.accept(kOne, ChannelKind::fetch),
                 model::FetchRequest{kOne, model::milliseconds(500), 1, {{kPartition1, 0, kNoEpoch, 0}}});
  model::append(leader.log(1), batch_of(1));
  model::ProduceRequest request;
  request.acks = Acks::none;
  request.partitions.push_back({kPartition0, batch_of(1)});
  leader.receive(leader.accept(kProducer, ChannelKind::client), request);
  CHECK(leader.sent<model::FetchResponse>().empty());
  request.partitions[0].partition = kPartition1;
  leader.receive(leader.accept(kProducer, ChannelKind::client), request);
  CHECK(leader.sent<model::FetchResponse>().size() == 1);
}

TEST_CASE("planted: a leader that has asked for a larger ISR does not wait for the answer") {
  LeadingBroker leader({kBroker});
  leader.rules.asked_isr_change_is_pending = false;
  leader.fetch(kOne, 0);
  CHECK(leader.told<model::IsrExpandProposed>().size() == 1);
  CHECK(leader.partition().pending == model::PendingIsr::none);
  CHECK(leader.partition().proposed.empty());
  CHECK(leader.connects(ChannelKind::alter_partition).size() == 1);
}

// --- offsets and epochs -------------------------------------------------------------------------------

TEST_CASE("the latest offset is the high watermark for a consumer and the end of the log for a follower") {
  LeadingBroker leader = with_batches();
  leader.fetch(kOne, 8);
  leader.fetch(kThree, 8);
  leader.ask(kConsumer, ChannelKind::client, model::ListOffsetsRequest{kPartition0, 0, false});
  CHECK(leader.only<model::ListOffsetsResponse>().log_end == 8);
  REQUIRE(leader.told<model::LatestOffsetAnswered>().size() == 1);
  CHECK(leader.told<model::LatestOffsetAnswered>()[0].offset == 8);
  leader.ask(kConsumer, ChannelKind::client, model::ListOffsetsRequest{kPartition0, 0, true});
  CHECK(leader.told<model::LatestOffsetAnswered>().empty());
  leader.ask(kOne, ChannelKind::fetch, model::ListOffsetsRequest{kPartition0, 0, false});
  CHECK(leader.only<model::ListOffsetsResponse>().log_end == 12);
  leader.log().start = 4;
  leader.ask(kOne, ChannelKind::fetch, model::ListOffsetsRequest{kPartition0, 0, true});
  CHECK(leader.only<model::ListOffsetsResponse>().log_start == 4);
}

// KIP-207.
TEST_CASE("a new leader tells consumers the latest offset when its high watermark has reached its epoch") {
  LeadingBroker leader = with_batches();
  leader.move_to(kBroker);
  leader.ask(kConsumer, ChannelKind::client, model::ListOffsetsRequest{kPartition0, 1, false});
  CHECK(leader.only<model::ListOffsetsResponse>().error == ErrorCode::offset_not_available);
  CHECK(leader.told<model::LatestOffsetAnswered>().empty());
  leader.ask(kConsumer, ChannelKind::client, model::ListOffsetsRequest{kPartition0, 1, true});
  CHECK(leader.only<model::ListOffsetsResponse>().error == ErrorCode::none);
}

TEST_CASE("an answer about offsets or epochs names its partition") {
  KraftBroker broker(led_config({{kBroker, kOne}, {kBroker, kOne}}));
  broker.run();
  broker.commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, {kBroker, kOne}, {kBroker, kOne}, kBroker},
                 model::PartitionRecord{kPartition1, {kBroker, kOne}, {kBroker, kOne}, kBroker}});
  const model::ConnectionId via = broker.accept(kOne, ChannelKind::fetch);
  broker.receive(via, model::ListOffsetsRequest{kPartition1, 0, false});
  CHECK(broker.only<model::ListOffsetsResponse>().partition == kPartition1);
  broker.receive(via, model::OffsetsForLeaderEpochRequest{kOne, {{kPartition1, 0, 0}}});
  CHECK(broker.only<model::OffsetsForLeaderEpochResponse>().partitions[0].partition == kPartition1);
}

TEST_CASE("only the leader tells offsets and where epochs end, and only in its epoch") {
  LeadingBroker leader = with_batches();
  const auto epoch_end = [&](NodeId client, model::LeaderEpoch current) {
    leader.ask(client, ChannelKind::fetch, model::OffsetsForLeaderEpochRequest{client, {{kPartition0, current, 0}}});
    return leader.only<model::OffsetsForLeaderEpochResponse>().partitions[0];
  };
  const auto offsets = [&](NodeId client, model::LeaderEpoch current) {
    leader.ask(client, ChannelKind::fetch, model::ListOffsetsRequest{kPartition0, current, false});
    return leader.only<model::ListOffsetsResponse>().error;
  };
  for (const NodeId client : {kOne, kConsumer}) {
    CHECK(epoch_end(client, 0).end == model::EpochEnd{0, 12});
    CHECK(epoch_end(client, 1).error == ErrorCode::unknown_leader_epoch);
    CHECK(epoch_end(client, 1).end == model::EpochEnd{});
    CHECK(epoch_end(client, 1).asked_in == 1);
    CHECK(offsets(client, 0) == ErrorCode::none);
    CHECK(offsets(client, 1) == ErrorCode::unknown_leader_epoch);
  }
  leader.move_to(kOne);
  for (const NodeId client : {kThree, kConsumer}) {
    CHECK(epoch_end(client, 0).error == ErrorCode::fenced_leader_epoch);
    CHECK(epoch_end(client, 1).error == ErrorCode::not_leader_or_follower);
    CHECK(offsets(client, 0) == ErrorCode::fenced_leader_epoch);
    CHECK(offsets(client, 1) == ErrorCode::not_leader_or_follower);
  }
}

// --- metadata and coordinators -----------------------------------------------------------------------

TEST_CASE("metadata names the leader and its epoch, and says if it is not available or the topic unknown") {
  LeadingBroker leader;
  const auto metadata = [&] {
    leader.ask(kProducer, ChannelKind::client, model::MetadataRequest{});
    const auto response = leader.only<model::MetadataResponse>();
    REQUIRE(response.partitions.size() == 1);
    return response;
  };
  leader.move_to(kOne);
  CHECK(metadata().brokers == model::Brokers{kOne, kBroker, kThree});
  CHECK(metadata().partitions[0].error == ErrorCode::none);
  CHECK(metadata().partitions[0].leader == kOne);
  CHECK(metadata().partitions[0].leader_epoch == 1);
  leader.commit({model::BrokerRegistrationChangeRecord{kOne, 5, model::FenceChange::fence, false}});
  CHECK(metadata().brokers == model::Brokers{kBroker, kThree});
  CHECK(metadata().partitions[0].error == ErrorCode::leader_not_available);
  CHECK(metadata().partitions[0].leader == kNoNode);

  KraftBroker empty(led_config({{kBroker, kOne}}));
  empty.run();
  empty.receive(empty.accept(kProducer, ChannelKind::client), model::MetadataRequest{});
  CHECK(empty.only<model::MetadataResponse>().error == ErrorCode::unknown_topic_or_partition);
  REQUIRE(empty.only<model::MetadataResponse>().partitions.size() == 1);
  CHECK(empty.only<model::MetadataResponse>().partitions[0].leader == kNoNode);
}

TEST_CASE("a group's coordinator is the leader of the partition that keeps its offsets") {
  LeadingBroker leader;
  const auto coordinator = [&] {
    leader.ask(kConsumer, ChannelKind::client, model::FindCoordinatorRequest{kPartition0});
    const auto found = leader.only<model::FindCoordinatorResponse>();
    return std::pair{found.error, found.coordinator};
  };
  const auto serves = [&] {
    leader.ask(kConsumer, ChannelKind::client, model::OffsetFetchRequest{{kPartition0}});
    return leader.only<model::OffsetFetchResponse>().error;
  };
  CHECK(coordinator() == std::pair{ErrorCode::none, kBroker});
  CHECK(serves() == ErrorCode::none);
  leader.move_to(kOne);
  CHECK(coordinator() == std::pair{ErrorCode::none, kOne});
  CHECK(serves() == ErrorCode::not_coordinator);
  leader.commit({model::BrokerRegistrationChangeRecord{kOne, 5, model::FenceChange::fence, false}});
  CHECK(coordinator() == std::pair{ErrorCode::coordinator_not_available, kNoNode});
}

// --- connections ---------------------------------------------------------------------------------------

// network/SocketServer mutes a channel from the receipt of a request to its response.
TEST_CASE("a connection has one request served at a time, and others do not wait for it") {
  LeadingBroker leader;
  const model::ConnectionId via = leader.fetch(kOne, 0);
  leader.receive(via, model::ListOffsetsRequest{kPartition0, 0, false});
  CHECK(leader.effects().sends.empty());
  leader.ask(kThree, ChannelKind::fetch, model::ListOffsetsRequest{kPartition0, 0, false});
  CHECK(leader.sent<model::ListOffsetsResponse>().size() == 1);
  leader.produce(batch_of(1));
  std::vector<std::string_view> answers;
  for (const model::Send& send : leader.effects().sends) {
    if (send.via == via) answers.push_back(model::name_of(send.body));
  }
  CHECK(answers.size() == 2);
  CHECK(leader->memory.requests_queued == 0);
  CHECK(std::holds_alternative<model::ListOffsetsResponse>(leader.effects().sends.back().body));
}

TEST_CASE("requests of a connection are answered in their order, also if the first one was held up until just now") {
  LeadingBroker leader;
  const model::ConnectionId via = leader.fetch(kOne, 0);
  leader.receive(via, model::ListOffsetsRequest{kPartition0, 0, false});
  const model::ConnectionId other = leader.fetch(kThree, 0);
  const model::TimerKey over = leader.effects().arms.back().key;
  model::ProduceRequest produce;
  produce.acks = Acks::leader;
  produce.partitions.push_back({kPartition0, batch_of(1)});
  leader.receive(other, produce);
  leader.give(model::TimerFired{over});  // now it is served, and the record answers the fetch of `via`
  CHECK(leader.sent<model::FetchResponse>().size() == 2);
  std::vector<std::string_view> answers;
  const auto listen = [&] {
    for (const model::Send& send : leader.effects().sends) {
      if (send.via == via) answers.push_back(model::name_of(send.body));
    }
  };
  listen();
  leader.receive(via, model::MetadataRequest{});
  listen();
  REQUIRE(answers.size() == 3);
  CHECK(answers.back() == model::name_of(model::MetadataResponse{}));
}

TEST_CASE("nobody is answered on a connection that is gone") {
  LeadingBroker leader;
  const model::ConnectionId via = leader.fetch(kOne, 0);
  leader.receive(via, model::ListOffsetsRequest{kPartition0, 0, false});
  leader.give(model::Disconnected{via, model::DisconnectReason::reset});
  leader.produce(batch_of(1));
  for (const model::Send& send : leader.effects().sends) CHECK(send.via != via);
  CHECK(leader->memory.requests_queued == 0);
}

TEST_CASE("a broker that stops closes the connections that it still serves") {
  LeadingBroker leader;
  const model::ConnectionId gone = leader.fetch(kOne, 0);
  const model::ConnectionId waits = leader.fetch(kThree, 0);
  leader.give(model::Disconnected{gone, model::DisconnectReason::reset});
  leader.give(model::Act{model::Stop{}});
  leader.fire(TimerKind::shutdown_timeout);
  REQUIRE(leader.effects().closes.size() == 2);  // with the one to the controller
  for (const model::ConnectionId& via : leader.effects().closes) {
    CHECK((via == waits || via.kind == ChannelKind::broker_lifecycle));
  }
}

TEST_CASE("a broker that has served a thousand clients one by one remembers the last one") {
  LeadingBroker leader;
  for (int i = 0; i < 1'000; ++i) {
    const model::ConnectionId via = leader.ask(kProducer, ChannelKind::client, model::MetadataRequest{});
    CHECK(leader->memory.served.size() == 1);
    leader.give(model::Disconnected{via, model::DisconnectReason::reset});
  }
}

}  // namespace fetch_service_test
