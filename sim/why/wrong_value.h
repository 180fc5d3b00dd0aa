// Traces a safety violation back to the step that wrote the offending value. It needs no correct version of the rules.
//
// The judge reports a violation in the first step after which the predicate is false, but that step often only stores,
// commits or delivers what another step has decided. The trace therefore does two things:
//  - It starts at the earliest violation in the same partition, because a wrong decision tends to break a local
//    invariant first, and the invariants about lost records much later.
//  - It follows the offending value back to the node that chose it. `Lead` lists the ways in which a value travels.
// The result is an inference. A wrong decision that breaks no invariant and is not passed on as a value stays unseen.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "sim/kernel/observer.h"
#include "sim/kernel/plan.h"
#include "sim/why/causes.h"

namespace sim {

// How a step is connected to the step that broke the invariant.
enum class Lead : std::uint8_t {
  broke,       // it is the same step
  unreported,  // it made the predicate false, but reported no fact that makes the judge check the predicate
  wrote,       // it sent the write that ZooKeeper stored, or generated the metadata record that was committed
  elected,     // it wrote the election by which the broker became leader
  proposed,    // it proposed the ISR that was stored
  overtook,    // the ISR change was harmless when it was proposed, and this step made it wrong before it was stored
  appended,    // it appended the record that was committed
  answered,    // it sent the answer that the client passed on
  truncated,   // it is the follower's last truncation or change of role before the append
};
std::string_view name_of(Lead lead);

struct WrongValue {
  Cause step;  // none: only the end of the run showed the violation
  Lead lead{};
  std::size_t invariant = 0;  // where the trace started: the invariant in question, or one that was broken earlier
};

// `invariant` is a safety invariant that `run` has broken.
WrongValue wrong_value_of(const Plan& plan, const CausalRun& run, std::size_t invariant);

// The step in which the judge found the violation; none if it found the violation at the end of the run.
Cause breaking_step(const CausalRun& run, std::size_t invariant);

}  // namespace sim
