#include "sim/why/wrong_step.h"

#include <bit>
#include <cstdint>
#include <utility>

#include "model/invariants/invariant.h"
#include "sim/kernel/world.h"
#include "sim/run/recorder.h"
#include "sim/run/run.h"
#include "sim/why/turning_point.h"

namespace sim {
namespace {

// The events of all runs of one binary search together: some seconds. A longer search is not started.
constexpr std::uint64_t kSearchedEventsMost = 30'000'000;

// Owns a copy of a plan, and repairs its rules when the event `from` begins.
class Repairer : public Observer {
 public:
  Repairer(Plan plan, const Repair* repair, std::uint64_t from)
      : plan_(std::move(plan)), repair_(repair), from_(from) {}
  const Plan& plan() const { return plan_; }
  model::NodeId last_node() const { return last_node_; }
  bool wants_events() const override { return true; }
  void on_event(const EventView& event) override {
    last_node_ = event.node;
    if (event.number == from_ && repair_ != nullptr) apply(*repair_, plan_);
  }

 private:
  Plan plan_;
  const Repair* repair_;  // null: the rules stay
  std::uint64_t from_;
  model::NodeId last_node_ = model::kNoNode;
};

// Whether the violation still happens if the rules are repaired from the event `from` on. A violation in another
// partition, or at another consumer, is not the same one. The judge keeps the plan's own rules, so that the same gaps
// excuse the same violations in every run.
bool survives(const Plan& plan, const CausalRun& run, std::size_t invariant, const Repair& repair, std::uint64_t from) {
  Repairer repairer(plan, &repair, from);
  RunOptions options;
  options.observer = &repairer;
  Outcome outcome;
  Recorder recorder(plan, options, outcome);
  World world(repairer.plan(), &recorder);
  recorder.watch(world);
  const InvariantResult& result = outcome.invariants[invariant];
  while (!result.broken && world.step()) {
  }
  if (!result.broken) recorder.conclude();
  const InvariantResult& original = run.outcome.invariants[invariant];
  const model::NodeId node = original.event == 0 ? model::kNoNode : run.event(original.event).node;
  return result.broken && result.breach.partition == original.breach.partition &&
         (!plan.config.is_consumer(node) || node == repairer.last_node());
}

class StepRecorder final : public Repairer {
 public:
  StepRecorder(const Plan& plan, const Repair* repair, std::uint64_t event)
      : Repairer(plan, repair, event), event_(event) {}

  StepRecord record() && {
    World world(plan(), this);
    world_ = &world;
    while (world.step()) end_step();
    world_ = nullptr;
    return std::move(record_);
  }

  bool wants_causes() const override { return true; }
  void on_event(const EventView& event) override {
    end_step();
    Repairer::on_event(event);
    if (event.cause == Cause::event(event_) && event.body != nullptr) record_.sent.push_back({event.node, *event.body});
    if (event.number != event_) return;
    stepping_ = &world_->nodes()[static_cast<std::size_t>(event.node)];
    record_.before = *stepping_;
    if (event.body != nullptr) record_.input = *event.body;
  }
  void on_fact(Time, model::NodeId, const model::Fact& fact) override {
    if (stepping_ != nullptr) record_.facts.push_back(fact);
  }

 private:
  // One fault can cause several steps, so a step ends either with World::step or with the next event.
  void end_step() {
    if (stepping_ != nullptr) record_.after = *std::exchange(stepping_, nullptr);
  }

  std::uint64_t event_;
  const World* world_ = nullptr;
  const model::Node* stepping_ = nullptr;  // only during the recorded step
  StepRecord record_;
};

}  // namespace

std::optional<WrongStep> wrong_step_of(const Plan& plan, const CausalRun& run, std::size_t invariant) {
  if (model::invariants()[invariant].kind != model::InvariantKind::safety) return std::nullopt;
  WrongStep wrong;
  wrong.invariant = invariant;
  const std::uint64_t events = run.outcome.events;
  if (2 * static_cast<std::uint64_t>(std::bit_width(events)) * events <= kSearchedEventsMost &&
      !plan.config.has_application()) {
    const InvariantResult& violation = run.outcome.invariants[invariant];
    for (const Repair& repair : repairs_of(plan, model::invariants()[invariant].name)) {
      const auto is_too_late = [&](std::uint64_t from) { return survives(plan, run, invariant, repair, from); };
      // A repair that does not help from the start can only help later by chance.
      if (is_too_late(1)) continue;
      const std::uint64_t event = turning_point(1, (violation.event == 0 ? events : violation.event) + 1, is_too_late);
      wrong.step = Cause::event(event);
      wrong.repaired = {repair, StepRecorder(plan, &repair, event).record()};
      break;
    }
  }
  if (!wrong.repaired) {
    wrong.traced = wrong_value_of(plan, run, invariant);
    wrong.step = wrong.traced->step;
  }
  if (wrong.step == Cause()) return std::nullopt;
  if (wrong.step.is_event()) wrong.record = StepRecorder(plan, nullptr, wrong.step.event()).record();
  return wrong;
}

}  // namespace sim
