// A broker in KRaft mode that leads t-0, and what producers, consumers and followers ask of it. The topic has b2, b1
// and b3 as replicas; c7 is a consumer.
#pragma once

#include <utility>

#include "tests/support/model/broker/kraft_broker.h"

namespace sim::test {

inline constexpr model::NodeId kOne{1}, kThree{3}, kConsumer{7}, kProducer{9}, kOtherProducer{10};
inline constexpr model::PartitionId kPartition0{0}, kPartition1{1};

inline model::ClusterConfig led_config(std::vector<model::Replicas> assignment, std::int32_t min_isr = 1) {
  model::ClusterConfig config = kraft_config(std::move(assignment), min_isr);
  config.consumers.resize(1);
  return config;
}

// One record for each value, from `sequence` on; -1: without idempotence.
inline model::Batch batch_of(std::int32_t count, std::int32_t sequence = -1, std::int16_t producer_epoch = 0,
                             model::NodeId producer = kProducer) {
  const bool is_idempotent = sequence >= 0;
  return {0, count, model::kNoEpoch, 100, sequence, is_idempotent ? producer_epoch : std::int16_t{-1}, producer};
}

class LeadingBroker : public KraftBroker {
 public:
  explicit LeadingBroker(const model::Replicas& isr = {kBroker, kOne, kThree}, std::int32_t min_isr = 1)
      : KraftBroker(led_config({{kBroker, kOne, kThree}}, min_isr)) {
    run();
    commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, {kBroker, kOne, kThree}, isr, kBroker}});
    REQUIRE(partition().role == model::Role::leader);
  }

  // Each of them on a connection of its own, which it returns.
  model::ConnectionId produce(const model::Batch& batch, model::Acks acks = model::Acks::leader,
                              model::PartitionId p = kPartition0) {
    model::ProduceRequest request;
    request.acks = acks;
    request.timeout = model::milliseconds(1'500);
    request.partitions.push_back({p, batch});
    return ask(kProducer, model::ChannelKind::client, request);
  }
  model::ConnectionId fetch(model::NodeId follower, model::Offset from, std::int32_t min_bytes = 1) {
    return ask(follower, model::ChannelKind::fetch,
               model::FetchRequest{follower,
                                   model::milliseconds(500),
                                   min_bytes,
                                   {{kPartition0, partition().leader_epoch, model::kNoEpoch, from}}});
  }
  model::ConnectionId ask(model::NodeId client, model::ChannelKind kind, const model::Body& request) {
    const model::ConnectionId via = accept(client, kind);
    receive(via, request);
    return via;
  }
  // What the last step answered to a write to one partition.
  model::ProduceResult produced() const {
    const auto response = only<model::ProduceResponse>();
    REQUIRE(response.partitions.size() == 1);
    return response.partitions[0];
  }
  model::FetchData fetched() const {
    const auto response = only<model::FetchResponse>();
    REQUIRE(response.partitions.size() == 1);
    return response.partitions[0];
  }
  void move_to(model::NodeId leader) {
    model::PartitionChangeRecord record;
    record.partition = kPartition0;
    record.leader = leader;
    commit({record});
  }
};

}  // namespace sim::test
