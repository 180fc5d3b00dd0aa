#include "cli/lessons.h"

#include <algorithm>
#include <filesystem>

#include "cli/paths.h"
#include "cli/scenario_file.h"
#include "cli/targets.h"
#include "model/base/stable_sort.h"
#include "reports/text/words.h"
#include "scenarios/json/file_kind.h"
#include "scenarios/json/source.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/lab/answer_key.h"
#include "scenarios/loader.h"

namespace cli {
namespace {

using scenarios::Member;
using scenarios::Problem;
using scenarios::Problems;
using scenarios::Value;

template <typename T>
void take(std::vector<Problem>& problems, const scenarios::Result<T>& result) {
  problems.insert(problems.end(), result.errors.begin(), result.errors.end());
}

bool load_lesson_of(LoadedSheet& loaded, std::vector<std::string> own, Problems& problems) {
  const std::string file = std::filesystem::path(loaded.sheet.lesson).filename().string();
  const std::string beside = std::filesystem::path(loaded.path)
                                 .replace_filename(file.ends_with(".json") ? file : file + ".json")
                                 .generic_string();
  if (is_lesson_file(beside)) own.push_back(beside);
  std::string wrong;
  loaded.lesson_path = lesson_file_of(loaded.sheet.lesson, own, wrong);
  if (loaded.lesson_path.empty()) {
    problems.error("unknown-lesson", loaded.sheet.lesson_value, wrong);
    return false;
  }
  auto lesson = scenarios::load_lesson_file(loaded.lesson_path);
  take(loaded.problems, lesson);
  if (!lesson.value) return false;
  loaded.lesson = std::move(*lesson.value);
  // A teacher may have changed the lesson since the sheet was written.
  if (!std::ranges::contains(lesson_files(), loaded.lesson_path)) {
    for (const int part : {1, 2}) scenarios::corrected_key(loaded.lesson, part);
  }
  return true;
}

constexpr std::size_t kSheetsMax = 200;

void judge_sheet(const Value& root, const std::vector<std::string>& own, bool with_first, LoadedSheet& loaded,
                 Problems& problems) {
  loaded.sheet = scenarios::read_sheet(root, problems);
  if (!loaded.sheet.lesson_value.is_string() || !load_lesson_of(loaded, own, problems)) return;
  scenarios::check_questions(loaded.sheet, loaded.lesson, problems);
  if (with_first) loaded.first = scenarios::judge(loaded.lesson, loaded.sheet.checked.first, problems);
  const bool is_whole = !problems.has_errors();
  loaded.now = scenarios::judge(loaded.lesson, loaded.sheet.answers, problems);
  loaded.is_readable = is_whole && (!problems.has_errors() || !loaded.now->runs.empty());
}

// The keys that the switch sets for all brokers, if it changes only these, and no topic or broker overrides them.
std::optional<std::vector<std::string>> settings_of(const scenarios::Lesson& lesson) {
  std::vector<std::string> settings;
  const Value& change = lesson.switch_change;
  if (!change.is_object()) return settings;
  const Value* cluster = change.find("cluster");
  const Value* config = cluster == nullptr ? nullptr : cluster->find("config");
  const bool is_config_alone = change.members.size() == 1 && config != nullptr && cluster->members.size() == 1;
  if (!is_config_alone) return std::nullopt;
  for (const Member& member : config->members) {
    const Value& value = member.value;
    if (value.is_array() || value.is_object() || value.is(Value::Kind::null)) return std::nullopt;
    settings.push_back(member.key + "=" + (value.is_string() ? value.text : scenarios::json_of(value)));
  }
  // --set changes these everywhere.
  const Value* base = lesson.scenario.find("cluster");
  for (const std::string_view part : {"topics", "per_broker"}) {
    const Value* others = base->find(part);
    const std::string text = others == nullptr ? "" : scenarios::json_of(*others);
    for (const Member& member : config->members) {
      if (text.find("\"" + member.key + "\"") != std::string::npos) return std::nullopt;
    }
  }
  return settings;
}

constexpr std::string_view kWriter = "fencepost lab check";

std::string scenario_text(const LoadedSheet& loaded, const scenarios::JudgedRun& run) {
  Value scenario = scenarios::scenario_of(loaded.lesson, *run.question, run.answer);
  // The schema is found from where the lesson lies.
  std::erase_if(scenario.members, [](const Member& member) { return member.key == "$schema"; });
  if (run.question->part() == 2) scenarios::add_switch_to_story(loaded.lesson, scenario);
  Member note;
  note.key = "note";
  note.value.kind = Value::Kind::string;
  note.value.text = "Run " + run.name + " of lesson " + loaded.lesson.name + ", written by " + std::string(kWriter) +
                    ", which overwrites it.";
  scenario.members.insert(scenario.members.begin(), std::move(note));
  return scenarios::json_text_of(scenario) + "\n";
}

}  // namespace

std::vector<std::string> lesson_files() {
  const std::string folder = lessons_folder();
  std::vector<std::string> files = folder.empty() ? std::vector<std::string>() : find_scenarios({folder}).files;
  model::stable_sort(files, {}, [](const std::string& file) { return scenarios::lesson_id(name_of(file)); });
  return files;
}

bool is_lesson_file(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return false;
  const std::string text = text_of_file(path);
  const scenarios::Source source(path, text);
  Problems problems(source);
  const auto root = scenarios::parse_json_file(problems, {"lesson", "sheets"});
  // A damaged lesson counts too, so that loading it reports the damage.
  if (!root) return text.find("\"questions\"") != std::string::npos;
  return root->find("lesson") != nullptr && root->find("lesson")->is_object();
}

std::vector<std::string> own_lesson_files(const std::vector<std::string>& paths, std::string& wrong) {
  std::vector<std::string> files;
  for (const std::string& path : paths) {
    std::error_code error;
    if (!std::filesystem::exists(path, error)) wrong = "there is no file or folder " + path;
    std::vector<std::string> found{path};
    if (std::filesystem::is_directory(path, error)) {
      found = find_scenarios({path}).files;
      std::erase_if(found, [](const std::string& file) { return !is_lesson_file(file); });
      if (found.empty()) wrong = "the folder " + path + " has no lesson";
    }
    model::stable_sort(found, {}, [](const std::string& file) { return scenarios::lesson_id(name_of(file)); });
    for (const std::string& file : found) {
      const auto same =
          std::ranges::find_if(files, [&](const std::string& one) { return name_of(one) == name_of(file); });
      if (same == files.end()) {
        files.push_back(file);
      } else if (!std::filesystem::equivalent(*same, file, error)) {
        wrong = *same + " and " + file + " have the same name, so a sheet could not tell them apart";
      }
    }
  }
  return files;
}

std::string lesson_file_to_open(const std::string& word, const std::vector<std::string>& own, std::string& wrong) {
  const auto number = scenarios::whole_number<int>(word);
  const auto has_that_id = [&](const std::string& file) { return number == scenarios::lesson_id(name_of(file)); };
  if (number && std::ranges::none_of(own, has_that_id)) {
    for (const std::string& file : lesson_files()) {
      const auto lesson = scenarios::load_lesson_file(file);
      if (lesson.value && lesson.value->number == *number) return lesson_file_of(name_of(file), own, wrong);
    }
  }
  return lesson_file_of(word, own, wrong);
}

std::string lesson_file_of(const std::string& word, const std::vector<std::string>& own, std::string& wrong) {
  const bool is_path = word.ends_with(".json");
  for (const std::string& file : own) {
    if (name_of(file) == (is_path ? name_of(word) : word)) return file;
  }
  std::error_code error;
  if (is_path && std::filesystem::is_regular_file(word, error)) return word;
  std::vector<std::string> files = lesson_files();
  files.insert(files.begin(), own.begin(), own.end());
  if (files.empty()) {
    wrong = std::string("the lessons are missing; ") + kDataHint;
    return "";
  }
  const auto number = scenarios::whole_number<int>(word);
  std::vector<std::string> names;
  for (const std::string& file : files) {
    const std::string name = name_of(file);
    const std::size_t dash = name.find('-');
    const std::string rest = dash == std::string::npos ? name : name.substr(dash + 1);
    if (name == word || rest == word || number == scenarios::lesson_id(name)) return file;
    names.push_back(name);
    names.push_back(rest);
  }
  const std::vector<std::string_view> known(names.begin(), names.end());
  const std::string hint = scenarios::did_you_mean(word, known);
  wrong = "there is no lesson \"" + word + "\"; " +
          (hint.empty() ? "\"fencepost lab list\" shows all, and --lessons adds your own" : hint);
  return "";
}

std::vector<LoadedSheet> load_sheets(const std::string& path, const std::vector<std::string>& own, bool with_first) {
  LoadedSheet loaded;
  loaded.path = path;
  scenarios::Result<std::string> text = scenarios::read_file(path, scenarios::kTextBytesMax);
  std::error_code error;
  for (scenarios::Problem& problem : text.errors) {
    if (!std::filesystem::is_directory(path, error)) continue;
    problem.message = "this is a folder";
    problem.hint = "\"fencepost lab grade\" takes all sheets below it";
  }
  take(loaded.problems, text);
  std::vector<LoadedSheet> sheets;
  const scenarios::Source source(path, text.ok() ? *text.value : std::string_view());
  Problems problems(source);
  const auto root = text.ok() ? scenarios::parse_json_file(problems, {"lesson", "sheets"}) : std::nullopt;
  const Value* list = root ? root->find("sheets") : nullptr;
  if (list != nullptr && (list->items.empty() || list->items.size() > kSheetsMax))
    problems.error("bad-value", *list, "\"sheets\" is a list of 1 to " + std::to_string(kSheetsMax) + " sheets");
  if (list == nullptr || problems.has_errors()) {
    loaded.text = text.value.value_or("");
    if (root && list == nullptr) judge_sheet(*root, own, with_first, loaded, problems);
    take(loaded.problems, problems.finish(0));
    sheets.push_back(std::move(loaded));
    return sheets;
  }
  sheets.resize(list->items.size());
  for (std::size_t i = 0; i < sheets.size(); ++i) {
    Problems of_sheet(source);
    sheets[i].path = path;
    judge_sheet(list->items[i], own, with_first, sheets[i], of_sheet);
    take(sheets[i].problems, of_sheet.finish(0));
  }
  return sheets;
}

bool is_good(const LoadedSheet& loaded) { return loaded.problems.empty(); }

std::string fingerprint_of(const scenarios::JudgedRun& run) { return reports::hex16(run.run.outcome.fingerprint); }

RunName name_run(const LoadedSheet& loaded, const scenarios::JudgedRun& run) {
  RunName name{loaded.lesson_path, {}, {}, ""};
  const bool is_own = !run.question->change.is(Value::Kind::null);
  if (run.question->part() == 2 && !loaded.lesson.defect.empty()) name.defects.push_back(loaded.lesson.defect);
  if (run.question->part() == 1 && !is_own) return name;
  const auto settings = is_own ? std::nullopt : settings_of(loaded.lesson);
  if (settings) {
    name.settings = *settings;
    return name;
  }
  std::filesystem::path beside(loaded.path);
  beside.replace_filename(beside.stem().string() + (loaded.text.empty() ? "-" + loaded.lesson.name : "") + "-run-" +
                          run.name + ".json");
  name.path = beside.generic_string();
  name.scenario = scenario_text(loaded, run);
  return name;
}

}  // namespace cli
