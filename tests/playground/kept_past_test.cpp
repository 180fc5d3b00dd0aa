// The playground rests on these tests: a fault that is added at the cursor must not change what the user has seen.
#include <doctest/doctest.h>

#include <array>
#include <set>
#include <string>

#include "scenarios/loader.h"
#include "sim/kernel/world.h"
#include "tests/support/playground/requests.h"

namespace kept_past_test {
namespace {

using tests::Json;

// They cover both modes, an old version, racks, consumers, and faults that wait for a fact.
constexpr std::array kScenarios{"zombie-leader",     "tokyo-reads-locally",   "cut-at-the-high-watermark",
                                "kraft-leader-dies", "elr-keeps-a-candidate", "reassign-controller-dies"};

class PastHasher final : public sim::Observer {
 public:
  bool wants_events() const override { return true; }
  void on_event(const sim::EventView& event) override { sim::hash_append(hasher, event); }
  void on_fact(sim::Time, model::NodeId, const model::Fact& fact) override { model::hash_append(hasher, fact); }

  model::Hasher hasher;
};

sim::Plan plan_of(const Json& scenario) {
  const auto loaded = scenarios::load_scenario("edited.json", scenario.dump());
  REQUIRE_MESSAGE(loaded.ok(), scenarios::sentences_of(loaded.errors));
  return *loaded.value;
}

std::uint64_t hash_until(const sim::Plan& plan, sim::Time time) {
  PastHasher past;
  sim::World world(plan, &past);
  world.run_until(time);
  return past.hasher.value();
}

// The cursor stands on an event, and the fault follows as closely as it can.
sim::Time first_event_after(const sim::Plan& plan, sim::Time time) {
  sim::World world(plan);
  world.run_until(time);
  REQUIRE(world.step());
  return world.now();
}

}  // namespace

TEST_CASE("an added fault leaves all earlier events as they were, unless the catalogue says that it restarts the run") {
  const Json catalogue = tests::ask_engine({{"ask", "catalogue"}});
  std::set<std::string> tried, changed_past, restarting;
  for (const std::string name : kScenarios) {
    Json scenario = tests::editable_scenario(name);
    const bool is_kraft = plan_of(scenario).config.is_kraft();
    if (is_kraft) {
      scenario.at("cluster").set("version", "4.1");
      const Json one = 1;
      tests::edit_at(scenario, Json::parse(R"(["cluster","config","kraft.version"])").items(), &one);
    }
    const sim::Plan plan = plan_of(scenario);
    const sim::Time cursor = first_event_after(plan, {12'000'000});
    const std::uint64_t past = hash_until(plan, cursor);
    for (const Json& kind : catalogue["faults"]) {
      if (!tests::has_item(kind["modes"], plan.mode)) continue;
      const std::string& word = kind["kind"].text();
      const std::string node = word.ends_with("_voter") ? "c2" : "b2";
      if (kind["restarts"] == Json(true)) restarting.insert(word);
      for (const Json& fault : tests::offered_faults(kind, node, std::to_string(cursor.us + 1) + "us")) {
        const bool keeps_past = hash_until(plan_of(tests::with_fault(scenario, fault)), cursor) == past;
        CHECK_MESSAGE((keeps_past || restarting.contains(word)), name, ": ", fault);
        if (!keeps_past) changed_past.insert(word);
        tried.insert(word);
      }
    }
    // The hash must be able to see a fault.
    const Json earlier = {{"at", "11s"}, {"crash", "brokers"}};
    CHECK(hash_until(plan_of(tests::with_fault(scenario, earlier)), cursor) != past);
  }
  CHECK(tried.size() == catalogue["faults"].size());
  CHECK(changed_past == restarting);
}

TEST_CASE("a later end leaves all earlier events as they were") {
  for (const std::string name : kScenarios) {
    Json scenario = tests::editable_scenario(name);
    // The loader derives the count of a producer from the end of the run.
    const Json endless = Json::parse(R"([{"producer": "endless", "topic": "t", "rate": "3/s", "start": "700ms"}])");
    for (const bool is_endless : {false, true}) {
      if (is_endless) scenario.set("clients", endless);
      const sim::Plan plan = plan_of(scenario);
      Json longer = scenario;
      longer.set("until", std::to_string(plan.until.us + 30'000'000) + "us");
      CHECK_MESSAGE(hash_until(plan_of(longer), plan.until) == hash_until(plan, plan.until), name, " ", is_endless);
    }
  }
}

}  // namespace kept_past_test
