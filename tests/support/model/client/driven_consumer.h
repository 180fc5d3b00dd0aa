// A consumer under the hands of a test: what it asks is looked at, and the test answers for the brokers.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <doctest/doctest.h>

#include "model/client/consumer.h"
#include "model/rules/rules.h"
#include "tests/support/model/stepping.h"

namespace model::test::consuming {

inline constexpr NodeId kB1{1}, kB2{2}, kReader{3};
inline constexpr PartitionId kP0{0}, kP1{1};

// Two brokers, a topic, and a consumer that begins at the end.
inline ClusterConfig one_reader(std::size_t partitions = 1) {
  ClusterConfig config;
  config.brokers.resize(2);
  TopicConfig topic;
  topic.name = "t";
  for (std::size_t i = 0; i != partitions; ++i) {
    topic.assignment.push_back(Replicas{kB1, kB2});
    config.partitions.push_back({TopicId{0}, static_cast<std::int32_t>(i)});
  }
  config.topics.push_back(topic);
  config.consumers.resize(1);
  config.consumers[0].name = "reader";
  return config;
}

// Records of one epoch.
inline FetchData records_at(Offset base, std::int32_t count, LeaderEpoch epoch = 0, PartitionId p = kP0) {
  FetchData data;
  data.partition = p;
  data.high_watermark = base + count;
  data.records.push_back(Batch{base, count, epoch, 0, -1, -1, NodeId{9}});
  return data;
}

inline FetchData nothing_new() {
  FetchData data;
  data.partition = kP0;
  return data;
}
inline FetchData prefers(NodeId replica) {
  FetchData data = nothing_new();
  data.preferred_read_replica = replica;
  return data;
}

class DrivenConsumer {
 public:
  explicit DrivenConsumer(ClusterConfig cluster = one_reader())
      : rules(find_profile("3.9")->rules), config(std::move(cluster)) {}

  Rules rules;
  ClusterConfig config;
  Consumer consumer{kReader, {}};
  Instant now{0};

  ConsumerConfig& settings() { return config.consumers[0]; }
  ConsumerPartition& partition(std::size_t number = 0) { return consumer.memory.partitions[number]; }

  void give(const Input& input) {
    out_.clear();
    const Clock clock(now);
    const Choices choices;
    step(Context{rules, config, clock, choices, out_}, consumer, input);
    for (const Send& send : out_.sends) asked_.push_back(send);
    for (const ConnectionId& id : out_.connects) connects_.push_back(id);
  }
  void fire(TimerKey key) { give(TimerFired{key}); }
  void wait(Duration time) { now.us += time.us; }

  ConnectionId connection_to(NodeId broker) const {
    for (std::size_t i = connects_.size(); i != 0; --i) {
      if (connects_[i - 1].server == broker) return connects_[i - 1];
    }
    FAIL("never connected");
    return {};
  }
  // The connection opens, and the broker answers ApiVersions. The client keeps using the connection even if it went to
  // a bootstrap server, because most tests are not about that.
  void open(NodeId broker) {
    consumer.memory.links[static_cast<std::size_t>(broker) - 1].is_bootstrap = false;
    open_as_it_is(broker);
  }
  void open_as_it_is(NodeId broker) {
    give(Connected{connection_to(broker)});
    if (take<ApiVersionsRequest>(broker)) reply(broker, ApiVersionsResponse{});
  }
  void lose(NodeId broker) { give(Disconnected{connection_to(broker), DisconnectReason::reset}); }
  void reply(NodeId broker, const Body& body) { give(Received{connection_to(broker), &body}); }

  // The oldest request of this type to the broker that was not taken yet.
  template <typename T>
  std::optional<T> take(NodeId broker) {
    for (auto at = asked_.begin(); at != asked_.end(); ++at) {
      if (at->via.server != broker || !std::holds_alternative<T>(at->body)) continue;
      T found = std::get<T>(at->body);
      asked_.erase(at);
      return found;
    }
    return std::nullopt;
  }
  template <typename T>
  T taken(NodeId broker) {
    const std::optional<T> found = take<T>(broker);
    REQUIRE(found.has_value());
    return *found;
  }
  void reply_fetch(NodeId broker, const FetchData& data) { reply(broker, FetchResponse{{data}}); }
  void fail_fetch(NodeId broker, ErrorCode error) {
    FetchData data;
    data.partition = kP0;
    data.error = error;
    reply_fetch(broker, data);
  }
  void reply_metadata(NodeId broker, NodeId leader, LeaderEpoch epoch = 0, Brokers alive = {kB1, kB2}) {
    MetadataResponse answer;
    answer.brokers = std::move(alive);
    const ErrorCode error = leader == kNoNode ? ErrorCode::leader_not_available : ErrorCode::none;
    for (std::size_t i = 0; i != config.partitions.size(); ++i) {
      answer.partitions.push_back({model::partition_id(i), error, leader, epoch});
    }
    reply(broker, answer);
  }
  // It asks the broker for metadata and is told this. Answers come in the order of the requests: a fetch that was there
  // before brings nothing.
  void learn(NodeId from, NodeId leader, LeaderEpoch epoch, const Brokers& alive = {kB1, kB2}) {
    fire({TimerKind::metadata_refresh, 1});
    fire({TimerKind::metadata_refresh, 0});
    taken<MetadataRequest>(from);
    const ConsumerLink& link = consumer.memory.links[static_cast<std::size_t>(from) - 1];
    while (link.in_flight.front().kind == ConsumerRequest::Kind::fetch) {
      take<FetchRequest>(from);
      fail_fetch(from, ErrorCode::unknown_leader_epoch);
    }
    reply_metadata(from, leader, epoch, alive);
  }
  // b1 leads, the log ends at 10, and it fetches from there.
  void boot() {
    give(Started{});
    open(kB1);
    taken<MetadataRequest>(kB1);
    reply_metadata(kB1, kB1);
    for (std::size_t i = 0; i != config.partitions.size(); ++i) {
      const auto asked = taken<ListOffsetsRequest>(kB1);
      reply(kB1, ListOffsetsResponse{asked.partition, ErrorCode::none, 2, 10});
    }
  }

  // Of the last step.
  const Effects& effects() const { return out_; }
  template <typename F>
  std::vector<F> told() const {
    return tests::facts_in<F>(out_);
  }
  bool is_armed(TimerKey key, std::int64_t min_ms, std::int64_t max_ms) const {
    for (const Arm& arm : out_.arms) {
      if (arm.key == key) return arm.min == milliseconds(min_ms) && arm.max == milliseconds(max_ms);
    }
    return false;
  }

 private:
  Effects out_;
  std::vector<Send> asked_;
  std::vector<ConnectionId> connects_;
};

}  // namespace model::test::consuming
