// What metadata makes of a replica within a leader epoch and in a new one (Partition.makeLeader, makeFollower,
// Replica.resetReplicaState), and when a broker begins to act on it.
#include <vector>

#include <doctest/doctest.h>

#include "tests/support/model/broker/following_broker.h"

namespace role_changes_test {

using namespace sim::test;
using model::BecameFollower;
using model::BecameLeader;
using model::ChannelKind;
using model::IsrCommitted;
using model::kNoNode;
using model::PartitionChangeRecord;
using model::PendingIsr;
using model::Replicas;
using model::Role;
using model::TimerKind;

namespace {

PartitionChangeRecord with_isr(const Replicas& isr) {
  PartitionChangeRecord record;
  record.partition = kPartition0;
  record.isr = isr;
  return record;
}

// A planted defect elects without a new leader epoch.
PartitionChangeRecord led_in_the_same_epoch(model::PartitionId p, model::NodeId leader) {
  PartitionChangeRecord record = led_by(p, leader);
  record.keeps_leader_epoch = true;
  return record;
}

}  // namespace

TEST_CASE("a leader learns a new ISR once: from the answer to its own change, or from metadata") {
  LeadingBroker leader;
  leader.commit({with_isr({kBroker, kOne})});
  REQUIRE(leader.told<IsrCommitted>().size() == 1);
  CHECK(leader.told<IsrCommitted>()[0].isr == Replicas{kBroker, kOne});
  CHECK(leader.told<BecameLeader>().empty());
  leader.partition().partition_epoch = 2;  // as an answer has said
  SUBCASE("metadata comes later") {
    leader.commit({with_isr({kBroker, kOne})});
    CHECK(leader.told<IsrCommitted>().empty());
  }
  SUBCASE("metadata comes when the next change is proposed, which it voids") {
    leader.partition().pending = PendingIsr::shrink;
    leader.partition().proposed = {kBroker};
    leader.commit({with_isr({kBroker, kOne})});
    CHECK(leader.told<IsrCommitted>().size() == 1);
  }
  SUBCASE("a new leader epoch begins with it") {
    for (int elections = 0; elections < 2; ++elections) {
      leader.move_to(kBroker);
      CHECK(leader.told<IsrCommitted>().empty());
      CHECK(leader.told<BecameLeader>().size() == 1);
    }
  }
}

// Replica.resetReplicaState: lastFetchTimeMs.
TEST_CASE("a leader that is elected again takes members of the ISR to have fetched just now, and others never") {
  LeadingBroker leader({kBroker, kOne});
  for (const model::NodeId follower : {kOne, kThree}) leader.fetch(follower, 0);
  leader.wait(model::seconds(1));
  leader.move_to(kBroker);
  const model::Remote& member = *model::find_remote(leader.partition(), kOne);
  const model::Remote& other = *model::find_remote(leader.partition(), kThree);
  CHECK(member.last_fetch == member.last_caught_up);
  CHECK(member.last_fetch != model::kNever);
  CHECK(other.last_fetch == model::kNever);
}

TEST_CASE("a follower knows the replicas that a reassignment gives its partition") {
  FollowingBroker follower;
  PartitionChangeRecord grown;
  grown.partition = kPartition0;
  grown.assignment = model::ReplicaAssignment{{kOne, kBroker, kThree}, {kThree}, {}};
  follower.commit({grown});
  CHECK(follower.partition().replicas == Replicas{kOne, kBroker, kThree});
}

TEST_CASE("a replica that is taken from a broker waits for no back-off any more") {
  FollowingBroker follower;
  follower.answer_fetch({data_of(kPartition0, model::ErrorCode::not_leader_or_follower), data_of(kPartition1)});
  REQUIRE(follower.is_running(TimerKind::fetch_backoff));
  PartitionChangeRecord moved = with_isr({kOne, kThree});
  moved.assignment = model::ReplicaAssignment{{kOne, kThree}, {}, {}};
  follower.commit({moved});
  CHECK_FALSE(follower.is_running(TimerKind::fetch_backoff));
}

TEST_CASE("planted: a leader that is elected in the epoch of the one before takes the role, and nobody fetches anew") {
  SUBCASE("it led, follows and leads again") {
    LeadingBroker broker;
    broker.commit({led_in_the_same_epoch(kPartition0, kOne)});
    CHECK(broker.partition().role == Role::follower);
    CHECK(broker.told<BecameFollower>().size() == 1);
    CHECK(broker.partition().fetch_state == model::FetchState::none);
    broker.commit({led_in_the_same_epoch(kPartition0, kBroker)});
    CHECK(broker.told<BecameLeader>().size() == 1);
    CHECK(broker.told<IsrCommitted>().empty());
  }
  SUBCASE("nobody leads: there is nobody to connect to") {
    FollowingBroker broker;
    broker.commit({led_in_the_same_epoch(kPartition0, kNoNode), led_in_the_same_epoch(kPartition1, kNoNode)});
    CHECK(broker.closes(ChannelKind::fetch));
    CHECK(broker.effects().connects.empty());
    SUBCASE("and whoever shuts down does not wait for somebody") {
      CHECK(broker.partition().fetch_state == model::FetchState::fetching);
      broker.give(model::Act{model::Stop{}});
      broker.commit({led_in_the_same_epoch(kPartition0, kNoNode)});
      CHECK(broker.partition().fetch_state == model::FetchState::none);
    }
  }
}

TEST_CASE("planted: a follower that fetches from no new leader fetches from its first one") {
  KraftBroker broker(kraft_config({{kOne, kBroker}}));
  broker.rules.follower_fetches_from_new_leader = false;
  broker.run();
  broker.commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, {kOne, kBroker}, {kOne, kBroker}, kOne}});
  CHECK(broker.connects(ChannelKind::fetch).size() == 1);
}

