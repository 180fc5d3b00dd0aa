#include "scenarios/lab/lesson.h"

#include <algorithm>
#include <array>

#include "model/base/ensure.h"
#include "model/rules/defect.h"
#include "scenarios/json/decode.h"
#include "scenarios/json/file_kind.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/lab/answer.h"
#include "scenarios/lab/lesson_members.h"
#include "scenarios/lab/translation.h"
#include "scenarios/plan/expectations.h"
#include "scenarios/plan/fault_windows.h"
#include "scenarios/plan/names.h"
#include "scenarios/plan/plan_reader.h"
#include "scenarios/plan/spoken_entries.h"
#include "scenarios/plan/state_words.h"
#include "sim/kernel/fault_moment.h"

namespace scenarios {
namespace {

constexpr auto kLessonKeys = std::to_array<std::string_view>(
    {"conclusion", "course", "covers", "extends", "goal", "kafka4", "language", "measure", "minutes", "note", "number",
     "questions", "show", "switch", "teacher", "terms"});
constexpr auto kSwitchKeys =
    std::to_array<std::string_view>({"ask", "change", "defect", "detail", "label", "note", "questions", "show"});
constexpr auto kCourseKeys = std::to_array<std::string_view>({"note", "precisely", "usually"});
constexpr auto kQuestionKeys =
    std::to_array<std::string_view>({"answer", "ask", "because", "budget", "change", "choices", "curtain", "id",
                                     "kafka4", "note", "picture", "predict", "renamed", "show"});
constexpr auto kWrongKeys = std::to_array<std::string_view>({"answer", "because", "note"});
constexpr std::int64_t kMinutesMax = 240, kBudgetMax = 100, kLessonNumberMax = 999;
constexpr DurationRange kCurtainRange{{}, model::seconds(86'400)};

// Takes over the errors. The warnings have been reported for the scenario itself.
void take_errors(Problems& from, Problems& to) {
  for (Problem& problem : from.finish(0).errors) to.add(std::move(problem));
}

void read_id(const Value& object, char part, const std::vector<Question>& before, Question& question,
             Problems& problems) {
  const Value* value = find_needed(object, "id", "the question", problems);
  const auto id = value == nullptr ? std::nullopt : read_text(*value, "\"id\"", problems);
  if (!id) return;
  question.id = *id;
  if (id->size() != 2 || (*id)[0] != part || (*id)[1] < 'a' || (*id)[1] > 'z') {
    problems.error("bad-value", *value, describe(*value) + " is not a question of part " + part,
                   std::string("write \"") + part + "a\"");
  } else if (std::any_of(before.begin(), before.end(), [&](const Question& other) { return other.id == *id; })) {
    problems.error("bad-value", *value, "there is a question " + describe(*value) + " already");
  }
}

void read_choices(const Value& value, Question& question, Problems& problems) {
  if (!is_object_or_error(value, "\"choices\"", problems)) return;
  for (const Member& member : value.members) {
    if (is_list_or_error(member.value, "what a choice stands for", kExpectationsMax, problems)) {
      question.choices.push_back({member.key, member.value});
    }
  }
  if (value.members.size() < 2) problems.error("bad-value", value, "a question needs at least two choices");
  if (value.members.size() > kChoicesMax) {
    problems.error_at_key("too-many", value.members[kChoicesMax],
                          "a question has at most " + std::to_string(kChoicesMax) + " choices");
  }
}

void read_renamed(const Value& object, Question& question, Problems& problems) {
  const Value* renamed = object.find("renamed");
  if (renamed == nullptr || !is_object_or_error(*renamed, "\"renamed\"", problems)) return;
  for (const Member& member : renamed->members) {
    if (member.value.is_string() && std::ranges::count(question.choices, member.value.text, &Choice::word) > 0) {
      question.renamed.emplace_back(member.key, member.value.text);
    } else {
      problems.error("bad-value", member.value, describe(member.value) + " is not a choice of this question");
    }
  }
}

// Either rows with a hole, or words; a question that changes the scenario has the hole there.
void read_way_to_answer(const Value& object, Question& question, Problems& problems) {
  const Value* predict = object.find("predict");
  const Value* choices = object.find("choices");
  const Value* change = object.find("change");
  if ((predict == nullptr) == (choices == nullptr)) {
    problems.error("missing-key", object.at, object.at.offset + 1, "a question has either \"predict\" or \"choices\"");
    return;
  }
  if (choices != nullptr) return read_choices(*choices, question, problems);
  if (!is_list_or_error(*predict, "\"predict\"", kExpectationsMax, problems)) return;
  question.predict = *predict;
  if (change != nullptr) question.change = *change;
  const Value& holed = change != nullptr ? *change : *predict;
  const std::size_t holes = count_holes(holed);
  if (holes == 0) {
    problems.error("missing-key", holed, "there is no place for the answer", "write \"?\" where it goes");
  } else if (holes > kHolesMax) {
    problems.error("too-many", holed, "an answer fills at most " + std::to_string(kHolesMax) + " holes");
  }
}

void read_wrong(const Value& object, Question& question, Problems& problems) {
  const Value* list = find_needed(object, "wrong", "the question", problems);
  if (list == nullptr || !is_list_or_error(*list, "\"wrong\"", kWrongMax, problems)) return;
  for (const Value& item : list->items) {
    if (!is_object_or_error(item, "a wrong answer", problems)) continue;
    check_keys(item, kWrongKeys, "a wrong answer", problems);
    const Value* answer = find_needed(item, "answer", "the wrong answer", problems);
    const std::string because = read_needed_text(item, "because", "the wrong answer", problems);
    if (answer != nullptr) question.wrong.push_back({*answer, because});
  }
}

void read_question(const Value& object, char part, std::vector<Question>& questions, Problems& problems) {
  if (!is_object_or_error(object, "a question", problems)) return;
  std::vector<std::string_view> keys(kQuestionKeys.begin(), kQuestionKeys.end());
  keys.push_back("wrong");
  check_keys(object, keys, "a question", problems);
  Question question;
  read_id(object, part, questions, question, problems);
  question.ask = read_needed_text(object, "ask", "the question", problems);
  read_way_to_answer(object, question, problems);
  read_renamed(object, question, problems);
  if (const Value* budget = object.find("budget")) {
    const auto most = read_integer(*budget, "\"budget\"", 1, kBudgetMax, problems);
    question.budget = static_cast<std::size_t>(most.value_or(0));
  }
  if (const Value* curtain = object.find("curtain")) {
    const auto since_start = read_duration(*curtain, "\"curtain\"", kCurtainRange, problems);
    if (since_start) question.curtain = sim::Time{since_start->us};
  }
  if (object.find("picture") != nullptr) question.picture = read_picture(object, problems);
  question.because = read_optional_text(object, "because", problems);
  question.kafka4 = read_optional_text(object, "kafka4", problems);
  if (const Value* answer = find_needed(object, "answer", "the question", problems)) question.answer = *answer;
  read_wrong(object, question, problems);
  questions.push_back(std::move(question));
}

void read_questions(const Value& object, std::string_view what, char part, std::vector<Question>& questions,
                    Problems& problems) {
  const Value* list = find_needed(object, "questions", what, problems);
  if (list == nullptr || !is_list_or_error(*list, "\"questions\"", kQuestionsMax, problems)) return;
  for (const Value& item : list->items) read_question(item, part, questions, problems);
}

void read_switch(const Value& lesson_value, Lesson& lesson, Problems& problems) {
  const Value* move = find_needed(lesson_value, "switch", "the lesson", problems);
  if (move == nullptr || !is_object_or_error(*move, "\"switch\"", problems)) return;
  check_keys(*move, kSwitchKeys, "the switch", problems);
  lesson.switch_ask = read_needed_text(*move, "ask", "the switch", problems);
  lesson.switch_label = read_optional_text(*move, "label", problems);
  lesson.switch_detail = read_optional_text(*move, "detail", problems);
  const Value* change = move->find("change");
  const Value* defect = move->find("defect");
  if (change == nullptr && defect == nullptr) {
    problems.error("missing-key", move->at, move->at.offset + 1, "the switch has no change",
                   "add \"change\" or \"defect\"");
  }
  if (change != nullptr && is_object_or_error(*change, "\"change\"", problems)) lesson.switch_change = *change;
  if (defect != nullptr) {
    lesson.defect = read_text(*defect, "\"defect\"", problems).value_or("");
    std::vector<std::string_view> known;
    for (const model::Defect& row : model::defects()) known.push_back(row.name);
    if (!lesson.defect.empty() && model::find_defect(lesson.defect) == nullptr) {
      const std::string hint = did_you_mean(lesson.defect, known);
      problems.error("bad-value", *defect, describe(*defect) + " is not a defect",
                     hint.empty() ? "\"fencepost describe defects\" lists them" : hint);
    }
  }
  read_questions(*move, "the switch", '2', lesson.questions, problems);
}

void read_course(const Value& lesson_value, Lesson& lesson, Problems& problems) {
  const Value* course = lesson_value.find("course");
  if (course == nullptr || !is_object_or_error(*course, "\"course\"", problems)) return;
  check_keys(*course, kCourseKeys, "\"course\"", problems);
  lesson.usually = read_needed_text(*course, "usually", "\"course\"", problems);
  lesson.precisely = read_needed_text(*course, "precisely", "\"course\"", problems);
}

void plant(const Lesson& lesson, sim::Plan& plan) {
  const model::Defect* defect = model::find_defect(lesson.defect);
  if (defect == nullptr) return;
  sim::plant(*defect, plan);
  plan.defects.push_back(lesson.defect);
}

Value without_questions(const Value& root) {
  Value scenario = root;
  std::erase_if(scenario.members,
                [](const Member& member) { return member.key == "lesson" || member.key == "expect"; });
  return scenario;
}

void build_plans(Lesson& lesson, Problems& problems) {
  Problems inner(problems.source());
  lesson.plan = read_plan(lesson.scenario, problems.source().name(), inner);
  if (!inner.has_errors()) lesson.switched = read_plan(scenario_of_part(lesson, 2), problems.source().name(), inner);
  plant(lesson, lesson.switched);
  take_errors(inner, problems);
}

// Which rows an answer makes true. `keeps_places`: mistakes are told at the rows, not at the answer.
std::optional<Value> rows_of(const Question& question, const Value& answer, bool keeps_places, Problems& problems) {
  if (question.budget > 0 && answer.is_array() && answer.items.size() > question.budget) {
    problems.error("too-many", answer.items[question.budget],
                   "the answer has at most " + std::to_string(question.budget) + " entries, not " +
                       std::to_string(answer.items.size()));
    return std::nullopt;
  }
  Value rows = question.predict;
  if (!question.choices.empty()) {
    std::vector<std::string_view> words;
    for (const Choice& choice : question.choices) words.push_back(choice.word);
    const auto chosen = std::find_if(question.choices.begin(), question.choices.end(), [&](const Choice& choice) {
      return answer.is_string() && choice.word == answer.text;
    });
    if (chosen == question.choices.end()) {
      problems.error("bad-value", answer, describe(answer) + " is not an answer to " + question.id,
                     did_you_mean_or_list(answer.is_string() ? answer.text : "", words, "choose one of"));
      return std::nullopt;
    }
    rows = chosen->rows;
  }
  if (!keeps_places) move_to(rows, answer);
  if (question.choices.empty() && question.change.is(Value::Kind::null)) fill_holes(rows, answer);
  return rows;
}

std::optional<sim::Plan> plan_of(const Lesson& lesson, const Question& question, const Value& answer, bool keeps_places,
                                 Problems& problems) {
  Problems inner(problems.source());
  // A lesson's own answer must write an ISR as a list, as a scenario does.
  const bool is_literal = keeps_places && kind_of_answer(question) == AnswerKind::some_of;
  const Value taken = is_literal ? answer : taken_as(question, answer);
  const bool has_form = keeps_places || check_form(question, taken, inner);
  sim::Plan plan = question.part() == 1 ? lesson.plan : lesson.switched;
  // An expectation may not name an empty ISR, or a broker as a KRaft controller, but a learner may believe in both.
  // The rows are therefore read with the right answer, and the learner's nodes are put in afterwards.
  const auto named = keeps_places ? std::nullopt : nodes_named(question, taken, plan.config);
  const Value filling = named ? taken_as(question, question.answer) : taken;
  const auto rows = has_form ? rows_of(question, filling, keeps_places, inner) : std::nullopt;
  if (rows && !question.change.is(Value::Kind::null)) {
    Value scenario = scenario_of_part(lesson, question.part());
    Value change = question.change;
    if (!keeps_places) move_to(scenario, answer);
    if (!keeps_places) move_to(change, answer);
    fill_holes(change, answer);
    merge_patch(scenario, change);
    plan = read_plan(scenario, lesson.plan.file, inner);
    sim::set_seed(plan, lesson.plan.seed);
    if (question.part() == 2) plant(lesson, plan);
  }
  if (rows && !inner.has_errors()) read_expectations(*rows, Names(plan.config), plan, inner);
  if (rows && std::ranges::count(plan.expectations, sim::Expectation::Form::harm, &sim::Expectation::form) > 0)
    inner.error("bad-value", *rows, "a question cannot predict a harm",
                "predict a fact or a state, which one step proves");
  const bool is_good = !inner.has_errors();
  for (std::size_t i = 0; is_good && named && i < question.predict.items.size(); ++i) {
    ENSURE(plan.expectations.size() == question.predict.items.size());
    if (count_holes(question.predict.items[i]) > 0) plan.expectations[i].condition.nodes = *named;
  }
  take_errors(inner, problems);
  return is_good ? std::optional(std::move(plan)) : std::nullopt;
}

void check_answers(const Lesson& lesson, Problems& problems) {
  for (const Question& question : lesson.questions) {
    const bool is_good = plan_of(lesson, question, question.answer, true, problems).has_value();
    // What is wrong with the rows has been said.
    if (!is_good) continue;
    for (const Choice& choice : question.choices) {
      Value word;
      word.kind = Value::Kind::string;
      word.text = choice.word;
      plan_of(lesson, question, word, true, problems);
    }
    for (const WrongAnswer& wrong : question.wrong) plan_of(lesson, question, wrong.answer, false, problems);
  }
}

std::string stem_of(std::string_view path) {
  const std::size_t slash = path.rfind('/');
  std::string_view name = slash == std::string_view::npos ? path : path.substr(slash + 1);
  if (name.ends_with(".json")) name.remove_suffix(std::string_view(".json").size());
  return std::string(name);
}

Lesson read_lesson(const Value& root, std::string_view name, Problems& problems) {
  Lesson lesson;
  lesson.name = name;
  lesson.scenario = without_questions(root);
  const Value& value = *root.find("lesson");
  if (!is_object_or_error(value, "\"lesson\"", problems)) return lesson;
  check_keys(value, kLessonKeys, "a lesson", problems);
  if (const Value* minutes = find_needed(value, "minutes", "the lesson", problems)) {
    lesson.minutes = read_integer(*minutes, "\"minutes\"", 1, kMinutesMax, problems).value_or(0);
  }
  lesson.goal = read_needed_text(value, "goal", "the lesson", problems);
  lesson.teacher = read_needed_text(value, "teacher", "the lesson", problems);
  lesson.conclusion = read_optional_text(value, "conclusion", problems);
  lesson.kafka4 = read_optional_text(value, "kafka4", problems);
  if (const Value* topic = value.find("extends")) {
    lesson.extends = read_integer(*topic, "\"extends\"", 1, kLessonNumberMax, problems).value_or(0);
  }
  if (const Value* number = value.find("number")) {
    lesson.number = read_integer(*number, "\"number\"", 1, kLessonNumberMax, problems).value_or(0);
  }
  read_term_names(value, "covers", problems);  // only the page shows them
  read_course(value, lesson, problems);
  read_language_and_terms(value, lesson, problems);
  read_questions(value, "the lesson", '1', lesson.questions, problems);
  read_switch(value, lesson, problems);
  if (!problems.has_errors()) build_plans(lesson, problems);
  if (!problems.has_errors()) check_answers(lesson, problems);
  if (!problems.has_errors()) read_staging(value, lesson, problems);
  return lesson;
}

}  // namespace

int lesson_id(std::string_view name) {
  int value = 0;
  for (const char c : name) {
    if (c < '0' || c > '9') break;
    value = value * 10 + (c - '0');
    if (value > 999) break;
  }
  return value;
}

void check_lesson(const Value& root, std::string_view name, Problems& problems) { read_lesson(root, name, problems); }

Result<Lesson> load_lesson(std::string_view file_name, std::string_view text) {
  const Source source(file_name, text);
  Problems problems(source);
  Lesson lesson;
  if (auto root = parse_json_file(problems, {"lesson", "cluster{"})) {
    expand_words(*root);
    add_windows_and_end({}, *root, problems);
    read_plan(*root, file_name, problems);
    if (!problems.has_errors() && root->find("lesson") == nullptr) {
      problems.error("missing-key", root->at, root->at.offset + 1, "the scenario has no \"lesson\"");
    }
    if (!problems.has_errors()) lesson = read_lesson(*root, stem_of(file_name), problems);
  }
  return problems.finish(std::move(lesson));
}

Result<Lesson> load_lesson_file(const std::string& path) {
  Result<std::string> text = read_file(path, kTextBytesMax);
  if (!text.ok()) return {{}, std::move(text.errors), {}};
  return load_lesson(path, *text.value);
}

std::optional<sim::Plan> plan_of(const Lesson& lesson, const Question& question, const Value& answer,
                                 Problems& problems) {
  return plan_of(lesson, question, answer, false, problems);
}

Value scenario_of_part(const Lesson& lesson, int part) {
  Value scenario = lesson.scenario;
  if (part == 2 && lesson.switch_change.is_object()) merge_patch(scenario, lesson.switch_change);
  return scenario;
}

void add_switch_to_story(const Lesson& lesson, Value& scenario) {
  if (scenario.find("story") == nullptr || lesson.switch_ask.empty()) return;
  member_in(scenario, "story").text +=
      (lesson.language == "en" ? " In this run one thing is changed. " : " ") + lesson.switch_ask;
}

Value scenario_of(const Lesson& lesson, const Question& question, const Value& answer) {
  Value scenario = scenario_of_part(lesson, question.part());
  if (question.change.is(Value::Kind::null)) return scenario;
  Value change = question.change;
  fill_holes(change, answer);
  merge_patch(scenario, change);
  return scenario;
}

}  // namespace scenarios
