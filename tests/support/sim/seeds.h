// Runs and summaries of several seeds.
#pragma once

#include <vector>

#include "sim/run/checks.h"
#include "sim/run/experiment/experiment.h"

namespace tests {

inline std::vector<sim::Outcome> outcomes_of_seeds(sim::Plan plan, std::uint64_t first, std::uint64_t last, int jobs) {
  plan.seed = first;
  std::vector<sim::Outcome> outcomes;
  sim::Experiment experiment{.jobs = jobs, .run = [](const sim::Plan& one) { return sim::run(one, {}); }};
  experiment.on_run = [&](const sim::Variant& /*variant*/, const sim::Plan& /*plan*/, const sim::RunResult& /*result*/,
                          const sim::Outcome& outcome) {
    outcomes.push_back(outcome);
    return true;
  };
  sim::Summary summary;
  const sim::Variant variant{&plan, &summary};
  run_moments(experiment, {&variant, 1}, last - first + 1);
  return outcomes;
}

// The outcomes may have been edited, so their checks are made again.
inline sim::Summary summary_of_all(const sim::Plan& plan, std::vector<sim::Outcome> outcomes) {
  sim::Summary summary;
  for (sim::Outcome& outcome : outcomes) {
    outcome.checks = checks_of(plan, outcome);
    add_run(summary, sim::result_of(plan, outcome), outcome);
  }
  return summary;
}

// The runs get the seeds from 1 on.
inline sim::Summary summary_of_results(std::vector<sim::RunResult> runs) {
  sim::Summary summary;
  for (sim::RunResult& run : runs) {
    run.moment.seed = summary.runs.size() + 1;
    add_run(summary, run, {});
  }
  return summary;
}

}  // namespace tests
