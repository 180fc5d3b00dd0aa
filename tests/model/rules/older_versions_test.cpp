// Every version that has a profile, oldest first: its defaults, and that a cluster under its rules comes to rest
// again after what its protocol can bear.
#include <string>
#include <string_view>
#include <vector>

#include <doctest/doctest.h>

#include "model/rules/releases.h"
#include "model/rules/rules.h"
#include "tests/support/sim/cluster_fixture.h"

namespace older_versions_test {

using namespace sim::test;
using model::NodeId;
using sim::Plan;

namespace {

Plan three_partitions(std::string_view version) {
  Plan plan = three_brokers(version);
  add_topic(plan, "t", {{kB1, kB2, kB3}, {kB2, kB3, kB1}, {kB3, kB1, kB2}});
  add_producer(plan, model::Acks::all, at_s(1), model::milliseconds(100), 300);
  return plan;
}

}  // namespace

TEST_CASE("profiles are in the order of their versions, and each is found by its own") {
  std::vector<std::string_view> versions;
  for (const model::Profile& profile : model::profiles()) {
    versions.push_back(profile.version);
    CHECK(model::find_profile(profile.version) == &profile);
    CHECK(profile.rules.name == profile.version);
  }
  CHECK(versions.front() == "0.10.2");
  CHECK(versions.back() == "4.4");
  CHECK(versions.size() == 28);
  for (const char* unknown : {"", "0.10", "1.2", "3.9.9", "3.9.x", "4.5", "39"}) {
    CAPTURE(unknown);
    CHECK(model::find_profile(unknown) == nullptr);
  }
  // Without a patch number it is the last patch release.
  CHECK(model::find_profile("3.7")->rules.kraft == model::find_profile("3.7.2")->rules.kraft);
  CHECK(!(model::find_profile("3.7")->rules.kraft == model::find_profile("3.7.0")->rules.kraft));
}

TEST_CASE("time-outs, unclean election and what producers ask for by default came to be as they are one by one") {
  for (const model::Profile& profile : model::profiles()) {
    CAPTURE(profile.version);
    const model::Release release = model::release_of(profile.version).value();
    const auto since = [&](std::string_view version) { return release >= model::release_of(version).value(); };
    CHECK(profile.broker.zookeeper_session_timeout == model::seconds(since("2.5") ? 18 : 6));
    CHECK(profile.broker.replica_lag_time_max == model::seconds(since("2.5") ? 30 : 10));
    CHECK(profile.broker.unclean_leader_election_enable == !since("0.11.0"));
    CHECK(profile.producer.acks == (since("3.0") ? model::Acks::all : model::Acks::leader));
    CHECK(profile.producer.enable_idempotence == since("3.0"));
    CHECK((profile.producer.retries == 0) == !since("2.1"));
    CHECK(profile.rules.batches_have_delivery_timeout == since("2.1"));
    CHECK(profile.producer.retry_backoff_max == model::milliseconds(since("3.7") ? 1'000 : 100));
    CHECK(profile.producer.reconnect_backoff_max == model::milliseconds(since("0.11.0") ? 1'000 : 50));
    CHECK(profile.producer.linger == model::milliseconds(since("4.0") ? 5 : 0));
    CHECK(profile.quorum.eligible_leader_replicas_version == (since("4.1") ? 1 : 0));
  }
}

TEST_CASE("a cluster of every version replaces a leader that died and takes it back") {
  for (const model::Profile& profile : model::profiles()) {
    if (!profile.zookeeper) continue;
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      Plan plan = three_partitions(profile.version);
      plan.seed = seed;
      crash(plan, kB2, at_s(10), model::seconds(20));
      Cluster cluster(std::move(plan));
      cluster.run_until(at_s(29));
      CAPTURE(profile.version);
      CAPTURE(seed);
      CHECK(cluster.state(kT1).leader == kB3);
      CHECK(cluster.isr(kT1) == Nodes{kB1, kB3});
      cluster.run();
      CHECK(cluster.isr(kT1) == Nodes{kB1, kB2, kB3});
      CHECK(joined(cluster.seen().broken()) == "");
      CHECK(joined(cluster.unsettled()) == "");
    }
  }
}

TEST_CASE("a cluster of every version replaces a controller that sleeps, and what it led") {
  for (const model::Profile& profile : model::profiles()) {
    if (!profile.zookeeper) continue;
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      Plan plan = three_partitions(profile.version);
      plan.seed = seed;
      pause(plan, kB1, at_s(10), model::seconds(25));
      Cluster cluster(std::move(plan));
      cluster.run();
      CAPTURE(profile.version);
      CAPTURE(seed);
      CHECK(cluster.state(kT0).leader == kB2);
      CHECK(cluster.seen().ever<model::ControllerResigned>(at_s(35)));
      CHECK(joined(cluster.seen().broken()) == "");
      CHECK(joined(cluster.unsettled()) == "");
    }
  }
}

TEST_CASE("a silent follower that has the whole log leaves the ISR before 2.1 and stays in it since") {
  for (const model::Profile& profile : model::profiles()) {
    if (!profile.zookeeper) continue;
    Plan plan = three_brokers(profile.version);
    add_topic(plan, "t", {{kB2, kB3}});
    add_producer(plan, model::Acks::all, at_s(1), model::milliseconds(50), 50);
    cut(plan, {kB3}, {kB2}, at_s(10), model::seconds(25));
    Cluster cluster(std::move(plan));
    cluster.run_until(at_s(34));
    CAPTURE(profile.version);
    const bool leaves = model::release_of(profile.version) < model::release_of("2.1");
    CHECK(cluster.isr(kT0) == (leaves ? Nodes{kB2} : Nodes{kB2, kB3}));
    cluster.run();
    CHECK(joined(cluster.unsettled()) == "");
  }
}

}  // namespace older_versions_test
