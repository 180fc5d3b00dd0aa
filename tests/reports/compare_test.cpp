#include "reports/run/compare.h"

#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "tests/support/json.h"
#include "tests/support/sim/seeds.h"
#include "tests/support/sim/sizes.h"

namespace compare_test {

namespace {

sim::RunResult tally_of(std::int64_t lost, std::int64_t silence_ms) {
  sim::RunResult run;
  run.tally.emplace().acknowledged = 1'000;
  run.harms.fill(sim::exactly(0));
  run.harms[static_cast<std::size_t>(sim::EpisodeKind::records_lost)] = sim::exactly(lost);
  run.harms[static_cast<std::size_t>(sim::EpisodeKind::writes_stopped)] = sim::exactly(silence_ms * 1'000);
  run.harms[sim::harm_index("writes_slow_us")] = sim::exactly(silence_ms * 1'000);
  return run;
}

reports::ComparedMode compared(const sim::Plan& plan, const std::vector<sim::RunResult>& runs) {
  return {&plan, "", tests::summary_of_results(runs), tests::summary_of_results(runs)};
}

}  // namespace

TEST_CASE("two sides of a scenario stand side by side, and what B changes for users is said in words") {
  const sim::Plan a = tests::quiet_plan(1, 20);
  sim::Plan b = a;
  b.config.producers.front().linger = model::milliseconds(5);
  reports::Comparison comparison{"x.json", 1, 3, {}, {}, true};
  comparison.modes = {compared(a, {tally_of(5, 950), tally_of(7, 1'000), tally_of(30, 9'000)}),
                      compared(b, {tally_of(0, 1'000), tally_of(0, 1'000), tally_of(2, 1'000)})};
  comparison.modes[1].changes = " --set linger.ms=5";
  const std::string text = reports::text_of_comparison(comparison);
  CHECK(text.find("\nA  as the file says\nB  --set linger.ms=5\n   p1 has linger.ms=0 in A and linger.ms=5 in B\n") !=
        std::string::npos);
  CHECK(text.find("time with stopped writes           1.000 s           1.000 s\n"
                  "  the worst seed          9.000 s (seed 3)  1.000 s (seed 1)\n") != std::string::npos);
  CHECK(text.find("records lost                             7                 0\n"
                  "  the worst seed               30 (seed 3)        2 (seed 3)\n") != std::string::npos);
  CHECK(text.find("messages") == std::string::npos);
  CHECK(text.ends_with("\nBetter in B: records lost\nThis conclusion rests on the average of 3 moments.\n"));
  const auto json = tests::Json::parse(reports::json_of_comparisons({comparison}))["comparisons"][0];
  CHECK(json["modes"][1]["side"] == "b");
  CHECK(json["modes"][1]["changes"] == "--set linger.ms=5");
  CHECK(json["modes"][0]["harms"]["records_lost"] == 7);
}

TEST_CASE("a small difference of times is called small") {
  const sim::Plan plan = tests::quiet_plan(1, 20);
  reports::Comparison comparison{"x.json", 1, 1, {}, {}, true};
  comparison.modes = {compared(plan, {tally_of(0, 6'000)}), compared(plan, {tally_of(0, 6'050)})};
  const std::string text = reports::text_of_comparison(comparison);
  CHECK(text.find("\nA and B are the same\n") != std::string::npos);
  CHECK(text.find("\nNo harm is clearly smaller or larger in B") != std::string::npos);
  comparison.modes[1] = compared(plan, {tally_of(0, 15'000)});
  CHECK(reports::text_of_comparison(comparison).find("\nWorse in B: time with stopped writes\n") != std::string::npos);
}

TEST_CASE("a difference is chance if the seeds disagree, but a rare loss of one side is not") {
  const sim::Plan plan = tests::quiet_plan(1, 20);
  reports::Comparison comparison{"x.json", 1, 1, {}, {}, true};
  comparison.modes = {compared(plan, {tally_of(0, 6'000)}), compared(plan, {tally_of(0, 8'000)})};
  comparison.modes[0].paired = tests::summary_of_results({tally_of(0, 6'000), tally_of(0, 8'000), tally_of(0, 6'000)});
  comparison.modes[1].paired = tests::summary_of_results({tally_of(0, 8'000), tally_of(0, 6'000), tally_of(4, 8'000)});
  CHECK(
      reports::text_of_comparison(comparison)
          .ends_with(
              "\nWorse in B: records lost (at 1 of 3 moments)\nWithin chance, judging by 3 moments: time with stopped "
              "writes (on average 7.333 s in B, 6.666 s in\n    A)\nThis conclusion rests on the average of 3 "
              "moments.\n"));
}

}  // namespace compare_test
