#include "sim/why/causes.h"

#include <algorithm>
#include <map>

namespace sim {
namespace {

class Gatherer final : public Observer {
 public:
  explicit Gatherer(CausalRun& run) : run_(run) {}

  bool wants_events() const override { return true; }
  bool wants_causes() const override { return true; }
  void on_event(const EventView& event) override {
    CausalEvent kept{event.at,    event.kind,  event.node, event.peer, 0,
                     event.timer, event.cause, order_++,   facts_,     facts_};
    if (event.body != nullptr) kept.body = static_cast<std::uint8_t>(event.body->index());
    run_.events.push_back(kept);
    current_ = Cause::event(event.number);
  }
  void on_fault(const AppliedFault& applied) override {
    run_.fault_orders.push_back(order_++);
    current_ = Cause::fault(applied.number);
  }
  void on_fact(Time, model::NodeId, const model::Fact&) override {
    run_.told_by.push_back(current_);
    ++facts_;
    if (current_.is_event()) run_.events[current_.event() - 1].facts_end = facts_;
  }

 private:
  CausalRun& run_;
  Cause current_;
  std::size_t order_ = 0, facts_ = 0;
};

// Facts that the judge finds at the end of the run belong to no step.
void part_from_last_event(const Plan& plan, CausalRun& run) {
  bool is_last = true;  // no later fact stays with its event
  for (std::size_t i = run.told_by.size(); i-- > 0 && run.outcome.facts[i].at == plan.until;) {
    const model::Fact& fact = run.outcome.facts[i].fact;
    if (std::holds_alternative<model::RecordLost>(fact)) {
      is_last = false;
      continue;
    }
    const auto* broken = std::get_if<model::InvariantViolated>(&fact);
    const bool is_of_end = broken != nullptr
                               ? run.outcome.invariants[static_cast<std::size_t>(broken->invariant)].event == 0
                               : model::contains(model::kGapFacts, fact.index());
    if (!is_of_end) return;
    if (is_last && run.told_by[i].is_event()) run.events[run.told_by[i].event() - 1].facts_end = i;
    run.told_by[i] = {};
  }
}

// Records whose every copy was destroyed are reported at the end of the run. Their cause is the step that took the last
// copy.
void trace_destroyed(const Plan& plan, CausalRun& run) {
  const std::vector<RecordedFact>& facts = run.outcome.facts;
  if (run.outcome.impact.losses.empty() || run.outcome.impact.losses.back().at != plan.until) return;
  std::map<model::PartitionId, Cause> last_loss;
  for (std::size_t i = 0; i < facts.size(); ++i) {
    if (const auto* cut = std::get_if<model::LogLost>(&facts[i].fact)) last_loss[cut->partition] = run.told_by[i];
    const auto* lost = std::get_if<model::RecordLost>(&facts[i].fact);
    if (lost == nullptr || facts[i].at != plan.until || !last_loss.contains(lost->partition)) continue;
    if (run.told_by[i].is_event()) {
      auto& end = run.events[run.told_by[i].event() - 1].facts_end;
      end = std::min(end, i);
    }
    run.told_by[i] = last_loss[lost->partition];
  }
}

}  // namespace

CausalRun run_with_causes(const Plan& plan) {
  CausalRun run;
  Gatherer gatherer(run);
  RunOptions options;
  options.decides_liveness = true;
  options.keep_facts = options.keep_record_facts = true;
  options.observer = &gatherer;
  run.outcome = sim::run(plan, options);
  part_from_last_event(plan, run);
  trace_destroyed(plan, run);
  return run;
}

}  // namespace sim
