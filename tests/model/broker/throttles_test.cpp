// Limits of replication: the rates of KIP-73, and the size of an answer (KIP-74).
#include "model/data/throttles.h"

#include <cstdint>
#include <vector>

#include <doctest/doctest.h>

#include "model/data/sizes.h"
#include "tests/support/model/broker/following_broker.h"

namespace throttles_test {

using namespace model;
using namespace sim::test;

namespace {

struct Meter {
  Quota quota;
  BrokerSettings settings;
  void add(std::int64_t at_us, std::int64_t bytes) { record(quota, settings, Clock(Instant{at_us}), bytes); }
  bool is_beyond(std::int64_t at_us) { return is_exceeded(quota, settings, Clock(Instant{at_us}), 1'000); }
};
constexpr std::int64_t kSecond = 1'000'000;

constexpr std::int64_t kRateWithHeaders = 42;  // a batch of two records takes almost two seconds

// t-0 on this broker, in both directions. By default the rate is one held record per second.
Throttles throttles_of(const KraftBroker& broker, std::int64_t rate = ClusterConfig{}.record_bytes) {
  Throttles throttles = make_throttles(broker.config());
  set_rate(throttles, kBroker, rate);
  throttles.leader.replicas[0] = throttles.follower.replicas[0] = throttled_replicas_of("0:2").value();
  return throttles;
}

// It leads three partitions of ten held records each.
struct Holder : KraftBroker {
  Holder() : KraftBroker(kraft_config({{kBroker, kOne}, {kBroker, kOne}, {kBroker, kOne}})) {
    run();
    commit({TopicRecord{}});
    for (std::size_t p = 0; p < 3; ++p) {
      commit({PartitionRecord{partition_id(p), {kBroker, kOne}, {kBroker}, kBroker}});
      log(p) = held_log(10);
    }
  }
  // Limits and answer count records.
  std::vector<int> gives(std::int32_t of_each, std::int32_t of_all, std::size_t turn) {
    FetchRequest request{kOne, {}, 1, {}};
    for (std::size_t p = 0; p < 3; ++p) request.partitions.push_back({partition_id(p), 0, kNoEpoch, 0});
    request.partition_max_bytes = of_each * config().record_bytes;
    request.max_bytes = of_all * config().record_bytes;
    request.turn = partition_id(turn);
    receive(accept(kOne, ChannelKind::fetch), request);
    const auto response = only<FetchResponse>();
    std::vector<int> counts;
    for (const FetchData& data : response.partitions)
      counts.push_back(data.records.empty() ? 0 : data.records.front().count);
    return counts;
  }
};

}  // namespace

TEST_CASE("a quota allows one window's bytes at once, and more when their time has passed") {
  Meter meter;
  meter.add(0, 1'000);
  CHECK_FALSE(meter.is_beyond(0));
  meter.add(0, 2'000);
  CHECK(meter.is_beyond(3 * kSecond - 1));
  CHECK_FALSE(meter.is_beyond(3 * kSecond));
}

TEST_CASE("a quota forgets a sample eleven windows after its last bytes") {
  Meter meter;
  meter.add(0, 1);
  meter.add(kSecond - 1, 1'000'000);
  meter.add(kSecond, 1);
  CHECK(meter.is_beyond(12 * kSecond - 2));
  CHECK_FALSE(meter.is_beyond(12 * kSecond - 1));
}

TEST_CASE("a broker that was idle may spend the allowance of all samples at once") {
  Meter meter;
  for (std::int64_t half = 0; half <= 60; ++half) meter.add(half * kSecond / 2, 0);
  CHECK(meter.quota.samples.size() == 12);
  meter.add(30 * kSecond, 11'000);
  CHECK_FALSE(meter.is_beyond(30 * kSecond));
  meter.add(30 * kSecond, 1);
  CHECK(meter.is_beyond(30 * kSecond));
}

TEST_CASE("the average of a quota begins when it is first asked for") {
  Meter meter;
  CHECK_FALSE(meter.is_beyond(0));
  meter.add(5 * kSecond, 5'000);
  CHECK_FALSE(meter.is_beyond(5 * kSecond));
}

TEST_CASE("throttled replicas are all, none, or pairs of partition and broker") {
  CHECK(throttled_replicas_of("*").value().all);
  CHECK(throttled_replicas_of("").value().named.empty());
  CHECK(throttled_replicas_of("[0:101,1:7]").value().named.contains({1, 7}));
  for (const char* wrong : {"0", "0:", "a:1", "0:1,*", "0:1:2", "0:99999999999"})
    CHECK_FALSE(throttled_replicas_of(wrong).has_value());
}

TEST_CASE("a leader beyond its rate serves its ISR, and holds back the other replicas") {
  LeadingBroker leader({kBroker, kOne});
  const Throttles throttles = throttles_of(leader, kRateWithHeaders);
  leader.throttles = &throttles;
  leader.produce(batch_of(2));
  for (int again = 0; again < 2; ++again) {
    leader.fetch(kOne, 0);
    CHECK(leader.fetched().records.size() == 1);
  }
  leader.fetch(kOne, 2);
  leader.wait(milliseconds(3'952));  // two answers of 83 bytes take 3,952.4 ms
  leader.fetch(kThree, 0, 0);
  CHECK(leader.fetched().records.empty());

  // A consumer is neither held back nor counted.
  FetchRequest read{kNoNode, {}, 1, {{kPartition0, kNoEpoch, kNoEpoch, 0}}};
  read.client = kConsumer;
  leader.ask(kConsumer, ChannelKind::client, read);
  CHECK(leader.fetched().records.size() == 1);
  leader.wait(milliseconds(1));
  leader.fetch(kThree, 0);
  CHECK(leader.fetched().records.size() == 1);
}

TEST_CASE("only throttled partitions count against a leader's rate, and only they wait") {
  Holder leader;
  const Throttles throttles = throttles_of(leader);
  leader.throttles = &throttles;
  CHECK(leader.gives(2, 99, 0) == std::vector{2, 2, 2});
  CHECK(leader.gives(2, 99, 0) == std::vector{0, 2, 2});
  leader.wait(seconds(2));
  CHECK(leader.gives(2, 99, 0) == std::vector{2, 2, 2});
}

TEST_CASE("a follower beyond its rate leaves out the throttled partitions in which it lags") {
  FollowingBroker follower;
  const Throttles throttles = throttles_of(follower, kRateWithHeaders);
  follower.throttles = &throttles;
  follower.fetch_records(3, 3);
  CHECK(follower.asked() == Asked{{kPartition0, 3}, {kPartition1, 0}});
  FetchData empty = data_of(kPartition0), other = data_of(kPartition1);
  empty.high_watermark = 9;
  other.records.push_back(records(0, 50));
  follower.answer_fetch({empty, other});
  CHECK(follower.asked() == Asked{{kPartition0, 3}, {kPartition1, 50}});
  follower.fetch_records(1, 9);
  CHECK(follower.asked() == Asked{{kPartition1, 50}});
  follower.wait(seconds(4));
  follower.answer_fetch({data_of(kPartition1)});
  CHECK(follower.asked() == Asked{{kPartition0, 4}, {kPartition1, 50}});
}

TEST_CASE("a fetcher with nothing but throttled partitions sleeps for replica.fetch.backoff.ms") {
  FollowingBroker follower;
  const Throttles throttles = throttles_of(follower, kRateWithHeaders);
  follower.throttles = &throttles;
  follower.commit({led_by(kPartition1, kBroker)});
  follower.fetch_records(2, 9);
  CHECK(follower.sent<FetchRequest>().empty());
  CHECK(follower.armed_ms(TimerKind::fetcher_throttled, 1'100));
  follower.fire(TimerKind::fetcher_timeout);
  CHECK_FALSE(follower.closes(ChannelKind::fetch));
  SUBCASE("and then asks again") {
    follower.wait(seconds(2));
    follower.fire(TimerKind::fetcher_throttled);
    CHECK(follower.asked() == Asked{{kPartition0, 2}});
  }
  SUBCASE("unless it gets another partition") {
    follower.commit({led_by(kPartition1, kOne)});
    CHECK(follower.asked() == Asked{{kPartition1, 0}});
    follower.fire(TimerKind::fetcher_throttled);
    CHECK(follower.sent<FetchRequest>().empty());
  }
}

TEST_CASE("partitions fill an answer in turn, and only its first record may exceed the limit") {
  Holder leader;
  CHECK(leader.gives(4, 12, 0) == std::vector{4, 4, 4});
  CHECK(leader.gives(4, 6, 0) == std::vector{4, 2, 0});
  CHECK(leader.gives(4, 6, 2) == std::vector{2, 0, 4});
  CHECK(leader.gives(4, 0, 1) == std::vector{0, 1, 0});
  CHECK(leader.gives(99, 25, 1) == std::vector{5, 10, 10});
}

TEST_CASE("a follower gives the turn to the partition behind the last one that got records") {
  FollowingBroker follower;
  CHECK(follower.only<FetchRequest>().max_bytes == 10'485'760);
  follower.fetch_records(1);
  CHECK(follower.only<FetchRequest>().turn == kPartition1);
  FetchData first = data_of(kPartition0), second = data_of(kPartition1);
  first.records.push_back(records(1, 1));
  second.records.push_back(records(0, 1));
  follower.answer_fetch({first, second});  // filled from t-1 on, so t-0 came last
  CHECK(follower.only<FetchRequest>().turn == kPartition1);
  second.records[0] = records(1, 1);
  follower.answer_fetch({data_of(kPartition0), second});
  CHECK(follower.only<FetchRequest>().turn == partition_id(2));
}

}  // namespace throttles_test
