// Which answers count for a consumer's position while it is being reset or validated (clients SubscriptionState).
#include <doctest/doctest.h>

#include "tests/support/model/client/driven_consumer.h"

namespace consumer_validation_test {

using namespace model;
using namespace model::test::consuming;

namespace {

// It has read [10, 15) of epoch 0 from b1, which refers it to b2. b2 has been asked for more.
DrivenConsumer reading_from_b2() {
  DrivenConsumer reader;
  reader.boot();
  reader.taken<FetchRequest>(kB1);
  reader.reply_fetch(kB1, records_at(10, 5));
  reader.taken<FetchRequest>(kB1);
  reader.reply_fetch(kB1, prefers(kB2));
  reader.open(kB2);
  REQUIRE(reader.taken<FetchRequest>(kB2).partitions[0].fetch_offset == 15);
  return reader;
}

}  // namespace

// FetchCollector.initialize: `hasValidPosition`.
TEST_CASE("records that arrive while a new leader judges the position are dropped") {
  DrivenConsumer reader = reading_from_b2();
  reader.learn(kB1, kB1, 1);
  reader.taken<OffsetsForLeaderEpochRequest>(kB1);
  reader.reply_fetch(kB2, records_at(15, 1));
  CHECK(reader.told<RecordsConsumed>().empty());
  reader.reply(kB1, OffsetsForLeaderEpochResponse{{{kP0, ErrorCode::none, 1, {0, 15}}}});
  CHECK(reader.taken<FetchRequest>(kB1).partitions[0].fetch_offset == 15);
}

// OffsetFetcherUtils.resetPositionIfNeeded: the new position has no epoch.
TEST_CASE("a position that was reset is not validated before a record was read from it") {
  DrivenConsumer reader = reading_from_b2();
  reader.fire({TimerKind::preferred_replica_lease, 0});
  reader.taken<FetchRequest>(kB1);
  reader.fail_fetch(kB1, ErrorCode::offset_out_of_range);
  reader.taken<ListOffsetsRequest>(kB1);
  reader.reply(kB1, ListOffsetsResponse{kP0, ErrorCode::none, 0, 12});
  reader.learn(kB1, kB1, 1);
  CHECK_FALSE(reader.take<OffsetsForLeaderEpochRequest>(kB1));
}

TEST_CASE("a consumer that believes a replica that lags resets its position") {
  for (const bool doubts : {true, false}) {
    DrivenConsumer reader = reading_from_b2();
    reader.rules.consumers_doubt_lagging_replicas = doubts;
    reader.fail_fetch(kB2, ErrorCode::offset_out_of_range);
    CHECK(reader.take<ListOffsetsRequest>(kB1).has_value() != doubts);
  }
}

}  // namespace consumer_validation_test
