#include <algorithm>

#include "cli/lessons.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/targets.h"
#include "reports/lesson/class_table.h"
#include "scenarios/json/value_tree.h"

namespace cli {
namespace {

using scenarios::Judgement;
using scenarios::Mark;

const scenarios::JudgedRun* find_run(const LoadedSheet& loaded, const std::string& name) {
  const auto& runs = loaded.now->runs;
  const auto at = std::find_if(runs.begin(), runs.end(), [&](const auto& run) { return run.name == name; });
  return at == runs.end() ? nullptr : &*at;
}

// What the fingerprints in the sheet are worth. A run of a question that changes the scenario is compared only while
// the answer is the one that was checked.
void prove(const LoadedSheet& loaded, reports::GradedSheet& graded) {
  const scenarios::Checked& checked = loaded.sheet.checked;
  if (checked.version.empty()) {
    graded.run = "never checked";
    return;
  }
  graded.is_proved = !checked.runs.empty();
  for (const auto& [name, fingerprint] : checked.runs) {
    const scenarios::JudgedRun* run = find_run(loaded, name);
    const scenarios::Value* last = scenarios::find_answer(checked.last, name);
    const bool has_changed = run == nullptr || (last != nullptr && !scenarios::same_value(*last, run->answer));
    if (!has_changed && fingerprint_of(*run) == fingerprint) continue;
    graded.is_proved = false;
    graded.run = has_changed                   ? "answers changed since the check"
                 : checked.version == kVersion ? "not a run of this lesson: invented or edited"
                                               : "of version " + checked.version + ", this is " + kVersion;
    if (!has_changed) return;
  }
  const auto is_missing = [&](const scenarios::JudgedRun& run) {
    return std::none_of(checked.runs.begin(), checked.runs.end(),
                        [&](const auto& kept) { return kept.first == run.name; });
  };
  if (graded.is_proved && std::any_of(loaded.now->runs.begin(), loaded.now->runs.end(), is_missing)) {
    graded.is_proved = false;
    graded.run = "not all of it was checked";
  }
  if (graded.run.empty()) graded.run = graded.is_proved ? "proved" : "nothing was checked";
}

reports::GradedSheet graded_of(const LoadedSheet& loaded) {
  reports::GradedSheet graded;
  graded.file = loaded.path;
  graded.lesson = loaded.lesson.name;
  graded.name = loaded.sheet.name;
  graded.sentence = loaded.sheet.sentence;
  graded.now = scenarios::count_right(*loaded.now);
  for (const scenarios::JudgedAnswer& judged : loaded.first->answers) {
    graded.first.push_back(
        {judged.question->id, is_judged(judged) ? scenarios::json_of(judged.answer) : "", judged.mark == Mark::right});
  }
  for (const scenarios::JudgedAnswer& judged : loaded.now->answers) {
    if (judged.mark == Mark::unreadable) ++graded.unreadable;
  }
  prove(loaded, graded);
  return graded;
}

}  // namespace

int grade_sheets(const LabArguments& arguments) {
  const Found found = find_scenarios(arguments.which);
  for (const std::string& mistake : found.mistakes) print_error("fencepost lab: " + mistake + "\n");
  if (!found.mistakes.empty()) return kUsage;
  if (!found.left_out.empty()) print_error("fencepost lab: " + found.left_out + "\n");
  std::vector<reports::GradedSheet> sheets;
  std::size_t broken = 0;
  bool are_all_good = true;
  for (const std::string& path : found.files) {
    const bool is_named = std::find(arguments.which.begin(), arguments.which.end(), path) != arguments.which.end();
    // In a folder of sheets lie the scenarios that `check` has written beside them.
    if (!is_named && kind_of_file(path) == scenarios::FileKind::scenario) continue;
    for (const LoadedSheet& loaded : load_sheets(path, arguments.lessons, true)) {
      print_problems(loaded.problems);
      are_all_good = are_all_good && is_good(loaded);
      if (loaded.is_readable) {
        sheets.push_back(graded_of(loaded));
      } else {
        ++broken;
      }
    }
  }
  const std::string text = arguments.format == Format::json ? reports::json_of_class(sheets, broken)
                                                            : reports::text_of_class(sheets, broken);
  if (!print(text)) return kUsage;
  return are_all_good ? kGood : kBadScenario;
}

}  // namespace cli
