// What a comparison finds about one side, measured against the first side. Text, JSON and the page all show this.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "reports/run/compared_runs.h"
#include "reports/run/plan_differences.h"
#include "reports/text/json_writer.h"

namespace reports {

// Whether two values of a harm differ. Times must differ by both 10 % and 1 ms, and counts by 1 %.
inline bool is_noticeable(bool is_time, std::int64_t a, std::int64_t b) {
  const std::int64_t more = std::max(a, b), apart = more - std::min(a, b);
  return is_time ? apart >= 1'000 && apart * 10 >= more : apart > 0 && apart * 100 >= more;
}
// Whether `a` is proven to be the smaller harm. Only an exact measure can be, so measuring less never wins.
bool is_better(bool is_time, sim::Measure a, sim::Measure b);

struct HarmDifference {
  // A difference is `chance` if the seeds contradict each other and a sign test (two standard deviations) does not
  // decide, or if it is a time that few seeds show and that vanishes in their sum.
  enum class Kind : std::uint8_t { better, worse, chance };
  Kind kind{};
  std::string_view key;  // of sim::kHarmMeasures, "bytes_behind" or "dead_clients"
  std::string text;
};

struct Conclusion {
  SideNames names;
  std::vector<std::string> inputs;      // clauses about every input that differs
  std::vector<std::string> invariants;  // sentences about the broken invariants
  std::vector<HarmDifference> differences;
  std::size_t seeds = 0;  // that each side has run with
  std::string otherwise;  // a sentence for the case that nothing is better or worse; else empty
};
// Both sides have run with the same seeds.
Conclusion conclusion_of(const ComparedMode& a, const ComparedMode& b, const SideNames& names = {});

// Runs small scenarios with 5 seeds, and with 20 if those 5 leave a difference to chance.
void test_differences(std::span<ComparedMode> sides, int jobs);

// Returns the broken invariants, and then what is better, worse and chance. The items below a heading are indented.
std::vector<std::string> lines_of(const Conclusion& conclusion);
void write_conclusion(JsonWriter& json, const Conclusion& conclusion);

}  // namespace reports
