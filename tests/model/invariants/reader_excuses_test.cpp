// What excuses a reader after an election that lost records, and until when.
#include <doctest/doctest.h>

#include <string_view>

#include "model/invariants/excuses.h"
#include "model/invariants/invariant.h"
#include "tests/support/model/invariants/told_by_hand.h"

namespace reader_excuses_test {

using namespace model;
using namespace model::test;

namespace {

constexpr NodeId kReader{7};

// b3 has led since an unclean election with what it had of ten records, four, and has added others from value 20 on.
struct ReadAfterLoss : ToldByHand {
  ReadAfterLoss() : ToldByHand(true) {
    config.consumers.emplace_back().name = "reader";
    Consumer consumer;
    consumer.id = kReader;
    consumer.memory.partitions.emplace_back();
    nodes.emplace_back(consumer);
    history.readers = make_reader_history(config);
    commit_ten();
    give(old_record(0, 10));
    store(kB1, 0, {kB1});
    truncate(log(kB3), 4);
    tell(kB3, Truncated{kT0, 10, 4, 0});
    elect(kB3, 1, {kB3});
    REQUIRE(past().loss_epoch == 1);
    append_to({kB3}, 1, kAll, 20, 6);
    move_high_watermark(kB3, 8);
  }
  static RecordsConsumed old_record(Offset offset, std::int32_t count = 1) {
    return {kT0, kB1, offset, count, 0, kAll, static_cast<std::int32_t>(offset)};
  }
  static RecordsConsumed new_record(Offset offset) {
    return {kT0, kB3, offset, 1, 1, kAll, static_cast<std::int32_t>(offset) + 16};
  }
  void give(const RecordsConsumed& record) { tell(kReader, record); }
  ConsumerPartition& reader() { return std::get<Consumer>(nodes.back()).memory.partitions.front(); }
  bool allows(std::string_view name, NodeId teller, const Fact& fact) {
    const Invariant* row = find_invariant(name);
    REQUIRE(row != nullptr);
    Breach breach;
    return row->allows(view(), {teller, fact}, breach);
  }
};

}  // namespace

TEST_CASE("a reader may be given what an election lost until it has heard of the new leader") {
  ReadAfterLoss told;
  told.reader().leader = kB3;
  told.reader().preferred = kB1;
  for (const bool has_heard : {false, true}) {
    told.reader().position_leader_epoch = has_heard ? 1 : 0;
    for (const std::string_view row : {"committed-reads", "repeatable-reads"}) {
      told.give(ReadAfterLoss::new_record(4));
      CHECK(told.allows(row, kReader, ReadAfterLoss::new_record(4)));
      CHECK(told.allows(row, kReader, ReadAfterLoss::old_record(3)));
    }
    CHECK(told.allows("committed-reads", kReader, ReadAfterLoss::old_record(4)) == !has_heard);
    CHECK_FALSE(told.allows("committed-reads", kReader, ReadAfterLoss::new_record(8)));
  }
  told.reader().preferred = kNoNode;  // so it had asked b1 before it heard
  CHECK(told.allows("committed-reads", kReader, ReadAfterLoss::old_record(4)));
}

TEST_CASE("what is read after such an election is repeated, and what was read before need not be") {
  ReadAfterLoss told;
  told.reader().position_leader_epoch = 1;
  CHECK(told.allows("repeatable-reads", kReader, ReadAfterLoss::new_record(5)));
  RecordsConsumed other = ReadAfterLoss::new_record(3);  // it was kept
  CHECK_FALSE(told.allows("repeatable-reads", kReader, other));
}

TEST_CASE("such an election takes a position away only from whoever has read what it lost") {
  ReadAfterLoss told;
  const auto is_kept = [&](Offset from, LeaderEpoch read) {
    told.reader().position_epoch = read;
    return told.allows("positions-kept", kReader, PositionReset{kT0, from, 2, ResetReason::truncated});
  };
  CHECK(is_kept(10, 0));
  CHECK(is_kept(7, 0));
  CHECK_FALSE(is_kept(7, 1));
  CHECK_FALSE(is_kept(4, 0));
  CHECK_FALSE(told.allows("positions-kept", kReader, PositionReset{kT0, 4, 2, ResetReason::out_of_range}));
}

TEST_CASE("after such an election the latest offset begins anew, and goes back no more") {
  ReadAfterLoss told;
  CHECK(told.allows("latest-offset-kept", kB3, LatestOffsetAnswered{kT0, kReader, 8}));
  CHECK_FALSE(told.allows("latest-offset-kept", kB3, LatestOffsetAnswered{kT0, kReader, 7}));
}

TEST_CASE("a replica that its leader did not wait for excuses no reader of the others") {
  ReadAfterLoss told;
  told.reader().position_leader_epoch = 1;
  fall_behind(told.past(), kB2, LossReason::reassignment);
  CHECK_FALSE(told.allows("committed-reads", kReader, ReadAfterLoss::new_record(8)));
}

}  // namespace reader_excuses_test
