#include "scenarios/lab/judged_sheet.h"

#include <algorithm>

#include "scenarios/lab/answer.h"
#include "scenarios/lab/sheet.h"

namespace scenarios {
namespace {

struct SheetRange {
  std::size_t begin = 0, end = 0;  // of the run's expectations
};

// The run that the question is about: one of its own if its answer changes the scenario, else that of its part.
std::size_t run_of(Judgement& judgement, const Question& question, sim::Plan plan, const Value& answer,
                   SheetRange& rows) {
  const bool is_own = !question.change.is(Value::Kind::null);
  const std::string name = is_own ? question.id : std::to_string(question.part());
  std::vector<JudgedRun>& runs = judgement.runs;
  const auto known = std::find_if(runs.begin(), runs.end(), [&](const JudgedRun& run) { return run.name == name; });
  if (known == runs.end()) {
    rows = {0, plan.expectations.size()};
    runs.push_back({name, std::move(plan), {}, &question, answer});
    return runs.size() - 1;
  }
  std::vector<sim::Expectation>& expectations = known->plan.expectations;
  rows.begin = expectations.size();
  expectations.insert(expectations.end(), plan.expectations.begin(), plan.expectations.end());
  rows.end = expectations.size();
  return static_cast<std::size_t>(known - runs.begin());
}

void mark(JudgedAnswer& judged, const JudgedRun& run, SheetRange rows) {
  if (is_too_wide(*judged.question, judged.answer)) {
    judged.mark = Mark::too_wide;
    return;
  }
  for (std::size_t i = rows.begin; i < rows.end; ++i) {
    const sim::ExpectationResult& result = run.run.outcome.expectations[i];
    if (result.decided && result.met) continue;
    judged.mark = Mark::wrong;
    judged.expectation = i;
    judged.refutation = sim::refutation_of(run.plan, run.run, i);
    break;
  }
  if (judged.mark == Mark::right) return;
  for (const WrongAnswer& wrong : judged.question->wrong) {
    if (is_mistake(*judged.question, judged.answer, wrong)) judged.known = &wrong;
  }
}

}  // namespace

std::optional<Judgement> judge(const Lesson& lesson, const std::vector<Member>& answers, Problems& problems) {
  Judgement judgement;
  std::vector<SheetRange> rows(lesson.questions.size());
  const bool is_part_1_open = std::any_of(
      lesson.questions.begin(), lesson.questions.end(),
      [&](const Question& question) { return question.part() == 1 && find_answer(answers, question.id) == nullptr; });
  bool is_good = true;
  for (std::size_t i = 0; i < lesson.questions.size(); ++i) {
    const Question& question = lesson.questions[i];
    JudgedAnswer& judged = judgement.answers.emplace_back();
    judged.question = &question;
    const Value* answer = find_answer(answers, question.id);
    if (answer == nullptr) continue;
    judged.answer = *answer;
    // Mistakes are reported even if the answer is not judged.
    auto plan = plan_of(lesson, question, *answer, problems);
    is_good = is_good && plan.has_value();
    if (!plan) continue;
    judged.mark = question.part() == 2 && is_part_1_open ? Mark::waiting : Mark::right;
    if (judged.mark == Mark::right) judged.run = run_of(judgement, question, std::move(*plan), *answer, rows[i]);
  }
  if (!is_good) return std::nullopt;
  for (JudgedRun& run : judgement.runs) run.run = sim::run_with_causes(run.plan);
  for (std::size_t i = 0; i < judgement.answers.size(); ++i) {
    JudgedAnswer& judged = judgement.answers[i];
    if (judged.mark == Mark::right) mark(judged, judgement.runs[judged.run], rows[i]);
  }
  return judgement;
}

std::size_t count_right(const Judgement& judgement) {
  return static_cast<std::size_t>(std::count_if(judgement.answers.begin(), judgement.answers.end(),
                                                [](const JudgedAnswer& judged) { return judged.mark == Mark::right; }));
}

}  // namespace scenarios
