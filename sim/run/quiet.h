// What a judge must know of a run besides its facts: the time, and since when no fault is at work.
#pragma once

#include "model/invariants/judge.h"
#include "sim/kernel/observer.h"
#include "sim/kernel/plan.h"
#include "sim/kernel/world.h"

namespace sim {

class Quiet {
 public:
  void on_fault(const Plan& plan, const AppliedFault& applied);
  void restart(Time at);
  // Asks the world only after a fault, since only a fault can end the quiet.
  const model::Moment& at(Time now, const World& world);
  // No fault has come since at() was called: only the time has changed.
  bool is_known() const { return is_known_; }
  // From the end of the last fault to `now`, or from the start of the run; negative: one is still at work.
  model::Duration lasts(Time now, const World& world);
  // The same without asking the world, which a new fault may have changed already.
  model::Duration known_length(Time now) const;

 private:
  model::Moment moment_{{}, model::kNever};
  model::Instant last_fault_;
  bool is_known_ = true;
};

// As Expectations::on_step_over defines it.
bool is_calm(const World& world, const model::View& view);

// What a fault changes in how the run is judged.
void tell(model::Judge& judge, const Plan& plan, const AppliedFault& applied);

}  // namespace sim
