// Runs proposals at the moments of the unchanged scenario, within one budget of events. No run is made twice.
#pragma once

#include <deque>

#include "sim/run/experiment/experiment.h"
#include "tools/remedies/proposals.h"

namespace remedies {

class TrialRuns {
 public:
  struct Variant {
    Proposal proposal;              // as the loader spells it
    std::optional<sim::Plan> plan;  // nullopt: the proposal does not apply
    sim::Summary summary{};         // the first run has the moment of the symptom
  };

  // `range` may be null. Otherwise it has the runs of the plan's windows, and the trials use some of its moments,
  // including the best and the worst for each of the `harms`.
  TrialRuns(const Symptom& symptom, const sim::Summary* range, const std::vector<std::size_t>& harms,
            sim::Experiment experiment);

  // Runs each proposal at the first moment. A null pointer stands for one that the budget did not allow.
  std::vector<Variant*> run_once(const std::vector<Proposal>& proposals);
  // Runs the variant and the unchanged plan at all moments. Returns false if the budget does not allow that.
  bool run_at_all_moments(Variant& variant);
  const sim::Summary& before() const { return before_; }

  // These few checks of a promising variant do not count against the budget.
  sim::RunResult run_alone(const sim::Plan& plan) const;
  std::string damage_in_calm(const Proposal& proposal);  // see damage_without_faults()

 private:
  void choose_moments(const sim::Summary& range, const std::vector<std::size_t>& harms);
  std::optional<sim::RunResult> run_in_calm(const Proposal& proposal) const;

  Symptom symptom_;
  sim::Experiment experiment_;
  std::int64_t runs_left_;
  std::size_t moments_;
  sim::Summary before_;
  std::optional<sim::RunResult> calm_before_;
  std::deque<Variant> variants_;
};

}  // namespace remedies
