// Finds what helps, by running a scenario again with each proposal.
#pragma once

#include <string>
#include <vector>

#include "sim/run/experiment/experiment.h"
#include "tools/remedies/proposals.h"

namespace remedies {

inline constexpr std::size_t kMostRecommended = 3;
inline constexpr std::int64_t kLeastGainPercent = 25;

struct Trial {
  enum class Result : std::uint8_t {
    helps,  // it removes a quarter of the harm, or an operator's action ends a lasting harm, over all moments
    no_help,
    harmful,         // it would help, but safety.h forbids it
    unconfirmed,     // it helps in the asked run, but was not tried at other moments
    not_applicable,  // the scenario or its release refuses the change
    too_large,       // the budget was spent
  };
  Proposal proposal;
  std::size_t harm = 0;  // an index into sim::kHarmMeasures
  Result result = Result::too_large;
  std::string remark{};  // why it does not count: "loses more records"
  // These have the same moments, and the first is that of the asked run. If the change helps, they are runs of the
  // whole cluster.
  std::vector<sim::RunResult> before{}, runs{};
  bool is_recommended = false;
  std::vector<const model::Change*> fixes{};  // without each of these changes of Kafka, the upgrade does not help
};

struct Advice {
  std::vector<std::size_t> harms;
  std::vector<std::size_t> totals;     // the harms that exceed the episode that explains them
  std::optional<std::int64_t> limit;   // that the first harm has broken
  std::vector<sim::RunResult> before;  // every run of the unchanged scenario
  std::size_t sampled_moments = 0;     // at which a sample of the cluster has ranked the changes
  bool has_met_budget = false;         // which has kept a change from its trial, or from some of its moments
  std::vector<Trial> trials;           // by harm, and then the best first
};

struct AdviceRequest {
  std::vector<std::size_t> harms;       // harms_to_cure(); they replace the harm of the symptom
  const sim::Summary* range = nullptr;  // the runs of the plan's windows, of which the symptom is one
  bool confirms_all = false;            // this does not change what is recommended
  sim::Experiment experiment{};
};

// Tries each proposal once, and then the best together with some others. The best results are confirmed at eight
// moments, and in a run without faults. If no operator's action helps, those for a bad link or disk are tried without
// a delay. If nothing helps, short timeouts of the clients are tried at all moments. An upgrade goes to the first
// release that helps. At most kMostRecommended trials are recommended, and none contradicts another. What an operator
// can do at once comes before a change that needs more brokers.
Advice find_remedies(const Symptom& symptom, const AdviceRequest& request);

}  // namespace remedies
