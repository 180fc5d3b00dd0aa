#include "scenarios/lab/played_steps.h"

#include <algorithm>
#include <optional>

namespace scenarios {
namespace {

struct StepBounds {
  RunPoint from, proof, to;
};

std::optional<RunPoint> point_of_step(const ShownStep& step, const JudgedRun& run, RunPoint previous, RunPoint proof) {
  if (step.kind == ShownStep::Kind::proof) return proof;
  if (step.kind == ShownStep::Kind::time) return point_at(run.run, step.when.from);
  if (step.kind == ShownStep::Kind::watch) return previous;
  for (auto fact = first_fact_of(run, step.when); fact; fact = first_fact_of(run, step.when, *fact + 1)) {
    const sim::Cause cause = run.run.told_by[*fact];
    if (cause != sim::Cause() && previous < point_after(run.run, cause)) return point_after(run.run, cause);
  }
  return std::nullopt;
}

std::vector<PlayedStep> steps_within(const Show& show, const JudgedRun& run, StepBounds bounds, Problems& problems) {
  std::vector<PlayedStep> played;
  RunPoint previous = bounds.from;
  bool is_proved = std::ranges::count(show.steps, ShownStep::Kind::proof, &ShownStep::kind) == 0;
  for (const ShownStep& step : show.steps) {
    const std::optional<RunPoint> point = point_of_step(step, run, previous, bounds.proof);
    const auto refuse = [&](const char* message, const char* hint) {
      problems.error("bad-step", step.written.at, step.written.at.offset + 1, message, hint);
    };
    if (step.kind == ShownStep::Kind::proof) {
      is_proved = true;
    } else if (!point || *point < previous) {
      refuse("the run has no such step after the previous one", "\"fencepost run\" shows the order of events");
      continue;
    } else if (step.kind == ShownStep::Kind::watch && run.plan.config.is_kraft()) {
      refuse("no watch fires in KRaft mode", "name a fact instead");
      continue;
    } else if (!is_proved && bounds.proof < *point) {
      refuse("this step happens after the proof", "move it behind the proof");
      continue;
    } else if (bounds.to < *point) {
      refuse("this step happens after the curtain of the next question", "move it to that question");
      continue;
    }
    previous = point.value_or(previous);
    played.push_back({&step, previous});
  }
  return played;
}

}  // namespace

std::vector<PlayedStep> steps_of_opening(const Show& opening, const JudgedRun& run, const std::vector<Round>& rounds,
                                         Problems& problems) {
  return steps_within(opening, run, {point_at(run.run, sim::Time{0}), {}, rounds.front().curtain}, problems);
}

std::vector<PlayedStep> steps_of_answer(const Question& question, const JudgedRun& run,
                                        const std::vector<Round>& rounds, Problems& problems) {
  for (auto round = rounds.begin(); round != rounds.end(); ++round) {
    const auto found = std::ranges::find(round->questions, &question);
    if (found == round->questions.end()) continue;
    const RunPoint proof = round->proofs[static_cast<std::size_t>(found - round->questions.begin())];
    const RunPoint to = round + 1 == rounds.end() ? point_at(run.run, run.plan.until) : (round + 1)->curtain;
    return steps_within(question.show, run, {round->curtain, proof, to}, problems);
  }
  return {};
}

}  // namespace scenarios
