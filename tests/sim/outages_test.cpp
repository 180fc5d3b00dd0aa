#include "sim/run/outages.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "reports/run/closing.h"
#include "reports/story/fault_words.h"
#include "reports/story/outage_words.h"
#include "reports/text/words.h"
#include "scenarios/loader.h"
#include "sim/kernel/world.h"
#include "sim/run/fates.h"
#include "sim/run/outage_tallier.h"
#include "sim/run/run.h"
#include "tests/support/sim/seeds.h"

namespace outages_test {

using namespace model;
using sim::OutageKind;
using sim::PartitionOutage;

namespace {

sim::Plan plan_of(const std::string& text, std::uint64_t seed = 1) {
  auto result = scenarios::load_scenario("outages.json", text);
  REQUIRE_MESSAGE(result.ok(), scenarios::text_of(result.errors.front()));
  result.value->seed = seed;
  return std::move(*result.value);
}

sim::Outcome run(const sim::Plan& plan) {
  sim::RunOptions options;
  options.keep_figures = true;
  return sim::run(plan, options);
}

std::string closing_of(const std::string& scenario) {
  const sim::Plan plan = plan_of(scenario);
  return reports::joined(reports::closing_lines(plan, run(plan), true), "\n");
}

std::vector<std::string> names_of(const std::vector<PartitionId>& partitions, const sim::Plan& plan) {
  std::vector<std::string> names;
  for (const PartitionId partition : partitions) names.push_back(plan.config.name_of(partition));
  return names;
}

// b1 and b2 lose their power for 40 s. t-0 and t-2 have two of three replicas there, u-0 its only two.
constexpr std::string_view kRack = R"e({
  "cluster": {"mode": "kraft", "version": "4.0", "brokers": 5, "controllers": 3, "topics": {
    "t": {"partitions": [[1, 2, 3], [3, 4, 5], [4, 2, 1], [5, 1, 3]], "config": {"min.insync.replicas": 2}},
    "u": {"partitions": [[1, 2]]}}},
  "faults": [{"at": "10s", "power_loss": ["b1", "b2"], "for": "40s"}],
  "until": "90s"})e";

PartitionOutage outage(int partition, OutageKind kind, Duration longest, std::int32_t fault) {
  PartitionOutage made;
  made.partition = model::partition_id(partition);
  (kind == OutageKind::leaderless ? made.leaderless : made.below_min_isr) = {longest, longest};
  made.kind = kind;
  made.why.fault = fault;
  return made;
}

}  // namespace

TEST_CASE("partitions without a leader or below min.insync.replicas are named, with why, though nobody writes there") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    const sim::Plan plan = plan_of(std::string(kRack), seed);
    const sim::Outcome outcome = run(plan);
    CAPTURE(seed);
    std::vector<PartitionId> below, leaderless;
    for (const PartitionOutage& found : outcome.impact.outages) {
      if (found.longest() < seconds(20)) continue;
      (found.kind == OutageKind::leaderless ? leaderless : below).push_back(found.partition);
      CHECK(reports::reason_text(plan, outcome, found.why) == "the power loss of b1 and b2");
      CHECK(found.from >= sim::Time{10'000'000});
      CHECK(found.from < sim::Time{30'000'000});
      CHECK_FALSE(found.lasts);
    }
    CHECK(names_of(below, plan) == std::vector<std::string>{"t-0", "t-2"});
    CHECK(names_of(leaderless, plan) == std::vector<std::string>{"u-0"});
  }
}

TEST_CASE("who is absent is named where no single fault explains an outage") {
  const std::string text = closing_of(R"e({
    "cluster": {"topics": {"t": {"partitions": [[3, 1, 2]], "config": {"min.insync.replicas": 2}}}},
    "faults": [{"at": "10s", "crash": "b1"}, {"at": "40s", "pause": "b2", "for": "200s"}],
    "until": "120s"})e");
  CAPTURE(text);
  CHECK(text.find("t-0 was below min.insync.replicas for ") == 0);
  CHECK(text.find(" to the end, during the pause of b2 while b1 was dead\n") != std::string::npos);
  CHECK(text.find("at the end: b1 is dead, b2 is paused; t-0 is below min.insync.replicas") != std::string::npos);
}

