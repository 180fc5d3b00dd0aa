#include "scenarios/lab/judged_sheet.h"

#include <algorithm>

#include "model/base/stable_sort.h"
#include "scenarios/lab/answer.h"

namespace scenarios {
namespace {

// The run that the question is about: one of its own if its answer changes the scenario, else that of its part.
std::size_t run_of(Judgement& judgement, sim::Plan plan, JudgedAnswer& judged) {
  const Question& question = *judged.question;
  const bool is_own = !question.change.is(Value::Kind::null);
  const std::string name = is_own ? question.id : std::to_string(question.part());
  std::vector<JudgedRun>& runs = judgement.runs;
  const auto known = std::find_if(runs.begin(), runs.end(), [&](const JudgedRun& run) { return run.name == name; });
  if (known == runs.end()) {
    judged.rows_end = plan.expectations.size();
    runs.push_back({name, std::move(plan), {}, &question, judged.answer});
    return runs.size() - 1;
  }
  std::vector<sim::Expectation>& expectations = known->plan.expectations;
  judged.rows_begin = expectations.size();
  expectations.insert(expectations.end(), plan.expectations.begin(), plan.expectations.end());
  judged.rows_end = expectations.size();
  return static_cast<std::size_t>(known - runs.begin());
}

void mark(JudgedAnswer& judged, const JudgedRun& run) {
  if (is_too_wide(*judged.question, judged.answer)) {
    judged.mark = Mark::too_wide;
    return;
  }
  for (std::size_t i = judged.rows_begin; i < judged.rows_end; ++i) {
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

Judgement judge(const Lesson& lesson, const std::vector<Member>& answers, Problems& problems, PartOrder order) {
  Judgement judgement;
  const bool is_part_1_open =
      order == PartOrder::part_1_first &&
      std::any_of(lesson.questions.begin(), lesson.questions.end(), [&](const Question& question) {
        return question.part() == 1 && find_answer(answers, question.id) == nullptr;
      });
  for (const Question& question : lesson.questions) {
    JudgedAnswer& judged = judgement.answers.emplace_back();
    judged.question = &question;
    const Value* answer = find_answer(answers, question.id);
    if (answer == nullptr) continue;
    judged.answer = *answer;
    // Mistakes are reported even if the answer is not judged.
    auto plan = plan_of(lesson, question, *answer, problems);
    judged.mark = Mark::unreadable;
    if (!plan) continue;
    judged.mark = question.part() == 2 && is_part_1_open ? Mark::waiting : Mark::right;
    if (judged.mark == Mark::right) judged.run = run_of(judgement, std::move(*plan), judged);
  }
  for (JudgedRun& run : judgement.runs) run.run = sim::run_with_causes(run.plan);
  for (JudgedAnswer& judged : judgement.answers) {
    if (judged.mark == Mark::right) mark(judged, judgement.runs[judged.run]);
  }
  return judgement;
}

Checked checked_of(const Judgement& judgement, std::vector<Member> first, std::string version,
                   std::string (*fingerprint_of)(std::uint64_t)) {
  Checked checked{std::move(version), {}, std::move(first), {}};
  for (const JudgedRun& run : judgement.runs) {
    checked.runs.emplace_back(run.name, fingerprint_of(run.run.outcome.fingerprint));
  }
  for (const JudgedAnswer& judged : judgement.answers) {
    // An answer that no run can refute is no prediction, so it is not kept as the first one.
    if (!is_judged(judged) || judged.mark == Mark::too_wide) continue;
    Member answer;
    answer.key = judged.question->id;
    answer.value = judged.answer;
    checked.last.push_back(answer);
    if (find_answer(checked.first, answer.key) == nullptr) checked.first.push_back(std::move(answer));
  }
  model::stable_sort(checked.first, {}, &Member::key);
  return checked;
}

std::size_t count_right(const Judgement& judgement) {
  return static_cast<std::size_t>(std::count_if(judgement.answers.begin(), judgement.answers.end(),
                                                [](const JudgedAnswer& judged) { return judged.mark == Mark::right; }));
}

}  // namespace scenarios
