// What excuses a follower whose leader never heard of the leader in between, and until when.
#include <doctest/doctest.h>

#include "model/invariants/excuses.h"
#include "tests/support/model/invariants/told_by_hand.h"

namespace skipped_epochs_test {

using namespace model;
using namespace model::test;

namespace {

// b1 and b2 have five records more than b3. `between` leads in epoch 1, and b1 hears only of its own epoch 2.
void skip_epoch(ToldByHand& told, NodeId between) {
  told.commit_ten();
  told.append_to({kB1, kB2}, 0, kAll, 10, 5);
  told.store(between, 1, {kB1, kB2, kB3});
  told.store(kB1, 2, {kB1, kB2});
  Remote& remote = told.take_role(kB1, 2).remotes.emplace_back();
  remote.replica = kB2;
  remote.log_end = 15;
  told.tell(kB1, BecameLeader{kT0, 2, 0, told.version, 15, 10, {kB1, kB2}});
  told.move_high_watermark(kB1, 15);
  told.acknowledge(kAll, 10, 5);
}

}  // namespace

TEST_CASE("a leader that skips the epoch of another commits what a follower has cut for that one") {
  for (const NodeId between : {kB3, kB1}) {
    ToldByHand told;
    skip_epoch(told, between);
    truncate(told.log(kB2), 10);
    told.tell(kB2, Truncated{kT0, 15, 10, 1});
    told.elect(kB2, 3, {kB2});
    CHECK(only(told).reason == (between == kB3 ? LossReason::skipped_leader_epoch : LossReason::none));
  }
}

TEST_CASE("that ends when the follower is in the leader's epoch and has these records") {
  ToldByHand told;
  skip_epoch(told, kB3);
  told.append_to({kB1}, 2, kAll, 15, 1);
  CHECK(is_behind(told.past(), kB2));  // it may still hear of epoch 1
  told.take_role(kB2, 2).role = Role::follower;
  truncate(told.log(kB2), 10);
  told.tell(kB2, Truncated{kT0, 15, 10, 1});
  CHECK(told.replica(kB1).overrated == Replicas{kB2});
  told.append_to({kB2}, 0, kAll, 10, 5);
  CHECK(told.replica(kB1).overrated.empty());
  CHECK_FALSE(is_behind(told.past(), kB2));
}

}  // namespace skipped_epochs_test
