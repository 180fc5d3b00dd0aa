#include "reports/page/page_causes.h"

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "reports/scene/moments.h"
#include "reports/story/step_words.h"
#include "reports/why/why.h"
#include "sim/run/budget.h"
#include "sim/why/explain.h"

namespace reports {
namespace {

using sim::Cause;

constexpr std::size_t kStepsShown = 8;

// What is to be explained, by event. For a broken invariant that includes the step that put it to the test.
std::map<std::uint64_t, std::vector<Cause>> questions_of(const sim::Plan& plan, const StepWords& words,
                                                         const sim::CausalRun& run) {
  std::map<std::uint64_t, std::vector<Cause>> questions;
  for (std::size_t i = 0; i < run.outcome.invariants.size(); ++i) {
    const std::uint64_t event = run.outcome.invariants[i].event;
    const std::vector<Cause> causes = sim::question_of_breach(run, i).targets;
    if (event != 0 && !causes.empty()) questions.emplace(event, causes);
  }
  // A slice may cover much of the run, so only the beginning of a long run with a long story is explained.
  std::uint64_t left = sim::Budget(sim::Work::slices, plan, 0).left() / std::max<std::size_t>(1, run.events.size());
  for (std::uint64_t event = 1; event <= run.events.size() && left > 0; ++event) {
    if (run.event(event).at < sim::Time{0} || !words.is_told(Cause::event(event))) continue;
    questions.emplace(event, std::vector<Cause>{Cause::event(event)});
    --left;
  }
  return questions;
}

void write_causal_steps(JsonWriter& json, const StepWords& words, const sim::CausalRun& run, const PageFocus& focus,
                        const sim::Slice& slice, const std::vector<Cause>& steps) {
  json.member("left", slice.steps.size() - steps.size());
  json.key("steps");
  json.begin_array();
  for (const ReasonedStep& reasoned : reasoned_steps(words, run, slice, steps)) {
    json.begin_object();
    json.member("row", focus.row_of(run.order(reasoned.step)));
    json.member("what", reasoned.what);
    json.member("why", reasoned.why);
    json.end_object();
  }
  json.end_array();
}

// Finds the lines of the story that tell the steps of a slice.
class LineFinder {
 public:
  LineFinder(const sim::Plan& plan, const sim::CausalRun& run, const std::vector<Line>& lines) : run_(run) {
    const std::vector<std::uint32_t> faults = scene::faults_of_lines(plan, run.outcome, lines);
    for (std::size_t line = 0; line < lines.size(); ++line) {
      if (lines[line].at.us < 0) continue;
      if (faults[line] != 0) lines_[run.order(Cause::fault(faults[line]))].insert(line);
      for (const std::size_t fact : lines[line].facts) {
        if (run.told_by[fact] != Cause()) lines_[run.order(run.told_by[fact])].insert(line);
      }
    }
  }

  // The most telling lines come first: the two latest faults, and then the other steps, from the latest one back.
  // The end of a fault counts as another step, so that it cannot push out the fault itself.
  std::vector<std::size_t> of(const sim::Slice& slice) const {
    std::vector<std::size_t> found;
    for (const bool wants_faults : {true, false}) {
      for (auto step = slice.steps.rbegin();
           step != slice.steps.rend() && found.size() < (wants_faults ? 2 : kStepsShown); ++step) {
        const auto told = lines_.find(run_.order(*step));
        if (told == lines_.end() || (wants_faults && !begins_fault(*step))) continue;
        std::ranges::copy_if(told->second, std::back_inserter(found),
                             [&](std::size_t line) { return !std::ranges::contains(found, line); });
      }
    }
    return found;
  }

 private:
  bool begins_fault(Cause step) const { return step.is_fault() && !run_.outcome.faults[step.fault() - 1].applied.undo; }

  const sim::CausalRun& run_;
  std::map<std::size_t, std::set<std::size_t>> lines_;  // by CausalRun::order
};

std::optional<Cause> step_of_row(const sim::CausalRun& run, const PageFocus& focus, std::int64_t row) {
  const auto is_at_row = [&](Cause step) {
    return focus.has_row(run.order(step)) && focus.row_of(run.order(step)) == row;
  };
  for (std::uint32_t fault = 1; fault <= run.fault_orders.size(); ++fault) {
    if (is_at_row(Cause::fault(fault))) return Cause::fault(fault);
  }
  for (std::uint64_t event = 1; event <= run.events.size(); ++event) {
    if (is_at_row(Cause::event(event))) return Cause::event(event);
  }
  return std::nullopt;
}

// If the step broke an invariant, the step that put the invariant to the test is explained as well.
std::vector<Cause> targets_of_step(const sim::CausalRun& run, Cause step) {
  for (std::size_t i = 0; i < run.outcome.invariants.size(); ++i) {
    if (!step.is_event() || run.outcome.invariants[i].event != step.event()) continue;
    std::vector<Cause> targets = sim::question_of_breach(run, i).targets;
    if (!targets.empty()) return targets;
  }
  return {step};
}

}  // namespace

std::string causes_json(const sim::Plan& plan, const sim::CausalRun& run, const PageFocus& focus) {
  const StepWords words(plan, run);
  const LineFinder lines(plan, run, narrate(plan, run.outcome));
  std::vector<std::uint64_t> events;
  std::vector<std::vector<Cause>> questions;
  for (const auto& [event, targets] : questions_of(plan, words, run)) {
    if (!focus.has_row(run.event(event).order)) continue;
    events.push_back(event);
    questions.push_back(targets);
  }
  const std::vector<sim::Slice> slices = sim::slices_of(plan, run, questions);
  std::string out;
  JsonWriter json(out);
  json.begin_array();
  for (std::size_t i = 0; i < slices.size(); ++i) {
    const sim::Slice& slice = slices[i];
    const std::vector<Cause> steps = sim::essence_of(slice, kStepsShown);
    if (steps.size() < 2) continue;
    json.begin_object();
    json.member("row", focus.row_of(run.order(Cause::event(events[i]))));
    write_causal_steps(json, words, run, focus, slice, steps);
    json.list("lines", lines.of(slice));
    json.end_object();
  }
  json.end_array();
  return out;
}

bool write_causes_of_row(JsonWriter& json, const sim::Plan& plan, const sim::CausalRun& run, const PageFocus& focus,
                         std::int64_t row) {
  const std::optional<Cause> step = step_of_row(run, focus, row);
  if (!step) return false;
  const sim::Slice slice = sim::slice_of(plan, run, targets_of_step(run, *step));
  write_causal_steps(json, StepWords(plan, run), run, focus, slice, sim::essence_of(slice, kStepsShown));
  json.list("lines", LineFinder(plan, run, narrate(plan, run.outcome)).of(slice));
  return true;
}

}  // namespace reports
