// The stories of `new`, told of sketches that have a weakness or start degraded.
#include <doctest/doctest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reports/run/check_words.h"
#include "reports/run/text_run.h"
#include "sim/run/run.h"
#include "sim/run/story_end.h"
#include "sim/why/causes.h"
#include "tests/support/scenarios/plan_of_text.h"
#include "tools/cluster_files/stories/cluster_story.h"

namespace stories_test {
namespace {

using scenarios::ClusterSketch;
using scenarios::ClusterStory;

enum class Roles : std::uint8_t { zookeeper, separate, combined };

// Brokers 1 and 4 share a rack.
ClusterSketch four_brokers(Roles roles, const std::string& version) {
  ClusterSketch sketch;
  sketch.is_kraft = roles != Roles::zookeeper;
  sketch.version = version;
  sketch.brokers = {1, 2, 3, 4};
  if (roles == Roles::separate) sketch.controllers = {7, 8, 9};
  if (roles == Roles::combined) sketch.combined = {1, 2, 3};
  sketch.racks = {{"c", {3}}, {"b", {2}}, {"a", {1, 4}}};
  sketch.config = {{"min.insync.replicas", "2"}};
  sketch.topics = {{"first", {{3, 1, 2}, {2, 3, 4}}, {}}};
  return sketch;
}

std::string scenario_of(ClusterSketch sketch, std::string_view name) {
  const scenarios::SketchFacts facts = scenarios::facts_of(sketch);
  std::optional<ClusterStory> story;
  if (name == "crash") story = scenarios::crash_of_leader(sketch, facts);
  if (name == "disk") story = scenarios::disk_lost(sketch, facts);
  if (name == "rack") story = scenarios::rack_outage(sketch, facts);
  if (name == "move") story = scenarios::reassignment(sketch, facts);
  if (name.starts_with("roll")) story = scenarios::rolling_restart(sketch, facts, 0, name == "roll");
  return story ? scenarios::text_of(sketch, *story) : "no story";
}

std::string report_of(const std::string& scenario) {
  const sim::Plan plan = sim::test::plan_of_text(scenario);
  reports::TextOptions options;
  options.columns = 400;
  options.is_verbose = true;
  return reports::text_of_run(plan, sim::run(plan, {.keep_facts = true}), options);
}

bool has(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

// Sketches that are degraded in different ways.
std::vector<ClusterSketch> degraded(const ClusterSketch& healthy) {
  std::vector<ClusterSketch> all(8, healthy);
  all[0].topics[0].isr = {{0, {1}}};
  all[1].topics[0].isr = {{0, {2, 1}}, {1, {4}}};
  all[1].config = {{"unclean.leader.election.enable", "true"}};
  all[2].down = {3};
  all[3].down = {3};
  all[3].topics[0].isr = {{0, {3}}};
  all[4].down = {1, 2, 3, 4};
  all[5].ephemeral = {4};
  all[5].topics.push_back({"lonely", {{4}}, {{"min.insync.replicas", "1"}}});
  all[6].ephemeral = {4};
  all[6].config.clear();
  all[6].topics[0] = {"first", {{4, 1}, {4, 2, 3}}, {}, "", {{0, {4}}}};
  all[7].ephemeral = healthy.combined.empty() ? healthy.brokers : std::vector<std::int32_t>{4};
  return all;
}

}  // namespace

TEST_CASE("rack-outage takes the rack that stops writes, and its producer writes to the partition that suffers") {
  ClusterSketch sketch = four_brokers(Roles::separate, "3.9");
  CHECK(has(scenario_of(sketch, "rack"), "rack(c)"));  // no rack does harm, so the first leader's fails
  sketch.topics.push_back({"lonely", {{3}}, {{"min.insync.replicas", "1"}}});
  sketch.topics.push_back({"ledger", {{3, 1, 2}, {1, 4, 2}}, {}});
  const std::string scenario = scenario_of(sketch, "rack");
  CHECK(has(scenario, "rack(a)"));
  CHECK(has(scenario, "lonely-0 has a single replica, and loses records if c loses power"));
  const std::string report = report_of(scenario);
  CHECK(has(report, "p1 → ledger-1"));
  CHECK(has(report, "ledger-1: below min.insync.replicas"));
}

TEST_CASE("rack-outage takes the rack that holds the majority of the controllers") {
  ClusterSketch sketch = four_brokers(Roles::separate, "3.9");
  sketch.racks[1].controllers = {7, 9};
  const std::string scenario = scenario_of(sketch, "rack");
  CHECK(has(scenario, "rack(b)"));
  CHECK(has(scenario, "The metadata quorum has no majority"));
  CHECK(has(report_of(scenario), "\nPASS "));
}

TEST_CASE("disk-lost destroys the only replica, and the run reports the loss whether or not a leader comes again") {
  for (const std::string version : {"3.6", "3.9", "4.1"}) {
    CAPTURE(version);
    ClusterSketch sketch = four_brokers(Roles::separate, version);
    sketch.topics.push_back({"lonely", {{4}}, {{"min.insync.replicas", "1"}}});
    const std::string report = report_of(scenario_of(sketch, "disk"));
    CHECK(has(report, "wipe the disk of b4"));
    CHECK(has(report, "\nLOST  180 acknowledged records"));
    CHECK(has(report, "180 records of p1: lost disk"));
    CHECK(has(report, "180 of them lost"));
    CHECK(has(report, "lonely-0: no leader although b4 is back") == (version != "3.6"));
  }
}

TEST_CASE("disk-lost shows the loss of an ISR's last member, although that partition refuses acks=all") {
  ClusterSketch sketch = four_brokers(Roles::separate, "3.9");
  sketch.topics[0].isr = {{1, {4}}};
  const std::string report = report_of(scenario_of(sketch, "disk"));
  CHECK(has(report, "p1 → first-1, acks=1"));
  CHECK(has(report, "\nLOST  180 acknowledged records"));
}

TEST_CASE("without a leader, only the records that no replica holds are lost, and the wipe is their cause") {
  const sim::Plan plan = sim::test::plan_of_text(R"({
    "cluster": {"mode": "kraft", "topics": {"t": {"partitions": [[1, 2]]}}},
    "clients": [{"producer": "p1", "acks": "all", "rate": "1/s", "start": "500ms"}],
    "faults": [{"at": "5s", "stop": "b1"}, {"at": "20s", "wipe": "b2"}], "until": "40s"})");
  const sim::CausalRun run = sim::run_with_causes(plan);
  REQUIRE(run.outcome.impact.losses.size() == 1);
  const auto& lost = std::get<model::RecordLost>(run.outcome.impact.losses.front().fact);
  CHECK(lost.first_value >= 5);
  CHECK(lost.first_value <= 7);  // b1 may copy two more records while it shuts down
  CHECK(lost.first_value + lost.count == 20);
  CHECK(run.outcome.impact.losses.front().node == model::NodeId{2});
  CHECK(run.outcome.impact.producers.front().lost == lost.count);
  std::size_t loss = 0;
  while (!std::holds_alternative<model::RecordLost>(run.outcome.facts.at(loss).fact)) ++loss;
  REQUIRE(run.told_by[loss].is_fault());
  CHECK(run.fault(run.told_by[loss].fault()).applied.at.us == 20'000'000);
}

TEST_CASE("every story passes when the cluster starts degraded or has ephemeral storage") {
  for (const ClusterSketch& healthy : {four_brokers(Roles::zookeeper, "2.8"), four_brokers(Roles::separate, "4.1"),
                                       four_brokers(Roles::combined, "3.9")}) {
    for (const ClusterSketch& sketch : degraded(healthy)) {
      for (const std::string_view name : {"crash", "disk", "rack", "move", "roll", "roll-at-once"}) {
        const std::string scenario = scenario_of(sketch, name);
        sim::Plan plan = sim::test::plan_of_text(scenario);
        sim::Outcome outcome = sim::run(plan, {});
        if (outcome.awaits_trigger || outcome.last_fault > plan.until)
          outcome = sim::run(plan = with_story_end(plan), {});
        std::string wrong = sim::test::broken_in(outcome);
        for (const std::string& complaint : reports::complaints_of(plan, outcome, ""))
          wrong.append(complaint).append("\n");
        CAPTURE(scenario);
        CHECK(wrong == "");
      }
    }
  }
}

TEST_CASE("a story promises nothing if the quorum may forget its log") {
  ClusterSketch sketch = four_brokers(Roles::combined, "4.1");
  sketch.combined = {3};
  sketch.ephemeral = {3};
  for (const std::string_view name : {"crash", "roll"}) {
    const std::string scenario = scenario_of(sketch, name);
    CHECK(has(scenario, "the quorum may lose committed metadata"));
    CHECK(sim::test::plan_of_text(scenario).expectations.empty());
  }
}

TEST_CASE("a run says that consumer groups stand still while __consumer_offsets cannot be written") {
  const auto report_with = [](const std::string& topic, const std::string& faults) {
    return report_of(R"({"cluster": {"topics": {")" + topic +
                     R"(": {"partitions": [[1, 2], [3, 1]], "config": {"min.insync.replicas": 2}}}},
                     "clients": [{"producer": "p1", "acks": "all"}], "until": "40s", "faults": [)" +
                     faults + "]}");
  };
  const std::string stop = R"({"at": "5s", "stop": "b2"})";
  CHECK(has(report_with("__consumer_offsets", stop), "offsets in __consumer_offsets-0 stand still"));
  CHECK_FALSE(has(report_with("__consumer_offsets", ""), "stand still"));
  CHECK_FALSE(has(report_with("orders", stop), "stand still"));
}

}  // namespace stories_test
