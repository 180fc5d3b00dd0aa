// Why something happened, as short as possible: the faults that were necessary, and the steps by which each of them led
// there. Both are taken from the causal slice.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "sim/why/causes.h"
#include "sim/why/needs.h"
#include "sim/why/slice.h"

namespace sim {

struct Question {
  std::vector<Cause> targets;  // the last one is the question; empty: the state was so from the beginning
  Finding finding;             // how another run would show the same
};

struct Repeated {
  Cause step;
  std::size_t times = 0;  // how often its node repeated the same fact, with no other fact in between
};
struct Explanation {
  Slice story;  // its links name events in `through` and `last` that the story leaves out
  std::vector<Repeated> repeated;
  Needs needs;
  Finding finding;                              // of the question
  std::optional<model::PartitionId> partition;  // that it is about
};
Explanation explain(const Plan& plan, const CausalRun& run, const Question& question);

// The targets and the faults of a story, and of its other steps the nearest, at most `most` together.
std::vector<Cause> essence_of(const Slice& story, std::size_t most);

// Which step was the last one.
class StepFollower final : public Observer {
 public:
  bool wants_events() const override { return true; }
  void on_event(const EventView& event) override { last_ = Cause::event(event.number); }
  void on_fault(const AppliedFault& applied) override { last_ = Cause::fault(applied.number); }
  Cause last() const { return last_; }

 private:
  Cause last_;
};

// Why a step happened.
Question question_of(const Plan& plan, const CausalRun& run, Cause step);

// Why a state or a count of records had its value at that time. The target is the step that set the value.
Question question_of_state(const Plan& plan, const CausalRun& run, const Condition& condition, Time at);

// Why an invariant was broken. The targets are the step that showed it and the last step that put the invariant to the
// test. No targets: the invariant held, or only the end of the run showed that it was broken.
Question question_of_breach(const CausalRun& run, std::size_t invariant);

}  // namespace sim
