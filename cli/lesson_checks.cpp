#include "cli/lesson_checks.h"

#include <algorithm>
#include <filesystem>
#include <iterator>

#include "cli/load.h"
#include "cli/output.h"
#include "cli/scenario_file.h"
#include "scenarios/lab/answer_key.h"
#include "scenarios/lab/translation.h"

namespace cli {
namespace {

std::vector<std::string> translation_files(const std::filesystem::path& lesson) {
  std::vector<std::string> files;
  std::error_code error;
  const std::filesystem::path folder = lesson.parent_path();
  for (const auto& entry : std::filesystem::directory_iterator(folder.empty() ? "." : folder, error)) {
    const std::filesystem::path file = folder / entry.path().filename();
    if (file.stem().stem() == lesson.stem() && !lesson_of_translation(file.string()).empty()) {
      files.push_back(file.generic_string());
    }
  }
  std::ranges::sort(files);
  return files;
}

}  // namespace

std::string lesson_of_translation(const std::string& path) {
  std::filesystem::path file(path);
  if (file.extension() != ".jsonc" || file.stem().extension().string().size() != std::string_view(".ko").size()) {
    return "";
  }
  file.replace_extension().replace_extension(".json");
  std::error_code error;
  if (!std::filesystem::is_regular_file(file, error)) return "";
  // A damaged translation counts too, so that loading it reports the damage.
  return text_of_file(path).find("\"cluster\"") == std::string::npos ? file.generic_string() : "";
}

scenarios::Result<std::vector<playground::EmbeddedTranslation>> load_translations(const std::string& path) {
  scenarios::Result<std::vector<playground::EmbeddedTranslation>> result;
  std::vector<playground::EmbeddedTranslation> translations;
  for (const std::string& file : translation_files(path)) {
    auto lesson = scenarios::load_lesson_file(path);
    if (!lesson.value) break;  // the caller reports the problems of the lesson itself
    const std::string text = text_of_file(file);
    const scenarios::Source source(file, text);
    scenarios::Problems problems(source);
    scenarios::translate(*lesson.value, problems);
    auto found = problems.finish(0);
    std::ranges::move(found.errors, std::back_inserter(result.errors));
    std::ranges::move(found.warnings, std::back_inserter(result.warnings));
    translations.push_back({lesson.value->language, lesson.value->plan.title, text});
  }
  if (result.errors.empty()) result.value = std::move(translations);
  return result;
}

std::vector<scenarios::Problem> answer_key_errors(const std::string& path, const std::string& text) {
  // Most files are plain scenarios, which need not be loaded again.
  if (text.find("\"lesson\"") == std::string::npos) return {};
  const auto lesson = scenarios::load_lesson(path, text);
  if (!lesson.value) return {};
  const scenarios::Source source(path, text);
  scenarios::Problems problems(source);
  scenarios::check_answer_key(*lesson.value, problems);
  return problems.finish(0).errors;
}

void warn_of_answer_key(const std::string& path, const std::string& text) {
  std::vector<scenarios::Problem> problems = answer_key_errors(path, text);
  for (scenarios::Problem& problem : problems) problem.severity = scenarios::Problem::Severity::warning;
  print_problems(problems);
}

}  // namespace cli
