// The step that made the state wrong before a safety invariant was broken.
//
// If the plan's rules can be repaired (repairs.h), the plan runs again with rules that are repaired in mid-run. A
// binary search finds a step such that the violation disappears if the repair begins with that step, and stays if the
// repair begins one step later. The search starts at the violation and goes back, so it prefers a late step. The first
// step in which a fully repaired run differs would be a worse answer: a defect often takes many harmless wrong
// decisions, and after the first one the two runs have different timing.
//
// Without a repair, wrong_value.h finds the step.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "model/facts/facts.h"
#include "model/message.h"
#include "model/node.h"
#include "sim/kernel/observer.h"
#include "sim/kernel/plan.h"
#include "sim/why/causes.h"
#include "sim/why/repairs.h"
#include "sim/why/wrong_value.h"

namespace sim {

struct SentMessage {
  model::NodeId to{};
  model::Body body;
};

// One event's step in full.
struct StepRecord {
  std::optional<model::Body> input;  // if the event is a message
  model::Node before, after;
  std::vector<model::Fact> facts;
  std::vector<SentMessage> sent;  // only the messages that arrive
};

struct RepairedStep {
  Repair repair;
  StepRecord record;  // what the step does with the repaired rules
};

struct WrongStep {
  Cause step;
  std::size_t invariant = 0;         // the one in question
  std::optional<StepRecord> record;  // none if the step is a fault
  // Exactly one of these two says how the step was found.
  std::optional<RepairedStep> repaired;
  std::optional<WrongValue> traced;
};

// `run` is a run of `plan` that has broken the invariant. There is no result for a liveness invariant, or if no repair
// helps and only the end of the run showed the violation.
std::optional<WrongStep> wrong_step_of(const Plan& plan, const CausalRun& run, std::size_t invariant);

}  // namespace sim
