// What is told alike of many partitions, or by and to many brokers, is one line.
#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "reports/story/narrate.h"
#include "tests/support/reports/zombie_outcome.h"

namespace narrate_many_test {

using namespace tests;
using namespace model;
using reports::Telling;

namespace {

constexpr int kPartitions = 40;

// Three brokers and forty partitions t-0 to t-39, which b1, b2 and b3 lead in turns; b2 is the controller.
struct Cluster {
  sim::Plan plan = zombie_plan();
  sim::Outcome outcome;

  Cluster() {
    plan.faults.clear();
    TopicConfig& topic = plan.config.topics.front();
    topic.assignment.assign(kPartitions, {kB1, kB2, kB3});
    plan.config.partitions.clear();
    for (int p = 0; p < kPartitions; ++p) plan.config.partitions.push_back({TopicId{0}, p});
    tell(-5'000, kZooKeeper, ControllerElected{10, kB2, 1});
    tell(-5'000, kZooKeeper, ControllerEpochChanged{10, 1, kB2});
    for (int p = 0; p < kPartitions; ++p) state(-3'000, p, {leader_of(p), 0, {kB1, kB2, kB3}, 1});
  }
  static PartitionId id(int partition) { return model::partition_id(partition); }
  static NodeId leader_of(int partition) { return model::node_id(1 + partition % 3); }
  void tell(std::int64_t ms, NodeId node, const Fact& fact) { outcome.facts.push_back({at_ms(ms), node, fact}); }
  void state(std::int64_t ms, int partition, const PartitionState& now) {
    tell(ms, kZooKeeper, PartitionStateChanged{100, id(partition), now, 1});
  }
  void refuse(std::int64_t ms, NodeId node, int partition, NodeId sender, int epoch) {
    tell(ms, node, RequestFenced{sender, ErrorCode::fenced_leader_epoch, true, id(partition), epoch, epoch + 1});
  }
  std::vector<std::string> lines(Telling telling = Telling::in_short) const {
    std::vector<std::string> texts;
    for (const reports::Line& line : reports::narrate(plan, outcome, telling)) {
      if (line.at >= at_ms(0))
        texts.push_back(line.who + " " + line.what + (line.why.empty() ? "" : " -- " + line.why));
    }
    return texts;
  }
  std::string last_sentence() const { return reports::narrate(plan, outcome).back().plain.sentence; }
};

using Lines = std::vector<std::string>;

void check(const Cluster& cluster, const Lines& expected) {
  const Lines told = cluster.lines();
  CHECK(told.size() == expected.size());
  for (std::size_t i = 0; i < std::min(told.size(), expected.size()); ++i) CHECK(told[i] == expected[i]);
}

}  // namespace

TEST_CASE("one refusal for each partition and follower is one line with a count") {
  Cluster cluster;
  for (int p = 0; p < kPartitions; p += 3) {  // those that b1 leads
    cluster.refuse(5'000 + p, kB1, p, kB2, p % 5);
    cluster.refuse(5'000 + p, kB1, p, kB3, p % 5);
  }
  check(cluster, Lines{"b1 14 partitions: refuses a fetch of b2 b3 in an old leader epoch (fenced_leader_epoch)"});
  // Whoever asks about one partition gets its epochs.
  const Lines each = cluster.lines(Telling::in_full);
  CHECK(each.size() > 4);
  CHECK(std::count(each.begin(), each.end(),
                   "b1 t-0 refuses a fetch of b2 b3 in leader epoch 0: it is 1 now (fenced_leader_epoch)") == 1);
}

TEST_CASE("what a few partitions differ in is told") {
  Cluster cluster;
  cluster.refuse(5'000, kB1, 0, kB2, 0);
  cluster.refuse(5'001, kB1, 3, kB2, 4);
  cluster.refuse(5'002, kB1, 6, kB2, 4);
  check(cluster, Lines{"b1 t-0 refuses a fetch of b2 in leader epoch 0: it is 1 now (fenced_leader_epoch)",
                       "b1 t-3 t-6 refuses a fetch of b2 in leader epoch 4: it is 5 now (fenced_leader_epoch)"});
}

TEST_CASE("a refusal names the request if the fact leaves one possibility") {
  Cluster cluster;  // b2 is the controller, b1 leads t-0
  const auto refuse = [&](std::int64_t ms, NodeId node, const RequestFenced& fact) { cluster.tell(ms, node, fact); };
  refuse(5'000, kB3, {kB2, ErrorCode::stale_controller_epoch, false, {}, 1, 2});
  refuse(6'000, kB3, {kB2, ErrorCode::stale_broker_epoch, false, {}, 8, 21});
  refuse(7'000, kB2, {kB1, ErrorCode::stale_broker_epoch, false, {}, 6, -1});
  refuse(8'000, kB2, {kB1, ErrorCode::fenced_leader_epoch, true, kT0, 0, 1});
  refuse(9'000, kB1, {kB3, ErrorCode::unknown_leader_epoch, true, kT0, 1, 0});
  refuse(10'000, kB2, {kB1, ErrorCode::invalid_update_version, true, kT0, 0, 0});
  check(cluster,
        Lines{"b3 refuses a control request of b2 in controller epoch 1: it is 2 now (stale_controller_epoch)",
              "b3 refuses a control request of b2 for broker epoch 8: it is 21 now (stale_broker_epoch)",
              "b2 refuses an isr change of b1 with broker epoch 6: that registration is gone (stale_broker_epoch)",
              "b2 t-0 refuses an isr change of b1 in leader epoch 0: it is 1 now (fenced_leader_epoch)",
              "b1 t-0 refuses a fetch of b3 in leader epoch 1: it is still 0 (unknown_leader_epoch)",
              "b2 t-0 refuses an isr change of b1 (invalid_update_version)"});
}

TEST_CASE("leaders that change for one reason are one line, whoever leads now") {
  Cluster cluster;
  cluster.tell(4'000, kZooKeeper, BrokerUnregistered{90, kB1});
  for (int p = 0; p < kPartitions; ++p) {
    const bool led = Cluster::leader_of(p) == kB1;
    const NodeId next = p % 2 == 0 ? kB2 : kB3;
    cluster.state(5'000, p, {led ? next : Cluster::leader_of(p), led ? 1 : 0, {kB2, kB3}, 1});
  }
  check(cluster,
        Lines{"zk /brokers/ids/1 is gone", "b2 14 partitions: leader b2 b3 · isr without b1 -- b1 lost its session",
              "b2 t-1 … t-38 (26 partitions) isr b2 b3 -- b1 lost its session"});
}

TEST_CASE("what several brokers tell alike within a moment is one line, and later another") {
  Cluster cluster;
  cluster.tell(5'000, kB1, ZkConnectionLost{});
  cluster.tell(5'010, kB2, ZkConnectionLost{});
  cluster.tell(5'900, kB3, ZkConnectionLost{});
  cluster.tell(5'950, kB2, ZkConnectionLost{});
  cluster.tell(17'000, kB3, ZkConnectionLost{});
  check(cluster, Lines{"b1 loses its connection to ZooKeeper (b2 b3 too)  (× 2, until 5.950)",
                       "b3 loses its connection to ZooKeeper"});
}

TEST_CASE("the sentence of a merged line leaves out what happens later") {
  Cluster cluster;
  cluster.tell(5'000, kB1, ZkConnectionLost{});
  cluster.tell(5'010, kB2, ZkConnectionLost{});
  cluster.tell(5'900, kB3, ZkConnectionLost{});
  CHECK(cluster.last_sentence().starts_with("b1 and b2 lose their connections to ZooKeeper."));
}

TEST_CASE("the sentence of a summed line counts the partitions and the records, and drops what differs") {
  Cluster cluster;
  for (int p = 0; p < 20; ++p) cluster.tell(5'000 + p * 10, kB1, Truncated{Cluster::id(p), 102 + p, 100 + p, 1});
  CHECK(cluster.last_sentence() == "b1 truncates its logs of 20 partitions and drops 40 records in all.");
}

TEST_CASE("nothing joins a line across a later one about the same partition") {
  Cluster cluster;
  cluster.state(5'000, 0, {kB1, 0, {kB1, kB2}, 1});
  cluster.state(5'010, 1, {kB2, 0, {kB2}, 1});
  cluster.state(5'020, 1, {kB2, 0, {kB1, kB2}, 1});
  const Lines lines = cluster.lines();
  REQUIRE(lines.size() == 3);
  CHECK(lines[2].starts_with("b2 t-1 isr b1 b2"));
}

TEST_CASE("a follower that lacks what is committed says from where it fetches, unless its log is cut first") {
  Cluster cluster;
  cluster.tell(1'000, kB1, HighWatermarkMoved{kT0, 0, 200, true});
  cluster.tell(5'000, kB3, BecameFollower{kT0, kB1, 0, 1, 123, 120});
  cluster.tell(6'000, kB2, BecameFollower{kT0, kB1, 0, 1, 200, 200});
  cluster.tell(7'000, kB2, BecameFollower{kT0, kB1, 0, 1, 150, 100});
  cluster.tell(7'001, kB2, Truncated{kT0, 150, 140, 1});
  check(cluster, Lines{"b3 t-0 fetches from b1 from offset 123 on", "b2 t-0 truncates 10 records to offset 140"});
}

TEST_CASE("who comes second in the race for /controller says so; who looks much later does not") {
  Cluster cluster;
  cluster.tell(5'000, kZooKeeper, ControllerElected{101, kB3, 2});
  cluster.tell(5'000, kZooKeeper, ControllerEpochChanged{101, 2, kB3});
  cluster.tell(5'005, kB2, ControllerRaceLost{kB3, ZkCode::node_exists});
  cluster.tell(9'000, kB1, ControllerRaceLost{kB3, ZkCode::ok});
  check(cluster, Lines{"b3 controller, epoch 2 (was b2, epoch 1)",
                       "b2 comes second: /controller exists, b3 holds it (node_exists)"});
}

}  // namespace narrate_many_test
