// The keys "isr", "down" and "ephemeral", from the file to the story of a run.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "model/rules/defect.h"
#include "reports/run/check_words.h"
#include "reports/run/text_run.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/write/cuts.h"
#include "scenarios/write/shrink.h"
#include "scenarios/write/writer.h"
#include "sim/run/run.h"
#include "sim/search/space.h"
#include "tests/support/scenarios/plan_of_text.h"

namespace start_state_test {
namespace {

using sim::test::plan_of_text;

constexpr auto kReleases = std::to_array<std::string_view>({
    R"("mode": "zookeeper", "version": "1.1")",
    R"("mode": "zookeeper", "version": "3.9")",
    R"("mode": "kraft", "version": "3.3")",
    R"("mode": "kraft", "version": "4.1")",
});

std::string scenario(std::string_view release, std::string_view cluster, std::string_view rest) {
  return std::string(R"({"cluster": {)").append(release).append(", ").append(cluster) +
         std::string(R"(}, "clients": [{"producer": "p1", "acks": "all", "rate": "2/s"}], )").append(rest) + "}";
}

// Empty if the run passes.
std::string complaints(const std::string& text) {
  const sim::Plan plan = plan_of_text(text);
  const sim::Outcome outcome = sim::run(plan, {});
  std::string found = sim::test::broken_in(outcome);
  for (const std::string& complaint : reports::complaints_of(plan, outcome, "")) found.append(complaint).append("\n");
  return found;
}

void check_releases(std::string_view cluster, std::string_view rest) {
  for (const std::string_view release : kReleases) {
    CAPTURE(release);
    CHECK(complaints(scenario(release, cluster, rest)) == "");
  }
}

bool has(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

}  // namespace

TEST_CASE("replicas outside the first ISR stay empty and stay out, and no invariant complains") {
  check_releases(R"("topics": {"t": {"partitions": [[1, 2, 3], [1, 2, 3], [3, 2, 1]], "holds": "1MB",
                                     "isr": {"0": [1], "1": [2, 1]}}})",
                 R"j("until": "200s", "expect": [
                   {"at": "0s", "leader(t-1)": "b2"}, {"at": "199s", "isr(t-0)": ["b1"]},
                   {"at": "199s", "isr(t-1)": ["b1", "b2"]}, {"at": "199s", "isr(t-2)": ["b1", "b2", "b3"]},
                   {"fact": "became_follower", "node": "b2", "partition": "t-0", "log_end_offset": 0},
                   {"fact": "became_follower", "node": "b2", "partition": "t-2", "log_end_offset": 1000},
                   {"never": "records_appended", "node": "b3", "partition": "t-1"},
                   {"fact": "records_acknowledged", "after": "190s"}])j");
}

TEST_CASE("a replica that is behind fetches again after a restart of its broker, or in the next leader epoch") {
  constexpr std::string_view kCluster = R"("topics": {"t": {"partitions": [[1, 2, 3]], "isr": {"0": [1]}}})";
  for (const std::string fault : {"stop", "wipe"}) {
    check_releases(kCluster, R"("faults": [{"at": "5s", ")" + fault + R"j(": "b2", "for": "25s"}], "until": "60s",
                             "expect": [{"at": "59s", "in_sync(b2)": true}, {"at": "59s", "in_sync(b3)": false}])j");
  }
  check_releases(kCluster, R"j("faults": [{"at": "5s", "pause": "b1", "for": "25s"}], "until": "80s", "expect": [
                   {"at": "29s", "in_sync(b2)": false}, {"at": "79s", "isr(t-0)": ["b1", "b2", "b3"]}])j");
}

TEST_CASE("a new controller does not end the lag of a replica") {
  check_releases(R"("brokers": 4, "topics": {"t": {"partitions": [[2, 3, 4]], "isr": {"0": [2]}}})",
                 R"j("faults": [{"at": "5s", "crash": "controller"}], "until": "60s",
                     "expect": [{"at": "59s", "isr(t-0)": ["b2"]}])j");
}

