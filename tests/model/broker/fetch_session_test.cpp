// Fetch sessions (KIP-227) leave idle partitions out of messages, and change nothing else.
#include <cstdint>
#include <string>

#include <doctest/doctest.h>

#include "model/node.h"
#include "sim/kernel/world.h"
#include "tests/support/model/broker/following_broker.h"
#include "tests/support/scenarios/plan_of_text.h"
#include "tests/support/sim/campaign.h"

namespace fetch_session_test {

using namespace model;
using namespace sim::test;

namespace {

// b1 follows t-0 in a session. Its fetches do not wait.
struct Session : LeadingBroker {
  Session() : LeadingBroker({kBroker, kOne}), via(accept(kOne, ChannelKind::fetch)) {
    REQUIRE(fetches(FetchKind::full).partitions[0].rests);
  }
  FetchResponse fetches(FetchKind kind, BrokerEpoch epoch = 5) {
    FetchRequest request{kOne, {}, 1, {}};
    if (kind != FetchKind::incremental) request.partitions.push_back({kPartition0, 0, kNoEpoch, 0});
    request.replica_epoch = epoch;
    request.kind = kind;
    receive(via, request);
    return only<FetchResponse>();
  }
  std::size_t named() { return fetches(FetchKind::incremental).partitions.size(); }
  ConnectionId via;
};

}  // namespace

TEST_CASE("a leader names a resting partition only when something has happened to it") {
  Session leader;
  CHECK(leader.named() == 0);
  SUBCASE("a record") {
    leader.produce(batch_of(1));
    REQUIRE(leader.named() == 1);
    CHECK(leader.fetched().records.size() == 1);
    CHECK_FALSE(leader.fetched().rests);
  }
  SUBCASE("another leader") {
    leader.move_to(kOne);
    REQUIRE(leader.named() == 1);
    CHECK(leader.fetched().error == ErrorCode::fenced_leader_epoch);
  }
  SUBCASE("a fetch on another connection") {
    leader.fetch(kOne, 0);
    CHECK(leader.named() == 1);
    CHECK(leader.named() == 0);
  }
  SUBCASE("another broker epoch in the fetch") {
    CHECK(leader.fetches(FetchKind::incremental, 6).partitions.size() == 1);
    CHECK(find_remote(leader.partition(), kOne)->broker_epoch == 6);
  }
  SUBCASE("another broker epoch in the metadata") {
    leader.commit({Session::registered(1, 20)});
    REQUIRE(leader.named() == 1);
    CHECK(leader.fetched().error == ErrorCode::not_leader_or_follower);
  }
}

TEST_CASE("a follower stays in the ISR of a resting partition as long as it fetches") {
  Session leader;
  leader.wait(seconds(60));
  CHECK(leader.named() == 0);
  leader.produce(batch_of(1));
  leader.wait(seconds(9));
  leader.fire(TimerKind::isr_check);
  CHECK(leader.partition().pending == PendingIsr::none);
  leader.wait(seconds(2));
  leader.fire(TimerKind::isr_check);
  CHECK(leader.partition().pending != PendingIsr::none);
}

TEST_CASE("a follower of four partitions opens a session, and leaves out those that rest") {
  const Replicas replicas{kOne, kBroker};
  KraftBroker follower(kraft_config({replicas, replicas, replicas, replicas}));
  follower.run();
  std::vector<MetadataRecord> created{TopicRecord{}};
  FetchResponse response;
  for (std::size_t p = 0; p < 4; ++p) {
    created.push_back(PartitionRecord{partition_id(p), replicas, replicas, kOne});
    response.partitions.emplace_back(data_of(partition_id(p))).rests = p > 0;
  }
  follower.commit(created);
  const ConnectionId via = follower.connects(ChannelKind::fetch).at(0);
  follower.give(Connected{via});
  CHECK(follower.only<FetchRequest>().kind == FetchKind::full);
  follower.receive(via, response);
  CHECK(follower.only<FetchRequest>().kind == FetchKind::incremental);
  CHECK(follower.only<FetchRequest>().partitions.size() == 1);
}

TEST_CASE("from a hundred brokers on, a fetcher of one partition opens a session") {
  for (const int brokers : {99, 100}) {
    const sim::Plan plan = plan_of_text(R"({"cluster": {"brokers": )" + std::to_string(brokers) +
                                        R"(, "topics": {"t": {"partitions": [[1, 2]]}}}, "until": "1s"})");
    sim::World world(plan, nullptr);
    world.run_until(plan.until);
    const auto& fetchers = std::get<Broker>(world.nodes()[2]).memory.fetchers;
    REQUIRE(fetchers.size() == 1);
    CHECK(fetchers[0].in_session == (brokers == 100));
  }
}

TEST_CASE("under random faults a run with sessions is the run without them") {
  for (const std::string cluster : {R"("mode": "kraft", "version": "4.4")", R"("mode": "kraft", "version": "3.3")",
                                    R"("version": "3.9")", R"("version": "2.6")", R"("version": "0.10.2")"}) {
    const sim::Plan quiet = plan_of_text(R"({"cluster": {)" + cluster + R"(, "brokers": 4,
        "config": {"replica.lag.time.max.ms": 4000},
        "topics": {"t": {"partitions": 6, "replicas": 3}, "idle": {"partitions": 4, "replicas": 2}}},
      "clients": [{"producer": "p1", "topic": "t", "keys": 9, "rate": "1/s"}], "until": "50s"})");
    for (std::uint64_t seed = 1; seed <= 16; ++seed) {
      CAPTURE(cluster);
      CAPTURE(seed);
      sim::Plan plan = sim::campaign_plan({quiet}, seed, {});
      plan.config.fetch_session_partitions = 1;
      const std::uint64_t with = sim::run(plan, {}).fingerprint;
      plan.config.fetch_session_partitions = INT32_MAX;
      CHECK(sim::run(plan, {}).fingerprint == with);
    }
  }
}

}  // namespace fetch_session_test
