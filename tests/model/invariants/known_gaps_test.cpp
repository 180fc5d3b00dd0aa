// A known gap of a version of Kafka shows in some run of its sound rules: else a failure would pass for known.
#include <algorithm>
#include <array>
#include <cstdint>
#include <fstream>
#include <iterator>
#include <string>
#include <string_view>
#include <vector>

#include <doctest/doctest.h>

#include "model/invariants/invariant.h"
#include "model/rules/changes.h"
#include "model/rules/rules.h"
#include "scenarios/loader.h"
#include "sim/run/run.h"
#include "tests/support/sim/campaign.h"

namespace known_gaps_test {

namespace {

// Seed of tests/random/SCENARIO.json, under that version's rules. Seed 0: the file as it is.
struct Sighting {
  std::string_view version, row, scenario;
  std::uint64_t seed;
};

constexpr auto kSightings = std::to_array<Sighting>({
    {"0.10.2", "zombie-controller-writes-nothing", "neutral", 252},
    {"0.10.2", "epoch-order", "gaps/older-epoch-behind-newer", 0},
    {"0.10.2", "log-matching", "one-record-fetches", 53},
    {"0.10.2", "isr-complete", "neutral", 10},
    {"0.10.2", "believed-isr-complete", "neutral", 10},
    {"0.10.2", "high-watermark-min-isr", "neutral", 16},
    {"0.10.2", "isr-entry", "one-record-fetches", 49},
    {"0.10.2", "leader-complete", "neutral", 200},
    {"0.10.2", "no-committed-rewrite", "neutral", 33},
    {"0.10.2", "truncation-bound", "neutral", 2},
    {"0.10.2", "zombie-harmless", "neutral", 33},
    {"0.10.2", "acked-record-not-lost", "neutral", 33},
    {"0.10.2", "older-incarnations-fenced", "neutral", 2026},
    {"0.10.2", "partition-led", "neutral", 2026},
    {"0.10.2", "isr-recovers", "neutral", 2026},
    {"0.10.2", "latest-offset-kept", "readers-2.6", 16},
    {"0.10.2", "positions-kept", "readers-2.6", 29},
    {"1.1", "zombie-controller-writes-nothing", "neutral", 252},
    {"1.1", "epoch-order", "one-record-fetches", 523},
    {"1.1", "log-matching", "one-record-fetches", 28},
    {"1.1", "isr-complete", "one-record-fetches", 28},
    {"1.1", "believed-isr-complete", "one-record-fetches", 28},
    {"1.1", "high-watermark-min-isr", "neutral", 16},
    {"1.1", "isr-entry", "one-record-fetches", 913},
    {"1.1", "no-committed-rewrite", "one-record-fetches", 472},
    {"1.1", "truncation-bound", "one-record-fetches", 1208},
    {"1.1", "zombie-harmless", "one-record-fetches", 472},
    {"1.1", "acked-record-not-lost", "one-record-fetches", 472},
    {"1.1", "older-incarnations-fenced", "neutral", 2026},
    {"1.1", "partition-led", "neutral", 2026},
    {"1.1", "isr-recovers", "neutral", 2026},
    {"1.1", "latest-offset-kept", "readers-2.6", 16},
    {"1.1", "positions-kept", "gaps/zombie-resets-consumer", 0},
    {"2.1", "latest-offset-kept", "readers-2.6", 16},
    {"2.1", "high-watermark-min-isr", "neutral", 16},
    {"2.1", "older-incarnations-fenced", "neutral", 2026},
    {"2.1", "partition-led", "neutral", 2026},
    {"2.1", "isr-recovers", "neutral", 2026},
    {"2.6", "high-watermark-min-isr", "neutral", 16},
    {"3.3", "high-watermark-min-isr", "kraft", 1},
});

constexpr auto kLaterGuarantees = std::to_array<std::string_view>(
    {"zombie-controller-writes-nothing", "latest-offset-kept", "older-incarnations-fenced", "high-watermark-min-isr"});

sim::Plan plan_of(const Sighting& seen) {
  const std::string path = "tests/random/" + std::string(seen.scenario) + ".json";
  std::ifstream file(path);
  std::string text{std::istreambuf_iterator<char>(file), {}};
  constexpr std::string_view kVersion = R"("version": ")";
  const std::size_t at = text.find(kVersion);
  REQUIRE(at != std::string::npos);
  const std::size_t begin = at + kVersion.size();
  text.replace(begin, text.find('"', begin) - begin, seen.version);
  auto loaded = scenarios::load_scenario(path, text);
  REQUIRE(loaded.ok());
  return seen.seed == 0 ? *loaded.value : sim::campaign_plan({*loaded.value}, seen.seed, {});
}

}  // namespace

TEST_CASE("an invariant is off for a whole run only if a later release introduced that guarantee") {
  for (const model::Profile& profile : model::profiles()) {
    for (const model::KnownGap& gap : profile.rules.known_gaps) {
      CAPTURE(profile.version);
      CHECK(std::ranges::count(kLaterGuarantees, gap.invariant) == 1);
    }
  }
  CHECK(model::find_profile("0.10.2")->rules.known_gaps.size() == kLaterGuarantees.size());
  CHECK(model::find_profile("3.9")->rules.known_gaps.empty());
}

TEST_CASE("whatever a change mends was seen in a version without it") {
  for (const model::Change& change : model::changes()) {
    for (const std::string_view invariant : change.mends) {
      CAPTURE(change.id);
      CAPTURE(invariant);
      CHECK(std::any_of(kSightings.begin(), kSightings.end(), [&](const Sighting& seen) {
        return seen.row == invariant && !model::has(model::release_of(seen.version).value(), change);
      }));
    }
  }
}

TEST_CASE("that run breaks it, and nothing that the version promises") {
  for (const Sighting& seen : kSightings) {
    CAPTURE(seen.version);
    CAPTURE(seen.row);
    const sim::Outcome outcome = sim::run(plan_of(seen), {});
    const model::Invariant* row = model::find_invariant(seen.row);
    REQUIRE(row != nullptr);
    CHECK(outcome.invariants[static_cast<std::size_t>(id_of(*row))].broken);
    for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
      const sim::InvariantResult& result = outcome.invariants[i];
      CHECK_MESSAGE((!result.broken || !result.promised), model::invariants()[i].name);
    }
  }
}

TEST_CASE("the gap of a fixed bug covers the consequences of that bug") {
  const auto loaded =
      scenarios::load_scenario_file("tests/random/small/zookeeper.json", {.mode = "", .version = "0.10.2"});
  int consequences = 0;
  for (const std::uint64_t seed : {5'060'719U, 5'060'904U, 5'086'782U, 5'094'128U}) {
    const sim::Outcome outcome = sim::run(sim::campaign_plan({loaded.value.value()}, seed, {}), {});
    for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
      const std::string_view name = model::invariants()[i].name;
      CHECK_MESSAGE((!outcome.invariants[i].broken || !outcome.invariants[i].promised), seed, name);
      consequences +=
          (name == "high-watermark-covered" || name == "preferred-leaders") && !outcome.invariants[i].promised;
    }
  }
  CHECK(consequences == 2);
}

}  // namespace known_gaps_test
