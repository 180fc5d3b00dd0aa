// Runs proposals at the moments of the unchanged scenario, within the budget (sim/run/budget.h). No run is made twice.
//
// Each run ends once its harm is over (sim/run/experiment/trial_end.h). The stop of a large cluster is tried on a
// sample (sim/run/experiment/sample.h), and only what helps there runs on the whole cluster.
#pragma once

#include <deque>
#include <map>

#include "sim/run/budget.h"
#include "sim/run/experiment/experiment.h"
#include "sim/run/experiment/sample.h"
#include "tools/remedies/proposals.h"

namespace remedies {

class TrialRuns {
 public:
  struct Variant {
    Proposal proposal;              // as the loader spells it
    std::optional<sim::Plan> plan;  // that the trials run, which may be a sample; nullopt: the proposal does not apply
    sim::Summary summary{};         // the first run has the moment of the symptom
  };
  // Runs of the whole cluster at equal moments. The first is that of the symptom.
  struct Pairs {
    std::vector<sim::RunResult> before, after;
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
  bool has_met_budget() const { return has_met_budget_; }

  bool uses_sample() const { return sample_.has_value(); }
  // Runs the whole cluster at the first moment, and at the moment at which the variant has left most of the harm.
  Pairs run_whole(const Variant& variant, std::size_t harm);
  // Every run of the whole cluster without a change.
  std::vector<sim::RunResult> whole_before() const;

  // Neither run_whole() nor these few checks of a promising variant count against the budget.
  sim::RunResult run_alone(const sim::Plan& plan) const;
  std::string damage_in_calm(const Proposal& proposal);  // see damage_without_faults()

 private:
  void try_sample(const std::vector<std::size_t>& harms);
  void choose_moments(const sim::Summary& range, const std::vector<std::size_t>& harms);
  bool affords(std::size_t runs);
  std::optional<sim::Plan> load(Proposal& proposal) const;
  void run(const std::vector<sim::Variant>& variants, std::size_t moments);
  std::optional<sim::RunResult> run_in_calm(const Proposal& proposal) const;

  Symptom symptom_;
  sim::Experiment experiment_;
  sim::Budget budget_;
  std::optional<sim::ClusterSample> sample_;
  sim::Plan unchanged_;  // that the trials run
  sim::Summary before_;
  std::uint64_t run_cost_ = 0;  // that one trial is expected to have
  std::size_t moments_ = 0;
  bool has_met_budget_ = false;
  std::map<std::size_t, sim::RunResult> whole_before_;  // by the number of the moment
  std::optional<sim::RunResult> calm_before_;
  std::deque<Variant> variants_;
};

}  // namespace remedies
