// Checks the names, counts and times of story lines against the facts that they cover, on drawn scenarios.
#include <doctest/doctest.h>
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>

#include "model/invariants/view.h"
#include "reports/story/narrate.h"
#include "scenarios/loader.h"
#include "sim/kernel/dice.h"
#include "sim/run/story_facts.h"

namespace story_claims_test {
namespace {

sim::Plan drawn_plan(std::uint64_t seed) {
  sim::Dice dice(seed);
  scenarios::LoadOptions options;
  options.mode = seed % 2 == 0 ? "kraft" : "zookeeper";
  scenarios::ScenarioEdits& edits = options.edits;
  edits.brokers = std::to_string(dice.range(3, 12));
  edits.partitions = std::to_string(dice.range(2, 48));
  edits.racks = "3";
  edits.until = "45s";
  for (const char* fault : {"power_loss rack(a)", "cut b2 from rack(a) rack(c)", "crash rack(b)"}) {
    const std::int64_t at = dice.range(1'000, 9'000);
    edits.faults.push_back(fmt::format("{} at {}ms for {}s", fault, at, dice.range(20, 25)));
  }
  auto loaded = scenarios::load_scenario("drawn.json", scenarios::default_scenario(edits, options.mode), options);
  REQUIRE(loaded.ok());
  return loaded.value.value_or(sim::Plan());
}

// What the facts of the line's own kind say. Facts of other kinds only give reasons.
reports::Claims witnessed(const sim::Plan& plan, const sim::Outcome& outcome, const reports::Line& line) {
  reports::Claims found;
  for (const std::size_t i : line.facts) {
    const auto& [at, node, fact] = outcome.facts[i];
    if (fact.index() != outcome.facts[line.facts.front()].fact.index()) continue;
    found.until = std::max(found.until, at);
    if (node != model::kZooKeeper) found.tellers.insert(plan.config.name_of(node));
    if (const auto* partition = model::partition_of(fact)) found.partitions.insert(plan.config.name_of(*partition));
    if (const auto* cut = std::get_if<model::Truncated>(&fact)) found.records += cut->from - cut->to;
    if (const auto* gone = std::get_if<model::RecordLost>(&fact)) found.records += gone->count;
    if (const auto* lost = std::get_if<model::LogLost>(&fact)) found.records += lost->from - lost->to;
    if (const auto* changed = std::get_if<model::BrokerChanged>(&fact))
      found.nodes.insert(plan.config.name_of(changed->broker));
    if (const auto* joined = std::get_if<model::BrokerRegistered>(&fact))
      found.nodes.insert(plan.config.name_of(joined->broker));
  }
  // The line about a registration begins with the broker, although the controller tells the fact.
  if (!found.tellers.empty()) found.tellers.insert(found.nodes.begin(), found.nodes.end());
  return found;
}

void check_claims(const reports::Line& line, const reports::Claims& facts) {
  const reports::Claims& claims = line.claims;
  CHECK(line.at <= facts.until);
  CHECK(claims.until <= facts.until);
  if (claims.tellers.size() > 1) CHECK(claims.until == facts.until);
  if (!facts.tellers.empty()) CHECK(std::ranges::includes(facts.tellers, claims.tellers));
  if (!claims.partitions.empty() && !facts.partitions.empty()) CHECK(claims.partitions == facts.partitions);
  if (!claims.nodes.empty() && !facts.nodes.empty()) CHECK(claims.nodes == facts.nodes);
  if (facts.records > 0) CHECK(claims.records == facts.records);
}

void check_drawn_runs(std::uint64_t seeds) {
  int merged_counts = 0;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const sim::Plan plan = drawn_plan(seed);
    const sim::Outcome outcome = sim::run_for_story(plan);
    for (const reports::Line& line : reports::narrate(plan, outcome)) {
      if (line.facts.empty()) continue;
      INFO("seed ", seed, ": ", line.who, " ", line.what);
      check_claims(line, witnessed(plan, outcome, line));
      if (line.claims.records > 0 && line.claims.tellers.size() > 1) ++merged_counts;
    }
  }
  CHECK(merged_counts > 0);
}

}  // namespace

TEST_CASE("the names, counts and times of a line are those of its facts, also where lines are merged") {
  check_drawn_runs(2);
}

TEST_CASE("the lines of more drawn runs agree with their facts" * doctest::test_suite("long")) { check_drawn_runs(8); }

}  // namespace story_claims_test
