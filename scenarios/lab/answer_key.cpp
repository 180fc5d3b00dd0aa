#include "scenarios/lab/answer_key.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "scenarios/json/value_tree.h"
#include "scenarios/lab/answer.h"
#include "scenarios/lab/played_steps.h"

namespace scenarios {
namespace {

Judgement judged_quietly(const Lesson& lesson, const std::vector<Member>& answers) {
  const Source nowhere("", "");
  Problems none(nowhere);
  return judge(lesson, answers, none, PartOrder::any);
}

// Returns the answers that may be the run's own. `judged` is the contradicted answer of the key.
std::vector<Value> possible_answers(const JudgedRun& run, const JudgedAnswer& judged) {
  const Question& question = *judged.question;
  const AnswerKind kind = kind_of_answer(question);
  std::vector<Value> answers;
  if (kind == AnswerKind::one_of) {
    for (const std::string& option : options_of(question, run.plan.config)) {
      answers.push_back(tree_of_json(json_string(option)));
    }
  } else if (kind != AnswerKind::design) {
    answers.push_back(taken_as(question, tree_of_json(json_string(judged.refutation.found))));
    for (const WrongAnswer& wrong : question.wrong) answers.push_back(wrong.answer);
  }
  return answers;
}

std::optional<Value> answer_of_run(const Lesson& lesson, const Judgement& key, const JudgedAnswer& judged) {
  for (Value& answer : possible_answers(key.runs[judged.run], judged)) {
    if (count_right(judged_quietly(lesson, {{judged.question->id, {}, 0, answer}})) > 0) return std::move(answer);
  }
  return std::nullopt;
}

void check_right_answers(const Lesson& lesson, const Judgement& key, Problems& problems) {
  for (const JudgedAnswer& judged : key.answers) {
    if (judged.mark != Mark::wrong) continue;
    const std::optional<Value> real = answer_of_run(lesson, key, judged);
    const bool is_design = kind_of_answer(*judged.question) == AnswerKind::design;
    problems.error("wrong-key", judged.question->answer, "the run contradicts this answer to " + judged.question->id,
                   real        ? "the run gives " + json_of(*real)
                   : is_design ? "its run does not meet \"predict\""
                               : "the run confirms no other answer either, so check the question's expectations");
  }
}

// The n-th wrong answers of all questions share their runs.
void check_wrong_answers(const Lesson& lesson, Problems& problems) {
  for (std::size_t nth = 0; nth < kWrongMax; ++nth) {
    std::vector<Member> answers;
    for (const Question& question : lesson.questions) {
      if (nth < question.wrong.size()) answers.push_back({question.id, {}, 0, question.wrong[nth].answer});
    }
    for (const JudgedAnswer& judged : judged_quietly(lesson, answers).answers) {
      if (judged.mark != Mark::right) continue;
      problems.error("wrong-key", judged.answer, "the run confirms this wrong answer to " + judged.question->id,
                     "remove it, or ask so that only one answer fits");
    }
  }
}

void check_shown_steps(const Lesson& lesson, int part, const Judgement& key, Problems& problems) {
  const std::vector<Round> rounds = rounds_of(key);
  if (rounds.empty()) return;
  steps_of_opening(lesson.opening(part), key.runs.front(), rounds, problems);
  for (const Question& question : lesson.questions) steps_of_answer(question, key.runs.front(), rounds, problems);
}

}  // namespace

void check_answer_key(const Lesson& lesson, Problems& problems) {
  const std::array keys{judged_key(lesson, 1), judged_key(lesson, 2)};
  for (const Judgement& key : keys) check_right_answers(lesson, key, problems);
  for (const Question& question : lesson.questions) {
    if (kind_of_answer(question) != AnswerKind::design) continue;
    check_right_answers(lesson, judged_quietly(lesson, {{question.id, {}, 0, question.answer}}), problems);
  }
  // The other problems would only follow from a false answer.
  if (problems.has_errors()) return;
  check_wrong_answers(lesson, problems);
  check_shown_steps(lesson, 1, keys[0], problems);
  check_shown_steps(lesson, 2, keys[1], problems);
}

Judgement corrected_key(Lesson& lesson, int part) {
  Judgement key = judged_key(lesson, part);
  if (std::ranges::count(key.answers, Mark::wrong, &JudgedAnswer::mark) == 0) return key;
  for (std::size_t i = 0; i < key.answers.size(); ++i) {
    if (key.answers[i].mark != Mark::wrong) continue;
    Question& question = lesson.questions[i];
    // The rows of a question are read with its answer, and they cannot name an empty ISR.
    const std::optional<Value> real = answer_of_run(lesson, key, key.answers[i]);
    if (real && !(real->is_array() && real->items.empty())) question.answer = *real;
    question.because.clear();
    question.kafka4.clear();
    question.wrong.clear();
    question.show.steps.clear();
  }
  return judged_key(lesson, part);
}

}  // namespace scenarios
