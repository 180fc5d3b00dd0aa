// The table of planted defects and the situations that tell them from the sound rules belong together.
#include "tests/support/model/rules/planted_defects.h"

#include <algorithm>
#include <filesystem>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "model/rules/rules.h"
#include "scenarios/loader.h"
#include "sim/run/run.h"
#include "tests/support/sim/campaign.h"

namespace planted_defects_test {

namespace {

// Runs of one scenario with drawn faults, and the fingerprints that they have under the sound rules.
struct SoundRuns {
  std::vector<sim::Plan> plans;
  std::vector<std::uint64_t> fingerprints;
};

SoundRuns sound_runs(const std::string& file) {
  const auto loaded = scenarios::load_scenario_file(file);
  REQUIRE(loaded.ok());
  SoundRuns runs;
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    runs.plans.push_back(sim::campaign_plan({*loaded.value}, seed, {}));
    runs.fingerprints.push_back(sim::run(runs.plans.back(), {}).fingerprint);
  }
  return runs;
}

bool changes_any(const model::Defect& defect, const SoundRuns& runs) {
  for (std::size_t i = 0; i < runs.plans.size(); ++i) {
    sim::Plan plan = runs.plans[i];
    defect.plant(plan.rules);
    if (sim::run(plan, {}).fingerprint != runs.fingerprints[i]) return true;
  }
  return false;
}

}  // namespace

using namespace sim::test;

TEST_CASE("every planted defect has a situation that tells it from the sound rule, and none is left over") {
  std::vector<std::string_view> told;
  for (const auto& cases : {planted_control_cases(), planted_high_watermark_cases(), planted_log_cases(),
                            planted_client_cases(), planted_consumer_cases(), planted_liveness_cases(),
                            planted_quorum_cases(), planted_kraft_cases(), planted_recovery_cases()}) {
    for (const PlantedCase& each : cases) told.push_back(each.defect);
  }
  for (const model::Defect& defect : model::defects()) {
    if (std::filesystem::exists("tests/random/defects/" + std::string(defect.name) + ".json"))
      told.push_back(defect.name);
  }
  std::sort(told.begin(), told.end());
  told.erase(std::unique(told.begin(), told.end()), told.end());
  std::vector<std::string_view> known;
  for (const model::Defect& defect : model::defects()) known.push_back(defect.name);
  std::sort(known.begin(), known.end());
  CHECK(told == known);
}

TEST_CASE("a planted defect has a name of its own and says in one sentence what it breaks") {
  for (const model::Defect& defect : model::defects()) {
    CAPTURE(defect.name);
    CHECK(model::find_defect(defect.name) == &defect);
    CHECK(defect.name.find_first_not_of("abcdefghijklmnopqrstuvwxyz-") == std::string_view::npos);
    REQUIRE(defect.breaks.size() > 10);
    CHECK(defect.breaks.back() == '.');
    CHECK(defect.breaks.find(". ") == std::string_view::npos);
  }
}

TEST_CASE("a planted defect changes nothing in a mode that its row does not name") {
  const SoundRuns zookeeper = sound_runs("tests/random/neutral.json"), kraft = sound_runs("tests/random/kraft.json");
  for (const model::Defect& defect : model::defects()) {
    CAPTURE(defect.name);
    if (!model::applies_in(defect.modes, false)) CHECK_FALSE(changes_any(defect, zookeeper));
    if (!model::applies_in(defect.modes, true)) CHECK_FALSE(changes_any(defect, kraft));
  }
}

}  // namespace planted_defects_test
