#include "scenarios/lab/staging.h"

#include <algorithm>
#include <optional>

#include "scenarios/json/decode.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/lab/lesson.h"
#include "scenarios/lab/lesson_members.h"
#include "scenarios/plan/expectations.h"
#include "scenarios/plan/harm_expectations.h"
#include "scenarios/plan/names.h"
#include "sim/kernel/harm_measures.h"

namespace scenarios {
namespace {

// The page asks for a moment at each step, and a run has room for 100 such moments.
constexpr std::size_t kShownStepsMax = 8, kSubjectsMax = 6;

void read_subjects(const Value& list, const sim::Plan& plan, Direction& direction, Problems& problems) {
  if (!is_list_or_error(list, "\"subjects\"", kSubjectsMax, problems)) return;
  direction.subjects.clear();
  const Names names(plan.config);
  bool has_partition = false;
  for (const Value& item : list.items) {
    const auto name = read_text(item, "a subject", problems);
    if (!name) continue;
    if (names.node(*name) || !(names.topic(*name) || names.topic(name->substr(0, name->rfind('-'))))) {
      if (const auto node = names.find_node(*name, item, problems))
        direction.subjects.push_back(plan.config.name_of(*node));
    } else if (has_partition) {
      problems.error("conflict", item, "only one subject can be a partition", R"("picture": "cluster" draws them all)");
    } else if (const auto partition = names.find_partition(*name, item.at, item.end, problems)) {
      direction.partition = plan.config.name_of(*partition);
      has_partition = true;
    }
  }
}

std::vector<std::string> read_layers(const Value& list, Problems& problems) {
  std::vector<std::string> layers;
  if (!list.is_array()) {
    problems.error("wrong-type", list, "\"layers\" is a list, not " + describe(list), "write [] for no layer");
  }
  for (const Value& item : list.items) {
    if (item.is_string() && std::ranges::count(kLayers, item.text) > 0) {
      layers.push_back(item.text);
    } else {
      problems.error("bad-value", item, describe(item) + " is not a layer",
                     did_you_mean_or_list(item.text, kLayers, "known"));
    }
  }
  return layers;
}

Direction read_direction(const Value& object, Direction inherited, const sim::Plan& plan, Problems& problems) {
  inherited.headline = read_optional_text(object, "headline", problems);
  if (const Value* subjects = object.find("subjects")) read_subjects(*subjects, plan, inherited, problems);
  if (const Value* layers = object.find("layers")) inherited.layers = read_layers(*layers, problems);
  return inherited;
}

std::optional<sim::Expectation> read_one_row(const Value& row, sim::Plan plan, Problems& problems) {
  Value list = tree_of_json("[]");
  list.items.push_back(row);
  Problems inner(problems.source());
  read_expectations(list, Names(plan.config), plan, inner);
  const bool is_good = !inner.has_errors() && !plan.expectations.empty();
  for (Problem& problem : inner.finish(0).errors) problems.add(std::move(problem));
  return is_good ? std::optional(plan.expectations.back()) : std::nullopt;
}

sim::Expectation read_awaited_fact(const Value& row, std::string_view what, const sim::Plan& plan, Problems& problems) {
  if (row.find("fact") != nullptr) return read_one_row(row, plan, problems).value_or(sim::Expectation());
  problems.error("bad-value", row, std::string(what) + " names no fact",
                 R"(write {"fact": "became_leader", "after": "8s"})");
  return {};
}

ShownStep read_shown_step(const Value& object, const Direction& inherited, const sim::Plan& plan, Problems& problems) {
  constexpr auto kKeys = std::to_array<std::string_view>({"at", "headline", "layers", "picture", "subjects", "when"});
  ShownStep step;
  step.written = object;
  if (!is_object_or_error(object, "a step", problems)) return step;
  check_keys(object, kKeys, "a step", problems);
  step.direction = read_direction(object, inherited, plan, problems);
  step.picture = read_picture(object, problems);
  const Value *at = object.find("at"), *when = object.find("when");
  if (at != nullptr && when != nullptr) {
    problems.error("conflict", *when, R"(a step has either "at" or "when")", "remove one of them");
  }
  if (at != nullptr) {
    step.kind = ShownStep::Kind::time;
    step.when.from.us = read_duration(*at, "\"at\"", {{}, {plan.until.us}}, problems).value_or(model::Duration{}).us;
  } else if (when != nullptr && when->is_string() && when->text == "watch") {
    step.kind = ShownStep::Kind::watch;
  } else if (when != nullptr) {
    step.kind = ShownStep::Kind::fact;
    step.when = read_awaited_fact(*when, "\"when\"", plan, problems);
  }
  return step;
}

Show read_show(const Value& owner, const Direction& inherited, const sim::Plan& plan, Problems& problems) {
  constexpr auto kKeys = std::to_array<std::string_view>({"headline", "introduces", "layers", "steps", "subjects"});
  Show show{{"", inherited.subjects, inherited.layers}, {}};
  const Value* object = owner.find("show");
  if (object == nullptr || !is_object_or_error(*object, "\"show\"", problems)) return show;
  check_keys(*object, kKeys, "\"show\"", problems);
  show.direction = read_direction(*object, inherited, plan, problems);
  show.introduces = read_term_names(*object, "introduces", problems);
  const Value* steps = object->find("steps");
  if (steps == nullptr || !is_list_or_error(*steps, "\"steps\"", kShownStepsMax, problems)) return show;
  for (const Value& item : steps->items) show.steps.push_back(read_shown_step(item, show.direction, plan, problems));
  const auto is_proof = [](const ShownStep& step) { return step.kind == ShownStep::Kind::proof; };
  const bool has_proof = owner.find("answer") != nullptr;
  if (std::ranges::count_if(show.steps, is_proof) != (has_proof ? 1 : 0)) {
    problems.error("bad-value", *steps,
                   has_proof ? "exactly one step of a question is its proof" : "only a question has a proof",
                   R"(the proof is the step without "at" and "when")");
  }
  return show;
}

void read_measured_harm(const Value& name, Measure& measure, Problems& problems) {
  measure.kind = Measure::Kind::harm;
  const std::optional<std::size_t> harm = name.is_string() ? find_harm(name.text) : std::nullopt;
  measure.harm = harm.value_or(0);
  if (harm) return;
  std::vector<std::string_view> known;
  known.reserve(sim::kHarmMeasures.size());
  for (const sim::HarmMeasure& row : sim::kHarmMeasures) known.push_back(row.name());
  problems.error("bad-value", name, describe(name) + " is not a harm", did_you_mean_or_list(name.text, known, "known"));
}

void read_measured_number(const Value& row, Lesson& lesson, Problems& problems) {
  lesson.measure.kind = Measure::Kind::number;
  if (count_holes(row) != 1 || row.find("at") == nullptr) {
    problems.error("bad-value", row, R"("number" is a state at a time, with "?" for its value)",
                   R"x(write {"at": "12s", "acknowledged(p1)": "?"})x");
    return;
  }
  Value filled = row, zero = tree_of_json("0");
  move_to(zero, row);
  fill_holes(filled, zero);
  for (std::size_t part = 0; part < 2 && !problems.has_errors(); ++part) {
    lesson.measure.rows.at(part) =
        read_one_row(filled, part == 0 ? lesson.plan : lesson.switched, problems).value_or(sim::Expectation());
  }
}

void read_measured_answers(const Value& ids, Lesson& lesson, Problems& problems) {
  lesson.measure.kind = Measure::Kind::answers;
  for (std::size_t part = 0; part < 2; ++part) {
    const std::string id = ids.items.size() == 2 ? ids.items[part].text : "";
    const auto question = std::ranges::find(lesson.questions, id, &Question::id);
    if (question == lesson.questions.end() || question->part() != (part == 0 ? 1 : 2) ||
        !question->change.is(Value::Kind::null)) {
      problems.error("bad-value", ids, "\"answers\" names a prediction of part 1 and one of part 2",
                     R"(write ["1a", "2a"])");
      return;
    }
    lesson.measure.questions.at(part) = id;
  }
}

void read_measure(const Value& object, Lesson& lesson, Problems& problems) {
  constexpr auto kKinds = std::to_array<std::string_view>({"answers", "harm", "number", "time_until"});
  constexpr auto kKeys =
      std::to_array<std::string_view>({"answers", "first_run", "harm", "label", "number", "time_until"});
  if (!is_object_or_error(object, "\"measure\"", problems)) return;
  check_keys(object, kKeys, "\"measure\"", problems);
  Measure& measure = lesson.measure;
  measure.label = read_needed_text(object, "label", "\"measure\"", problems);
  measure.first_run = read_optional_text(object, "first_run", problems);
  if (std::ranges::count_if(kKinds, [&](std::string_view key) { return object.find(key) != nullptr; }) != 1) {
    problems.error("missing-key", object.at, object.at.offset + 1, "a lesson ends on exactly one measure",
                   R"(give one of "answers", "harm", "number" and "time_until")");
    return;
  }
  if (const Value* name = object.find("harm")) read_measured_harm(*name, measure, problems);
  if (const Value* row = object.find("number")) read_measured_number(*row, lesson, problems);
  if (const Value* ids = object.find("answers")) read_measured_answers(*ids, lesson, problems);
  if (const Value* row = object.find("time_until")) {
    measure.kind = Measure::Kind::time_until;
    measure.rows[0] = read_awaited_fact(*row, "\"time_until\"", lesson.plan, problems);
    if (!problems.has_errors()) measure.rows[1] = read_awaited_fact(*row, "\"time_until\"", lesson.switched, problems);
  }
}

}  // namespace

std::string read_picture(const Value& object, Problems& problems) {
  constexpr auto kPictures = std::to_array<std::string_view>({"brokers", "cluster", "leaders", "partition"});
  const Value* picture = object.find("picture");
  if (picture == nullptr) return "";
  if (std::ranges::count(kPictures, picture->text) == 0) {
    problems.error("bad-value", *picture, describe(*picture) + " is not a picture",
                   did_you_mean_or_list(picture->text, kPictures, "known"));
  }
  return picture->text;
}

void read_staging(const Value& value, Lesson& lesson, Problems& problems) {
  auto question = lesson.questions.begin();
  for (std::size_t part = 0; part < 2; ++part) {
    const Value& owner = part == 0 ? value : *value.find("switch");
    const sim::Plan& plan = part == 0 ? lesson.plan : lesson.switched;
    lesson.openings.at(part) = read_show(owner, lesson.openings[0].direction, plan, problems);
    for (const Value& item : owner.find("questions")->items) {
      question->show = read_show(item, lesson.openings.at(part).direction, plan, problems);
      if (!question->change.is(Value::Kind::null) && !question->show.steps.empty()) {
        problems.error("conflict", *item.find("show"), "the learner designs this run, so it has no fixed steps",
                       "remove \"steps\"");
      }
      ++question;
    }
  }
  if (const Value* measure = value.find("measure")) read_measure(*measure, lesson, problems);
}

}  // namespace scenarios
