// Goals, what a search draws, and how its findings are counted.
#include <array>
#include <cstdlib>
#include <map>
#include <set>

#include <doctest/doctest.h>

#include "model/node.h"
#include "model/rules/defect.h"
#include "scenarios/write/random_cluster.h"
#include "scenarios/write/writer.h"
#include "sim/search/aim.h"
#include "sim/search/exhaustive.h"
#include "sim/search/reactive_faults.h"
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

constexpr std::array kElections{"controller", "quorum-leader", "partition-leader"};

Plan election_of(const std::string& whom) {
  return scenarios::load_scenario_file("scenarios/library/election-of-" + whom + ".json").value.value();
}

ExhaustiveSpace schedules_of(const Plan& plan, std::int32_t failures, Pruning pruning = Pruning::idle_targets) {
  return exhaustive_space(plan, {}, {.failures = failures}, pruning).value();
}

std::set<std::string> causes_in(const ExhaustiveSpace& all) {
  std::set<std::string> causes;
  search(all, {.runs = all.count(), .finds_all = true}, [&](const Block& block) {
    for (const Hit& hit : block.hits) causes.insert(hit.reached.cause);
    return true;
  });
  return causes;
}

// Unlike a fingerprint, this digest leaves out the times of the faults.
struct EventDigest final : Observer {
  bool wants_events() const override { return true; }
  void on_event(const EventView& event) override { hash_append(hasher, event); }
  model::Hasher hasher;
};

std::uint64_t events_with(const ExhaustiveSpace& all, Injection injection, Time ends) {
  Fault fault = all.faults[injection.fault];
  fault.at = injection.at;
  fault.lasts = ends - injection.at;
  const Plan plan = with_schedule(all.space.plan, {all.space.plan.seed, {fault}}, ends + model::seconds(1));
  EventDigest digest;
  World(plan, &digest).run();
  return digest.hasher.value();
}

}  // namespace

TEST_CASE("a pruned moment is equivalent to the last moment that is tried" * doctest::test_suite("long")) {
  for (const std::string whom : kElections) {
    INFO(whom);
    const ExhaustiveSpace pruned = schedules_of(election_of(whom), 1);
    const ExhaustiveSpace whole = schedules_of(election_of(whom), 1, Pruning::none);
    CHECK(pruned.count() * 3 < whole.count());
    const std::vector<Injection> tried = ExhaustiveSchedules(pruned).children_of(0, 0);
    const std::vector<Injection> every = ExhaustiveSchedules(whole).children_of(0, 0);
    REQUIRE(std::ranges::includes(every, tried));
    const Time ends = pruned.window->to + model::seconds(1);
    World world(whole.space.plan);
    std::map<std::size_t, std::uint64_t> of_last_tried;  // by fault
    for (const Injection& injection : every) {
      const Fault& fault = whole.faults[injection.fault];
      world.run_until(injection.at - model::microseconds(1));
      // The peers notice the end of a process at a different time, so only the state of the target can be compared.
      const std::uint64_t effect = traits_of(fault.kind).ends_process
                                       ? model::hash_of(world.nodes()[static_cast<std::size_t>(fault.who[0].node)])
                                       : events_with(whole, injection, ends);
      if (std::ranges::binary_search(tried, injection)) of_last_tried[injection.fault] = effect;
      INFO(name_of(fault.kind), " number ", injection.fault, " at ", injection.at.us);
      REQUIRE(of_last_tried.at(injection.fault) == effect);
    }
  }
}

TEST_CASE("the pruned and the unpruned search break the same invariants" * doctest::test_suite("long")) {
  for (const auto& [whom, defect] :
       {std::pair{"controller", "takes-older-controller-epoch"}, std::pair{"quorum-leader", "votes-for-shorter-log"},
        std::pair{"quorum-leader", "restarted-leader-leads-on"}}) {
    INFO(std::string(defect));
    Plan plan = election_of(whom);
    plant(*model::find_defect(defect), plan);
    const std::set<std::string> causes = causes_in(schedules_of(plan, 1));
    CHECK_FALSE(causes.empty());
    CHECK(causes == causes_in(schedules_of(plan, 1, Pruning::none)));
  }
}

