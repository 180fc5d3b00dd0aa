// What a run shows about a learner's prediction, in plain sentences.
#pragma once

#include <cstddef>
#include <string>

#include "sim/kernel/plan.h"
#include "sim/why/causes.h"
#include "sim/why/refutation.h"

namespace reports {

struct EvidenceWords {
  // "At 20 s the ISR of t-0 is b2.", or "No acknowledged record is lost." It is empty if the event says everything.
  std::string finding;
  // The step that decided it: "event 3,131 at 16.204 s". It is empty if no step after the start did.
  std::string place;
  // What happened in that step, as a sentence. It may be empty.
  std::string event;
};

// `evidence` belongs to that expectation of the plan, which may be met or not.
EvidenceWords words_of_evidence(const sim::Plan& plan, const sim::CausalRun& run, std::size_t expectation,
                                const sim::Refutation& evidence);

// One sentence about the subjects of the expectation, for the picture that proves it. A state is given without a time,
// because the picture may show the step that brought the state about.
std::string headline_of_evidence(const sim::Plan& plan, const sim::CausalRun& run, std::size_t expectation,
                                 const sim::Refutation& evidence);

// All of it as one paragraph, for `lab check`.
std::string text_of_evidence(const EvidenceWords& words);

}  // namespace reports
