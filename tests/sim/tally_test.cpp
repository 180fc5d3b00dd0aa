#include "sim/run/tally.h"

#include <doctest/doctest.h>

#include "reports/run/compare.h"
#include "scenarios/plan/plan_builder.h"
#include "sim/kernel/boot.h"
#include "tests/support/json.h"
#include "tests/support/sim/cluster_fixture.h"
#include "tests/support/sim/seeds.h"
#include "tests/support/sim/told_figures.h"
#include "tests/support/sim/written_impairments.h"

namespace tally_test {

using namespace sim::test;
using namespace model;
using sim::Tally;

namespace {

constexpr NodeId kC1{5}, kC2{6};

// Three brokers, t-0 on all of them, a producer of 100 records; everything is told by hand.
struct Scene {
  sim::Plan plan = three_brokers();
  std::vector<sim::AppliedFault> faults;

  explicit Scene(bool kraft = false) {
    add_topic(plan, "t", {{kB1, kB2, kB3}});
    add_producer(plan, Acks::all, at_s(0), milliseconds(100), 100);
    if (!kraft) return;
    plan.config.controllers = 3;
    plan.config.voters = {kC1, kC2, NodeId{7}};
  }
};

struct Tallied {
  Scene& told;
  ToldFigures figures{told.plan};
  sim::Outcome outcome;

