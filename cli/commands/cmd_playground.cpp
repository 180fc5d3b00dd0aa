#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/lesson_checks.h"
#include "cli/lessons.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/own_files.h"
#include "cli/paths.h"
#include "cli/scenario_file.h"
#include "cli/targets.h"
#include "playground/file/playground_file.h"
#include "playground/scenario_limits.h"
#include "reports/text/words.h"

namespace cli {
namespace {

struct PlaygroundArguments {
  std::vector<std::string> paths;
  std::vector<std::string> lessons;  // the files of the lessons among them
  RunArguments run;                  // without a scenario, the page opens on its first screen
  std::string out;                   // empty: playground.html; "-": standard output
};

// Loading tells the title, and keeps a broken file out of the page. The problems are printed on standard error.
// A `text` replaces the content of the file.
std::optional<playground::EmbeddedScenario> load_to_embed(const std::string& path, bool checks_limits,
                                                          std::string text = "") {
  scenarios::Result<sim::Plan> loaded = text.empty() ? load_plan(path, {}) : scenarios::load_scenario(path, text);
  if (text.empty()) text = text_of_file(path);
  if (loaded.value && checks_limits) {
    loaded.errors = playground::check_text_size(text);
    if (loaded.errors.empty()) loaded.errors = playground::check_plan_size(*loaded.value);
    for (scenarios::Problem& problem : loaded.errors) problem.file = path;
  }
  print_problems(loaded.errors);
  if (!loaded.value || !loaded.errors.empty()) return std::nullopt;
  return playground::EmbeddedScenario{name_of(path), loaded.value->title, std::move(text)};
}

bool embed_all(const std::vector<std::string>& paths, std::vector<playground::EmbeddedScenario>& list) {
  for (const std::string& path : paths) {
    std::optional<playground::EmbeddedScenario> scenario = load_to_embed(path, false);
    if (!scenario) return false;
    list.push_back(std::move(*scenario));
  }
  return true;
}

// The project's tests check the answers of its own lessons, so only a teacher's lesson is run.
bool embed_lesson(const std::string& path, bool is_own, std::vector<playground::EmbeddedScenario>& lessons) {
  std::optional<playground::EmbeddedScenario> lesson = load_to_embed(path, is_own);
  if (!lesson) return false;
  auto translations = load_translations(path);
  if (is_own) warn_of_answer_key(path, lesson->text);
  print_problems(translations.errors);
  print_problems(translations.warnings);
  if (!translations.value) return false;
  lesson->is_own = is_own;
  lesson->translations = std::move(*translations.value);
  std::erase_if(lessons, [&](const playground::EmbeddedScenario& one) { return one.name == lesson->name; });
  lessons.push_back(std::move(*lesson));
  return true;
}

int playground_command(const PlaygroundArguments& arguments) {
  OwnFiles own("playground", "");
  const std::string library = library_folder();
  const std::vector<std::string> lessons = lesson_files();
  if (library.empty() || lessons.empty()) {
    print_error(std::string("fencepost playground: the library or the lessons are missing; ") + kDataHint + "\n");
    return kUsage;
  }
  playground::FileContents contents;
  std::vector<std::string> inputs = arguments.lessons;
  if (const RunArguments& run = arguments.run; !run.files.empty()) {
    const std::string& path = inputs.emplace_back(run.files.front());
    std::string changed;
    if (has_scenario_options(run)) {
      const LoadedPlans loaded = load_plans(run);
      if (loaded.exit != kGood) return loaded.exit;
      changed = saved_scenario(base_text(path, run).value.value(), run, loaded.plans.front().plan);
    }
    contents.opening = load_to_embed(path.empty() ? "scenario" : path, true, changed);
    if (!contents.opening) return kBadScenario;
  }
  if (!may_write("playground", arguments.out, arguments.run, inputs)) return kUsage;
  if (!embed_all(find_scenarios({library}).files, contents.library)) return kBadScenario;
  for (const bool is_own : {false, true}) {
    for (const std::string& path : is_own ? arguments.lessons : lessons) {
      if (!embed_lesson(path, is_own, contents.lessons)) return kBadScenario;
    }
  }
  const std::string html = playground::playground_html(contents);
  if (arguments.out == "-") return print(html) ? kGood : kUsage;
  const std::optional<std::string> out = write_output(arguments.out, own, "playground.html", html);
  if (!out) return kUsage;
  return print(*out + "  " + reports::grouped(html.size() / 1024) + " KB; open it in a browser\n") ? kGood : kUsage;
}

constexpr const char* kPlaygroundHelp = R"(
Writes the playground as one HTML file. The file contains the simulator, the lessons and the
library. In the playground you can answer the lessons' questions, inject faults with a click, change
settings and share a scenario as a link. The file works from a disk or from any static web host, and
it needs no network.

With a scenario, the page opens on that scenario instead of the first screen. Lesson files and
folders add your own lessons. A file replaces the lesson of the same name. If the run contradicts
an answer, the command warns, and the page shows the run's answer.

For the Korean course, add #lang=ko to the page's address. To translate a lesson NAME.json, save
{"language": "de", "texts": {}} beside it as NAME.de.jsonc; "validate" lists the missing texts.

Examples:
  fencepost playground
  fencepost playground zombie-leader -o zombie.html)";

void add_playground_options(Options& options, PlaygroundArguments& arguments) {
  options.add(
      {"PATH", &arguments.paths, "...", "a scenario to open with, and lesson files or folders", FileKind::scenario});
  options.add(
      {"--out,-o", &arguments.out, "FILE", "the page (default playground.html); - is standard output", FileKind::any});
  add_scenario_options(options, arguments.run);
}

Wrong read_playground(const Texts& texts, PlaygroundArguments& arguments) {
  for (const std::string& path : arguments.paths) {
    if (path == "-") return "the scenario must be a file, not standard input";
    std::error_code error;
    if (std::filesystem::is_directory(path, error) || is_lesson_file(path)) {
      arguments.lessons.push_back(path);
    } else if (const std::string lesson = lesson_of_translation(path); !lesson.empty()) {
      arguments.lessons.push_back(lesson);
    } else if (!arguments.run.files.empty()) {
      return "the page opens on one scenario, but neither " + arguments.run.files.front() + " nor " + path +
             " is a lesson";
    } else {
      arguments.run.files = {path};
    }
  }
  if (Wrong mistake = read_runs(texts, arguments.run)) return mistake;
  if (Wrong mistake = has_scenario_options(arguments.run) ? choose_scenario(arguments.run) : Wrong()) return mistake;
  std::string wrong;
  arguments.lessons = own_lesson_files(arguments.lessons, wrong);
  return wrong.empty() ? Wrong{} : wrong;
}

}  // namespace

constexpr Command kPlaygroundCommand =
    make_command<PlaygroundArguments, add_playground_options, read_playground, playground_command>(
        {"playground", Task::learn, "write a page on which you can break a cluster yourself", kPlaygroundHelp});

}  // namespace cli
