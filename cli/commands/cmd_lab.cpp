#include <optional>

#include "cli/commands/commands.h"
#include "cli/lessons.h"
#include "cli/load.h"
#include "cli/output.h"
#include "reports/lesson/lesson_page.h"
#include "scenarios/lab/answer.h"

namespace cli {
namespace {

int refuse(const std::string& sentence) {
  print_error("fencepost lab: " + sentence + "\nTry \"fencepost lab --help\".\n");
  return kUsage;
}

// Empty: it is bad, which is said.
std::optional<scenarios::Lesson> load(const std::string& path) {
  auto lesson = scenarios::load_lesson_file(path);
  print_problems(lesson.errors);
  return std::move(lesson.value);
}

int list_lessons(const LabArguments& arguments) {
  const std::vector<std::string> files = lesson_files();
  if (files.empty()) return refuse("there is no scenarios/lessons here or beside the program");
  std::vector<reports::ListedLesson> lessons;
  for (const std::string& file : files) {
    const auto lesson = load(file);
    if (!lesson) return kBadScenario;
    lessons.push_back({lesson->number(), lesson->name, lesson->plan.title, lesson->minutes});
  }
  const std::string text =
      arguments.format == Format::json
          ? reports::json_of_lessons(lessons)
          : reports::text_of_lessons(lessons) + "begin: " + shell_word(arguments.run.program) + " lab start 1\n";
  return print(text) ? kGood : kInternal;
}

reports::LessonPage page_of(const scenarios::Lesson& lesson, const std::string& path, const std::string& sheet,
                            const std::string& program) {
  reports::LessonPage page;
  page.number = lesson.number();
  page.name = lesson.name;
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

int start_lesson(const LabArguments& arguments) {
  std::string wrong;
  const std::string path = lesson_file_of(arguments.which.front(), wrong);
  if (path.empty()) return refuse(wrong);
  const auto lesson = load(path);
  if (!lesson) return kBadScenario;
  const std::string out = arguments.out.empty() ? "lab-" + lesson->name + ".json" : arguments.out;
  const reports::LessonPage page = page_of(*lesson, path, out, arguments.run.program);
  if (arguments.page) return print(reports::text_of_page(page)) ? kGood : kInternal;
  if (!create_file("lab", out, reports::sheet_of_page(page))) return kUsage;
  return print("wrote " + out + ": read it, write your predictions into it, then\n  " + page.commands.front() + "\n")
             ? kGood
             : kInternal;
}

}  // namespace

int lab_command(const LabArguments& arguments) {
  if (arguments.action == "list") return list_lessons(arguments);
  if (arguments.action == "start") return start_lesson(arguments);
  return arguments.action == "check" ? check_sheets(arguments) : grade_sheets(arguments);
}

}  // namespace cli