TEST_CASE("every step of the window is followed by a moment") {
  const ExhaustiveSpace all = schedules_of(election_of("controller"), 1, Pruning::none);
  std::set<Time> steps, moments;
  const auto [returns, has_returned] = all.window->comeback.value();
  for (World world(all.space.plan); world.step_until(has_returned);) {
    const Time now = world.now();
    if ((now >= all.window->from && now <= all.window->to) || now >= returns)
      steps.insert(now + model::microseconds(1));
  }
  ExhaustiveSchedules schedules(all);
  for (std::uint64_t i = 1; i < all.count(); ++i) moments.insert(schedules.at(i).faults.at(0).at);
  CHECK(steps.size() > 50);
  CHECK((moments == steps));
}

TEST_CASE("pairs are distinct, and the second fault follows the steps that the first one causes" *
          doctest::test_suite("long")) {
  const ExhaustiveSpace all = schedules_of(election_of("quorum-leader"), 2);
  const model::ClusterConfig& config = all.space.plan.config;
  ExhaustiveSchedules schedules(all);
  std::set<Time> of_singles;
  for (const Injection& single : schedules.children_of(0, 0)) of_singles.insert(single.at);
  const auto key_of = [&](Fault fault) {
    const Time at = std::exchange(fault.at, {});
    return Injection{at, static_cast<std::size_t>(std::ranges::find(all.faults, fault) - all.faults.begin())};
  };
  const auto wipes_a_voter = [&](const Fault& one) {
    return one.kind == FaultKind::wipe && may_vote(config, one.who[0].node);
  };
  std::set<std::pair<Injection, Injection>> pairs;
  std::uint64_t at_new_moments = 0, at_once = 0, with_two_wiped_voters = 0;
  for (std::uint64_t i = 1 + all.count(1); i < all.count(); ++i) {
    const std::vector<Fault> faults = schedules.at(i).faults;
    REQUIRE(faults.size() == 2);
    pairs.insert(std::minmax(key_of(faults[0]), key_of(faults[1])));
    at_new_moments += faults[1].at > faults[0].at + model::microseconds(1) && !of_singles.contains(faults[1].at);
    at_once += faults[0].at == faults[1].at;
    with_two_wiped_voters += std::ranges::all_of(faults, wipes_a_voter) && faults[0].who != faults[1].who;
  }
  CHECK(pairs.size() == all.count(2));
  CHECK(at_new_moments > 1'000);
  CHECK(at_once > 100);
  CHECK(with_two_wiped_voters == 0);
}

TEST_CASE("the window of an election ends before the old leader comes back") {
  const std::optional<ElectionWindow> window =
      election_window(cluster_with("[1, 2, 3]", R"({"at": "5s", "crash": "b1", "for": "15s"})"));
  REQUIRE(window.has_value());
  CHECK(window->from == Time{} + model::seconds(5));
  CHECK(window->to > Time{} + model::seconds(12));
  CHECK(window->to < Time{} + model::seconds(17));
  CHECK_FALSE(window->elects_controller);
  CHECK(window->partitions.size() == 1);
  CHECK_FALSE(election_window(cluster_with("[1, 2, 3]", R"({"at": "5s", "crash": "b2", "for": "15s"})")));
}

TEST_CASE("random clusters load without a warning, and differ in every dimension") {
  std::set<std::string> versions, traits;
  for (std::uint64_t seed = 1; seed <= 400; ++seed) {
    const std::string text = scenarios::random_cluster(seed, {});
    const auto loaded = scenarios::load_scenario("random.json", text);
    INFO(text);
    REQUIRE(loaded.ok());
    CHECK((loaded.warnings.empty() ? "" : loaded.warnings.front().message) == std::string());
    const Plan& plan = *loaded.value;
    const model::ClusterConfig& config = plan.config;
    versions.insert(plan.version);
    traits.insert({plan.mode, "brokers " + std::to_string(config.brokers.size())});
    if (config.is_kraft()) traits.insert("controllers " + std::to_string(config.controllers));
    if (!config.racks.empty()) traits.insert("racks");
    if (!plan.clients.empty()) traits.insert("client version");
    if (!config.consumers.empty()) traits.insert("consumer");
    if (used_partitions(config).size() < config.partitions.size()) traits.insert("idle");
    if (config.quorum.eligible_leader_replicas_version > 0) traits.insert("eligible replicas");
    if (config.quorum.kraft_version > 0) traits.insert("dynamic voters");
    if (config.data_takes_time) traits.insert("slow copies");
  }
  CHECK(versions.size() > 25);
  for (const std::string trait :
       {"kraft", "zookeeper", "brokers 2", "brokers 5", "controllers 0", "controllers 1", "controllers 4", "racks",
        "client version", "consumer", "idle", "eligible replicas", "dynamic voters", "slow copies"}) {
    INFO(trait);
    CHECK(traits.contains(trait));
  }
}

TEST_CASE("a run with reactive faults is the run of the scenario that is written for it") {
  const std::uint64_t clusters = std::getenv("FENCEPOST_SEEDS") == nullptr ? 80 : 8;
  std::set<FaultKind> kinds;
  for (std::uint64_t seed = 1; seed <= clusters; ++seed) {
    const std::string text = scenarios::random_cluster(seed, {});
    const Space space = space_of(test::plan_of_text(text), {});
    ReactiveFaults faults(space, seed, 6);
    for (int i = 0; i < 4; ++i) {
      const auto [schedule, future] = faults.run(false);
      Plan plan = plan_in(space, schedule, false);
      plan.until = plan.begins + future.outcome.simulated;
      const scenarios::Value written = scenarios::scenario_of(plan, scenarios::tree_of_json(text));
      const std::optional<Plan> loaded = scenarios::plan_of_tree(written);
      INFO(scenarios::json_of(written));
      REQUIRE(loaded.has_value());
      REQUIRE(run(*loaded, {}).fingerprint == future.outcome.fingerprint);
      for (const Fault& fault : schedule.faults) kinds.insert(fault.kind);
    }
  }
  CHECK(kinds.size() >= (clusters < 80 ? 8 : 18));
}

TEST_CASE("reactive faults wipe a voter only with KIP-853, and never two") {
  Plan plan = cluster_with("[1, 2, 3]", "");
  for (const std::int32_t kraft_version : {0, 1}) {
    plan.config.quorum.kraft_version = kraft_version;
    const Space space = space_of(plan, {});
    World world(plan);
    world.run_until(space.first);
    const Schedule none;
    std::size_t most = 0;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
      Dice dice(seed);
      const FaultFocus focus = draw_focus(space, dice);
      std::set<model::NodeId> wiped;
      for (int i = 0; i < 200; ++i) {
        const Fault fault = fitting_fault({space, focus, world, none, {}, space.first}, dice);
        if (fault.kind == FaultKind::wipe && may_vote(plan.config, fault.who[0].node)) wiped.insert(fault.who[0].node);
      }
      most = std::max(most, wiped.size());
    }
    CHECK(most == static_cast<std::size_t>(kraft_version));
  }
}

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

TEST_CASE("findings of different modes or severity stay apart") {
  sim::SearchRecord record;
  const auto add = [&](const char* mode, const char* also_broken) {
    sim::Discovery found;
    found.cause = "positions-kept";
    found.mode = mode;
    found.broken = {found.cause, also_broken};
    sim::add_discovery(record, found);
    return sim::findings_in(record).size();
  };
  CHECK(add("kraft", "isr-recovers") == 1);
  CHECK(add("kraft", "reads-progress") == 1);
  CHECK(add("zookeeper", "isr-recovers") == 2);
  CHECK(add("kraft", "acked-record-not-lost") == 3);
}

}  // namespace search_test
