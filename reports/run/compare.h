// One scenario in several modes, or with and without a change of its settings, side by side: what its faults cost in
// each.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/run/compared_runs.h"
#include "sim/kernel/plan.h"
#include "sim/run/tally.h"

namespace reports {

struct LeftOutMode {
  std::string mode, why;  // "Kafka 4.0 does not run in ZooKeeper mode"
};
struct Comparison {
  std::string path;  // of the scenario, as given
  std::uint64_t first_seed = 0, last_seed = 0;
  std::vector<ComparedMode> modes;
  std::vector<LeftOutMode> left_out = {};
  bool is_of_sides = false;  // `modes` are the variants A, B, C, ... that the command line names
};

// A column for each mode or side; times in seconds. The answer follows.
std::string text_of_comparison(const Comparison& comparison, std::size_t columns = 100);
// What the sides are, the headline of each, and the conclusion about each further side.
std::string answer_of_comparison(const Comparison& comparison, std::size_t columns = 100);
// docs/reference/results.schema.json describes the result.
std::string json_of_comparisons(const std::vector<Comparison>& comparisons);

}  // namespace reports
