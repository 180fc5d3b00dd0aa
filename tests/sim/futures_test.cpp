// A run that starts from the past of another one ends as if it had started from its boot.
#include "sim/search/futures.h"

#include <cstdlib>

#include <doctest/doctest.h>

#include "scenarios/json/text_file.h"
#include "sim/search/aim.h"
#include "sim/verdict/exit_code.h"
#include "tests/support/scenarios/plan_of_text.h"

namespace futures_test {

using namespace sim;

namespace {

constexpr RunOptions kWithFigures{.keep_figures = true};

std::vector<std::int64_t> numbers_in(const Outcome& outcome, const Scout& scout) {
  std::vector<std::int64_t> numbers{exit_code(outcome.verdict), outcome.quiet.us, std::ssize(outcome.impact.losses)};
  for (const InvariantResult& row : outcome.invariants)
    numbers.insert(numbers.end(), {row.exposures, row.broken, row.at.us});
  for (const RecordedFault& fault : outcome.faults) numbers.push_back(fault.effect.count());
  for (const ProducerFigures& one : outcome.impact.producers)
    numbers.insert(numbers.end(), {one.acknowledged, one.silence.lasted.us});
  for (const PartitionOutage& outage : outcome.impact.outages) numbers.push_back(outage.longest().us);
  for (const Opening& opening : scout.openings) numbers.push_back(opening.at.us);
  return numbers;
}

Future checked_future(Futures& futures, const Plan& plan) {
  Scout scout;
  const Outcome alone = run(plan, {.keep_figures = true, .observer = &scout});
  Future future = futures.run(plan);
  REQUIRE(future.outcome.fingerprint == alone.fingerprint);
  REQUIRE((numbers_in(future.outcome, future.scout) == numbers_in(alone, scout)));
  return future;
}

Plan writing_at(const std::string& rate) {
  return test::plan_of_text(R"({"cluster": {"topics": {"t": [[1, 2, 3]]}}, "clients": [{"producer": "p1", "rate": ")" +
                            rate + R"("}]})");
}

Plan with_crash(const Plan& base, std::int64_t at_s, std::int64_t until_s) {
  Fault crash = single_failures(base).front().fault;
  crash.at = Time{} + model::seconds(at_s);
  return with_schedule(base, {1, {crash}}, Time{} + model::seconds(until_s));
}

}  // namespace

