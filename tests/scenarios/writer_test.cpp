// What the writer makes of a plan has the same run.
#include "scenarios/write/writer.h"
#include "scenarios/recording/recordings.h"
#include "scenarios/write/replay_writer.h"

#include <cstdlib>
#include <filesystem>
#include <set>

#include <doctest/doctest.h>

#include "model/rules/rules.h"
#include "scenarios/json/text_file.h"
#include "scenarios/loader.h"
#include "scenarios/plan/settings.h"
#include "sim/kernel/world.h"
#include "sim/replay/replay.h"
#include "sim/search/aim.h"
#include "sim/search/draw.h"

namespace writer_test {

namespace {

struct Origin {
  scenarios::Value tree;
  sim::Plan plan;
};

Origin origin_at(const std::string& path, const scenarios::LoadOptions& options = {}) {
  const std::string text = scenarios::read_file(path, scenarios::kTextBytesMax).value.value();
  return {scenarios::tree_of_json(text), scenarios::load_scenario(path, text, options).value.value()};
}

std::set<std::string> scenarios_in(const char* folder) {
  std::set<std::string> paths;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    if (entry.path().extension() == ".json") paths.insert(entry.path().string());
  }
  return paths;
}

std::uint64_t fingerprint_of(const sim::Plan& plan, sim::Observer* observer = nullptr) {
  sim::World world(plan, observer);
  world.run();
  return world.fingerprint();
}

void check_written(const sim::Plan& plan, const Origin& origin, sim::Observer* observer = nullptr) {
  const std::string text = scenarios::file_text(scenarios::scenario_of(plan, origin.tree), "title", "story");
  const auto read = scenarios::load_scenario("found.json", text);
  INFO(text, scenarios::sentences_of(read.errors));
  REQUIRE(read.ok());
  REQUIRE((read.value->config == plan.config));
  REQUIRE(fingerprint_of(*read.value) == fingerprint_of(plan, observer));
}

}  // namespace

TEST_CASE("thousands of drawn plans have the same fingerprint when they are written and read" *
          doctest::test_suite("long")) {
  const char* fewer = std::getenv("FENCEPOST_SEEDS");
  const std::uint64_t whole_rounds = fewer == nullptr ? 10 : 1;
  std::set<sim::FaultKind> kinds;
  for (const std::string& path : scenarios_in("tests/random")) {
    const Origin origin = origin_at(path);
    const sim::Space space = sim::space_of(origin.plan, {});
    for (std::uint64_t round = 0; round < 10; ++round) {
      // The other rounds check only the schedules that have a new kind of fault.
      const bool is_whole = round < whole_rounds;
      sim::Aim aim(space, model::hash_of(path) + round, 5);
      for (int i = 0; i < 18; ++i) {
        const sim::Schedule schedule = aim.next();
        const std::size_t known = kinds.size();
        for (const sim::Fault& fault : schedule.faults) kinds.insert(fault.kind);
        if (!is_whole && kinds.size() == known) continue;
        sim::Scout scout;
        check_written(sim::plan_in(space, schedule, false), origin, &scout);
        aim.learn(schedule, scout, 0);
      }
      for (std::uint64_t i = 0; is_whole && i < 3; ++i) {  // these also wait for facts
        sim::Plan drawn = sim::with_drawn_faults(origin.plan, 3 * round + i, {});
        std::erase_if(drawn.faults, [&](const sim::Fault& fault) { return !sim::is_sensible(fault, drawn.config); });
        check_written(drawn, origin);
      }
    }
  }
  CHECK(kinds.size() >= 15);
}

TEST_CASE("every scenario of the library and of the history is written with the same run") {
  for (const char* folder : {"scenarios/library", "scenarios/history", "tests/scenarios/good"}) {
    for (const std::string& path : scenarios_in(folder)) {
      const Origin origin = origin_at(path);
      if (origin.plan.until <= sim::Time{} + model::seconds(600)) check_written(origin.plan, origin);
    }
  }
}

TEST_CASE("what the command line changes is written too") {
  const Origin origin =
      origin_at("tests/random/neutral.json", {.mode = "kraft", .version = "3.7", .without = {"KAFKA-15583"}});
  sim::Plan plan = origin.plan;
  plan.config.zookeeper_tick = model::ClusterConfig{}.zookeeper_tick;  // KRaft mode has no use for it
  for (const char* setting :
       {"acks=1", "min.insync.replicas=3", "broker.session.timeout.ms=5000", "linger.ms=7", "acks=all"}) {
    REQUIRE(scenarios::apply_setting(plan, setting).empty());
    check_written(plan, origin);
  }
  plan.defects = {"commits-alone"};
  sim::plant(*model::find_defect("commits-alone"), plan);
  check_written(plan, origin);
}

TEST_CASE("pinned draws of a start are written") {
  const Origin origin = origin_at("tests/random/neutral.json");
  sim::Fault crash = sim::single_failures(origin.plan).front().fault;
  crash.lasts = model::seconds(10);
  const std::uint64_t drawn = fingerprint_of(sim::with_schedule(origin.plan, {7, {crash}}, origin.plan.until));
  crash.pin_connect = model::milliseconds(3);
  crash.pin_register = model::microseconds(40'500);
  crash.pin_isr_check = model::seconds(2);
  const sim::Plan pinned = sim::with_schedule(origin.plan, {7, {crash}}, origin.plan.until);
  CHECK(fingerprint_of(pinned) != drawn);
  check_written(pinned, origin);
}

TEST_CASE("the replay of every recording is written with the same run" * doctest::test_suite("long")) {
  std::uint64_t seed = 0;
  for (const std::string& path : scenarios_in("tests/recordings")) {
    const std::string text = scenarios::read_file(path, scenarios::kTextBytesMax).value.value();
    const sim::RecordingSetup setup = scenarios::load_recording(path, text).value.value().setup;
    if (sim::nothing_comes_up(setup)) continue;
    sim::Plan plan = sim::replay_plan(setup);
    plan.seed = ++seed;
    plan.boot_draw = seed % 3;
    sim::draw_coordinators(setup, plan);
    INFO(path);
    check_written(plan, {scenarios::scenario_of_replay(plan), plan});
  }
  CHECK(seed >= 100);
}

TEST_CASE("times are written as people write them") {
  CHECK(scenarios::time_value({0}).text == "0s");
  CHECK(scenarios::time_value({250}).text == "0.25ms");
  CHECK(scenarios::time_value(model::seconds(600)).text == "600s");
  CHECK(scenarios::time_value(model::milliseconds(-1'500)).text == "-1.5s");
}

}  // namespace writer_test
