// Scenarios as `list` shows them.
#pragma once

#include <string>
#include <vector>

#include "reports/text/file_problem.h"
#include "sim/kernel/plan.h"

namespace reports {

struct ListedScenario {
  std::string name;  // the file without folders and extension
  std::string file;
  const sim::Plan* plan = nullptr;  // null: a bad one
  std::vector<FileProblem> problems;
  bool is_in_library = false;
};

// A name and a title for each, below it what the cluster is and what happens to it; at most `columns` wide unless a
// name is longer. `run`: how the program is called to run one, for the last line; empty: no such line.
// The library's scenarios come last, by chapter. A single scenario also gets its story and its variation.
std::string text_of_list(const std::vector<ListedScenario>& scenarios, std::size_t columns, bool colour,
                         const std::string& run);
// Keeps the given order. docs/reference/results.schema.json lists the members.
std::string json_of_list(const std::vector<ListedScenario>& scenarios);

}  // namespace reports