TEST_CASE("a reassignment that waits for a dead broker is said to do so at the end") {
  const std::string text = closing_of(R"e({
    "cluster": {"brokers": 4, "topics": {"t": {"partitions": [[1, 2]]}}},
    "faults": [{"at": "10s", "delay": [["b1"], ["b3"]], "by": "2s", "for": "100s"},
               {"at": "12s", "reassign": "t-0", "to": ["b3", "b4"]}, {"at": "12500ms", "crash": "b3"}],
    "until": "120s"})e");
  CAPTURE(text);
  CHECK(text.find("; t-0 is still moving to b3 b4 and waits for b3, which is dead") != std::string::npos);
}

TEST_CASE("each record that a producer sent is acknowledged, failed or open, whatever the run did to it") {
  const std::string clients = R"e("clients": [
      {"producer": "p1", "acks": "all", "rate": "50/s", "start": "1s", "count": 5000},
      {"producer": "p2", "acks": 1, "rate": "50/s", "start": "1s", "count": 600},
      {"producer": "p3", "acks": 0, "rate": "50/s", "start": "1s", "count": 600}])e";
  const std::string faults =
      R"e("faults": [{"at": "5s", "crash": "p2", "for": "3s"}, {"at": "10s", "pause": "b1", "for": "140s"},
      {"at": "12s", "pause": "p1", "for": "5s"}, {"at": "28s", "cut": ["b2", "brokers"], "for": "5s"}])e";
  const sim::Plan plan = plan_of(R"e({"cluster": {"topics": {"t": {"partitions": [[1, 2, 3], [2, 3, 1]]}}}, )e" +
                                 clients + ", " + faults + R"e(, "until": "30s"})e");
  const sim::Outcome outcome = run(plan);
  REQUIRE(outcome.impact.producers.size() == 3);
  std::int64_t open = 0;
  for (const sim::ProducerFigures& producer : outcome.impact.producers) {
    CHECK(producer.sent == producer.acknowledged + producer.failed + producer.open);
    CHECK(producer.acknowledged > 0);
    CHECK(producer.open >= 0);
    open += producer.open;
  }
  CHECK(open > 0);
  // 29 s at 50/s, of which it slept 5.
  CHECK(outcome.impact.producers[0].sent >= 1'200);
  CHECK(outcome.impact.producers[0].sent < 1'460);
  // Its second process sent the rest of its records.
  CHECK(outcome.impact.producers[1].sent == 600);
}

TEST_CASE("what was never due is not missing") {
  const std::string text = closing_of(R"e({
    "cluster": {"topics": {"t": {"partitions": [[1, 2, 3]]}}},
    "clients": [{"producer": "p1", "rate": "20/s", "start": "1s", "count": 600}], "until": "30s"})e");
  CAPTURE(text);
  CHECK(text.find("\np1: 580 records acknowledged after ") != std::string::npos);
  CHECK(text.find(", none lost, 19 still to come; at most 0.0") != std::string::npos);
  CHECK(text.find("\nThe cluster is healthy throughout.") != std::string::npos);
}

TEST_CASE("a run that keeps only totals has the stops that a limit measures") {
  const sim::Plan plan = plan_of(R"e({
    "cluster": {"topics": {"t": {"partitions": [[1, 2, 3], [2, 3, 1]]}}},
    "clients": [{"producer": "p1", "rate": "20/s", "keys": 10, "config": {"linger.ms": 200}}],
    "faults": [{"at": "10s", "pause": "b1", "for": "40s"}, {"at": "60s", "crash": "b2"}],
    "until": "100s"})e");
  const sim::Outcome whole = sim::run(plan, {.keep_figures = true}),
                     totals = sim::run(plan, {.keep_figures = true, .totals_only = true});
  const sim::Ranges& stops = totals.impact.producers[0].waits.stops;
  CHECK(stops.all().size() >= 2);
  CHECK(stops.count() == whole.impact.harms[sim::harm_index("writes_stopped_us")].value);
}

