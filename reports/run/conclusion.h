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
  // `chance`: the table shows a difference that does not hold on average.
  enum class Kind : std::uint8_t { better, worse, chance };
  Kind kind{};
  std::string_view key;  // of sim::kHarmMeasures, "bytes_behind" or "dead_clients"
  std::string text;
  std::string brief{};        // without the figures that the table has; empty if that would be `text`
  bool is_contested = false;  // some moments contradict it
};

// How one harm of B relates to that of A, over the same moments.
struct AverageDifference {
  HarmDifference::Kind kind = HarmDifference::Kind::chance;
  sim::Measure in_a, in_b;             // the averages, rounded up
  std::int64_t better = 0, worse = 0;  // moments at which B is noticeably so
};
// A time is better if its average is 5 % and 1 ms smaller, and a count if it is 1 % smaller. The moments must also
// agree, or the difference must reach two standard errors. A sign test decides if some value is not exact.
AverageDifference average_difference(const std::vector<sim::Harms>& a, const std::vector<sim::Harms>& b,
                                     std::size_t harm);

struct Conclusion {
  SideNames names;
  std::vector<std::string> inputs;      // clauses about every input that differs
  std::vector<std::string> invariants;  // sentences about the broken invariants
  std::vector<HarmDifference> differences;
  std::size_t seeds = 0;  // the moments at which each side has run
  std::string otherwise;  // a sentence for the case that nothing is better or worse; else empty
};
// Both sides have run with the same seeds.
Conclusion conclusion_of(const ComparedMode& a, const ComparedMode& b, const SideNames& names = {});

// Runs the sides at 8 moments, and at 20 if those 8 disagree.
void test_differences(std::span<ComparedMode> sides, int jobs);

// Returns the broken invariants, and then what is better, worse and chance. The items below a heading are indented.
std::vector<std::string> lines_of(const Conclusion& conclusion);
// The same for a reader who has the table: one line for each heading, and the number of moments.
std::vector<std::string> brief_lines_of(const Conclusion& conclusion);
void write_conclusion(JsonWriter& json, const Conclusion& conclusion);

}  // namespace reports
