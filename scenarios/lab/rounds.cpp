#include "scenarios/lab/rounds.h"

#include <algorithm>
#include <utility>

#include "scenarios/lab/answer.h"
#include "sim/why/explain.h"

namespace scenarios {
namespace {

using EvidenceKind = sim::Refutation::Kind;

// The point right after the last fault before `end`, or the start of the scenario if there is no such fault.
RunPoint last_fault_before(const sim::CausalRun& run, RunPoint end) {
  RunPoint last = point_at(run, sim::Time{0});
  for (std::size_t i = 0; i < run.outcome.faults.size(); ++i) {
    const RunPoint fault{run.outcome.faults[i].applied.at, run.fault_orders[i] + 1};
    if (fault < end) last = std::max(last, fault);
  }
  return last;
}

// Whether a step after the start of the scenario decided it. The steps of the boot are not part of the story.
bool has_deciding_step(const sim::Refutation& evidence) {
  return evidence.step != sim::Cause() && evidence.at > sim::Time{0};
}

bool is_about_number(const sim::Expectation& row) {
  using enum sim::Condition::Word;
  const sim::Condition::Word word = row.condition.word;
  return row.form == sim::Expectation::Form::state &&
         (sim::is_count(word) || word == high_watermark || word == log_end_offset);
}

// The time that the expectation asks about.
sim::Time asked_time(const JudgedRun& run, std::size_t expectation) {
  const sim::Expectation& row = run.plan.expectations[expectation];
  const bool is_state = row.form == sim::Expectation::Form::state;
  return is_state ? run.run.outcome.expectations[expectation].at : std::min(row.to, run.plan.until);
}

// The points of one question. The run may be shown up to `last_safe` without giving the answer away.
struct QuestionPoints {
  const Question* question = nullptr;
  RunPoint curtain, last_safe, proof;
};

QuestionPoints points_of(const JudgedRun& run, const JudgedAnswer& key) {
  const RunPoint end = point_at(run.run, run.plan.until);
  QuestionPoints points{key.question, end, end, proof_of(run, key)};
  for (std::size_t i = key.rows_begin; i < key.rows_end; ++i) {
    const sim::Refutation evidence = evidence_of(run, i);
    const bool has_step = has_deciding_step(evidence);
    const RunPoint decided = has_step ? point_after(run.run, evidence.step) : point_at(run.run, asked_time(run, i));
    const RunPoint curtain = last_fault_before(run.run, decided);
    // A number that grows, or a state that stays, shows its outcome long before the time that is asked about.
    const bool is_sudden = has_step && !is_about_number(run.plan.expectations[i]);
    points.curtain = std::min(points.curtain, curtain);
    points.last_safe = std::min(points.last_safe, is_sudden ? RunPoint{decided.at, decided.steps - 1} : curtain);
  }
  if (key.question->curtain) {
    points.curtain = point_at(run.run, *key.question->curtain);
    points.last_safe = std::max(points.last_safe, points.curtain);
  }
  return points;
}

// Ends a round wherever the proofs so far give no later answer away.
std::vector<Round> grouped_into_rounds(const std::vector<QuestionPoints>& questions) {
  std::vector<Round> rounds;
  RunPoint shown, shown_before_round;
  for (auto next = questions.begin(); next != questions.end(); ++next) {
    const auto is_still_hidden = [&](const QuestionPoints& later) { return shown <= later.last_safe; };
    if (rounds.empty() || std::all_of(next, questions.end(), is_still_hidden)) {
      rounds.push_back({next->curtain, {}, {}});
      shown_before_round = shown;
    }
    Round& round = rounds.back();
    round.curtain = std::max(shown_before_round, std::min(round.curtain, next->curtain));
    round.questions.push_back(next->question);
    round.proofs.push_back(next->proof);
    shown = std::max(shown, next->proof);
  }
  return rounds;
}

}  // namespace

RunPoint point_at(const sim::CausalRun& run, sim::Time at) {
  const auto events = std::ranges::count_if(run.events, [&](const auto& event) { return event.at <= at; });
  const auto faults = std::ranges::count_if(run.outcome.faults, [&](const auto& one) { return one.applied.at <= at; });
  return {at, static_cast<std::size_t>(events + faults)};
}

RunPoint point_after(const sim::CausalRun& run, sim::Cause step) { return {run.at(step), run.order(step) + 1}; }

std::optional<std::size_t> first_fact_of(const JudgedRun& run, const sim::Expectation& row, std::size_t first) {
  for (std::size_t i = first; i < run.run.outcome.facts.size(); ++i) {
    const sim::RecordedFact& one = run.run.outcome.facts[i];
    if (one.fact.index() != row.pattern.fact || one.at < row.from || one.at > row.to) continue;
    if (sim::agreeing_fields(row.pattern, run.plan.config, one.node, one.fact) == row.pattern.fields.size()) return i;
  }
  return std::nullopt;
}

sim::Refutation evidence_of(const JudgedRun& run, std::size_t expectation) {
  const sim::Expectation& row = run.plan.expectations[expectation];
  const sim::ExpectationResult& result = run.run.outcome.expectations[expectation];
  if (!result.met) return sim::refutation_of(run.plan, run.run, expectation);
  if (row.form == sim::Expectation::Form::state) {
    sim::Question state = sim::question_of_state(run.plan, run.run, row.condition, result.at);
    std::string& value = state.finding.value;
    if (state.targets.empty()) return {EvidenceKind::always_so, {}, run.plan.begins, {}, {}, std::move(value)};
    const sim::Cause step = state.targets.back();
    return {EvidenceKind::state_since, step, run.run.at(step), {}, {}, std::move(value)};
  }
  if (const auto fact = first_fact_of(run, row)) {
    return {EvidenceKind::told, run.run.told_by[*fact], run.run.outcome.facts[*fact].at, {}, fact, {}};
  }
  return {EvidenceKind::never_told, {}, run.plan.until, {}, {}, {}};
}

RunPoint proof_of(const JudgedRun& run, const JudgedAnswer& answer) {
  const std::size_t expectation = answer.mark == Mark::wrong ? answer.expectation : answer.rows_begin;
  const sim::Expectation& row = run.plan.expectations[expectation];
  const sim::Refutation evidence = evidence_of(run, expectation);
  const RunPoint asked = point_at(run.run, asked_time(run, expectation));
  if (!has_deciding_step(evidence) || is_about_number(row) || evidence.kind == EvidenceKind::elsewhere) return asked;
  const RunPoint decided = point_after(run.run, evidence.step);
  if (row.form != sim::Expectation::Form::state) return decided;
  // If a fault or the curtain follows the change, the point is that the state has stayed.
  const bool is_shown = answer.question->curtain && decided.at <= *answer.question->curtain;
  return is_shown || decided < last_fault_before(run.run, asked) ? asked : decided;
}

Judgement judged_key(const Lesson& lesson, int part) {
  std::vector<Member> key;
  for (const Question& question : lesson.questions) {
    if (question.part() != part || kind_of_answer(question) == AnswerKind::design) continue;
    key.push_back({question.id, {}, 0, question.answer});
  }
  // The loader has reported the problems of the right answers.
  const Source nowhere("", "");
  Problems none(nowhere);
  return judge(lesson, key, none, PartOrder::any);
}

std::vector<Round> rounds_of(const Judgement& key) {
  std::vector<QuestionPoints> points;
  for (const JudgedAnswer& answer : key.answers) {
    if (is_judged(answer)) points.push_back(points_of(key.runs[answer.run], answer));
  }
  return grouped_into_rounds(points);
}

}  // namespace scenarios
