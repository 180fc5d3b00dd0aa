#include <fmt/format.h>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/own_files.h"
#include "cli/paths.h"
#include "cli/question.h"
#include "cli/scenario_file.h"
#include "cli/standard_input.h"
#include "cli/targets.h"
#include "reports/page/page.h"
#include "reports/run/answer.h"
#include "reports/run/verdict.h"
#include "reports/text/words.h"
#include "sim/run/story_end.h"

namespace cli {
namespace {

struct ReportArguments {
  RunArguments run;  // has one file
  std::string out;   // the page; empty: named after the scenario, in the working directory; "-": standard output
  bool has_curtain = false;
};

int report_command(const ReportArguments& arguments) {
  LoadedPlans loaded = load_plans(arguments.run, Notes::left_to_caller);
  if (loaded.exit != kGood) return loaded.exit;
  Question question{std::move(loaded.plans.front())};
  LoadedPlan& one = question.loaded;
  // In the working directory, not beside the scenario: a library may be read-only.
  const std::string name = one.path.empty()             ? "scenario"
                           : one.path == kStandardInput ? "standard-input"
                                                        : name_of(one.plan.file);
  OwnFiles own("report", "");
  if (!may_write("report", arguments.out, arguments.run)) return kUsage;
  std::string repeat = repeat_command(arguments.run, "run", one.path, one.plan.seed), range;
  if (!seeds_of(arguments.run, one.plan)) {
    ask(arguments.run, {&question, 1}, {.jobs = arguments.run.moment_jobs, .shortcuts = sim::Shortcuts::trials});
    const sim::Summary& summary = question.summary;
    range = fmt::format("This is the worst of {}. {}", reports::runs_text(summary),
                        reports::range_sentences(one.plan, summary));
    repeat = command_for("run", arguments.run, question, summary.worst_moment);
    one.plan = worst_plan(question);
  } else {
    one.plan = with_story_end(std::move(one.plan));
  }
  print_notes(one.plan);
  if (one.path.empty() && one.plan.title.empty()) one.plan.title = name_of_question(arguments.run);
  const reports::Page page = reports::page_of(one.plan, repeat, arguments.has_curtain, range);
  if (arguments.out == "-") return print(page.html) ? kGood : kUsage;
  const std::optional<std::string> out = write_output(arguments.out, own, name + ".html", page.html);
  if (!out) return kUsage;
  std::string word(reports::word_of(page.outcome));
  if (word == "PASS" && one.plan.expectations.empty()) word += fmt::format(" ({})", reports::kNoLimit);
  if (word == "FAIL") word += fmt::format(" ({})", sim::text_of(page.outcome.verdict));
  return print(fmt::format("{}  {}  {} events, {} KB; open it in a browser\n", *out, word,
                           reports::grouped(page.outcome.events), reports::grouped(page.html.size() / 1024)))
             ? kGood
             : kUsage;
}

constexpr const char* kReportHelp = R"(
Runs a scenario and writes the run as one HTML page that needs no network. The page draws the log
and the role of each replica, and tells the story one sentence at a time. It opens on the key moment
and the impact. The "Lanes" button shows every event on a timeline, with the state before and after
each event. On the page, the arrow keys step, and ? lists the other keys.

If a fault has a window or no time, the page states the range over its moments, and draws the worst
of them. --seed chooses one moment instead.

The exit code is 0 once the page is written, even if the scenario fails.

Examples:
  fencepost report zombie-controller
  fencepost report zombie-controller --seed 7 -o seven.html)";

void add_report_options(Options& options, ReportArguments& report) {
  report.run.replays = true;
  add_one_run(options, report.run);
  add_budget(options, report.run);
  options.add({"--out,-o", &report.out, "FILE", "the page (default NAME.html); - is standard output", FileKind::any});
  options.add({"--curtain", &report.has_curtain, "", "open before the first fault, and hide the ending"});
}

Wrong read_report(const Texts& texts, ReportArguments& report) { return read_scenario_options(texts, report.run); }

}  // namespace

constexpr Command kReportCommand = make_command<ReportArguments, add_report_options, read_report, report_command>(
    {"report", Task::investigate, "write a run as a page for a browser", kReportHelp});

}  // namespace cli