// --- the metadata loader (image/loader/MetadataLoader) ------------------------------------------------------------

TEST_CASE("a broker publishes once it registers, and before 3.5 once the controller has found it caught up") {
  for (const bool waits : {false, true}) {
    CAPTURE(waits);
    KraftBroker broker(kraft_config({{kOne, kThree}}));
    broker.rules.kraft.publishes_before_registration = !waits;
    broker.come_up();
    broker.fire(TimerKind::isr_check);
    broker.commit({model::NoOpRecord{}});
    CHECK_FALSE(broker.kraft().published);
    broker.fire(TimerKind::register_broker);
    CHECK(broker.kraft().published != waits);
    broker.connect_lifecycle();
    broker.answer(model::BrokerRegistrationResponse{model::ErrorCode::none, kEpoch});
    CHECK(broker.kraft().published != waits);
    broker.heard(true, true);
    CHECK(broker.kraft().published);
  }
}

// KIP-630: every node does so, not only the controllers.
TEST_CASE("a broker keeps a snapshot when metadata.log.max.record.bytes.between.snapshots have come since the last") {
  model::ClusterConfig config = kraft_config({{kOne, kThree}});
  config.quorum.metadata_log_max_record_bytes_between_snapshots = 3 * config.quorum.metadata_record_bytes;
  KraftBroker broker(config);
  broker.come_up();
  const std::vector<model::Snapshot>& snapshots = broker->disk.raft->log.snapshots;
  broker.commit({model::NoOpRecord{}, model::NoOpRecord{}});
  CHECK(snapshots.empty());
  broker.commit({model::NoOpRecord{}});
  REQUIRE(snapshots.size() == 1);
  CHECK(snapshots[0].id.offset == 3);
}

TEST_CASE("planted: a broker that reads no records of another controller reads all of the first one") {
  KraftBroker broker(kraft_config({{kOne, kThree}}));
  broker.rules.kraft.loader_survives_leader_change = false;
  const auto read = [&] { return broker.kraft().image.offset; };
  SUBCASE("from the log") {
    broker.run();
    broker.commit({model::NoOpRecord{}});
    CHECK(read() == broker->disk.raft->log.end());
    broker.commit({model::NoOpRecord{}}, 2);
    CHECK(read() == broker->disk.raft->log.end() - 1);
  }
  SUBCASE("from a snapshot") {
    broker.come_up();
    model::Snapshot snapshot;
    snapshot.image = broker.kraft().image;
    snapshot.image.offset = 7;
    snapshot.id = {1, 7};
    model::MetadataLog& log = broker->disk.raft->log;
    log.start = 7;
    log.snapshots.push_back(snapshot);
    broker.kraft().raft.high_watermark = 7;
    broker.look();
    CHECK(read() == 7);
    broker.commit({model::NoOpRecord{}}, 2);
    CHECK(read() == 7);
    snapshot.image.offset = 9;
    snapshot.id = {2, 9};
    log.batches.clear();
    log.start = 9;
    log.snapshots = {snapshot};
    broker.kraft().raft.high_watermark = 9;
    broker.look();
    CHECK(read() == 7);
  }
}

}  // namespace role_changes_test
