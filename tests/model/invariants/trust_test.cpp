// What planted defects break. Random runs show it, and model/invariants/sightings.inc lists it: for each pair of a
// defect and an invariant one run in which that defect breaks that invariant. These tests check the list, and write it:
//
//   ACCEPT=1 build/tests/unit_tests --source-file='*/trust_test.cpp'
//
// measures the defects that the list lacks, and replaces runs that no longer show what they did. Runs that do stay: so
// rare pairs that somebody found stay too. With DEFECT=commits-alone in the environment that defect is measured again,
// with DEFECT=all every defect. Without ACCEPT=1, DEFECT names what is searched for pairs that the list lacks.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include <doctest/doctest.h>

#include "model/invariants/invariant.h"
#include "model/invariants/sightings.h"
#include "model/rules/defects.h"
#include "model/rules/rules.h"
#include "scenarios/loader.h"
#include "tests/support/sim/campaign.h"

namespace trust_test {

namespace {

// How many runs a defect is measured with. What that means for readers of the list stands in sightings.h.
constexpr std::uint64_t kMeasuredRuns = 500;
constexpr std::uint64_t kHarmlessRuns = 2000;  // at most, until it breaks any invariant
constexpr std::uint64_t kOwnRuns = 50'000;     // at most, until it breaks the invariants whose rows name it

// Each time a few defects are searched for invariants that the list lacks, and those that are said to break none. What
// breaks in fewer than one run in twenty may be too rare for the list, and would turn the test red by chance.
constexpr std::size_t kSearched = 4;
constexpr std::uint64_t kSearchedRuns = 200, kHarmlessAgain = 30;
constexpr std::int64_t kMissingFrom = 10, kHarmfulFrom = 3;

constexpr std::string_view kZooKeeperMode[] = {"neutral",  "one-record-fetches", "readers-2.6",
                                               "reassign", "version-2.6",        "writers"};
constexpr std::string_view kKraftMode[] = {"kraft", "kraft-combined", "readers", "writers-kraft"};

struct Run {
  std::string scenario;
  std::uint64_t seed = 0;
  auto operator<=>(const Run&) const = default;
};
using Broken = std::map<std::string, Run>;   // by invariant: a run that breaks it
using List = std::map<std::string, Broken>;  // by defect

constexpr const char* kListFile = "model/invariants/sightings.inc";
const std::string kHowToMend = "; ACCEPT=1 mends the list, see the top of tests/model/invariants/trust_test.cpp";

List compiled_list() {
  List list;
  for (const model::Sighting& seen : model::sightings()) {
    Broken& broken = list[std::string(seen.defect)];
    if (!seen.invariant.empty()) broken[std::string(seen.invariant)] = {std::string(seen.scenario), seen.seed};
  }
  return list;
}
// With ACCEPT=1 the list that has just been written, which is compiled only by the next build.
List& list() {
  static List list = compiled_list();
  return list;
}
Broken listed_for(const model::Defect& defect) {
  const auto known = list().find(std::string(defect.name));
  return known == list().end() ? Broken{} : known->second;
}

std::string text_of(const List& list) {
  std::ostringstream text;
  text << "// {defect, invariant that it breaks, scenario of tests/random, seed}. "
          "tests/model/invariants/trust_test.cpp writes "
          "this "
          "file.\n";
  for (const auto& [defect, broken] : list) {
    if (broken.empty()) text << "{\"" << defect << "\"},\n";
    for (const auto& [invariant, run] : broken) {
      text << "{\"" << defect << "\", \"" << invariant << "\", \"" << run.scenario << "\", " << run.seed << "},\n";
    }
  }
  return text.str();
}

std::string environment(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}
bool is_chosen(const model::Defect& defect) {
  const std::string chosen = environment("DEFECT");
  return chosen == "all" || chosen == defect.name;
}

// --- runs -----------------------------------------------------------------------------------------

using Scenarios = std::vector<std::string>;

Scenarios scenarios_of(const model::Defect& defect) {
  // Only these scenarios check the timeouts.
  if (model::has_any(model::timeout_defects(), [&](const model::Defect& one) { return one.name == defect.name; }))
    return {defect.modes == model::Modes::kraft ? "timeouts-kraft" : "timeouts-zookeeper"};
  // No other scenario flushes or commits offsets.
  if (defect.name.starts_with("flush-") || defect.name == "commit-not-loaded" ||
      defect.name == "commit-answered-at-append")
    return {"durability"};
  if (defect.name == "commit-not-fenced" || defect.name == "sync-keeps-old-assignment") return {"groups"};
  if (defect.name.find("member-") != std::string_view::npos && defect.modes == model::Modes::both) return {"handovers"};
  if (defect.name == "commit-one-ahead") return {"handovers"};
  if (defect.name == "truncation-keeps-voters") return {"removed-voter"};
  Scenarios names;
  const auto add = [&](const auto& some) { names.insert(names.end(), std::begin(some), std::end(some)); };
  if (model::applies_in(defect.modes, false)) add(kZooKeeperMode);
  if (model::applies_in(defect.modes, true)) add(kKraftMode);
  return names;
}

const sim::Plan& plan_of(const std::string& scenario) {
  static std::map<std::string, sim::Plan> plans;
  const auto known = plans.find(scenario);
  if (known != plans.end()) return known->second;
  auto loaded = scenarios::load_scenario_file("tests/random/" + scenario + ".json");
  REQUIRE_MESSAGE(loaded.ok(), scenario << " is no scenario of tests/random");
  return plans.emplace(scenario, *loaded.value).first->second;
}

// The seeds [first, last] take the scenarios in turn. `defect` null: the sound rules.
sim::Campaign run_all(const Scenarios& scenarios, const model::Defect* defect, std::uint64_t first, std::uint64_t last,
                      int jobs = 1) {
  std::vector<sim::Plan> plans;
  for (const std::string& scenario : scenarios) {
    plans.push_back(plan_of(scenario));
    if (defect != nullptr) defect->plant(plans.back().rules);
  }
  sim::CampaignOptions options;
  options.first = first;
  options.last = last;
  options.jobs = jobs;
  return sim::run_campaign(plans, options);
}

// Adds the invariants that these runs break, and that no run before them broke.
void add_broken(Broken& broken, const Scenarios& scenarios, const sim::Campaign& campaign) {
  for (std::size_t row = 0; row < campaign.rows.size(); ++row) {
    const sim::CampaignRow& found = campaign.rows[row];
    if (found.broken_runs == 0) continue;
    broken.try_emplace(std::string(model::invariants()[row].name), Run{scenarios[found.first_plan], found.first_seed});
  }
}
Broken broken_in(const Run& run, const model::Defect* defect) {
  Broken broken;
  add_broken(broken, {run.scenario}, run_all({run.scenario}, defect, run.seed, run.seed));
  return broken;
}

// --- writing the list -----------------------------------------------------------------------------

Broken shown_again(const model::Defect& defect, const Broken& listed) {
  Broken shown, others;
  for (const auto& [invariant, run] : listed) {
    Broken broken = broken_in(run, &defect);
    if (broken.count(invariant) == 1) shown[invariant] = run;
    others.merge(broken);
  }
  shown.merge(others);
  return shown;
}

Broken measured(const model::Defect& defect) {
  const Broken listed = listed_for(defect);
  const bool is_new = list().count(std::string(defect.name)) == 0 || is_chosen(defect);
  Broken broken = shown_again(defect, listed);
  const auto lacks_listed = [&] {
    return std::any_of(listed.begin(), listed.end(), [&](const auto& pair) { return broken.count(pair.first) == 0; });
  };
  const auto lacks_own = [&] {
    const auto rows = model::invariants();
    return std::any_of(rows.begin(), rows.end(), [&](const model::Invariant& row) {
      return row.broken_by == defect.name && broken.count(std::string(row.name)) == 0;
    });
  };
  constexpr std::uint64_t kBlock = 100;
  const int jobs = static_cast<int>(std::max(1U, std::thread::hardware_concurrency()));
  const Scenarios scenarios = scenarios_of(defect);
  for (std::uint64_t first = 1; first <= kOwnRuns; first += kBlock) {
    const std::uint64_t enough = broken.empty() ? kHarmlessRuns : kMeasuredRuns;
    const bool is_to_measure = first <= enough && (is_new || lacks_listed());
    if (!is_to_measure && !lacks_own()) break;
    add_broken(broken, scenarios, run_all(scenarios, &defect, first, first + kBlock - 1, jobs));
  }
  return broken;
}

// --- searching for what it lacks ------------------------------------------------------------------

void search(const model::Defect& defect, std::uint64_t first, std::uint64_t runs, std::int64_t missing_from) {
  const Broken listed = listed_for(defect);
  const sim::Campaign campaign = run_all(scenarios_of(defect), &defect, first, first + runs - 1);
  for (std::size_t row = 0; row < campaign.rows.size(); ++row) {
    const std::string invariant(model::invariants()[row].name);
    if (campaign.rows[row].broken_runs < missing_from || listed.count(invariant) == 1) continue;
    FAIL_CHECK("the list lacks that " << defect.name << " breaks " << invariant << ", as "
                                      << campaign.rows[row].broken_runs << " of " << runs << " runs from seed " << first
                                      << " on show" << kHowToMend);
  }
}

// Chooses the defects and the seeds that are searched. It changes when the protocol behaves differently, and not when
// only a comment, a name or the place of a file changes.
std::uint64_t number_of_behaviour() {
  model::Hasher hasher;
  for (const std::string_view name : {kZooKeeperMode[0], kKraftMode[0]}) {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
      hasher.add(sim::run(sim::campaign_plan({plan_of(std::string(name))}, seed, {}), {}).fingerprint);
    }
  }
  return hasher.value();
}

}  // namespace