TEST_CASE("the longest silence of a client is told with its beginning and its cause, a slow pace has none") {
  const sim::Plan plan = plan_of(R"e({
    "cluster": {"topics": {"t": {"partitions": [[1, 2, 3]]}, "slow": {"partitions": [[2, 3]]}}},
    "clients": [{"producer": "p1", "topic": "t", "rate": "20/s", "start": "1s"},
                {"producer": "p2", "topic": "slow", "rate": "1/s", "start": "1s"},
                {"consumer": "r", "topic": "t", "start": "1s"}],
    "faults": [{"at": "10s", "pause": "b1", "for": "40s"}, {"at": "60s", "cut": ["r", "brokers"], "for": "20s"}],
    "until": "90s"})e");
  const sim::Outcome outcome = run(plan);
  const sim::Silence &writes = outcome.impact.producers[0].silence, &slow = outcome.impact.producers[1].silence,
                     &reads = outcome.impact.consumers[0].silence;
  const auto is_told = [&](const sim::Silence& silence, std::int64_t from_s, const char* why) {
    CHECK(silence.lasted > seconds(10));
    CHECK(silence.from > sim::Time{from_s * 1'000'000 - 100'000});
    CHECK(silence.from < sim::Time{from_s * 1'000'000 + 100'000});
    REQUIRE(silence.fault != sim::kNoFault);
    CHECK(reports::reason_text(plan, outcome, {silence.fault, {}}) == why);
  };
  is_told(writes, 10, "the pause of b1");
  // The consumer also waits for records that nobody can write.
  is_told(reads, 10, "the pause of b1");
  sim::Plan only_cut = plan;
  std::erase_if(only_cut.faults, [](const sim::Fault& fault) { return fault.kind == sim::FaultKind::pause; });
  const sim::Outcome cut = run(only_cut);
  CHECK(reports::reason_text(only_cut, cut, {cut.impact.consumers[0].silence.fault, {}}) ==
        "the cut between r and {b1, b2, b3}");
  CHECK(slow.lasted < milliseconds(900));
  CHECK(slow.fault == sim::kNoFault);
}

namespace {

// Compares the published impairments with the state of the world.
class Comparer final : public sim::Observer {
 public:
  explicit Comparer(const sim::Plan& plan) : config_(plan.config), impairments_(plan.config.node_count()) {}
  bool wants_impairments() const override { return true; }
  void on_impairments(std::span<const sim::ImpairmentChange> changes) override {
    for (const sim::ImpairmentChange& change : changes) impairments_.apply(change);
  }
  void compare(const sim::World& world) const {
    for (std::size_t i = config_.is_kraft() ? 1 : 0; i < config_.node_count(); ++i) {
      const auto node = model::node_id(i);
      CAPTURE(config_.name_of(node));
      CAPTURE(world.now().us);
      CHECK(impairments_.lives(node) == world.is_running(node));
      CHECK(impairments_.acts(node) == (world.is_running(node) && !world.is_paused(node)));
      CHECK(impairments_.has(NodeId{1}, sim::Impairment::Kind::cut, node) == world.is_cut(NodeId{1}, node));
    }
  }

 private:
  const ClusterConfig& config_;
  sim::Impairments impairments_;
};

}  // namespace

TEST_CASE("who lives and who sleeps follows from what an observer is told") {
  for (const char* mode : {"zookeeper", "kraft"}) {
    const bool kraft = std::string_view(mode) == "kraft";
    const std::string controllers = kraft ? R"(, "controllers": 3)" : "";
    const std::string more = kraft ? R"(, {"at": "14s", "stop": "c1"}, {"at": "23s", "start": "c1"})" : "";
    const sim::Plan plan = plan_of(R"e({"cluster": {"mode": ")e" + std::string(mode) + "\"" + controllers + R"e(,
        "topics": {"t": {"partitions": [[1, 2, 3]]}}}, "clients": [{"producer": "p1", "rate": "20/s"}],
      "faults": [{"at": "3s", "stop": "b1"}, {"at": "9s", "start": "b1"}, {"at": "11s", "pause": "b2", "for": "20s"},
                 {"at": "12s", "crash": "b2"}, {"at": "13s", "pause": ["b3", "p1"]}, {"at": "20s", "resume": "b3"},
                 {"at": "5s", "cut": [["b1"], ["b2", "b3"]], "for": "25s"}, {"at": "15s", "heal": [["b1"], ["b3"]]},
                 {"at": "6s", "cut": [["b2"], ["b1"]], "for": "2s"},
                 {"at": "22s", "power_loss": "b1", "for": "2s"}, {"at": "23s", "crash": "p1", "for": "4s"})e" +
                                   more + R"e(], "until": "40s"})e");
    Comparer comparer(plan);
    sim::World world(plan, &comparer);
    for (std::int64_t s = 1; s <= 40; ++s) {
      world.run_until({s * 1'000'000 + 500'000});
      comparer.compare(world);
    }
  }
}

TEST_CASE("an election that an operator asks for is one of a partition, not of the controller that is asked") {
  sim::Plan plan = plan_of(R"e({"cluster": {"topics": {"t": {"partitions": [[1, 2], [2, 3]]}}},
    "faults": [{"at": "9s", "elect": "t-1"}], "until": "30s"})e");
  const auto row = static_cast<std::size_t>(
      std::find_if(plan.faults.begin(), plan.faults.end(),
                   [](const sim::Fault& fault) { return fault.kind == sim::FaultKind::elect; }) -
      plan.faults.begin());
  REQUIRE(row < plan.faults.size());
  CHECK(reports::cause_text(plan, {{}, row, false, {NodeId{1}}, {}, {}, ""}) == "the election of t-1");
}

TEST_CASE("many seeds give the median of a harm, and its worst value with the first seed that has it") {
  std::vector<sim::RunResult> runs;
  for (const std::int64_t value : {5, 0, 2, 7, 0, 7})
    runs.push_back({.harms = {sim::exactly(value), sim::exactly(value / 7)}});
  sim::Summary summary = tests::summary_of_results(runs);
  CHECK(medians_of(summary)[0] == sim::exactly(2));
  CHECK(medians_of(summary)[1] == sim::exactly(0));
  CHECK(worst_harms_of(summary)[0].value == 7);
  CHECK(worst_run_for(summary, 0).moment.seed == 4);
  add_run(summary, {.moment = {.race = sim::Race::uncopied}, .harms = {sim::exactly(9)}}, {});
  CHECK(medians_of(summary)[0] == sim::exactly(2));  // a race counts only for the worst
  CHECK(worst_harms_of(summary)[0].value == 9);
  add_run(summary, {.harms = {sim::lasting_if(1, true)}}, {});
  CHECK((medians_of(summary)[0].kind() == sim::Measure::Kind::lower_bound && !worst_harms_of(summary)[0].is_exact()));
}

TEST_CASE("partitions that fared the same are one line with a count, the longest outage first") {
  std::vector<PartitionOutage> outages;
  for (int i = 0; i < 40; ++i) outages.push_back(outage(i, OutageKind::leaderless, milliseconds(9'000 + i), 0));
  outages.push_back(outage(40, OutageKind::leaderless, seconds(60), 0));       // much longer
  outages.push_back(outage(41, OutageKind::below_min_isr, seconds(90), 0));    // another kind
  outages.push_back(outage(42, OutageKind::leaderless, seconds(9), 1));        // another fault
  outages.push_back(outage(43, OutageKind::leaderless, milliseconds(20), 0));  // a role is handed over...
  outages.push_back(outage(44, OutageKind::leaderless, milliseconds(90), 1));  // ...whatever made it
  const std::vector<sim::Fate> fates = sim::fates_of(outages);
  std::vector<std::size_t> counts;
  for (const sim::Fate& fate : fates) counts.push_back(fate.partitions.size());
  CHECK(counts == std::vector<std::size_t>{1, 1, 40, 1, 2});
  CHECK(fates[0].longest == seconds(90));
  CHECK(fates[2].longest == milliseconds(9'039));
  CHECK(fates[2].partitions.front() == PartitionId{0});
  // Whatever the order in which they come.
  std::reverse(outages.begin(), outages.end());
  CHECK(sim::fates_of(outages)[2].partitions == fates[2].partitions);
}

}  // namespace outages_test
