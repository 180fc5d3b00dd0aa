#include "reports/why/diff.h"

#include <doctest/doctest.h>

#include <string>

#include "model/broker/partition.h"
#include "model/config.h"
#include "model/node.h"
#include "model/raft/raft.h"
#include "model/rules/rules.h"
#include "reports/state/state_fields.h"
#include "reports/text/enumerators.h"
#include "scenarios/loader.h"
#include "sim/kernel/world.h"
#include "sim/why/divergence.h"
#include "tests/support/golden.h"
#include "tests/support/sim/sizes.h"

namespace diff_test {

namespace {

sim::Plan library(const std::string& name) {
  auto loaded = scenarios::load_scenario_file("scenarios/library/" + name + ".json");
  REQUIRE(loaded.ok());
  return std::move(*loaded.value);
}

sim::Fault pause_at(sim::Time at) {
  sim::Fault pause;
  pause.kind = sim::FaultKind::pause;
  pause.at = at;
  pause.lasts = model::seconds(1);
  sim::Target target;
  target.node = model::NodeId{2};
  pause.who = {target};
  return pause;
}

// What divergence_of finds, the long way: every node that an event was for is hashed whole after it.
sim::Divergence found_by_hashing_all(const sim::Plan& a, const sim::Plan& b) {
  class Events final : public sim::Observer {
   public:
    bool wants_events() const override { return true; }
    void on_event(const sim::EventView& event) override {
      model::Hasher hasher;
      hash_append(hasher, event);
      seen.push_back({hasher.value(), event.node});
    }
    std::vector<std::pair<std::uint64_t, model::NodeId>> seen;
  };
  const auto all = [](const sim::Plan& plan) {
    Events events;
    sim::World world(plan, &events);
    std::vector<std::pair<std::uint64_t, std::uint64_t>> digests;
    const auto look = [&] {
      while (digests.size() < events.seen.size()) {
        const auto& [event, node] = events.seen[digests.size()];
        digests.emplace_back(event, model::fingerprint(world.nodes()[static_cast<std::size_t>(node)]));
      }
    };
    while (world.step()) look();
    return digests;
  };
  const auto one = all(a), two = all(b);
  for (std::size_t i = 0; i < std::min(one.size(), two.size()); ++i) {
    if (one[i] != two[i]) return {i + 1, one[i].first == two[i].first};
  }
  return one.size() == two.size() ? sim::Divergence{} : sim::Divergence{std::min(one.size(), two.size()) + 1, false};
}

void check_divergence(const sim::Plan& a, const sim::Plan& b) {
  const sim::Divergence found = sim::divergence_of(a, b), all = found_by_hashing_all(a, b);
  CHECK(found.event == all.event);
  CHECK(found.in_outcome == all.in_outcome);
}

}  // namespace

TEST_CASE("a run parts from itself nowhere") {
  const sim::Plan plan = library("leader-crash");
  const reports::Diff diff = reports::diff_of(plan, plan);
  CHECK(diff.divergence.event == 0);
  CHECK(reports::text_of_diff(diff, false).find("the runs are the same") != std::string::npos);
}

TEST_CASE("two seeds part by a draw, at the first event that it moves") {
  const sim::Plan a = library("leader-crash");
  sim::Plan b = a;
  b.seed = a.seed + 1;
  const reports::Diff diff = reports::diff_of(a, b);
  REQUIRE(diff.divergence.event != 0);
  CHECK(diff.divergence.event < 20);
  CHECK(reports::reason_of(diff).starts_with("a random choice differs: "));
}

TEST_CASE("a fault that one run has is named, with the event and the state that it left") {
  const sim::Plan a = library("leader-crash");
  sim::Plan b = a;
  b.faults.push_back(pause_at(sim::Time{5'000'000}));
  const reports::Diff diff = reports::diff_of(a, b);
  REQUIRE(diff.divergence.event != 0);
  CHECK(diff.a.run.event(diff.divergence.event).at >= sim::Time{5'000'000});
  CHECK(reports::reason_of(diff).starts_with("only B has the fault pause b2"));
  // Until then the runs are the same, states included.
  CHECK(diff.a.run.event(diff.divergence.event - 1).at == diff.b.run.event(diff.divergence.event - 1).at);
}

TEST_CASE("a planted defect shows in the state that a step leaves behind") {
  const sim::Plan a = library("zombie-controller");
  sim::Plan b = a;
  const model::Defect* defect = model::find_defect("controller-epoch-skips");
  REQUIRE(defect != nullptr);
  defect->plant(b.rules);
  b.defects = {"controller-epoch-skips"};
  const reports::Diff diff = reports::diff_of(a, b);
  REQUIRE(diff.divergence.event != 0);
  CHECK(reports::reason_of(diff) == "A has no planted defect and B has the planted defect controller-epoch-skips");
  tests::check_golden("diff_defect.txt",
                      "One scenario with and without a defect that makes the controller skip an epoch: where the\n"
                      "runs part, and the first fact by which somebody could have noticed.\n\n" +
                          reports::text_of_diff(diff, false));
}

TEST_CASE("settings, topics and clients that differ are named before any draw") {
  const sim::Plan a = library("acks-compared");
  const auto reason = [&](auto change) {
    sim::Plan b = a;
    change(b);
    return reports::reason_of(reports::diff_of(a, b));
  };
  CHECK(reason([](sim::Plan& b) { b.config.producers[1].acks = model::Acks::all; }) ==
        "p1 has acks=1 in A and acks=all in B");
  CHECK(reason([](sim::Plan& b) { b.config.producers[0].linger = model::milliseconds(5); }) ==
        "p0 has linger.ms=0 in A and linger.ms=5 in B");
  CHECK(reason([](sim::Plan& b) { b.config.producers[0].interval = model::milliseconds(40); }) ==
        "p0 has a record every 50 ms in A and 40 ms in B");
  CHECK(reason([](sim::Plan& b) {
          for (model::BrokerSettings& broker : b.config.brokers) broker.replica_lag_time_max = model::seconds(5);
        }) == "every broker has replica.lag.time.max.ms=10000 in A and replica.lag.time.max.ms=5000 in B");
  CHECK(reason([](sim::Plan& b) { b.config.brokers[0].replica_lag_time_max = model::seconds(5); }) ==
        "b1 has replica.lag.time.max.ms=10000 in A and replica.lag.time.max.ms=5000 in B");
  CHECK(reason([](sim::Plan& b) {
          b.config.topics[1].assignment[0] = {model::NodeId{3}, model::NodeId{2}, model::NodeId{1}};
        }) == "one-0 is assigned to b2 b3 b1 in A and to b3 b2 b1 in B");
  const sim::Plan tokyo = library("tokyo-reads-locally");
  sim::Plan moved = tokyo;
  REQUIRE(moved.config.consumers.front().name == "tokyo");
  moved.config.consumers.front().client_rack = "us-east";
  CHECK(reports::reason_of(reports::diff_of(tokyo, moved)).starts_with("tokyo has client.rack="));
}

TEST_CASE("states are compared field by field, under the names of the model") {
  const sim::Plan plan = library("leader-crash");
  const auto before = sim::nodes_at(plan, 1'000, false), after = sim::nodes_at(plan, 3'000, true);
  const auto found = reports::differences(before[2], after[2], plan.config);
  CHECK_FALSE(found.empty());
  for (const reports::FieldDifference& field : found) {
    CHECK(field.a != field.b);
    CHECK(field.field.find("..") == std::string::npos);
  }
  CHECK(reports::differences(before[1], before[1], plan.config).empty());
}

TEST_CASE("an enumerator has the name that the source gives it, by every compiler") {
  CHECK(reports::enumerator_of(model::Role::leader) == "leader");
  CHECK(reports::enumerator_of(model::Acks::all) == "all");  // -1
  CHECK(reports::enumerator_of(model::Vote::granted) == "granted");
  CHECK(reports::enumerator_of(static_cast<model::Role>(77)) == "77");
  CHECK(reports::enumerator_of(model::RackId(3)) == "3");  // a number with a type of its own
}

TEST_CASE("a state's fields have the model's names, and values that can be read") {
  const sim::Plan plan = library("kraft-leader-dies");
  sim::World world(plan);
  world.run();
  std::size_t fields = 0;
  for (const model::Node& node : world.nodes()) {
    for (const reports::StateField& field : reports::state_fields(node, plan.config)) {
      ++fields;
      CHECK_FALSE(field.name.empty());
      const bool is_role = field.name.ends_with("].role");
      if (is_role) CHECK((field.text == "leader" || field.text == "follower" || field.text == "none"));
    }
  }
  CHECK(fields > 500);
}

TEST_CASE("the first difference is the one that hashing everything after each event finds" *
          doctest::test_suite("long")) {
  for (const char* name : {"zombie-controller", "unclean-by-hand", "kraft-leader-dies"}) {
    const sim::Plan a = library(name);
    for (const char* defect : {"controller-epoch-skips", "commits-alone", "no-epoch-bump-on-removal"}) {
      INFO(name << " " << defect);
      sim::Plan b = a;
      model::find_defect(defect)->plant(b.rules);
      check_divergence(a, b);
    }
  }
  // With so many partitions not every event is followed by a look.
  const sim::Plan a = tests::quiet_plan(64, 5);
  REQUIRE(sim::looks_at(a, a).every > 1);
  sim::Plan b = a;
  b.faults.push_back(pause_at(sim::Time{2'000'000}));
  check_divergence(a, b);
  b = a;
  for (model::BrokerSettings& broker : b.config.brokers) broker.replica_lag_time_max = model::seconds(1);
  check_divergence(a, b);
  model::find_defect("controller-epoch-skips")->plant(b.rules);
  check_divergence(a, b);
  check_divergence(a, a);
}

TEST_CASE("what is hashed to compare two runs grows with their events, however long the logs and however many" *
          doctest::test_suite("long")) {
  const auto taken_in_per_event = [](const sim::Plan& plan) {
    const sim::Digests digests = sim::digests_of(plan, sim::looks_at(plan, plan));
    REQUIRE(digests.steps.size() > 1'000);
    return digests.taken_in / digests.steps.size();
  };
  for (const char* mode : {"zookeeper", "kraft"}) {
    INFO(mode);
    const std::uint64_t usual = taken_in_per_event(tests::quiet_plan(8, 20, mode));
    CHECK(usual < 20);
    CHECK(taken_in_per_event(tests::quiet_plan(8, 200, mode)) <= usual);
    // A look is at three brokers at most.
    CHECK(taken_in_per_event(tests::quiet_plan(64, 20, mode)) < 100);
    CHECK(taken_in_per_event(tests::quiet_plan(512, 20, mode)) < 100);
  }
}

}  // namespace diff_test
