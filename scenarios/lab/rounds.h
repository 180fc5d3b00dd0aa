// When the page asks the questions of a lesson, and which step of the run answers each of them.
//
// The page shows the run up to a curtain and asks there. The curtain stands right after the last fault before the step
// that decides the answer, so the learner sees the cause but not its effect. If the proof of one answer would show a
// later answer too, the page asks both questions before it shows either proof. Such questions form one round.
#pragma once

#include <compare>
#include <cstddef>
#include <optional>
#include <vector>

#include "scenarios/lab/judged_sheet.h"

namespace scenarios {

// A position in a run.
struct RunPoint {
  sim::Time at;
  std::size_t steps = 0;  // how many events and faults have happened
  auto operator<=>(const RunPoint&) const = default;
};

RunPoint point_at(const sim::CausalRun& run, sim::Time at);  // after every step of that instant
RunPoint point_after(const sim::CausalRun& run, sim::Cause step);

// Returns the index of the first fact from `first` on that meets the expectation's pattern and window.
std::optional<std::size_t> first_fact_of(const JudgedRun& run, const sim::Expectation& row, std::size_t first = 0);

// What decides an expectation. For an expectation that is met, the kind is `told` if its fact came, `never_told` if its
// forbidden fact never came, and `state_since` or `always_so` for a state.
sim::Refutation evidence_of(const JudgedRun& run, std::size_t expectation);

// Where the run shows that a judged answer is right or wrong.
RunPoint proof_of(const JudgedRun& run, const JudgedAnswer& answer);

struct Round {
  RunPoint curtain;
  std::vector<const Question*> questions;  // in the order of the lesson
  std::vector<RunPoint> proofs;            // by question
};

// Judges the right answers of part 1 or 2. Questions that ask for a design are left out, so there is at most one run.
Judgement judged_key(const Lesson& lesson, int part);

// The rounds of the questions that `key` has judged, in their order.
std::vector<Round> rounds_of(const Judgement& key);

}  // namespace scenarios
