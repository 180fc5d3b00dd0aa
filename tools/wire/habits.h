// What the first row of a drill shows about a program, and what the other rows therefore expect.
#pragma once

#include <vector>

#include "sim/kernel/session.h"
#include "sim/run/run.h"

namespace wire {

inline constexpr model::Duration kShortly = model::seconds(1);  // before the last write

// What the program did without a failure, and before SIGTERM. With the defaults, a failure strikes at the first record.
struct Habits {
  bool exits = false;        // by itself; otherwise it is a service
  bool reads_input = false;  // of a modelled producer
  bool has_group = false, commits = false, has_followers = false;
  std::int64_t written = 0, written_before_last_second = 0;  // records
  // Its work begins with its first record of the input, or else with its first write. The times count from then.
  model::Duration last_record{}, last_write{}, end{};
  sim::FinalCount count{};
};
Habits habits_of(const sim::Plan& plan, const sim::Outcome& outcome);

// Adds up the topics of a program without input, which may choose other topics at each run.
std::vector<sim::OutputCount> summed(const std::vector<sim::OutputCount>& outputs);
// Gives the outputs of a later row the expected numbers of the first row.
void expect_usual(const Habits& habits, std::vector<sim::OutputCount>& outputs);

}  // namespace wire
