// A broker in KRaft mode that follows b1 in t-0 and t-1, and what its leader answers.
#pragma once

#include <initializer_list>
#include <utility>
#include <vector>

#include "tests/support/model/broker/leading_broker.h"

namespace sim::test {

inline model::Batch records(model::Offset base, std::int32_t count, model::LeaderEpoch epoch = 0) {
  return {base, count, epoch, 0, -1, -1, kProducer};
}
inline model::FetchData data_of(model::PartitionId p, model::ErrorCode error = model::ErrorCode::none) {
  model::FetchData data;
  data.partition = p;
  data.error = error;
  return data;
}
inline model::PartitionChangeRecord led_by(model::PartitionId p, model::NodeId leader) {
  model::PartitionChangeRecord record;
  record.partition = p;
  record.leader = leader;
  return record;
}

// What a fetch asks for: partitions, each from an offset.
using Asked = std::vector<std::pair<model::PartitionId, model::Offset>>;

// Its first request is on the way.
class FollowingBroker : public KraftBroker {
 public:
  explicit FollowingBroker(int fetchers = 1, const model::Replicas& replicas = {kOne, kBroker})
      : KraftBroker(config_with(fetchers, replicas)) {
    run();
    commit({model::TopicRecord{}, model::PartitionRecord{kPartition0, replicas, replicas, kOne},
            model::PartitionRecord{kPartition1, replicas, replicas, kOne}});
    opened = connects(model::ChannelKind::fetch);
    for (const model::ConnectionId& id : opened) give(model::Connected{id});
  }
  static model::ClusterConfig config_with(int fetchers, const model::Replicas& replicas = {kOne, kBroker}) {
    model::ClusterConfig config = kraft_config({replicas, replicas});
    for (model::BrokerSettings& settings : config.brokers) {
      settings.num_replica_fetchers = fetchers;
      settings.replica_fetch_wait_max = model::milliseconds(300);
      settings.replica_fetch_min_bytes = 7;
      settings.replica_fetch_max_bytes = 900;
      settings.replica_fetch_backoff = model::milliseconds(1'100);
      settings.request_timeout = model::milliseconds(20'000);
    }
    return config;
  }
  void answer_fetch(std::initializer_list<model::FetchData> data) {
    model::FetchResponse response;
    for (const model::FetchData& each : data) response.partitions.push_back(each);
    receive(opened.back(), response);
  }
  // t-0 gets so many records of epoch 0, and nothing arrives for t-1.
  void fetch_records(std::int32_t count, model::Offset high_watermark = 0) {
    model::FetchData data = data_of(kPartition0);
    data.records.push_back(records(log().end(), count));
    data.high_watermark = high_watermark;
    answer_fetch({data, data_of(kPartition1)});
  }
  // Of the request that the last step sent.
  Asked asked() const {
    Asked found;
    for (const auto& p : only<model::FetchRequest>().partitions) found.push_back({p.partition, p.fetch_offset});
    return found;
  }
  std::vector<model::ConnectionId> opened;
};

}  // namespace sim::test
