// The result of `serve --drill`: one row for each failure, as text, JSON or JUnit XML.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "sim/run/drill_checks.h"

namespace reports {

struct DrilledRow {
  std::string name{}, title{};
  std::string session{}, log{};  // paths
  std::string again{};           // a command
  std::string text{};                    // the harms, or why the row is undecided
  sim::JudgedRow judged{};
  std::vector<std::size_t> invisible{};  // rows of sim::kApplicationRules
  std::string checks = "[]";             // JSON
  model::Duration fault_duration{};
  bool has_expectations = false;

  sim::Verdict verdict() const { return verdict_of(judged.decided_by); }
};
// Fills in the text and the members after `judged`.
void describe_row(const sim::Plan& plan, const sim::Outcome& outcome, DrilledRow& row);

struct DrillReport {
  std::vector<DrilledRow> rows{};                               // the first has no failure
  std::vector<std::pair<std::string, std::string>> left_out{};  // names of rows, and the reasons
  model::Duration fault_duration{};
  bool has_check = false;
  sim::Verdict verdict = sim::Verdict::undecided;  // worse than that of every row if no failure was tried
};

std::string text_of_row(const DrilledRow& row, bool colour, std::size_t columns);
std::string text_after_rows(const DrillReport& report, bool colour, std::size_t columns);
std::string json_of_drill(const DrillReport& report, int exit);
// An undecided row is a failure of the type "vacuous", and a row that was left out is skipped.
std::string junit_of_drill(const DrillReport& report);

}  // namespace reports