TEST_CASE("isr-recovers still holds a released replica to account") {
  sim::Plan plan =
      plan_of_text(scenario(kReleases[1], R"("topics": {"t": {"partitions": [[1, 2]], "isr": {"0": [1]}}})",
                            R"("faults": [{"at": "5s", "stop": "b2", "for": "5s"}], "until": "200s")"));
  CHECK(sim::test::broken_in(sim::run(plan, {})) == "");
  sim::plant(*model::find_defect("never-rejoins-isr"), plan);
  CHECK(has(sim::test::broken_in(sim::run(plan, {})), "isr-recovers: b2 is alive but is not in the ISR"));
}

TEST_CASE("a broker that is down is in no ISR until a fault starts it") {
  constexpr std::string_view kRest = R"j("faults": [{"at": "20s", "start": "b1"}], "until": "200s", "expect": [
      {"at": "0s", "isr(t-0)": ["b2", "b3"]}, {"at": "19s", "leader(t-0)": "b2"}, {"at": "19s", "running(b1)": false},
      {"at": "19s", "isr(t-1)": ["b3"]}, {"at": "40s", "isr(t-0)": ["b1", "b2", "b3"]},
      {"at": "40s", "isr(t-1)": ["b1", "b3"]}])j";
  const std::string cluster =
      R"("down": ["b1"], "topics": {"t": {"partitions": [[1, 2, 3], [1, 2, 3]], "isr": {"1": [1, 3]}}})";
  check_releases(cluster, kRest);
  CHECK(complaints(scenario(kReleases[3], R"("controllers": ["b1", "b2", "b3"], )" + cluster, kRest)) == "");
}

TEST_CASE("a partition whose ISR is down has no leader until its last leader starts") {
  check_releases(R"("down": ["b3"], "topics": {"t": {"partitions": [[1, 2, 3], [3]], "isr": {"0": [3]}}})",
                 R"j("faults": [{"at": "20s", "start": "b3"}], "until": "200s", "expect": [
                   {"at": "19s", "leader(t-0)": "none"}, {"at": "19s", "leader(t-1)": "none"},
                   {"at": "40s", "leader(t-0)": "b3"}, {"at": "40s", "leader(t-1)": "b3"},
                   {"at": "40s", "isr(t-0)": ["b1", "b2", "b3"]}])j");
}

TEST_CASE("without a majority of the voters the loader warns, and the cluster has no controller") {
  const std::string text =
      scenario(kReleases[3], R"("down": ["c1", "c3"], "topics": {"t": {"partitions": [[1, 2]]}})", R"("until": "90s")");
  const auto loaded = scenarios::load_scenario("test.json", text);
  REQUIRE(loaded.warnings.size() == 1);
  CHECK(loaded.warnings.front().code == "no-controller");
  const sim::Outcome outcome = sim::run(plan_of_text(text), {.keep_figures = true});
  CHECK(outcome.impact.ending.controller == model::kNoNode);
  CHECK(sim::test::broken_in(outcome) == "");
}

TEST_CASE("a broker with ephemeral storage loses its disk however its process ends") {
  for (const std::string fault : {"crash", "stop", "power_loss"}) {
    CAPTURE(fault);
    check_releases(R"("ephemeral": ["b2"], "topics": {"t": {"partitions": [[1, 2, 3]], "holds": "1MB"}})",
                   R"("faults": [{"at": "5s", ")" + fault + R"j(": ["b2", "b3"], "for": "25s"}], "until": "60s",
                   "expect": [{"fact": "log_lost", "node": "b2", "to": 0}, {"never": "log_lost", "node": "b3", "to": 0},
                              {"at": "59s", "isr(t-0)": ["b1", "b2", "b3"]}, {"never": "record_lost"}])j");
  }
}

