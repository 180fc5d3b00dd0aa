#include "cli/lesson_checks.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <filesystem>
#include <iterator>

#include "cli/load.h"
#include "cli/output.h"
#include "model/base/lower_case.h"
#include "playground/scenario_limits.h"
#include "reports/lesson/glossary.h"
#include "scenarios/json/decode.h"
#include "scenarios/json/suggest.h"
#include "scenarios/lab/answer_key.h"
#include "scenarios/lab/translation.h"

namespace cli {
namespace {

using Translations = std::vector<playground::EmbeddedTranslation>;

enum class TranslationContent : std::uint8_t { texts, scenario, unknown };

bool is_plain_file(const std::filesystem::path& path) {
  std::error_code error;
  return std::filesystem::is_regular_file(path, error);
}

// A damaged file or another encoding is recognised too, so that loading the file reports the cause.
TranslationContent translation_content(const std::string& path) {
  if (!is_plain_file(path)) return TranslationContent::unknown;
  const std::string text =
      scenarios::read_file(path, scenarios::kTextBytesMax, scenarios::Unmarked::latin1).value.value_or("");
  const scenarios::Source source(path, text);
  scenarios::Problems ignored(source);
  const std::optional<scenarios::Value> root = scenarios::parse_json(ignored);
  const auto has = [&](const std::string& key) {
    return root ? root->find(key) != nullptr : text.find('"' + key + '"') != std::string::npos;
  };
  if (has("texts") && has("language")) return TranslationContent::texts;
  return has("cluster") ? TranslationContent::scenario : TranslationContent::unknown;
}

// Returns "ko" for NAME.ko.jsonc beside NAME.json. The result is empty for a name of another form.
std::string language_in_name(const std::filesystem::path& file, const std::filesystem::path& lesson) {
  const std::string code = file.stem().extension().string();
  const bool fits = file.extension() == ".jsonc" && file.stem().stem() == lesson.stem() &&
                    code.size() == std::string_view(".ko").size();
  return fits ? code.substr(1) : "";
}

std::vector<std::string> translation_files(const std::filesystem::path& lesson) {
  std::vector<std::string> files;
  std::error_code error;
  const std::filesystem::path folder = lesson.parent_path();
  for (const auto& entry : std::filesystem::directory_iterator(folder.empty() ? "." : folder, error)) {
    const std::filesystem::path file = folder / entry.path().filename();
    if (!file.filename().string().starts_with(lesson.stem().string()) || !is_plain_file(file)) continue;
    if (!language_in_name(file, lesson).empty() || lesson_of_translation(file.string()) == lesson) {
      files.push_back(file.generic_string());
    }
  }
  std::ranges::sort(files);
  return files;
}

scenarios::Problem translation_warning(const std::string& file, std::string message, std::string hint) {
  scenarios::Problem problem;
  problem.severity = scenarios::Problem::Severity::warning;
  problem.file = file;
  problem.code = "translation-file";
  problem.message = std::move(message);
  problem.hint = std::move(hint);
  return problem;
}

scenarios::Result<playground::EmbeddedTranslation> read_translation(const std::string& file, scenarios::Lesson lesson) {
  scenarios::Result<std::string> text = scenarios::read_file(file, playground::kScenarioBytesMax);
  for (scenarios::Problem& problem : text.errors) {
    if (problem.code == "encoding") problem.hint = "save it as UTF-8, not in a local encoding such as CP949";
  }
  if (!text.value) return {{}, std::move(text.errors), {}};
  const scenarios::Source source(file, *text.value);
  scenarios::Problems problems(source);
  scenarios::translate(lesson, problems);
  return problems.finish(playground::EmbeddedTranslation{lesson.language, lesson.plan.title, *text.value});
}

scenarios::Result<playground::EmbeddedTranslation> load_translation(const std::string& file,
                                                                    const std::filesystem::path& path) {
  const auto unused = [&](const std::string& cause, std::string hint) {
    return scenarios::Result<playground::EmbeddedTranslation>{
        {},
        {},
        {translation_warning(file, "this file is not used as a translation, because " + cause, std::move(hint))}};
  };
  auto lesson = scenarios::load_lesson_file(path.string());
  if (translation_content(file) == TranslationContent::scenario) {
    if (!lesson.value) return {};
    return unused("it holds a whole scenario", R"(a translation has "language" and "texts", and no "cluster")");
  }
  if (!lesson.value) return unused(path.filename().string() + " is not a lesson", "");
  const std::string language = language_in_name(file, path);
  if (language.empty()) {
    return unused("of its name",
                  "name it " + path.stem().string() + ".LANGUAGE.jsonc, with a code of two letters such as ko or pt");
  }
  auto loaded = read_translation(file, std::move(*lesson.value));
  if (loaded.value && loaded.value->language != model::lower_case(language)) {
    loaded.warnings.push_back(
        translation_warning(file, "the name says " + language + R"(, but "language" is )" + loaded.value->language,
                            R"(the page goes by "language", and shows one translation for each language)"));
  }
  return loaded;
}

void check_introduced_terms(const scenarios::Lesson& lesson, scenarios::Problems& problems) {
  std::vector<std::string_view> known;
  for (const reports::Term& term : reports::glossary()) known.push_back(term.name);
  for (const auto& own : lesson.terms) known.push_back(own.first);
  const auto check = [&](const scenarios::Show& show) {
    for (const scenarios::Value& name : show.introduces) {
      if (std::ranges::count(known, name.text) > 0) continue;
      const std::string hint = scenarios::did_you_mean(name.text, known);
      problems.error("bad-value", name, scenarios::describe(name) + " is not a term",
                     hint.empty() ? R"(explain it under "terms", or see "fencepost describe terms")" : hint);
    }
  };
  std::ranges::for_each(lesson.openings, check);
  std::ranges::for_each(lesson.questions, check, &scenarios::Question::show);
}

}  // namespace

bool holds_translation(const std::string& path) { return translation_content(path) == TranslationContent::texts; }

std::string lesson_of_translation(const std::string& path) {
  constexpr auto kExtensions = std::to_array<std::string_view>({".json", ".json5", ".jsonc", ".txt"});
  const std::filesystem::path file(path);
  if (std::ranges::count(kExtensions, model::lower_case(file.extension().string())) == 0) return "";
  std::string name = file.filename().string();
  for (std::size_t end = name.rfind('.'); end != std::string::npos; end = name.find_last_of("._- ")) {
    name.resize(end);
    const std::filesystem::path lesson = file.parent_path() / (name + ".json");
    if (lesson == file || !is_plain_file(lesson) || holds_translation(lesson.string())) continue;
    const TranslationContent content = translation_content(path);
    const bool is_named_so = content == TranslationContent::unknown && !language_in_name(file, lesson).empty();
    return content == TranslationContent::texts || is_named_so ? lesson.generic_string() : "";
  }
  return "";
}

scenarios::Result<Translations> load_translations(const std::string& path) {
  scenarios::Result<Translations> result;
  Translations translations;
  for (const std::string& file : translation_files(path)) {
    auto found = load_translation(file, path);
    std::ranges::move(found.errors, std::back_inserter(result.errors));
    std::ranges::move(found.warnings, std::back_inserter(result.warnings));
    if (found.value) translations.push_back(std::move(*found.value));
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
  check_introduced_terms(*lesson.value, problems);
  return problems.finish(0).errors;
}

void warn_of_answer_key(const std::string& path, const std::string& text) {
  std::vector<scenarios::Problem> problems = answer_key_errors(path, text);
  for (scenarios::Problem& problem : problems) problem.severity = scenarios::Problem::Severity::warning;
  print_problems(problems);
}

}  // namespace cli
