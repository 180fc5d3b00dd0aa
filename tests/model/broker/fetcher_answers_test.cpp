// Answers to a fetcher that come too late: what they are about has changed meanwhile
// (AbstractFetcherThread.processFetchRequest, truncateToEpochEndOffsets).
#include <doctest/doctest.h>

#include "tests/support/model/broker/following_broker.h"

namespace fetcher_answers_test {

using namespace sim::test;
using model::ErrorCode;

TEST_CASE("what a former leader still answers is not appended") {
  FollowingBroker follower(1, {kOne, kBroker, kThree});
  follower.fetch_records(2);
  follower.commit({led_by(kPartition0, kThree)});
  follower.fetch_records(3);
  CHECK(follower.log().end() == 2);
}

TEST_CASE("a follower discards the answer to a fetch of an earlier epoch, and fetches again at once") {
  FollowingBroker follower;
  follower.fetch_records(2);
  follower.commit({led_by(kPartition0, kOne)});
  SUBCASE("records") { follower.fetch_records(3); }
  SUBCASE("an error") {
    follower.answer_fetch({data_of(kPartition0, ErrorCode::fenced_leader_epoch), data_of(kPartition1)});
  }
  CHECK(follower.asked() == Asked{{kPartition0, 2}, {kPartition1, 0}});
}

TEST_CASE("an answer from an offset that the follower has gone back from meanwhile is left out") {
  FollowingBroker follower;
  follower.rules.truncation = model::TruncationProtocol::high_watermark;  // before KIP-101
  follower.rules.late_fetch_answers_are_ignored = false;
  follower.fetch_records(8, 3);
  follower.commit({led_by(kPartition0, kOne)});
  REQUIRE(follower.log().end() == 3);
  model::FetchData data = data_of(kPartition0);
  data.records.push_back(records(8, 1));
  follower.answer_fetch({data, data_of(kPartition1)});
  CHECK(follower.asked() == Asked{{kPartition0, 3}, {kPartition1, 0}});
}

TEST_CASE("where an epoch ended counts for the partitions that it was asked for, in the epoch in which it was asked") {
  FollowingBroker follower;
  follower.rules.truncation = model::TruncationProtocol::offsets_for_leader_epoch;
  follower.fetch_records(8, 3);
  follower.commit({led_by(kPartition0, kOne)});
  follower.answer_fetch({data_of(kPartition1)});
  REQUIRE(follower.only<model::OffsetsForLeaderEpochRequest>().partitions.size() == 1);
  const auto answer = [&](model::PartitionId p) {
    follower.receive(follower.opened[0], model::OffsetsForLeaderEpochResponse{{{p, ErrorCode::none, 1, {0, 6}}}});
  };
  SUBCASE("a new epoch has begun: it asks again") {
    follower.commit({led_by(kPartition0, kOne)});
    answer(kPartition0);
    CHECK(follower.log().end() == 8);
    CHECK(follower.only<model::OffsetsForLeaderEpochRequest>().partitions[0].current_leader_epoch == 2);
  }
  SUBCASE("another partition has to truncate too by now: it was not asked for") {
    follower.commit({led_by(kPartition1, kOne)});
    answer(kPartition1);
    CHECK(follower.only<model::OffsetsForLeaderEpochRequest>().partitions[0].partition == kPartition0);
  }
  SUBCASE("it has stopped fetching, since it shuts down and has left the ISR") {
    follower.give(model::Act{model::Stop{}});
    model::PartitionChangeRecord left;
    left.partition = kPartition0;
    left.isr = model::Replicas{kOne};
    follower.commit({left});
    answer(kPartition0);
    CHECK(follower.log().end() == 8);
    CHECK(follower.partition().fetch_state == model::FetchState::none);
  }
}

TEST_CASE("a follower that was cut to an earlier epoch names that one in its next fetch") {
  FollowingBroker follower;
  model::FetchData data = data_of(kPartition0);
  data.records = {records(0, 4, 0), records(4, 4, 2)};
  follower.answer_fetch({data, data_of(kPartition1)});
  follower.answer_fetch({data_of(kPartition0, ErrorCode::offset_out_of_range), data_of(kPartition1)});
  follower.receive(follower.opened[0], model::ListOffsetsResponse{kPartition0, ErrorCode::none, 0, 4});
  CHECK(follower.only<model::FetchRequest>().partitions[0].last_fetched_epoch == 0);
}

}  // namespace fetcher_answers_test
