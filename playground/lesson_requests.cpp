#include "playground/lesson_requests.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "playground/catalogue.h"
#include "playground/scenario_limits.h"
#include "reports/lesson/evidence_words.h"
#include "reports/page/comparison_data.h"
#include "reports/page/page_focus.h"
#include "reports/text/words.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/lab/answer.h"
#include "scenarios/lab/answer_key.h"
#include "scenarios/lab/played_steps.h"
#include "scenarios/lab/subjects.h"
#include "scenarios/lab/translation.h"
#include "sim/kernel/harm_measures.h"

namespace playground {
namespace {

using reports::JsonWriter;
using scenarios::AnswerKind;
using scenarios::JudgedAnswer;
using scenarios::JudgedRun;
using scenarios::Judgement;
using scenarios::Lesson;
using scenarios::Mark;
using scenarios::Member;
using scenarios::Question;
using scenarios::Value;

scenarios::Result<Lesson> requested_lesson(const Value& request) {
  const std::string_view text = text_member(request, "text");
  ProblemList problems = check_text_size(text);
  if (!problems.empty()) return {{}, std::move(problems), {}};
  auto lesson = scenarios::load_lesson(text_member(request, "name"), text);
  if (!lesson.value) return lesson;
  problems = check_plan_size(lesson.value->plan);
  if (problems.empty()) problems = check_plan_size(lesson.value->switched);
  const std::string_view translation = text_member(request, "translation");
  if (problems.empty()) problems = check_text_size(translation);
  if (!problems.empty()) return {{}, std::move(problems), {}};
  if (translation.empty()) return lesson;
  const scenarios::Source source("translation", translation);
  scenarios::Problems of_translation(source);
  scenarios::translate(*lesson.value, of_translation);
  return of_translation.finish(std::move(*lesson.value));
}

// The problems of answers that cannot be read, or that design too large a run. They have no place in any text.
ProblemList check_page_answers(const Lesson& lesson, const std::vector<Member>& answers) {
  const scenarios::Source nowhere("", "");
  scenarios::Problems problems(nowhere);
  for (const Member& answer : answers) {
    const auto question = std::ranges::find(lesson.questions, answer.key, &Question::id);
    if (question == lesson.questions.end()) {
      return {problem_without_place("unknown-key", "the lesson has no question " + scenarios::json_string(answer.key))};
    }
    const auto plan = scenarios::plan_of(lesson, *question, answer.value, problems);
    if (!plan || kind_of_answer(*question) != AnswerKind::design) continue;
    if (ProblemList too_large = check_plan_size(*plan); !too_large.empty()) return too_large;
  }
  ProblemList found;
  for (const scenarios::Problem& one : problems.finish(0).errors) {
    found.push_back(problem_without_place(one.code, one.message, one.hint));
  }
  return found;
}

Judgement judge_checked_answers(const Lesson& lesson, const std::vector<Member>& answers, scenarios::PartOrder order) {
  const scenarios::Source nowhere("", "");
  scenarios::Problems none(nowhere);
  return scenarios::judge(lesson, answers, none, order);
}

// A file of its own, which the requests "run" and "why" and the command line can take.
std::string scenario_file_text(const Lesson& lesson, Value scenario, int part) {
  scenarios::erase_member(scenario, "$schema");
  if (part == 2 && !lesson.defect.empty()) {
    Value& defects = scenarios::member_in(scenario, "defects");
    defects.kind = Value::Kind::array;
    defects.items.push_back(scenarios::tree_of_json(scenarios::json_string(lesson.defect)));
  }
  if (part == 2) scenarios::add_switch_to_story(lesson, scenario);
  return scenarios::json_text_of(scenario) + "\n";
}

// "b1 and b2", "yes", "50", or "crash b2, at 10s; pause b3, at 20s, for 5s".
std::string answer_in_words(const Value& answer) {
  if (answer.is(Value::Kind::boolean)) return answer.boolean ? "yes" : "no";
  if (answer.is_string()) return answer.text;
  std::vector<std::string> parts;
  for (const Value& item : answer.items) parts.push_back(answer_in_words(item));
  for (const Member& member : answer.members) parts.push_back(member.key + " " + answer_in_words(member.value));
  if (answer.is_object()) return reports::joined(parts, ", ");
  if (!answer.is_array()) return scenarios::json_of(answer);
  if (parts.empty()) return "none";
  return answer.items.front().is_object() ? reports::joined(parts, "; ") : reports::listed(parts);
}

// The same in the language of the lesson.
std::string label_of_answer(const Lesson& lesson, const Question& question, const Value& answer) {
  const Value taken = taken_as(question, answer);
  const auto choice = std::ranges::find(question.choices, taken.text, &scenarios::Choice::word);
  if (choice != question.choices.end()) return choice->label;
  if (lesson.language == "en" || kind_of_answer(question) != AnswerKind::some_of || taken.items.empty()) {
    return answer_in_words(taken);
  }
  std::vector<std::string> members;
  members.reserve(taken.items.size());
  for (const Value& item : taken.items) members.push_back(item.text);
  return reports::joined(members, ", ");
}

void write_run_point(JsonWriter& json, std::string_view key, const JudgedRun& run, scenarios::RunPoint point) {
  json.key(key);
  json.begin_object();
  json.member("t", point.at.us);
  json.member("row", point.steps == 0 ? -1 : reports::PageFocus(run.plan, run.run).row_of(point.steps - 1));
  json.end_object();
}

void write_direction(JsonWriter& json, const scenarios::Direction& direction) {
  json.member("headline", direction.headline);
  json.list("subjects", direction.subjects);
  json.list("layers", direction.layers);
  if (!direction.partition.empty()) json.member("partition", direction.partition);
}

void write_subjects(JsonWriter& json, const scenarios::Subjects& subjects) {
  json.key("about");
  json.begin_object();
  if (subjects.partition) json.member("partition", *subjects.partition);
  json.list("nodes", subjects.nodes);
  json.end_object();
}

void write_played_steps(JsonWriter& json, const Judgement& key, const std::vector<scenarios::PlayedStep>& steps) {
  json.key("steps");
  json.begin_array();
  for (const auto& [step, point] : steps) {
    json.begin_object();
    write_direction(json, step->direction);
    if (!step->picture.empty()) json.member("picture", step->picture);
    write_run_point(json, "point", key.runs.front(), point);
    json.member("is_proof", step->kind == scenarios::ShownStep::Kind::proof);
    json.member("is_watch", step->kind == scenarios::ShownStep::Kind::watch);
    json.end_object();
  }
  json.end_array();
}

// The designs that the lesson knows, in alphabetical order, so that their order does not show the right one.
void write_known_designs(JsonWriter& json, const Question& question) {
  std::vector<std::pair<std::string, std::string>> designs;
  designs.emplace_back(answer_in_words(question.answer), scenarios::json_of(question.answer));
  for (const scenarios::WrongAnswer& wrong : question.wrong) {
    designs.emplace_back(answer_in_words(wrong.answer), scenarios::json_of(wrong.answer));
  }
  std::ranges::sort(designs);
  json.key("designs");
  json.begin_array();
  for (const auto& [label, answer] : designs) {
    json.begin_object();
    json.member("label", label);
    json.member("json", answer);
    json.end_object();
  }
  json.end_array();
}

std::string_view name_of_answer_kind(AnswerKind kind) {
  switch (kind) {
    case AnswerKind::one_of:
      return "one_of";
    case AnswerKind::some_of:
      return "some_of";
    case AnswerKind::number:
      return "number";
    case AnswerKind::design:
      return "design";
    case AnswerKind::text:
      break;
  }
  return "text";
}

void write_lesson_question(JsonWriter& json, const Lesson& lesson, const Question& question) {
  json.begin_object();
  json.member("id", question.id);
  json.member("ask", question.ask);
  json.member("picture", question.picture);
  json.member("kind", name_of_answer_kind(kind_of_answer(question)));
  write_direction(json, question.show.direction);
  write_subjects(json, subjects_of_question(lesson, question));
  std::vector<std::string> options =
      options_of(question, (question.part() == 1 ? lesson.plan : lesson.switched).config);
  json.list("options", options);
  for (std::size_t i = 0; i < question.choices.size(); ++i) options[i] = question.choices[i].label;
  json.list("labels", options);
  if (kind_of_answer(question) == AnswerKind::design) {
    json.member("budget", question.budget);
    write_known_designs(json, question);
  }
  json.end_object();
}

// `validate` reports the steps that cannot be played, and the page goes on without them.
std::vector<scenarios::PlayedStep> playable_steps(const Lesson& lesson, int part, const Judgement& key,
                                                  const std::vector<scenarios::Round>& rounds,
                                                  const Question* question) {
  const scenarios::Source nowhere("", "");
  scenarios::Problems ignored(nowhere);
  if (rounds.empty()) return {};
  return question == nullptr ? steps_of_opening(lesson.opening(part), key.runs.front(), rounds, ignored)
                             : steps_of_answer(*question, key.runs.front(), rounds, ignored);
}

void write_lesson_part(JsonWriter& json, Lesson& lesson, int part) {
  const Judgement key = scenarios::corrected_key(lesson, part);
  const std::vector<scenarios::Round> rounds = scenarios::rounds_of(key);
  std::vector<std::int64_t> times;
  json.begin_object();
  const sim::Plan& plan = part == 1 ? lesson.plan : lesson.switched;
  json.member("mode", plan.mode);
  json.member("kafka", plan.version);
  write_direction(json, lesson.opening(part).direction);
  const std::vector<scenarios::PlayedStep> opening = playable_steps(lesson, part, key, rounds, nullptr);
  write_played_steps(json, key, opening);
  times.reserve(opening.size());
  for (const scenarios::PlayedStep& step : opening) times.push_back(step.point.at.us);
  json.member("text", scenario_file_text(lesson, scenarios::scenario_of_part(lesson, part), part));
  json.key("rounds");
  json.begin_array();
  for (const scenarios::Round& round : rounds) {
    json.begin_object();
    write_run_point(json, "curtain", key.runs.front(), round.curtain);
    json.key("questions");
    json.begin_array();
    for (const Question* question : round.questions) write_lesson_question(json, lesson, *question);
    json.end_array();
    json.end_object();
    times.push_back(round.curtain.at.us);
    for (const scenarios::RunPoint& proof : round.proofs) times.push_back(proof.at.us);
    for (const Question* question : round.questions) {
      for (const auto& step : playable_steps(lesson, part, key, rounds, question)) times.push_back(step.point.at.us);
    }
  }
  // The run does not show how to design another run, so these questions come last and have no curtain.
  for (const Question& question : lesson.questions) {
    if (question.part() != part || kind_of_answer(question) != AnswerKind::design) continue;
    json.begin_object();
    json.key("questions");
    json.begin_array();
    write_lesson_question(json, lesson, question);
    json.end_array();
    json.end_object();
  }
  json.end_array();
  json.list("times", times);
  json.end_object();
}

// What the run shows about each expectation of a right answer, or about the first one that a wrong answer misses.
void write_shown(JsonWriter& json, const JudgedRun& run, const JudgedAnswer& shown) {
  const bool is_wrong = shown.mark == Mark::wrong;
  const std::size_t begin = is_wrong ? shown.expectation : shown.rows_begin;
  std::vector<std::string> findings;
  for (std::size_t i = begin; i < (is_wrong ? begin + 1 : shown.rows_end); ++i) {
    const reports::EvidenceWords words = reports::words_of_evidence(run.plan, run.run, i, evidence_of(run, i));
    // Only the first expectation is what the question asks. A sentence about a later fact would be unclear.
    const bool is_state = run.plan.expectations[i].form == sim::Expectation::Form::state;
    if (i == begin || is_state) findings.push_back(words.finding.empty() ? words.event : words.finding);
  }
  json.member("finding", reports::joined(findings, " "));
  json.member("headline", reports::headline_of_evidence(run.plan, run.run, begin, evidence_of(run, begin)));
  write_subjects(json, subjects_of_answer(run, shown));
  write_run_point(json, "proof", run, proof_of(run, shown));
}

const JudgedAnswer& judged_answer_to(const Judgement& judgement, std::string_view id) {
  return *std::ranges::find_if(judgement.answers, [&](const JudgedAnswer& one) { return one.question->id == id; });
}

// The run's answer in words. It is empty if the run confirms none of the possible answers.
std::string truth_of(const Lesson& lesson, const JudgedAnswer& key) {
  return key.mark == Mark::wrong ? "" : label_of_answer(lesson, *key.question, key.answer);
}

struct MeasuredValue {
  std::string text;  // empty: the run has no value
  std::optional<std::int64_t> amount;
};

MeasuredValue measured_in(Lesson& lesson, int part) {
  using enum scenarios::Measure::Kind;
  const scenarios::Measure& measure = lesson.measure;
  const std::size_t side = part == 1 ? 0 : 1;
  if (measure.kind == answers) {
    const Judgement key = scenarios::corrected_key(lesson, part);
    return {truth_of(lesson, judged_answer_to(key, measure.questions.at(side))), {}};
  }
  JudgedRun run;
  run.plan = part == 1 ? lesson.plan : lesson.switched;
  const sim::Expectation& row = measure.rows.at(side);
  if (measure.kind == number) run.plan.expectations = {row};
  run.run = sim::run_with_causes(run.plan);
  if (measure.kind == harm) {
    const sim::Measure found = run.run.outcome.impact.harms.at(measure.harm);
    return {reports::amount_in_words(sim::kHarmMeasures.at(measure.harm).is_time(), found), found.value};
  }
  std::optional<std::int64_t> amount;
  if (measure.kind == number) {
    amount = scenarios::whole_number<std::int64_t>(evidence_of(run, 0).found);
  } else if (const auto fact = first_fact_of(run, row)) {
    amount = run.run.outcome.facts[*fact].at.us - std::max<std::int64_t>(0, row.from.us);
  }
  return {amount ? reports::amount_in_words(measure.kind != number, sim::exactly(*amount)) : "", amount};
}

std::vector<Member> answers_in(const Value& request, std::string_view key) {
  const Value* answers = request.find(key);
  return answers == nullptr ? std::vector<Member>() : answers->members;
}

}  // namespace

ProblemList answer_lesson(const Value& request, Session& /*session*/, JsonWriter& json) {
  auto loaded = requested_lesson(request);
  if (!loaded.value) return loaded.errors;
  Lesson& lesson = *loaded.value;
  json.member("title", lesson.plan.title);
  json.member("story", lesson.plan.story);
  json.member("language", lesson.language);
  json.member("notice", lesson.notice);
  json.member("has_measure", lesson.measure.kind != scenarios::Measure::Kind::none);
  json.member("usually", lesson.usually);
  json.member("precisely", lesson.precisely);
  json.member("conclusion", lesson.conclusion);
  json.member("kafka4", lesson.kafka4);
  json.member("switch_label", lesson.switch_label);
  json.member("switch_ask", lesson.switch_ask + (lesson.switch_detail.empty() ? "" : " ") + lesson.switch_detail);
  json.key("parts");
  json.begin_array();
  for (const int part : {1, 2}) write_lesson_part(json, lesson, part);
  json.end_array();
  json.key("terms");
  json.begin_array();
  for (const auto& [name, meaning] : lesson.terms) write_term(json, {name, meaning});
  json.end_array();
  return {};
}

ProblemList answer_judge(const Value& request, Session& /*session*/, JsonWriter& json) {
  auto loaded = requested_lesson(request);
  if (!loaded.value) return loaded.errors;
  Lesson& lesson = *loaded.value;
  const std::string id(text_member(request, "question"));
  const Value* answer = request.find("answer");
  if (answer == nullptr || answer->is(Value::Kind::null)) {
    return {problem_without_place("missing-key", "the request has no answer")};
  }
  const std::vector<Member> answers{{id, {}, 0, *answer}};
  if (ProblemList problems = check_page_answers(lesson, answers); !problems.empty()) return problems;
  const Question& question = *std::ranges::find(lesson.questions, id, &Question::id);
  const Judgement key = scenarios::corrected_key(lesson, question.part());
  const Judgement judgement = judge_checked_answers(lesson, answers, scenarios::PartOrder::any);
  const JudgedAnswer& judged = judged_answer_to(judgement, id);
  if (judged.mark == Mark::too_wide) {
    return {problem_without_place("bad-value", "several answers fit this range", "give one number")};
  }
  const bool is_design = kind_of_answer(question) == AnswerKind::design;
  json.member("right", judged.mark == Mark::right);
  json.member("said", label_of_answer(lesson, question, *answer));
  // The reason of the right answer would give a design away, and the learner may try again.
  const bool withholds = is_design && judged.mark == Mark::wrong;
  json.member("because", judged.known != nullptr ? judged.known->because : withholds ? "" : question.because);
  json.member("kafka4", withholds ? "" : question.kafka4);
  if (is_design) {
    json.member("text", scenario_file_text(lesson, scenario_of(lesson, question, *answer), question.part()));
    write_shown(json, judgement.runs.front(), judged);
    return {};
  }
  json.member("truth", truth_of(lesson, judged_answer_to(key, id)));
  json.member("reason", question.because);
  // Every answer leads to the proof of the right one. The rounds rely on that.
  write_shown(json, key.runs.front(), judged_answer_to(key, id));
  write_played_steps(json, key, playable_steps(lesson, question.part(), key, scenarios::rounds_of(key), &question));
  return {};
}

ProblemList answer_measure(const Value& request, Session& /*session*/, JsonWriter& json) {
  auto loaded = requested_lesson(request);
  if (!loaded.value) return loaded.errors;
  Lesson& lesson = *loaded.value;
  if (lesson.measure.kind == scenarios::Measure::Kind::none) {
    return {problem_without_place("missing-key", "the lesson has no measure")};
  }
  json.member("label", lesson.measure.label);
  json.key("runs");
  json.begin_array();
  for (const int part : {1, 2}) {
    const MeasuredValue value = measured_in(lesson, part);
    json.begin_object();
    json.member("name", part == 1 ? lesson.measure.first_run : lesson.switch_label);
    json.member("value", value.text);
    if (value.amount) json.member("amount", *value.amount);
    json.end_object();
  }
  json.end_array();
  return {};
}

ProblemList answer_sheet(const Value& request, Session& /*session*/, JsonWriter& json) {
  const auto loaded = requested_lesson(request);
  if (!loaded.value) return loaded.errors;
  const Lesson& lesson = *loaded.value;
  scenarios::Sheet sheet;
  sheet.name = text_member(request, "learner");
  sheet.sentence = text_member(request, "sentence");
  if (std::max(sheet.name.size(), sheet.sentence.size()) > scenarios::kStringBytesMax) {
    return {problem_without_place("too-long", "the name or the sentence is too long for a sheet", "shorten it")};
  }
  sheet.answers = answers_in(request, "last");
  std::vector<Member> first = answers_in(request, "first");
  for (const auto* answers : {&first, &sheet.answers}) {
    if (ProblemList problems = check_page_answers(lesson, *answers); !problems.empty()) return problems;
  }
  const Judgement judgement = judge_checked_answers(lesson, sheet.answers, scenarios::PartOrder::part_1_first);
  sheet.checked = checked_of(judgement, std::move(first), FENCEPOST_VERSION, reports::hex16);
  json.member("file", "lab-" + lesson.name + ".json");
  json.member("sheet", text_of_sheet(lesson, sheet));
  return {};
}

}  // namespace playground
