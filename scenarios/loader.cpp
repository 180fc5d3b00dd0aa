#include "scenarios/loader.h"

#include "scenarios/json/file_kind.h"
#include "scenarios/json/json_value.h"
#include "scenarios/lab/lesson.h"
#include "scenarios/plan/vacuous_expectations.h"

namespace scenarios {
namespace {

bool is_other_mode(const Value& root, const std::string& asked) {
  const Value* cluster = root.find("cluster");
  const Value* mode = cluster == nullptr ? nullptr : cluster->find("mode");
  return !asked.empty() && asked != (mode == nullptr ? sim::Plan{}.mode : mode->text);
}

}  // namespace

Result<sim::Plan> load_scenario(std::string_view file_name, std::string_view text, const LoadOptions& asked) {
  const Source source(file_name, text);
  Problems problems(source);
  sim::Plan plan;
  auto root = parse_json(problems);
  if (root && !refuse_other_kind(*root, FileKind::scenario, problems)) {
    apply_edits(asked.edits, *root, problems);
    LoadOptions options = asked;
    if (is_other_mode(*root, asked.mode)) options.without_expectations = true;
    plan = read_plan(*root, file_name, problems, options);
    if (!problems.has_errors()) mark_vacuous_expectations(plan);
    const bool has_lesson = root->find("lesson") != nullptr && !options.without_expectations;
    if (has_lesson && !problems.has_errors()) check_lesson(*root, plan.file, problems);
  }
  return problems.finish(std::move(plan));
}

Result<sim::Plan> load_scenario_file(const std::string& path, const LoadOptions& options) {
  Result<std::string> text = read_file(path, kTextBytesMax);
  if (!text.ok()) return {{}, std::move(text.errors), {}};
  return load_scenario(path, *text.value, options);
}

}  // namespace scenarios
