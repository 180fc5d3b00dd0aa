#include <algorithm>
#include <optional>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/commands/lab_screens.h"
#include "cli/known_words.h"
#include "cli/lesson_checks.h"
#include "cli/lessons.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/scenario_file.h"
#include "model/base/stable_sort.h"
#include "reports/lesson/lesson_page.h"
#include "scenarios/lab/answer.h"

namespace cli {
namespace {

int refuse(const std::string& sentence) { return refuse_usage("lab", sentence); }

// Empty: it is bad, which is said.
std::optional<scenarios::Lesson> load(const std::string& path) {
  auto lesson = scenarios::load_lesson_file(path);
  print_problems(lesson.errors);
  return std::move(lesson.value);
}

// A teacher's lesson may be a copy of one of ours, so only the name of its file can number it.
int number_of(const scenarios::Lesson& lesson, const std::string& path) {
  return std::ranges::contains(lesson_files(), path) ? static_cast<int>(lesson.number) : lesson.id();
}

int list_lessons(const LabArguments& arguments) {
  const std::vector<std::string> files = arguments.lessons.empty() ? lesson_files() : arguments.lessons;
  if (files.empty()) return refuse(std::string("the lessons are missing; ") + kDataHint);
  std::vector<reports::ListedLesson> lessons;
  for (const std::string& file : files) {
    const auto lesson = load(file);
    if (!lesson) return kBadScenario;
    lessons.push_back({number_of(*lesson, file), lesson->id(), lesson->name, lesson->plan.title, lesson->minutes,
                       lesson->is_topic(), lesson->extends, lesson->plan.mode, lesson->plan.version});
  }
  model::stable_sort(lessons, {}, &reports::ListedLesson::number);
  const std::string text = arguments.format == Format::json
                               ? reports::json_of_lessons(lessons)
                               : reports::text_of_lessons(lessons) + "begin: " + shell_word(arguments.run.program) +
                                     " lab start " + (arguments.lessons.empty() ? "1" : shell_word(files.front())) +
                                     "\n";
  return print(text) ? kGood : kUsage;
}

reports::LessonPage page_of(const scenarios::Lesson& lesson, const std::string& path, const std::string& sheet,
                            const std::string& program) {
  reports::LessonPage page;
  page.number = number_of(lesson, path);
  // With the path in the sheet, `lab check` finds a teacher's lesson again.
  page.name = std::ranges::contains(lesson_files(), path) ? lesson.name : path;
  page.title = lesson.plan.title;
  page.story = lesson.plan.story;
  page.goal = lesson.goal;
  page.minutes = lesson.minutes;
  page.plan = &lesson.plan;
  page.switch_ask = lesson.switch_ask;
  for (const scenarios::Question& question : lesson.questions) {
    (question.part() == 1 ? page.questions : page.switched)
        .push_back({question.id, question.ask, scenarios::form_of(question)});
  }
  const std::string call = shell_word(program) + " ";
  page.commands = {call + "lab check " + shell_word(sheet), call + "run " + shell_word(path),
                   call + "step " + shell_word(path), call + "report " + shell_word(path)};
  return page;
}

int open_lesson(const LabArguments& arguments) {
  std::string wrong;
  const std::string path = lesson_file_to_open(arguments.which.front(), arguments.lessons, wrong);
  if (path.empty()) return refuse(wrong);
  const auto lesson = load(path);
  if (!lesson) return kBadScenario;
  if (!std::ranges::contains(lesson_files(), path)) warn_of_answer_key(path, text_of_file(path));
  if (arguments.action == "screens") return print(text_of_screens(*lesson)) ? kGood : kUsage;
  const std::string out = arguments.out.empty() ? "lab-" + lesson->name + ".json" : arguments.out;
  const reports::LessonPage page = page_of(*lesson, path, out, arguments.run.program);
  if (arguments.page) return print(reports::text_of_page(page)) ? kGood : kUsage;
  if (!create_file("lab", out, reports::sheet_of_page(page))) return kUsage;
  return print("wrote " + out + ": read it, write your predictions into it, then\n  " + page.commands.front() + "\n")
             ? kGood
             : kUsage;
}

int lab_command(const LabArguments& arguments) {
  if (arguments.action == "list") return list_lessons(arguments);
  if (arguments.action == "start" || arguments.action == "screens") return open_lesson(arguments);
  return arguments.action == "check" ? check_sheets(arguments) : grade_sheets(arguments);
}

constexpr const char* kLabHelp = R"(
"lab list" shows the short course and the longer lessons, with the numbers that the playground
gives them.

"lab start" writes an answer sheet, which has a story and questions with a blank for each
prediction. It also takes the path of your own lesson.

"lab check" stores your first predictions in the sheet and runs the story. For each wrong prediction
it shows the event that contradicts it. Then one setting changes, and you predict again. The exit
code is 11 until every answer is right.

"lab grade" checks the sheets of a whole class. It shows each learner's first and current score,
whether the run stored in each sheet is genuine, and how many learners gave each wrong answer.

"lab screens" lists the time and the headline of a lesson's openings, questions, steps and proofs.
Between them, the playground can add screens from the run's story.

Examples:
  fencepost lab list
  fencepost lab start 1 && fencepost lab check lab-100-writing-a-record.json
  fencepost lab start 5 --page
  fencepost lab grade class --format json)";

const std::vector<std::string>& lab_actions() {
  static const std::vector<std::string> kWords{"list", "start", "check", "grade", "screens"};
  return kWords;
}

void add_lab_options(Options& options, LabArguments& lab) {
  lab.run.program = options.program;
  options.add({"ACTION", &lab.action, "", "one of: " + alternatives(lab_actions()), FileKind::none, lab_actions()})
      .is_required = true;
  options.add({"LESSON|SHEET", &lab.which, "...",
               "start, screens: a number or a name; check: sheets; grade: sheets or folders", FileKind::any,
               lesson_names()});
  options.add({"--out,-o", &lab.out, "FILE", "start: the sheet to write (default lab-NN-NAME.json)", FileKind::any});
  options.add(
      {"--lessons", &lab.lessons, "PATH", "your own lesson, or a folder of them; can be repeated", FileKind::any});
  options.add({"--page", &lab.page, "", "start: print the lesson instead of writing a sheet"});
  add_format(options);
  add_colour(options);
}

Wrong read_lab(const Texts& texts, LabArguments& lab) {
  if (auto wrong = choose("ACTION", lab.action, lab_actions())) return wrong;
  if (auto wrong = read_format(texts, formats(), lab.format)) return wrong;
  if (auto wrong = read_colour(texts, lab.run.colour)) return wrong;
  const bool is_start = lab.action == "start";
  if (!is_start && (!lab.out.empty() || lab.page)) return "--out and --page belong to start";
  if (lab.page && !lab.out.empty()) return "--page writes no file; leave out --out";
  const bool has_format = lab.action == "list" || lab.action == "grade";
  if (!has_format && lab.format != Format::text) return "--format json is for list and grade";
  if (lab.action == "list") lab.lessons.insert(lab.lessons.end(), lab.which.begin(), lab.which.end());
  std::string mistake;
  lab.lessons = own_lesson_files(lab.lessons, mistake);
  if (!mistake.empty()) return mistake;
  if (lab.action == "list") return std::nullopt;
  if ((is_start || lab.action == "screens") && lab.which.size() != 1) {
    return lab.action + " takes one lesson: its number or name (fencepost lab list)";
  }
  if (lab.which.empty()) return lab.action + " takes one SHEET or more";
  return std::nullopt;
}

}  // namespace

constexpr Command kLabCommand = make_command<LabArguments, add_lab_options, read_lab, lab_command>(
    {"lab", Task::learn, "take a lesson: predict a run, then check your predictions", kLabHelp});

}  // namespace cli
