#include "model/metadata/replay_cache.h"

#include <doctest/doctest.h>

#include <cstddef>
#include <vector>

#include "model/metadata/image.h"
#include "tests/support/model/broker/kraft_broker.h"

namespace replay_cache_test {

using namespace model;
using sim::test::kBroker;
using sim::test::kraft_config;
using sim::test::KraftBroker;

namespace {

constexpr NodeId kOne{1}, kThree{3};

ClusterConfig three_partitions() { return kraft_config({{kBroker, kOne}, {kBroker, kOne}, {kBroker, kOne}}); }

PartitionRecord created(std::size_t p, NodeId leader) {
  return {partition_id(p), {kBroker, kOne}, {kBroker, kOne}, leader};
}

PartitionChangeRecord led_by(std::size_t p, NodeId leader) {
  PartitionChangeRecord record;
  record.partition = partition_id(p);
  record.leader = leader;
  return record;
}

std::vector<MetadataBatch> batch_of(const MetadataRecord& record) { return {{0, 1, {}, {record}}}; }

}  // namespace

TEST_CASE("brokers that read the same records replay them once, and do what a broker without the cache does") {
  const auto read_log = [](ReplayCache* cache) {
    KraftBroker broker(three_partitions());
    broker.run();
    broker.replays = cache;
    broker.append({TopicRecord{TopicId{0}}, created(0, kOne), created(1, kBroker), created(2, kOne)});
    broker.append({led_by(2, kBroker)}, 2);
    broker.kraft().raft.high_watermark = broker->disk.raft->log.end();
    broker.append({led_by(0, kBroker), ConfigRecord{TopicId{0}, {2, false}}}, 2);
    broker.look();
    CHECK(broker.partition(0).role == Role::follower);  // the last batch is not committed yet
    CHECK(broker.partition(2).role == Role::leader);
    const auto first = hash_of(*broker);
    broker.commit({NoOpRecord{}}, 2);
    CHECK(broker.told<BecameLeader>().size() == 1);
    CHECK(broker.told<TopicConfigApplied>().size() == 1);
    return std::vector{first, hash_of(*broker)};
  };
  const auto without = read_log(nullptr);
  ReplayCache cache;
  for (int broker = 0; broker < 20; ++broker) CHECK(read_log(&cache) == without);
  CHECK(cache.replayed_records() == 8);
}

TEST_CASE("the cache tells apart logs that differ at the same offset") {
  ReplayCache cache;
  const MetadataImage empty = empty_image(three_partitions());
  const MetadataImage led_by_one = cache.result_of(empty, batch_of(created(1, kOne)))->image;
  const MetadataImage led_by_three = cache.result_of(empty, batch_of(created(1, kThree)))->image;
  CHECK(led_by_three.partitions[1].leader == kThree);
  for (const MetadataImage* before : {&led_by_one, &led_by_three}) {
    const ReplayResult* result = cache.result_of(*before, batch_of(created(2, kOne)));
    CHECK(result->image.partitions[1].leader == before->partitions[1].leader);
    REQUIRE(result->changed.size() == 1);
    CHECK(result->changed[0].partition == partition_id(2));
  }
}

TEST_CASE("a record that contradicts the state ends a broker that has the cache") {
  ReplayCache cache;
  KraftBroker broker(three_partitions());
  broker.run();
  broker.replays = &cache;
  broker.commit({led_by(0, kOne)});
  CHECK(broker.effects().exits);
}

TEST_CASE("the cache forgets old results, so its memory does not grow with the log") {
  ReplayCache cache;
  const MetadataImage empty = empty_image(three_partitions());
  const auto ask = [&](std::size_t leader) { cache.result_of(empty, batch_of(created(0, node_id(leader)))); };
  for (std::size_t leader = 1; leader <= 100; ++leader) ask(leader);
  ask(99);
  CHECK(cache.replayed_records() == 100);
  ask(1);
  CHECK(cache.replayed_records() == 101);
}

}  // namespace replay_cache_test
