// Planted defects stand for the change under test.
#include "scenarios/write/triage.h"

#include <doctest/doctest.h>

#include <string>

#include "scenarios/loader.h"
#include "scenarios/write/writer.h"
#include "tests/support/scenarios/plan_of_text.h"

namespace triage_test {

namespace {

using scenarios::HitClass;

scenarios::Shrunk hit_of(const std::string& text) {
  const sim::Plan plan = sim::test::plan_of_text(text);
  const auto reached = sim::reached_by({}, plan, sim::run(plan, {}));
  REQUIRE(reached);
  return {scenarios::scenario_of(plan, scenarios::tree_of_json(text)), plan, reached.value()};
}

scenarios::Shrunk stored_hit(const std::string& defect) {
  return hit_of(
      scenarios::read_file("tests/random/defects/" + defect + ".json", scenarios::kTextBytesMax).value.value());
}

scenarios::Shrunk zookeeper_hit(const std::string& version, const std::string& rest) {
  return hit_of(R"({"cluster": {"mode": "zookeeper", "version": ")" + version + R"(", "brokers": 3,
    "topics": {"t": {"partitions": [[1, 2]]}, "u": {"partitions": [[3]]}}},
    "clients": [{"producer": "p1", "topic": "t", "acks": "all", "rate": 1, "count": 3},
                {"producer": "p2", "topic": "u", "acks": "all", "rate": 1, "count": 3}], "until": "300s", )" +
                rest + "}");
}

scenarios::Shrunk stuck_follower(const std::string& version, const std::string& other_fault = "") {
  return zookeeper_hit(version, R"("defects": ["never-rejoins-isr"], "faults": [)" + other_fault +
                                    R"({"at": "5s", "crash": "b2", "for": "30s"}])");
}

bool has_everything(const scenarios::Shrunk& /*hit*/) { return true; }

}  // namespace

TEST_CASE("no baseline excuses an absolute invariant or one of the user") {
  CHECK(triage(stored_hit("votes-despite-leader"), has_everything).kind == HitClass::absolute);
  const auto own = zookeeper_hit("2.6", R"("faults": [{"at": "5s", "crash": "b2"}],
    "expect": [{"name": "all-stay", "never": "broker_unregistered"}])");
  CHECK(triage(own, has_everything).kind == HitClass::absolute);
}

TEST_CASE("with a baseline, only the baseline decides about another hit") {
  CHECK(triage(stuck_follower("3.9"), has_everything).kind == HitClass::finding);
  CHECK(triage(stored_hit("isr-read-back-skipped"), scenarios::occurs_without_defects).kind == HitClass::regression);
}

TEST_CASE("an invariant that relies on nothing is strict in an old release too") {
  CHECK(scenarios::tier_of(zookeeper_hit("1.1", R"("defects": ["acknowledges-at-append"])").plan) == HitClass::strict);
}

TEST_CASE("a hit in an old release is strict if the newest release has it too") {
  const scenarios::Shrunk hit = stuck_follower("2.6");
  REQUIRE(scenarios::tier_of(hit.plan) == HitClass::finding);
  const scenarios::Triage sorted = triage(hit, {});
  CHECK(sorted.kind == HitClass::strict);
  CHECK(sorted.hit.plan.version == "3.9");
  CHECK(triage(stored_hit("isr-read-back-skipped"), {}).kind == HitClass::finding);
}

TEST_CASE("a gap of another partition does not keep a hit out of the strict tier") {
  const scenarios::Shrunk hit = stuck_follower("3.9", R"({"at": "4s", "wipe": "b3", "for": "30s"},)");
  const auto is_loss = [](const model::OpenGap& gap) { return gap.what.gap == model::GapId::power_loss; };
  REQUIRE(model::has_any(sim::run(hit.plan, {}).gaps, is_loss));
  CHECK(scenarios::tier_of(hit.plan) == HitClass::strict);
}

TEST_CASE("a gap of a node shares the scope of that node's partitions, and a gap of the cluster every scope") {
  const sim::Plan plan = stuck_follower("3.9").plan;
  const model::Breach breach{model::node_id(2), true, model::partition_id(0), ""};
  CHECK(scenarios::shares_scope(plan, gap_of(model::GapId::late_metadata, model::node_id(1)), breach));
  CHECK_FALSE(scenarios::shares_scope(plan, gap_of(model::GapId::late_metadata, model::node_id(3)), breach));
  CHECK(scenarios::shares_scope(plan, gap_of(model::GapId::no_controller), breach));
}

TEST_CASE("a gap that a hit does not need does not keep it out of the strict tier") {
  const scenarios::Shrunk hit = zookeeper_hit("3.9", R"("defects": ["never-rejoins-isr"], "faults": [
    {"at": "5s", "crash": "b2", "for": "90s"}, {"at": "40s", "wipe": "b1", "for": "30s"}])");
  REQUIRE(scenarios::tier_of(hit.plan) == HitClass::finding);
  CHECK(triage(hit, {}).kind == HitClass::strict);
}

}  // namespace triage_test
