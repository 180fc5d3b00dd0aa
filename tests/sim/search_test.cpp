// Goals, what a search draws, and how its findings are counted.
#include <set>

#include <doctest/doctest.h>

#include "sim/search/aim.h"
#include "sim/search/record.h"
#include "tests/support/scenarios/plan_of_text.h"

namespace search_test {

using namespace sim;

namespace {

Plan cluster_with(const std::string& replicas, const std::string& faults) {
  return test::plan_of_text(R"({"cluster": {"mode": "kraft", "brokers": 4, "config": {"kraft.version": 1},
      "topics": {"t": {"partitions": [)" +
                            replicas + R"(]}}},
    "clients": [{"producer": "p1", "acks": "all", "rate": "1/s"}], "faults": [)" +
                            faults + R"(], "until": "90s"})");
}

bool reaches(const Plan& plan, const Goal& goal) {
  return reached_by(goal, plan, run(plan, options_for(goal))).has_value();
}

Discovery discovery(std::vector<std::string> broken, std::int64_t faults, std::int64_t number) {
  Discovery found;
  found.cause = broken.front();
  found.broken = std::move(broken);
  found.faults_before = faults;
  found.run = number;
  found.times = 1;
  return found;
}

}  // namespace

TEST_CASE("silence counts from the end of the fault, time without a leader from its beginning") {
  const Plan plan = cluster_with("[1]", R"({"at": "5s", "crash": "b1", "for": "50s"})");
  CHECK(reaches(plan, {.kind = Goal::Kind::offline, .least = model::seconds(50)}));
  CHECK_FALSE(reaches(plan, {.kind = Goal::Kind::offline, .least = model::seconds(60)}));
  CHECK(reaches(plan, {.kind = Goal::Kind::silent, .least = model::seconds(1)}));
  CHECK_FALSE(reaches(plan, {.kind = Goal::Kind::silent, .least = model::seconds(10)}));
  CHECK_FALSE(reaches(cluster_with("[1]", R"({"at": "5s", "crash": "b1"})"),
                      {.kind = Goal::Kind::silent, .least = model::seconds(1)}));
}

TEST_CASE("a loss counts for the acks that the goal names") {
  const Plan plan = cluster_with("[1]", R"({"at": "5s", "power_loss": "b1", "for": "20s"})");
  CHECK(reaches(plan, {.kind = Goal::Kind::lost}));
  CHECK_FALSE(reaches(plan, {.kind = Goal::Kind::lost, .acks = model::Acks::leader}));
  CHECK_FALSE(reaches(plan, {}));
}

TEST_CASE("a search wipes disks, changes settings and voters, takes acts back, and aims at what it has seen") {
  const Space space = space_of(cluster_with("[1, 2, 3]", ""), {.kind = Goal::Kind::lost});
  const Time seen{40'000'000};
  std::set<FaultKind> kinds;
  int taken_back = 0, aimed = 0;
  for (std::uint64_t seed = 1; seed <= 160; ++seed) {
    Aim aim(space, seed, 3);
    for (int i = 0; i < 50; ++i) {
      const Schedule schedule = aim.next();
      REQUIRE(schedule.faults.size() <= 3);
      const Fault& last = schedule.faults.back();
      kinds.insert(last.kind);
      if (last.kind == FaultKind::reassign) CHECK(last.replicas.size() == 3);
      taken_back +=
          schedule.faults.front().kind == FaultKind::reassign && last.replicas == first_replicas(space.plan.config, {});
      aimed += seen < last.at && last.at < seen + model::milliseconds(1);
      Scout scout;
      scout.openings.push_back({seen, model::NodeId{1}, {}});
      aim.learn(schedule, scout, 0);
    }
  }
  for (const FaultKind kind :
       {FaultKind::wipe, FaultKind::alter_config, FaultKind::add_voter, FaultKind::remove_voter}) {
    CHECK(kinds.contains(kind));
  }
  CHECK(taken_back > 3);
  CHECK(aimed > 400);
}

TEST_CASE("a search for broken invariants wipes a voter only with KIP-853, and never two") {
  Plan plan = cluster_with("[1, 2, 3]", "");
  for (const std::int32_t kraft_version : {0, 1}) {
    plan.config.quorum.kraft_version = kraft_version;
    const Space space = space_of(plan, {});
    std::size_t most = 0;
    for (std::uint64_t seed = 1; seed <= 300; ++seed) {
      Aim aim(space, seed, 8);
      for (int i = 0; i < 8; ++i) {
        std::set<model::NodeId> wiped;
        for (const Fault& fault : aim.next().faults) {
          if (fault.kind == FaultKind::wipe && plan.config.is_controller(fault.who.front().node))
            wiped.insert(fault.who.front().node);
        }
        most = std::max(most, wiped.size());
      }
    }
    CHECK(most == static_cast<std::size_t>(kraft_version));
  }
}

TEST_CASE("discoveries with a broken invariant in common are one finding, and the simplest stands for it") {
  SearchRecord record;
  add_discovery(record, discovery({"a", "b"}, 3, 10));
  add_discovery(record, discovery({"c"}, 2, 20));
  add_discovery(record, discovery({"b"}, 2, 30));
  add_discovery(record, discovery({"a"}, 1, 40));
  const std::vector<Discovery> findings = findings_in(record);
  REQUIRE(findings.size() == 2);
  CHECK(findings[0].run == 40);
  CHECK(findings[0].times == 3);
  CHECK(findings[1].cause == "c");
}

}  // namespace search_test