  explicit Tallied(Scene& cluster) : told(cluster) {}
  void tell(std::int64_t ms, NodeId node, const Fact& fact) {
    figures.on_fact(at_ms(ms), node, fact);
    if (std::holds_alternative<Stopped>(fact) || std::holds_alternative<QuorumFailed>(fact))
      figures.on_impairments(impair(outcome, at_ms(ms), node, {sim::Impairment::Kind::down}));
    if (std::holds_alternative<RecordLost>(fact)) outcome.impact.losses.push_back({at_ms(ms), node, fact});
  }
  void fault(sim::FaultKind kind, std::int64_t ms, NodeId node, bool undo = false) {
    sim::Fault row;
    row.kind = kind;
    told.plan.faults.push_back(row);
    const sim::AppliedFault applied{at_ms(ms), told.plan.faults.size() - 1, undo, {node}, {}, {}, ""};
    outcome.faults.push_back({applied, {}});
    figures.on_impairments(impair(outcome, at_ms(ms), node, left_by(kind, undo)));
  }
  void cut(std::int64_t ms, NodeId from, NodeId to) {
    sim::Fault row;
    row.kind = sim::FaultKind::cut;
    told.plan.faults.push_back(row);
    const sim::AppliedFault applied{at_ms(ms), told.plan.faults.size() - 1, false, {}, {from}, {to}, ""};
    outcome.faults.push_back({applied, {}});
    figures.on_impairments(impair(outcome, at_ms(ms), from, {sim::Impairment::Kind::cut}, to));
  }
  // `node` is elected and its first order is obeyed 30 ms later.
  void controller(std::int64_t ms, NodeId node, ControllerEpoch epoch) {
    tell(ms, node, BelievesController{epoch});
    tell(ms + 30, kB3, ControlRequestApplied{node, epoch, 1});
  }
  void leader(std::int64_t ms, NodeId node, LeaderEpoch epoch) {
    tell(ms, kZooKeeper, PartitionStateChanged{1, kT0, {node, epoch, {node}, 1}, epoch});
    if (node != kNoNode) tell(ms + 20, node, BecameLeader{kT0, epoch, epoch - 1, epoch, 0, 0, {node}});
  }
  sim::Impact conclude() {
    figures.conclude(at_s(60), outcome);
    REQUIRE(outcome.impact.imbalances.empty());
    return outcome.impact;
  }
};

}  // namespace

TEST_CASE("a controller is missing from its death until a broker obeys the next one") {
  Scene cluster;
  Tallied run(cluster);
  run.controller(-5'000, kB1, 1);
  run.fault(sim::FaultKind::crash, 10'000, kB1);
  run.tell(16'000, kZooKeeper, ControllerVacated{5, kB1});
  run.tell(16'200, kB2, BelievesController{2});
  run.tell(16'500, kB3, ControlRequestApplied{kB1, 1, 1});  // a late order of the old one
  run.tell(17'000, kB3, ControlRequestApplied{kB2, 2, 1});
  run.fault(sim::FaultKind::pause, 20'000, kB2);
  run.fault(sim::FaultKind::pause, 21'000, kB2, true);
  const sim::Impact impact = run.conclude();
  CHECK(impact.controller.total == milliseconds(8'000));
  CHECK(impact.controller.longest == milliseconds(7'000));
}

TEST_CASE("a zombie is no controller once its office has ended, whatever it believes") {
  Scene cluster;
  Tallied run(cluster);
  run.controller(-5'000, kB1, 1);
  run.fault(sim::FaultKind::pause, 10'000, kB1);
  run.tell(16'000, kZooKeeper, ControllerVacated{5, kB1});
  run.controller(16'000, kB2, 2);
  run.fault(sim::FaultKind::resume, 30'000, kB1);
  run.tell(30'100, kB1, ControllerResigned{1});
  const sim::Impact impact = run.conclude();
  CHECK(impact.controller.total == milliseconds(6'030));
  CHECK(impact.controller.longest == milliseconds(6'030));
}

TEST_CASE("a controller that reaches no other broker, or not ZooKeeper, counts as none") {
  Scene cluster;
  for (const NodeId second : {kB3, kZooKeeper}) {
    Tallied run(cluster);
    run.controller(-5'000, kB1, 1);
    run.cut(10'000, kB2, kB1);
    run.cut(20'000, kB1, second);
    CHECK(run.conclude().controller.total == seconds(40));
  }
}

TEST_CASE("a cluster that never has a controller is without one for the whole run, the boot left out") {
  Scene cluster;
  Tallied run(cluster);
  CHECK(run.conclude().controller.total == seconds(60));
}

TEST_CASE("a quorum's leader controls from its activation until it resigns, dies or is replaced") {
  Scene cluster(true);
  Tallied run(cluster);
  run.tell(-9'000, kC1, QuorumRoleChanged{QuorumRole::leader, 1, kC1, kC1});
  run.tell(-8'000, kC1, BelievesController{1});
  run.tell(10'000, kC2, QuorumRoleChanged{QuorumRole::leader, 2, kC2, kC2});  // c1 is behind a cut
  run.tell(10'400, kC2, BelievesController{2});
  run.tell(12'000, kC1, QuorumRoleChanged{QuorumRole::resigned, 1, kC1, kNoNode});
  run.tell(12'000, kC1, ControllerResigned{1});
  CHECK(run.conclude().controller.total == milliseconds(400));

  Tallied resigning(cluster);
  resigning.tell(-8'000, kC1, BelievesController{1});
  resigning.tell(20'000, kC1, QuorumRoleChanged{QuorumRole::resigned, 1, kC1, kNoNode});
  resigning.tell(22'000, kC2, QuorumRoleChanged{QuorumRole::leader, 2, kC2, kC2});
  resigning.tell(22'500, kC2, BelievesController{2});
  resigning.tell(30'000, kC2, QuorumFailed{QuorumFault::two_leaders, 2});
  const sim::Impact impact = resigning.conclude();
  CHECK(impact.controller.total == milliseconds(32'500));
  CHECK(impact.controller.longest == seconds(30));
}

TEST_CASE("a partition is without a leader until the next one has taken the role") {
  Scene cluster;
  Tallied run(cluster);
  run.leader(-3'000, kB1, 0);
  run.fault(sim::FaultKind::crash, 10'000, kB1);
  run.tell(16'000, kZooKeeper, PartitionStateChanged{2, kT0, {kB1, 1, {kB1, kB2}, 1}, 1});
  run.leader(16'100, kNoNode, 2);
  run.tell(16'150, kB1, BecameLeader{kT0, 2, 1, 2, 0, 0, {kB1}});  // not the leader any more
  run.leader(16'200, kB2, 3);
  run.tell(20'000, kB2, Stopped{});
  const sim::Impact impact = run.conclude();
  REQUIRE(impact.outages.size() == 1);
  CHECK(impact.outages[0].leaderless.total == milliseconds(6'220 + 40'000));
  CHECK(impact.outages[0].leaderless.longest == seconds(40));
}

TEST_CASE("a leader whose role is handed over goes on until it hears of that, unless it is cut off") {
  for (const bool is_cut_off : {false, true}) {
    Scene cluster;
    Tallied run(cluster);
    run.leader(-3'000, kB1, 0);
    if (is_cut_off) run.cut(9'000, kB1, kB2);
    run.tell(10'000, kZooKeeper, PartitionStateChanged{2, kT0, {kB2, 1, {kB1, kB2}, 1}, 1});
    run.tell(10'400, kB1, BecameFollower{kT0, kB2, 1, 1, 0, 0});
    run.tell(10'450, kB2, BecameLeader{kT0, 1, 0, 1, 0, 0, {kB2}});
    CHECK(run.conclude().outages.at(0).leaderless.total == milliseconds(is_cut_off ? 450 : 50));
  }
}

TEST_CASE("a partition does not miss a leader before it exists") {
  Scene cluster;
  Tallied run(cluster);
  run.leader(30'000, kB1, 0);
  CHECK(run.conclude().outages.at(0).leaderless.total == milliseconds(20));
}

TEST_CASE("a producer's silence lasts from one acknowledgement to the next while records wait or fail") {
  Scene cluster;
  Tallied run(cluster);
  run.tell(1'000, kP1, ProducerStarted{});
  run.tell(1'500, kP1, RecordsAcknowledged{kT0, 0, 10, 0});
  run.tell(8'000, kP1, RecordsAcknowledged{kT0, 10, 10, 10});
  run.tell(20'000, kP1, RecordsFailed{kT0, 20, 5, ErrorCode::request_timed_out, false});
  run.fault(sim::FaultKind::pause, 21'000, kP1);
  run.fault(sim::FaultKind::resume, 51'000, kP1);
  run.tell(52'000, kP1, RecordsAcknowledged{kT0, 25, 75, 25});
  run.tell(53'000, kB1, RecordLost{kT0, kP1, 3, 2, -1, LossReason::none});
  run.tell(54'000, kB1, RecordLost{kT0, kP1, 9, 1, -1, LossReason::power_loss});
  const sim::Impact impact = run.conclude();
  CHECK(impact.producers.at(0).silence.lasted == seconds(44));
  CHECK(sim::tally_of(run.outcome).acknowledged == 95);
  CHECK(impact.producers.at(0).lost == 3);

  Tallied waiting(cluster);
  waiting.tell(10'000, kP1, ProducerStarted{});
  waiting.figures.report(at_s(10), kP1, RecordsDue{1});
  CHECK(waiting.conclude().producers.at(0).silence.lasted == seconds(50));
}

TEST_CASE("messages are counted by the connection that they come on, from second 0 on") {
  sim::MessageCounter counter;
  const auto message = [&](std::int64_t ms, ChannelKind kind) {
    sim::EventView event;
    event.at = at_ms(ms);
    event.kind = sim::EventKind::message;
    event.via.kind = kind;
    counter.on_event(event);
  };
  message(-1, ChannelKind::fetch);
  message(0, ChannelKind::fetch);
  for (const ChannelKind kind : {ChannelKind::control, ChannelKind::alter_partition, ChannelKind::broker_lifecycle})
    message(1, kind);
  for (const ChannelKind kind : {ChannelKind::zookeeper, ChannelKind::quorum}) message(1, kind);
  message(1, ChannelKind::client);
  sim::EventView timer;
  timer.kind = sim::EventKind::timer;
  counter.on_event(timer);
  CHECK(counter.messages() == std::array<std::int64_t, sim::kMessageGroups>{1, 3, 2, 1});
}

TEST_CASE("the median of several runs is taken of each figure by itself, of an even number the lower") {
  std::vector<Tally> tallies(4);
  for (std::size_t i = 0; i < 4; ++i) {
    tallies[i].acknowledged = 3 - static_cast<std::int64_t>(i);
    tallies[i].messages[0] = static_cast<std::int64_t>(7 * i);
    tallies[i].events = 100 * i;
  }
  const Tally middle = sim::median_of(tallies);
  CHECK(middle.acknowledged == 1);
  CHECK(middle.messages[0] == 7);
  CHECK(middle.events == 100);
}

TEST_CASE("the runs of several seeds do not depend on the number of threads") {
  Scene cluster;
  cluster.plan.until = at_s(30);
  crash(cluster.plan, kB1, at_s(5), seconds(10));
  sim::add_boot(cluster.plan, sim::BootOrder::in_turn);
  cluster.plan.seed = 3;
  const auto tallies_on = [&](int jobs) {
    sim::Summary summary;
    const sim::Variant variant{&cluster.plan, &summary};
    sim::run_moments({.jobs = jobs, .keeps_tallies = true}, {&variant, 1}, 4);
    std::vector<Tally> tallies;
    for (const sim::RunResult& run : summary.runs) tallies.push_back(run.tally.value());
    return tallies;
  };
  const std::vector<Tally> alone = tallies_on(1);
  REQUIRE(alone.size() == 4);
  CHECK(alone == tallies_on(3));
  for (const Tally& tally : alone) {
    CHECK(tally.acknowledged == 100);
    CHECK(tally.messages[0] > 0);
  }
}

TEST_CASE("modes stand side by side, with the harms that any of them suffers") {
  Scene cluster;
  sim::Plan kraft = cluster.plan;
  cluster.plan.mode = "zookeeper";
  kraft.mode = "kraft";
  const Tally tally{.acknowledged = 1'234};
  const auto side = [&](const sim::Plan& plan, std::int64_t without_controller_us) {
    sim::RunResult run{.tally = tally};
    run.harms.fill(sim::exactly(0));
    run.harms[sim::harm_index("no_controller_us")] = sim::exactly(without_controller_us);
    return reports::ComparedMode{&plan, "", tests::summary_of_results({run}), tests::summary_of_results({run})};
  };
  const reports::Comparison comparison{"x.json", 1, 9, {side(cluster.plan, 8'000'000), side(kraft, 0)}};
  const std::string text = reports::text_of_comparison(comparison);
  CHECK(text.find("x.json  medians of seeds 1 to 9  Kafka 3.9 rules") == 0);
  CHECK(text.find("\n                           zookeeper  kraft\n"
                  "records acknowledged           1,234  1,234\n"
                  "records lost                       0      0\n"
                  "time without a controller    8.000 s    0 s\n") != std::string::npos);
  const auto json = tests::Json::parse(reports::json_of_comparisons({comparison}));
  CHECK(json["version"] == 1);
  const auto& row = json["comparisons"][0];
  CHECK(row["seeds"] == tests::Json({1, 9}));
  CHECK(row["modes"][1]["mode"] == "kraft");
  CHECK(row["modes"][0]["harms"]["no_controller_us"] == 8'000'000);
  CHECK(row["modes"][0]["records_acknowledged"] == 1'234);
}

}  // namespace tally_test