TEST_CASE("a search for broken invariants does not end a voter that has ephemeral storage") {
  const sim::Plan plan = plan_of_text(
      scenario(kReleases[3], R"("ephemeral": ["c2"], "topics": {"t": {"partitions": [[1, 2]]}})", R"("until": "9s")"));
  const auto lists = [&](sim::Goal::Kind kind, std::string_view words) {
    const sim::Space space = sim::space_of(plan, {.kind = kind});
    return std::ranges::any_of(space.failures, [&](const sim::Failure& failure) { return failure.words == words; });
  };
  CHECK_FALSE(lists(sim::Goal::Kind::breaks, "c2 crashes"));
  CHECK(lists(sim::Goal::Kind::breaks, "c1 crashes"));
  CHECK(lists(sim::Goal::Kind::lost, "c2 crashes"));
}

TEST_CASE("the story of a run tells the start state") {
  const sim::Plan plan = plan_of_text(scenario(kReleases[3], R"("brokers": 4, "down": ["b4"], "ephemeral": ["b2", "c3"],
      "topics": {"t": {"partitions": [[1, 2, 3], [4], [2, 4]], "isr": {"0": [1, 2]}}})",
                                               R"("faults": [{"at": "5s", "stop": "b2"}], "until": "30s")"));
  reports::TextOptions options;
  options.columns = 200;
  const std::string text = reports::text_of_run(plan, sim::run(plan, {.keep_facts = true}), options);
  CHECK(has(text, "START  b4 is down; t-1 has no leader; replicas of t-0 are behind and do not fetch (on b3)\n"));
  CHECK(has(text, "START  b2 and c3 have ephemeral storage: every restart begins with an empty disk\n"));
  CHECK(has(text, "with its disk"));
  CHECK(has(text, "at the end: b2 and b4 are dead"));
}

TEST_CASE("cutting brokers and partitions out of a scenario keeps the start state of the rest") {
  const std::string text = scenario(kReleases[3], R"("brokers": 5, "down": ["b4", "b5"], "ephemeral": [2],
      "topics": {"t": {"partitions": [[1, 2], [3, 2, 1], [1, 5]], "isr": {"0": [2], "1": [3, 2]}}})",
                                    R"("faults": [], "until": "9s")");
  const model::ClusterConfig config = plan_of_text(text).config;
  const std::vector<model::NodeId> kept{model::NodeId{1}, model::NodeId{3}, model::NodeId{5}};
  scenarios::Value tree = scenarios::tree_of_json(text);
  scenarios::Value refused = tree;
  scenarios::keep_brokers(refused, config, kept);
  CHECK_FALSE(scenarios::plan_of_tree(refused).has_value());  // t-0 would lose the only member of its ISR
  scenarios::keep_partitions(tree, config, 0, 1, 3);
  scenarios::keep_brokers(tree, config, kept);
  const std::string cut = scenarios::json_of(tree);
  CHECK(has(cut, R"("down": ["b5"], "topics": {"t": {"partitions": [[3, 1], [1, 5]], "isr": {"0": [3]}}})"));
  CHECK_FALSE(has(cut, "ephemeral"));
}

TEST_CASE("shrinking keeps the part of the start state that a loss needs, and drops the rest") {
  const std::string text = scenario(kReleases[1], R"("brokers": 4, "down": ["b4"], "ephemeral": ["b2"],
      "topics": {"t": {"partitions": [[2, 1, 3]], "isr": {"0": [2]}}})",
                                    R"("faults": [{"at": "5s", "crash": "b2", "for": "25s"}], "until": "40s")");
  const auto shrunk = scenarios::shrink(scenarios::tree_of_json(text), {.kind = sim::Goal::Kind::lost},
                                        scenarios::Shrinks::cluster, scenarios::FaultsAre::kept);
  const std::string found = shrunk ? scenarios::json_of(shrunk->scenario) : "";
  CHECK(has(found, R"("ephemeral": ["b2"])"));
  CHECK_FALSE(has(found, "down"));
  CHECK_FALSE(has(found, "isr"));
}

}  // namespace start_state_test
