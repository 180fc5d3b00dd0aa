// What a comparison finds about one side, measured against the first side. Text, JSON and the page all show this.
#pragma once

#include <string>
#include <vector>

#include "reports/run/compared_runs.h"
#include "reports/run/plan_differences.h"
#include "reports/text/json_writer.h"
#include "sim/run/experiment/paired.h"

namespace reports {

struct HarmDifference {
  // `chance`: the table shows a difference that does not hold on average.
  sim::Ranking kind{};
  std::string_view key;  // of sim::kHarmMeasures, "bytes_behind" or "dead_clients"
  std::string text;
  std::string brief{};        // without the figures that the table has; empty if that would be `text`
  bool is_contested = false;  // some moments contradict it
};

struct Conclusion {
  SideNames names;
  std::vector<std::string> inputs;      // clauses about every input that differs
  std::vector<std::string> invariants;  // sentences about broken invariants, and then about missing guarantees
  std::vector<HarmDifference> differences;
  std::size_t seeds = 0;        // the moments at which each side has run
  std::string otherwise;        // a sentence for the case that nothing is better or worse; else empty
  bool is_open = false;         // the runs are equal, but could not have shown a difference
  bool has_met_budget = false;  // which has allowed fewer moments
};
// Both sides have run with the same seeds.
Conclusion conclusion_of(const ComparedMode& a, const ComparedMode& b, const SideNames& names = {});

// Returns the broken invariants, and then what is better, worse and chance. The items below a heading are indented.
std::vector<std::string> lines_of(const Conclusion& conclusion);
// The same for a reader who has the table: one line for each heading, and the number of moments.
std::vector<std::string> brief_lines_of(const Conclusion& conclusion);
void write_conclusion(JsonWriter& json, const Conclusion& conclusion);

}  // namespace reports
