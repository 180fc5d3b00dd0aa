// The answer for a scenario whose faults have windows: the range of each harm over all tried moments.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "reports/run/text_run.h"

namespace reports {

// "30.8 to 44.8 s", "12", "3.0 to at least 50.0 s". `harm` is an index into sim::kHarmMeasures, and `runs` is not
// empty.
std::string range_text(const std::vector<sim::Harms>& runs, std::size_t harm);
// "Writes and reads stopped for 30.8 to 44.8 s (median 37.8 s). No record was lost."
std::string range_sentences(const std::vector<sim::Harms>& runs);

class MomentSummary {
 public:
  void add(const sim::Plan& plan, const sim::Outcome& outcome);

  // Returns the run with the worst verdict, and among those the first with the worst harm.
  const sim::Outcome& worst() const { return worst_; }
  // TextOptions::why_lost and TextOptions::repeat are commands for the worst run.
  std::string text(const sim::Plan& plan, const TextOptions& options) const;

 private:
  std::vector<sim::Harms> runs_;
  sim::Outcome worst_;
  std::int64_t passed_ = 0, losing_ = 0;  // runs
  bool losses_are_expected_ = true;
  std::set<std::string> dead_clients_, caveats_;
};

}  // namespace reports
