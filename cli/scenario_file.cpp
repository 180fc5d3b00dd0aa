#include "cli/scenario_file.h"

#include <algorithm>

#include "cli/lesson_checks.h"
#include "cli/load.h"
#include "cli/paths.h"
#include "cli/standard_input.h"
#include "reports/text/words.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/source.h"
#include "scenarios/loader.h"
#include "scenarios/plan/kafka_only.h"

namespace cli {
namespace {

reports::FileProblem problem_of(const scenarios::Problem& problem) {
  return {problem.severity == scenarios::Problem::Severity::warning,
          problem.line,
          problem.column,
          problem.code,
          problem.message,
          problem.hint,
          scenarios::text_of(problem)};
}

std::vector<std::pair<std::int32_t, std::int32_t>> places_in(const scenarios::Value& root, std::string_view key) {
  std::vector<std::pair<std::int32_t, std::int32_t>> places;
  const scenarios::Value* list = root.find(key);
  if (list == nullptr) return places;
  for (const scenarios::Value& item : list->items) places.emplace_back(item.at.line, item.at.column);
  return places;
}

}  // namespace

ScenarioFile load_file(const std::string& path, const RunArguments& arguments) {
  scenarios::Result<sim::Plan> loaded = load_plan(path, arguments);
  ScenarioFile file{path, path.empty() ? shown_name(path) : name_of(path), std::move(loaded.value), {}};
  for (const scenarios::Problem& problem : loaded.errors) file.problems.push_back(problem_of(problem));
  for (const scenarios::Problem& problem : loaded.warnings) file.problems.push_back(problem_of(problem));
  return file;
}

std::string name_of_question(const RunArguments& arguments) {
  return arguments.edits.faults.empty() ? "no fault" : reports::joined(arguments.edits.faults, "; ");
}

reports::TestedScenario untested_scenario(const ScenarioFile& file, const RunArguments& arguments) {
  const bool has_file = !file.path.empty();
  return {.file = has_file ? file.path : file.name,
          .name = has_file ? file.name : name_of_question(arguments),
          .problems = file.problems,
          .is_verbose = arguments.verbose,
          .has_file = has_file};
}

ScenarioFile load_file_and_lesson(const std::string& path) {
  const std::string lesson = lesson_of_translation(path);
  RunArguments unchanged;
  unchanged.replays = unchanged.is_on_kafka = true;  // a file is valid if any command can take it
  ScenarioFile file = load_file(lesson.empty() ? path : lesson, unchanged);
  if (!file.plan && holds_translation(file.path)) {
    scenarios::Problem orphan;
    orphan.file = path;
    orphan.code = "translation-file";
    orphan.message = "this is a translation without its lesson";
    orphan.hint = "put it beside the lesson NAME.json, as NAME.LANGUAGE.jsonc";
    file.problems = {problem_of(orphan)};
  }
  if (!file.plan) return file;
  // It does not matter which settings the model lacks if only Kafka's code can play the scenario.
  const auto is_of_model = [](const reports::FileProblem& problem) { return problem.code == "not-modelled"; };
  if (std::ranges::any_of(file.problems, is_of_model) && needs_kafka(text_of_file(file.path)))
    std::erase_if(file.problems, is_of_model);
  auto translations = load_translations(file.path);
  const auto key_errors = answer_key_errors(file.plan->file, text_of_file(file.path));
  if (!key_errors.empty() || !translations.ok()) file.plan.reset();
  for (const auto& problems : {key_errors, translations.errors, translations.warnings}) {
    for (const scenarios::Problem& problem : problems) file.problems.push_back(problem_of(problem));
  }
  return file;
}

bool needs_kafka(const std::string& text) {
  const std::vector<scenarios::Problem> errors = scenarios::load_scenario("", text).errors;
  return std::ranges::count(errors, scenarios::kNeedsKafka, &scenarios::Problem::code) > 0;
}

std::string text_of_file(const std::string& path) {
  return read_input(path, scenarios::kTextBytesMax).value.value_or("");
}

reports::EntryPlaces places_of(const std::string& path, const std::string& text) {
  const scenarios::Source source(path, text);
  scenarios::Problems problems(source);
  const std::optional<scenarios::Value> root = scenarios::parse_json(problems);
  if (!root) return {};
  return {places_in(*root, "expect"), places_in(*root, "faults"), places_in(*root, "exposes")};
}

}  // namespace cli
