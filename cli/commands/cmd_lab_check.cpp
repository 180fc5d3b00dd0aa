#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "cli/commands/event_name.h"
#include "cli/lessons.h"
#include "cli/load.h"
#include "cli/output.h"
#include "reports/lesson/lesson_check.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/source.h"
#include "scenarios/json/value_tree.h"

namespace cli {
namespace {

using scenarios::JudgedAnswer;
using scenarios::Mark;
using scenarios::Member;

// The first answer to a question stays; the others are those of this check.
scenarios::Checked checked_of(const LoadedSheet& loaded) {
  scenarios::Checked checked;
  checked.version = kVersion;
  checked.first = loaded.sheet.checked.first;
  for (const scenarios::JudgedRun& run : loaded.now->runs) checked.runs.emplace_back(run.name, fingerprint_of(run));
  for (const JudgedAnswer& judged : loaded.now->answers) {
    // An answer that no run can refute is no prediction, so it is not kept as the first one.
    if (!is_judged(judged) || judged.mark == Mark::too_wide) continue;
    Member answer;
    answer.key = judged.question->id;
    answer.value = judged.answer;
    checked.last.push_back(answer);
    if (scenarios::find_answer(checked.first, answer.key) == nullptr) checked.first.push_back(std::move(answer));
  }
  const auto by_question = [](const Member& a, const Member& b) { return a.key < b.key; };
  std::stable_sort(checked.first.begin(), checked.first.end(), by_question);
  return checked;
}

// Stores the answers before any result is printed: an answer after the result is no prediction.
bool store(const LoadedSheet& loaded, const std::vector<RunName>& names) {
  const std::string text = scenarios::with_checked(loaded.text, loaded.sheet, checked_of(loaded));
  if (text != loaded.text && !replace_file(loaded.path, text)) return false;
  for (const RunName& name : names) {
    if (name.scenario.empty()) continue;
    const auto there = scenarios::read_file(name.path, scenarios::kTextBytesMax).value;
    if (there && !is_of_check(*there)) {
      print_error("fencepost lab: " + name.path + " exists already and stays as it is; move it away\n");
      return false;
    }
    if (there != name.scenario && !write_file(name.path, name.scenario)) return false;
  }
  return true;
}

std::string command_of(const LabArguments& arguments, const RunName& name, const scenarios::JudgedRun& run,
                       std::string_view command) {
  RunArguments call = arguments.run;
  call.settings = name.settings;
  call.defects = name.defects;
  return repeat_command(call, command, name.path, run.plan.seed);
}

// The EVENT for `why` that explains what contradicts the answer. Empty: the answer is not contradicted.
std::string event_of(const scenarios::JudgedRun& run, const JudgedAnswer& judged) {
  const sim::Refutation& by = judged.refutation;
  const sim::Expectation& row = run.plan.expectations[judged.expectation];
  // A state from the boot has no causes worth reading. A later change has.
  const bool is_of_boot = by.step == sim::Cause() || by.at < sim::Time{0};
  if (is_of_boot && by.later.is_event()) return std::to_string(by.later.event());
  if (row.form != sim::Expectation::Form::state) return by.fact ? name_of_event(run.run, *by.fact) : "";
  if (by.kind == sim::Refutation::Kind::beyond_the_run) return "";
  const sim::Time at = run.run.outcome.expectations[judged.expectation].at;
  std::string seconds = fmt::format("{}.{:06}", at.us / 1'000'000, at.us % 1'000'000);
  seconds.erase(seconds.find_last_not_of('0') + 1);
  if (seconds.ends_with('.')) seconds.pop_back();
  return fmt::format("{} at {}s", row.state_text, seconds);
}

reports::CheckedAnswer answer_of(const LabArguments& arguments, const LoadedSheet& loaded, const JudgedAnswer& judged,
                                 const std::vector<RunName>& names, const std::vector<reports::StepWords>& words) {
  reports::CheckedAnswer answer;
  answer.id = judged.question->id;
  answer.ask = judged.question->ask;
  using State = reports::CheckedAnswer::State;
  constexpr std::array kStates{State::open, State::waiting, State::right, State::wrong, State::too_wide};
  answer.state = kStates[static_cast<std::size_t>(judged.mark)];
  if (judged.mark == Mark::open) return answer;
  answer.answer = scenarios::json_of(judged.answer);
  if (judged.mark == Mark::right) answer.because = judged.question->because;
  if (judged.mark != Mark::wrong) return answer;
  const scenarios::JudgedRun& run = loaded.now->runs[judged.run];
  answer.contradiction =
      reports::refutation_text(run.plan, run.run, judged.expectation, judged.refutation, words[judged.run]);
  if (judged.known != nullptr) answer.because = judged.known->because;
  const std::string event = event_of(run, judged);
  answer.command = event.empty() ? command_of(arguments, names[judged.run], run, "run")
                                 : command_of(arguments, names[judged.run], run, "why") + " " + shell_word(event);
  return answer;
}

bool show(const LabArguments& arguments, const LoadedSheet& loaded, const std::vector<RunName>& names) {
  const scenarios::Judgement& now = *loaded.now;
  std::vector<reports::StepWords> words;
  for (const scenarios::JudgedRun& run : now.runs) words.emplace_back(run.plan, run.run);
  reports::CheckedLesson lesson;
  lesson.name = loaded.lesson.name;
  lesson.title = loaded.lesson.plan.title;
  lesson.sheet = loaded.path;
  lesson.switch_ask = loaded.lesson.switch_ask;
  for (const JudgedAnswer& judged : now.answers) {
    if (judged.question->part() == 1) ++lesson.switched;
    lesson.answers.push_back(answer_of(arguments, loaded, judged, names, words));
  }
  for (std::size_t i = 0; i < now.runs.size(); ++i) {
    lesson.commands.push_back(command_of(arguments, names[i], now.runs[i], "run"));
  }
  return print(reports::text_of_check(lesson, columns(), is_coloured(arguments.run.colour)));
}

int check_sheet(const LabArguments& arguments, const std::string& path) {
  const LoadedSheet loaded = load_sheet(path, false);
  print_problems(loaded.problems);
  if (!is_good(loaded)) return kBadScenario;
  std::vector<RunName> names;
  for (const scenarios::JudgedRun& run : loaded.now->runs) names.push_back(name_run(loaded, run));
  if (!store(loaded, names)) return kUsage;
  if (!show(arguments, loaded, names)) return kInternal;
  return scenarios::count_right(*loaded.now) == loaded.lesson.questions.size() ? kGood : kNotMet;
}

}  // namespace

int check_sheets(const LabArguments& arguments) {
  int exit = kGood;
  for (const std::string& path : arguments.which) {
    if (path != arguments.which.front() && !print("\n")) return kInternal;
    exit = worse_of(exit, check_sheet(arguments, path));
  }
  return exit;
}

}  // namespace cli