TEST_CASE("the list has a place for every planted defect, and is as ACCEPT=1 writes it") {
  if (environment("ACCEPT") == "1") {
    List written;
    for (const model::Defect& defect : model::defects()) written[std::string(defect.name)] = measured(defect);
    list() = written;
    std::ofstream(kListFile, std::ios::binary) << text_of(written);
  }
  std::ifstream file(kListFile, std::ios::binary);
  const std::string text{std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
  CHECK(text == text_of(list()));
  for (const model::Defect& defect : model::defects()) {
    CHECK_MESSAGE(list().count(std::string(defect.name)) == 1, "the list lacks " << defect.name << kHowToMend);
  }
  CHECK(list().size() == model::defects().size());
}

TEST_CASE("every invariant is broken by the defect that its row names") {
  for (const model::Invariant& row : model::invariants()) {
    const model::Defect* defect = model::find_defect(row.broken_by);
    REQUIRE_MESSAGE(defect != nullptr, row.broken_by << " is no planted defect");
    CHECK_MESSAGE(listed_for(*defect).count(std::string(row.name)) == 1,
                  "no run shows that " << defect->name << " breaks " << row.name << kHowToMend);
  }
}

TEST_CASE("each run on record breaks what the list says, and nothing that the list lacks" *
          doctest::test_suite("long")) {
  for (const model::Defect& defect : model::defects()) {
    const Broken listed = listed_for(defect);
    std::map<Run, std::set<std::string>> expected;
    for (const auto& [invariant, run] : listed) expected[run].insert(invariant);
    for (const auto& listed_run : expected) {
      const Run& run = listed_run.first;
      const Broken broken = broken_in(run, &defect);
      INFO(defect.name << " with seed " << run.seed << " of tests/random/" << run.scenario << ".json");
      for (const std::string& invariant : listed_run.second) {
        CHECK_MESSAGE(broken.count(invariant) == 1, "does not break " << invariant << kHowToMend);
      }
      for (const auto& found : broken) {
        CHECK_MESSAGE(listed.count(found.first) == 1,
                      "breaks " << found.first << ", which the list lacks" << kHowToMend);
      }
    }
  }
}

TEST_CASE("without its defect each run on record breaks no invariant") {
  std::set<Run> runs;
  for (const auto& [defect, broken] : list()) {
    for (const auto& [invariant, run] : broken) runs.insert(run);
  }
  for (const Run& run : runs) {
    INFO("seed " << run.seed << " of tests/random/" << run.scenario << ".json");
    for (const auto& broken : broken_in(run, nullptr)) FAIL_CHECK("breaks " << broken.first);
  }
}

TEST_CASE("defects that are said to break no invariant, and a few others, break none that the list lacks" *
          doctest::test_suite("long")) {
  const auto defects = model::defects();
  const std::uint64_t number = number_of_behaviour();
  const std::uint64_t first = kOwnRuns + 1 + number % 1'000'000'000;
  for (std::size_t i = 0; i < defects.size(); ++i) {
    const std::uint64_t turn = (i + number) % defects.size();
    if (environment("DEFECT").empty() ? turn < kSearched : is_chosen(defects[i])) {
      search(defects[i], first, kSearchedRuns, kMissingFrom);
    } else if (listed_for(defects[i]).empty()) {
      search(defects[i], first, kHarmlessAgain, kHarmfulFrom);
    }
  }
}

}  // namespace trust_test
