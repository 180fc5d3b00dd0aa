// The last lines of a run, the same in every report: outages, the figures of the clients, and the state at the end.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/kernel/plan.h"
#include "sim/run/run.h"

namespace reports {

// The episodes, a chart if `chart_columns` has room for one, the state at the end, and a line for each client. The
// details add every episode, the outages of partitions and the silences of clients. Empty if the run kept no figures.
std::vector<std::string> closing_lines(const sim::Plan& plan, const sim::Outcome& outcome, bool with_details,
                                       std::size_t chart_columns = 0);

// The worst that any of many seeds did; of equal ones the first. One run shows what may happen, not how bad it gets.
struct WorstOfSeeds {
  model::Duration silence;   // the longest time in which a producer got no acknowledgement...
  std::size_t producer = 0;  // ...which of them...
  std::uint64_t silent_seed = 0;
  model::Duration outage;  // the longest time in which a partition could not be led or written to
  sim::OutageKind kind{};
  model::PartitionId partition{};
  std::uint64_t outage_seed = 0;
  void add(const sim::Outcome& outcome);  // with figures
};
// "at worst: p1 26.608 s without an acknowledgement (seed 3); t-1 6.280 s without a leader (seed 9)". Empty: nobody had
// to wait.
std::string worst_text(const sim::Plan& plan, const WorstOfSeeds& worst);

}  // namespace reports
