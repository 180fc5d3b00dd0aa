#include "reports/why/violation_history.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/story/fault_words.h"
#include "reports/story/narrate.h"
#include "reports/story/step_words.h"
#include "reports/story/timeline.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "reports/why/episode_history.h"
#include "reports/why/standstill.h"

namespace reports {
namespace {

std::vector<Line> causal_lines(const sim::Plan& plan, const sim::CausalRun& run, const sim::Explanation& explanation) {
  const std::vector<sim::Cause>& steps = explanation.story.steps;
  const auto is_cause = [&](std::size_t fact) {
    const model::Fact& told = run.outcome.facts[fact].fact;
    const model::PartitionId* about = model::partition_of(told);
    return !std::holds_alternative<model::InvariantViolated>(told) &&
           std::ranges::count(steps, run.told_by[fact]) > 0 &&
           (about == nullptr || explanation.partition.value_or(*about) == *about);
  };
  std::vector<Line> history = narrate(plan, run.outcome, Telling::in_full);
  std::erase_if(history, [&](const Line& line) {
    const auto is_its_fault = [&](sim::Cause step) {
      return step.is_fault() && is_line_of(line, plan, run.fault(step.fault()).applied);
    };
    return std::ranges::none_of(line.facts, is_cause) && std::ranges::none_of(steps, is_its_fault);
  });
  return history;
}

std::string necessary_faults(const sim::Plan& plan, const sim::CausalRun& run, const sim::Needs& needs) {
  if (needs.is_known && needs.enough.empty()) return "The invariant breaks without any fault, too.";
  if (needs.has_met_budget) return "--no-budget tests which faults the violation needs.";
  std::vector<std::string> causes;
  for (const sim::RecordedFault& fault : run.outcome.faults) {
    if (!fault.applied.undo && std::ranges::count(needs.each, fault.applied.row) > 0)
      causes.push_back(cause_text(plan, fault.applied));
  }
  return causes.empty() ? "" : fmt::format("With this seed, the violation needs {}.", listed(causes));
}

}  // namespace

std::string text_of_violation(const sim::Plan& plan, const sim::CausalRun& run, const sim::Explanation& explanation,
                              const sim::WrongStep* wrong, std::size_t columns, const std::string& opening) {
  const model::Invariant& row = model::invariants()[explanation.finding.invariant];
  const sim::InvariantResult& result = run.outcome.invariants[explanation.finding.invariant];
  const std::string place = result.breach.has_partition ? " in " + plan.config.name_of(result.breach.partition) : "";
  std::string head, foot = "\n";
  append_wrapped(head, fmt::format("The run breaks the invariant {}{}, which says: {}", row.name, place, row.statement),
                 0, columns);
  std::vector<Line> history = causal_lines(plan, run, explanation);
  history.push_back({result.at, "", fmt::format("The invariant breaks: {}.", result.breach.what), ""});

  std::vector<std::string> remarks = standstill_sentences(plan, run, explanation.finding);
  if (wrong != nullptr && wrong->step.is_event()) {
    const StepWords words(plan, run);
    remarks.push_back(fmt::format("The state went wrong at {} s on {} ({}).", seconds_text(run.at(wrong->step).us),
                                  words.who(wrong->step), words.beginning(run.event(wrong->step.event()))));
  }
  remarks.push_back(necessary_faults(plan, run, explanation.needs));
  for (const std::string& remark : remarks) {
    std::string longer = foot;
    if (!remark.empty()) append_wrapped(longer, remark, 0, columns);
    if (std::ranges::count(head + longer, '\n') <= kHistoryLines * 2 / 3) foot = longer;
  }
  append_wrapped(foot, fmt::format("Add the argument {} to see every step.", row.name), 0, columns);
  return brief_history(opening + head + "\n", history, foot, columns);
}

}  // namespace reports
