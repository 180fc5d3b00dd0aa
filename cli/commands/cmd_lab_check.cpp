#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "cli/commands/event_name.h"
#include "cli/lessons.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/own_files.h"
#include "reports/lesson/evidence_words.h"
#include "reports/lesson/lesson_check.h"
#include "reports/text/words.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/source.h"
#include "scenarios/json/value_tree.h"

namespace cli {
namespace {

using scenarios::JudgedAnswer;
using scenarios::Mark;

// Stores the answers before any result is printed: an answer after the result is no prediction.
bool store(const LoadedSheet& loaded, std::vector<RunName>& names) {
  const auto checked = scenarios::checked_of(*loaded.now, loaded.sheet.checked.first, kVersion, reports::hex16);
  // A list of sheets comes from the playground, which has stored the first answers.
  const std::string text = loaded.text.empty() ? "" : scenarios::with_checked(loaded.text, loaded.sheet, checked);
  if (text != loaded.text && !replace_file(loaded.path, text)) return false;
  const std::string folder = loaded.path.substr(0, loaded.path.rfind('/') + 1);
  OwnFiles own("lab", folder);
  for (RunName& name : names) {
    if (name.scenario.empty()) continue;
    const std::optional<std::string> given = own.put(name.path.substr(name.path.rfind('/') + 1), name.scenario);
    if (!given) return false;
    name.path = folder + *given;
  }
  own.print_kept();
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
  // A state from the boot has no causes worth reading.
  const bool is_of_boot = by.step == sim::Cause() || by.at < sim::Time{0};
  if (row.form != sim::Expectation::Form::state) return by.fact ? name_of_event(run.run, *by.fact) : "";
  if (is_of_boot) return "";
  const sim::Time at = run.run.outcome.expectations[judged.expectation].at;
  std::string seconds = fmt::format("{}.{:06}", at.us / 1'000'000, at.us % 1'000'000);
  seconds.erase(seconds.find_last_not_of('0') + 1);
  if (seconds.ends_with('.')) seconds.pop_back();
  return fmt::format("{} at {}s", row.state_text, seconds);
}

reports::CheckedAnswer answer_of(const LabArguments& arguments, const LoadedSheet& loaded, const JudgedAnswer& judged,
                                 const std::vector<RunName>& names) {
  reports::CheckedAnswer answer;
  answer.id = judged.question->id;
  answer.ask = judged.question->ask;
  using State = reports::CheckedAnswer::State;
  constexpr std::array kStates{State::open,  State::waiting,  State::right,
                               State::wrong, State::too_wide, State::unreadable};
  answer.state = kStates[static_cast<std::size_t>(judged.mark)];
  if (judged.mark == Mark::open) return answer;
  answer.answer = scenarios::json_of(judged.answer);
  if (judged.mark == Mark::right) answer.because = judged.question->because;
  if (judged.mark == Mark::right || judged.mark == Mark::wrong) answer.kafka4 = judged.question->kafka4;
  if (judged.mark != Mark::wrong) return answer;
  const scenarios::JudgedRun& run = loaded.now->runs[judged.run];
  answer.contradiction =
      reports::text_of_evidence(reports::words_of_evidence(run.plan, run.run, judged.expectation, judged.refutation));
  if (judged.known != nullptr) answer.because = judged.known->because;
  const std::string event = event_of(run, judged);
  answer.command = event.empty() ? command_of(arguments, names[judged.run], run, "run")
                                 : command_of(arguments, names[judged.run], run, "why") + " " + shell_word(event);
  return answer;
}

bool show(const LabArguments& arguments, const LoadedSheet& loaded, const std::vector<RunName>& names) {
  const scenarios::Judgement& now = *loaded.now;
  reports::CheckedLesson lesson;
  lesson.name = loaded.lesson.name;
  lesson.title = loaded.lesson.plan.title;
  lesson.sheet = loaded.path;
  lesson.switch_ask = loaded.lesson.switch_ask;
  const auto is_unanswered = [](const JudgedAnswer& judged) {
    return judged.mark == Mark::open || judged.mark == Mark::unreadable;
  };
  bool is_part_1_open = false;
  for (const JudgedAnswer& judged : now.answers) {
    if (judged.question->part() == 1) ++lesson.switched;
    is_part_1_open = is_part_1_open || (judged.question->part() == 1 && is_unanswered(judged));
    lesson.answers.push_back(answer_of(arguments, loaded, judged, names));
  }
  if (!is_part_1_open) lesson.switch_detail = loaded.lesson.switch_detail;
  if (std::ranges::none_of(now.answers, is_unanswered)) {
    lesson.usually = loaded.lesson.usually;
    lesson.precisely = loaded.lesson.precisely;
    lesson.conclusion = loaded.lesson.conclusion;
    lesson.kafka4 = loaded.lesson.kafka4;
  }
  for (std::size_t i = 0; i < now.runs.size(); ++i) {
    lesson.commands.push_back(command_of(arguments, names[i], now.runs[i], "run"));
  }
  return print(reports::text_of_check(lesson, columns(), is_coloured(arguments.run.colour)));
}

// nullopt: an output cannot be written.
std::optional<sim::Check> check_sheet(const LabArguments& arguments, const LoadedSheet& loaded) {
  print_problems(loaded.problems);
  if (!loaded.is_readable) return sim::broken_load_check();
  std::vector<RunName> names;
  for (const scenarios::JudgedRun& run : loaded.now->runs) names.push_back(name_run(loaded, run));
  if (!store(loaded, names) || !show(arguments, loaded, names)) return std::nullopt;
  if (!is_good(loaded)) return sim::broken_load_check();
  const bool are_all_right = scenarios::count_right(*loaded.now) == loaded.lesson.questions.size();
  return sim::decided_check("every answer is right", are_all_right, sim::Verdict::not_met);
}

}  // namespace

int check_sheets(const LabArguments& arguments) {
  std::vector<sim::Check> checks;
  bool is_written = true;
  for (const std::string& path : arguments.which) {
    if (path != arguments.which.front() && !print("\n")) return kUsage;
    for (const LoadedSheet& loaded : load_sheets(path, arguments.lessons, false)) {
      const std::optional<sim::Check> check = check_sheet(arguments, loaded);
      if (check) checks.push_back(*check);
      is_written &= check.has_value();
    }
  }
  return is_written ? exit_code(checks) : kUsage;
}

}  // namespace cli