TEST_CASE("drawn schedules have the same outcome from a snapshot as from the boot" * doctest::test_suite("long")) {
  const std::uint64_t rounds = std::getenv("FENCEPOST_SEEDS") == nullptr ? 4 : 1;
  for (const std::string name : {"neutral", "kraft", "kraft-combined", "readers", "reassign", "version-2.6"}) {
    INFO(name);
    const auto text = scenarios::read_file("tests/random/" + name + ".json", 100'000);
    const Space space = space_of(test::plan_of_text(text.value.value()), {});
    std::uint64_t events = 0, shared = 0;
    for (std::uint64_t round = 0; round < rounds; ++round) {
      Aim aim(space, model::hash_of(name) + round, 4);
      Futures futures(space.plan, kWithFigures);
      for (int i = 0; i < 30; ++i) {
        const Schedule schedule = aim.next();
        const Future future = checked_future(futures, plan_in(space, schedule, false));
        events += future.outcome.events;
        shared += future.events_shared;
        aim.learn(schedule, future.scout, 0);
      }
    }
    CHECK(shared > events / 50);
  }
}

TEST_CASE("a run that ends early is the run of a plan with that end") {
  for (const std::string name : {"neutral", "voters", "readers"}) {
    INFO(name);
    const auto text = scenarios::read_file("tests/random/" + name + ".json", 100'000);
    const Space space = space_of(test::plan_of_text(text.value.value()), {});
    Aim aim(space, model::hash_of(name), 3);
    Futures shared(space.plan, {}), alone(space.plan, {}, 0);
    int early = 0;
    for (int i = 0; i < 40; ++i) {
      const Schedule schedule = aim.next();
      Plan plan = plan_in(space, schedule, false);
      const Future future = shared.run(plan, early_end(space, schedule, false));
      CHECK(alone.run(plan, early_end(space, schedule, false)).outcome.fingerprint == future.outcome.fingerprint);
      const Time end = plan.begins + future.outcome.simulated;
      early += end < plan.until;
      CHECK(end > end_of(schedule));
      plan.until = end;
      CHECK(run(plan, {}).fingerprint == future.outcome.fingerprint);
      aim.learn(schedule, future.scout, 0);
    }
    CHECK(early > 30);
  }
}

TEST_CASE("a run does not end while something is left of a fault") {
  const auto seconds_of = [](const std::string& fault, const std::string& defects = "") {
    const Plan plan = test::plan_of_text(
        R"({"cluster": {"mode": "kraft", "topics": {"t": [[1, 2]]}}, "until": "200s", "defects": [)" + defects +
        R"(], "clients": [{"producer": "p1", "acks": "all", "rate": "5/s"}], "faults": [{"at": "5s", )" + fault +
        "}]}");
    const Outcome outcome = Futures(plan, {}).run(plan, end_of({1, {plan.faults.back()}})).outcome;
    return (plan.begins + outcome.simulated).us / 1'000'000;
  };
  CHECK(seconds_of(R"("pause": "b3", "for": "100ms")") == 6);
  // The new process is refused until the session of the last one is over.
  CHECK(seconds_of(R"("crash": "b3", "for": "100ms")") > 11);
  // TCP sends the fetch again 13 s after the cut began.
  CHECK(seconds_of(R"("cut": [["b1"], ["b2"]], "for": "8s")") > 17);
  // Nobody waits for these packets, but they are still on their way.
  CHECK(seconds_of(R"("delay": [["b3"], ["controllers"]], "by": "20s", "for": "1s")") > 25);
  CHECK(seconds_of(R"("crash": "b2", "for": "20s")") < 35);
  CHECK(seconds_of(R"("crash": "b2", "for": "20s")", R"("never-rejoins-isr")") == 200);
}

TEST_CASE("a run starts from the last snapshot before its own fault") {
  const Plan base = writing_at("10/s");  // a record is due at the very moment of each crash
  Futures futures(base, kWithFigures);
  const Future first = checked_future(futures, with_crash(base, 20, 60));
  CHECK(first.events_shared == 0);
  CHECK(checked_future(futures, with_crash(base, 10, 60)).events_shared == 0);
  CHECK(checked_future(futures, with_crash(base, 30, 90)).events_shared == first.outcome.faults.back().events_before);
}

TEST_CASE("a rerun without a fault has the episodes and the series of the same run from the boot") {
  const Plan whole =
      test::plan_of_text(R"({"cluster": {"mode": "kraft", "topics": {"t": {"partitions": 3, "replicas": 3}}},
    "clients": [{"producer": "p1", "rate": "20/s"}, {"consumer": "app"}], "until": "70s",
    "faults": ["cut b1 from b3 at 5s for 30s", "power_loss b2 at 10s for 20s", "pause b3 at 40s for 12s"]})");
  Plan boot = whole;
  boot.faults.resize(1);
  Futures futures(boot, kWithFigures);
  const auto acknowledged = [](const Outcome& outcome) {
    std::vector<std::int64_t> counts;
    counts.reserve(outcome.impact.series.samples.size());
    for (const Sample& sample : outcome.impact.series.samples) counts.push_back(sample.acknowledged);
    return counts;
  };
  for (std::ptrdiff_t row = 3; row > 0; --row) {
    Plan plan = whole;
    plan.faults.erase(plan.faults.begin() + row);
    const Future future = checked_future(futures, plan);
    const Outcome alone = run(plan, kWithFigures);
    CHECK((future.outcome.impact.episodes == alone.impact.episodes));
    CHECK((acknowledged(future.outcome) == acknowledged(alone)));
    CHECK((row == 3 || future.events_shared > 0));
  }
}

TEST_CASE("a producer that had reached its last record is no past of a longer run") {
  const Plan base = writing_at("0.05/s");
  Futures futures(base, kWithFigures);
  checked_future(futures, with_crash(base, 45, 55));
  CHECK(checked_future(futures, with_crash(base, 46, 120)).events_shared == 0);
}

TEST_CASE("a cluster that is too large for snapshots runs from its boot") {
  const Plan base = writing_at("10/s");
  Futures futures(base, kWithFigures, 100'000);
  checked_future(futures, with_crash(base, 20, 60));
  CHECK(checked_future(futures, with_crash(base, 30, 60)).events_shared == 0);
}

}  // namespace futures_test
