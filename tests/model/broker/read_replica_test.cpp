// To which replica a leader sends a consumer (KIP-392, RackAwareReplicaSelector).
#include <doctest/doctest.h>

#include "tests/support/model/broker/leading_broker.h"

namespace read_replica_test {

using namespace sim::test;
using model::ChannelKind;
using model::kNoNode;
using model::NodeId;
using model::Offset;
using model::Replicas;

namespace {

constexpr model::RackId kWest{0};

// b2 leads in the east, b1 and b3 stand in the west. Eight records are in the log.
struct Leader : KraftBroker {
  explicit Leader(const Replicas& isr = {kBroker, kOne, kThree}, const Replicas& replicas = {kBroker, kOne, kThree})
      : KraftBroker(config()) {
    run();
    commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, replicas, isr, kBroker}});
    model::append(log(), {0, 8, 0, 0, -1, -1, kProducer});
  }
  void wait_for(Offset from) {
    model::FetchRequest request{kNoNode, model::milliseconds(500), 1, {{kPartition0, 0, model::kNoEpoch, from}}};
    request.client = kConsumer;
    request.rack = kWest;
    receive(accept(kConsumer, ChannelKind::client), request);
  }
  static model::ClusterConfig config() {
    model::ClusterConfig config = led_config({{kBroker, kOne, kThree}});
    config.racks = {"west", "east", "west"};
    for (model::BrokerSettings& broker : config.brokers) {
      broker.replica_selector_class = model::ReplicaSelector::rack_aware;
    }
    return config;
  }
  void follow(NodeId follower, Offset from) {
    receive(accept(follower, ChannelKind::fetch),
            model::FetchRequest{follower, model::milliseconds(500), 1, {{kPartition0, 0, model::kNoEpoch, from}}});
  }
  NodeId replica_for(Offset from, model::RackId rack = kWest) {
    model::FetchRequest request{kNoNode, model::milliseconds(0), 1, {{kPartition0, 0, model::kNoEpoch, from}}};
    request.client = kConsumer;
    request.rack = rack;
    receive(accept(kConsumer, ChannelKind::client), request);
    return only<model::FetchResponse>().partitions[0].preferred_read_replica;
  }
};

}  // namespace

TEST_CASE("a consumer is sent to the replica of its rack that has most of the log") {
  Leader leader;
  leader.follow(kOne, 8);
  leader.follow(kThree, 5);
  CHECK(leader.replica_for(0) == kOne);
  CHECK(leader.replica_for(0, leader.config().rack_id("east")) == kNoNode);  // the leader's own
  CHECK(leader.replica_for(0, model::kNoRack) == kNoNode);
  leader.rules.consumers_read_from_followers = false;  // before KIP-392
  CHECK(leader.replica_for(0) == kNoNode);
}

TEST_CASE("of replicas with equal logs the one that caught up last is taken, then the higher id") {
  for (const Replicas& replicas : {Replicas{kBroker, kOne, kThree}, Replicas{kBroker, kThree, kOne}}) {
    Leader leader(replicas, replicas);
    leader.follow(kThree, 8);
    leader.follow(kOne, 8);
    CHECK(leader.replica_for(0) == kThree);
    leader.wait(model::milliseconds(10));
    leader.follow(kOne, 8);
    CHECK(leader.replica_for(0) == kOne);
  }
}

TEST_CASE("nobody is sent to a replica that is behind its position, is not alive, or has left the ISR") {
  Leader behind;
  behind.follow(kOne, 4);
  behind.follow(kThree, 4);
  CHECK(behind.replica_for(4) == kThree);
  CHECK(behind.replica_for(5) == kNoNode);
  behind.commit({model::BrokerRegistrationChangeRecord{kThree, 9, model::FenceChange::fence, false}});
  CHECK(behind.replica_for(4) == kOne);

  Leader outside({kBroker, kOne});
  outside.follow(kOne, 4);
  outside.follow(kThree, 7);
  CHECK(outside.replica_for(0) == kOne);
  outside.rules.preferred_replica_is_in_isr = false;  // before KAFKA-14372
  CHECK(outside.replica_for(0) == kThree);
}

TEST_CASE("a consumer stays with a leader in its own rack, or without a rack or replica.selector.class") {
  model::ClusterConfig config = Leader::config();
  model::RackId rack = kWest;
  SUBCASE("without a rack, like a follower") {
    config.racks = {"", "east", ""};
    rack = model::kNoRack;
  }
  SUBCASE("its own rack") { config.racks = {"west", "west", "west"}; }
  SUBCASE("without a selector") {
    for (model::BrokerSettings& broker : config.brokers) broker.replica_selector_class = {};
  }
  KraftBroker leader(config);
  leader.run();
  const Replicas all{kBroker, kOne, kThree};
  leader.commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, all, all, kBroker}});
  for (const NodeId follower : {kOne, kThree}) {
    leader.receive(leader.accept(follower, ChannelKind::fetch),
                   model::FetchRequest{follower, model::milliseconds(500), 1, {{kPartition0, 0, model::kNoEpoch, 0}}});
  }
  model::FetchRequest request{kNoNode, model::milliseconds(0), 1, {{kPartition0, 0, model::kNoEpoch, 0}}};
  request.client = kConsumer;
  request.rack = rack;
  leader.receive(leader.accept(kConsumer, ChannelKind::client), request);
  CHECK(leader.only<model::FetchResponse>().partitions[0].preferred_read_replica == kNoNode);
}

// KAFKA-13767.
TEST_CASE("since 3.2 a consumer is referred at once, and before only when there were records for it") {
  for (const bool at_once : {true, false}) {
    Leader leader;
    leader.rules.refers_consumers_at_once = at_once;
    leader.follow(kOne, 8);
    leader.follow(kThree, 8);
    leader.wait_for(7);
    CHECK(leader.only<model::FetchResponse>().partitions[0].preferred_read_replica == kThree);
    CHECK(leader.only<model::FetchResponse>().partitions[0].records.empty());
    leader.wait_for(8);
    CHECK(leader.sent<model::FetchResponse>().size() == (at_once ? 1U : 0U));
  }
}

}  // namespace read_replica_test
