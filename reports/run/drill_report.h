// The result of `serve --drill`: one row for each failure, as text, JSON or JUnit XML.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/run/run.h"

namespace reports {

struct DrilledRow {
  std::string name{}, title{};
  std::string session{}, log{};  // paths
  std::string again{};           // a command
  sim::Verdict verdict = sim::Verdict::vacuous;
  std::string text{};                    // the harms, or why the row is undecided
  bool is_slow = false;                  // only a slow start, a slow stop or a late simulation has kept it from passing
  std::vector<std::size_t> invisible{};  // rows of sim::kApplicationRules
  std::string checks = "[]";             // JSON
  model::Duration fault_duration{};
  bool has_expectations = false;
};
// Fills in the members from `verdict` on.
void judge_row(const sim::Plan& plan, const sim::Outcome& outcome, DrilledRow& row);

struct DrillReport {
  std::vector<DrilledRow> rows{};                               // the first has no failure
  std::vector<std::pair<std::string, std::string>> left_out{};  // names of rows, and the reasons
  model::Duration fault_duration{};
  bool has_check = false;
};
// The worst verdict of a row. A drill that has tried no failure is at best vacuous, unless it was asked for none.
sim::Verdict verdict_of(const DrillReport& report);

std::string text_of_row(const DrilledRow& row, bool colour, std::size_t columns);
std::string text_after_rows(const DrillReport& report, bool colour, std::size_t columns);
std::string json_of_drill(const DrillReport& report, int exit);
// An undecided row is a failure of the type "vacuous", and a row that was left out is skipped.
std::string junit_of_drill(const DrillReport& report);

}  // namespace reports
