#include "sim/why/time_machine.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "model/base/value.h"
#include "model/node.h"
#include "reports/why/step_view.h"
#include "scenarios/loader.h"
#include "sim/run/run.h"

namespace time_machine_test {

namespace {

sim::Plan library(const std::string& name) {
  auto loaded = scenarios::load_scenario_file("scenarios/library/" + name + ".json");
  REQUIRE(loaded.ok());
  return std::move(*loaded.value);
}

std::vector<std::uint64_t> hashes_of(const sim::World& world) {
  std::vector<std::uint64_t> hashes;
  for (const model::Node& node : world.nodes()) hashes.push_back(model::hash_of(node));
  return hashes;
}

sim::Condition isr_of_first() {
  sim::Condition condition;
  condition.word = sim::Condition::Word::isr;
  return condition;
}

}  // namespace

TEST_CASE("every event and fault of a run is part of one move, in order") {
  const sim::TimeMachine machine(library("zombie-controller"));
  const sim::CausalRun run = sim::run_with_causes(machine.plan());
  std::size_t order = 0;
  bool is_in_order = true;
  for (std::size_t move = 1; move <= machine.moves(); ++move) {
    const std::vector<sim::Cause> steps = machine.steps_of(move);
    is_in_order = is_in_order && !steps.empty() && machine.time_at(move - 1) <= machine.time_at(move);
    for (const sim::Cause step : steps) {
      is_in_order = is_in_order && run.order(step) == order++ && machine.move_of(step) == move &&
                    run.at(step) == machine.time_at(move);
    }
  }
  CHECK(is_in_order);
  CHECK(order == run.events.size() + run.outcome.faults.size());
}

TEST_CASE("each step has the words that it has in a run that keeps everything") {
  for (const char* name : {"zombie-controller", "kraft-leader-dies", "all-isr-die-unclean"}) {
    const sim::TimeMachine machine(library(name));
    const sim::CausalRun whole = sim::run_with_causes(machine.plan());
    const reports::StepWords thin(machine.plan(), machine.story()), full(machine.plan(), whole);
    std::size_t equal = 0;
    machine.visit_moves(1, machine.moves(), [&](std::size_t, const std::vector<sim::WalkedStep>& steps) {
      for (const sim::WalkedStep& step : steps) {
        if (!step.id.is_event() || thin.is_told(step.id) != full.is_told(step.id)) continue;
        if (thin.what(step.id.event(), step.event, step.facts) == full.what(step.id)) ++equal;
      }
      return true;
    });
    CHECK(equal == whole.events.size());
  }
}

TEST_CASE("going back leads to the states that were there before") {
  sim::TimeMachine machine(library("kraft-leader-dies"));
  std::vector<std::vector<std::uint64_t>> seen;
  for (std::size_t place = 0; place <= machine.moves(); ++place) {
    machine.go_to(place);
    seen.push_back(hashes_of(machine.world()));
  }
  CHECK(machine.world().fingerprint() == sim::run(machine.plan(), {}).fingerprint);
  // Steps that have no order of their own: back, far back, forward again.
  for (std::size_t i = 0; i < 60; ++i) {
    const std::size_t place = (i * 7919) % (machine.moves() + 1);
    machine.go_to(place);
    CHECK(hashes_of(machine.world()) == seen[place]);
    CHECK(machine.place() == place);
  }
  CHECK(std::adjacent_find(seen.begin(), seen.end()) != seen.end());  // a heartbeat changes nothing
  CHECK(seen.front() != seen.back());
}

TEST_CASE("a change is found where it happens, in both directions") {
  sim::TimeMachine machine(library("zombie-controller"));
  const reports::Watch watch{"isr(t-0)", isr_of_first()};
  const auto look = [&](const sim::World& world) { return reports::value_of(watch, world, machine.plan().config); };
  std::vector<std::string> values;
  for (std::size_t place = 0; place <= machine.moves(); ++place) {
    machine.go_to(place);
    values.push_back(look(machine.world()));
  }
  const auto any = [](const std::string&, const std::string&) { return true; };
  std::vector<std::size_t> changes;
  for (std::size_t place = 1; place < values.size(); ++place) {
    if (values[place] != values[place - 1]) changes.push_back(place);
  }
  REQUIRE(changes.size() >= 3);
  machine.go_to(0);
  std::vector<std::size_t> forward, backward;
  while (const auto next = machine.next_change(look, any)) machine.go_to(forward.emplace_back(*next));
  CHECK(forward == changes);
  machine.go_to(machine.moves());
  while (const auto last = machine.last_change(look, any)) machine.go_to(backward.emplace_back(*last));
  std::reverse(backward.begin(), backward.end());
  CHECK(backward == changes);
  const auto counts = [](const std::string&, const std::string& after) { return after == "b2 b3"; };
  machine.go_to(0);
  const auto shrunk = machine.next_change(look, counts);
  REQUIRE(shrunk);
  CHECK(values[*shrunk] == "b2 b3");
  machine.go_to(*shrunk);
  CHECK_FALSE(machine.next_change(look, counts));  // it stands there, and it does not come again
}

TEST_CASE("a place is found by its time") {
  const sim::TimeMachine machine(library("leader-crash"));
  CHECK(machine.place_at(machine.plan().begins - model::microseconds(1)) == 0);
  CHECK(machine.place_at(machine.plan().until) == machine.moves());
  const sim::Time middle{20'000'000};
  const std::size_t place = machine.place_at(middle);
  CHECK(machine.time_at(place) <= middle);
  CHECK(machine.time_at(place + 1) > middle);
}

TEST_CASE("runs have in common what comes before the fault that only one has") {
  const sim::Plan plan = library("leader-crash");
  sim::Plan forked = plan;
  const auto is_crash = [](const sim::Fault& row) { return row.kind == sim::FaultKind::crash; };
  const auto crash = std::find_if(forked.faults.begin(), forked.faults.end(), is_crash);
  REQUIRE(crash != forked.faults.end());
  sim::Fault fault = *crash;
  fault.at = sim::Time{5'000'000};
  fault.when.reset();
  forked.faults.push_back(fault);
  const sim::TimeMachine trunk(plan), branch(forked);
  const std::size_t common = trunk.common_moves(branch);
  CHECK(common == trunk.place_at(sim::Time{4'999'999}));
  CHECK(trunk.common_moves(trunk) == trunk.moves());
  sim::Plan other = plan;
  other.seed += 1;
  CHECK(trunk.common_moves(sim::TimeMachine(other)) < common);
}

TEST_CASE("acknowledged records are counted up to the place") {
  sim::TimeMachine machine(library("leader-crash"));
  const auto producer = model::node_id(machine.plan().config.brokers.size() + 1);
  sim::Condition count;
  count.word = sim::Condition::Word::acknowledged;
  count.client = producer;
  CHECK(machine.counted(count) == 0);
  machine.go_to(machine.moves());
  std::int64_t all = 0;
  const sim::CausalRun whole = sim::run_with_causes(machine.plan());
  for (const sim::RecordedFact& told : whole.outcome.facts) {
    const auto* acknowledged = std::get_if<model::RecordsAcknowledged>(&told.fact);
    if (acknowledged != nullptr && told.node == producer) all += acknowledged->count;
  }
  CHECK(all > 0);
  CHECK(machine.counted(count) == all);
}

}  // namespace time_machine_test
