#include <algorithm>
#include <atomic>
#include <exception>
#include <mutex>
#include <tuple>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/commands/protocol_gate.h"
#include "cli/lesson_checks.h"
#include "cli/load.h"
#include "cli/meter.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/progress.h"
#include "cli/scenario_file.h"
#include "cli/targets.h"
#include "reports/test/github.h"
#include "reports/test/junit.h"
#include "reports/test/test_report.h"
#include "reports/text/words.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/run.h"
#include "sim/run/threads.h"

namespace cli {
namespace {

struct TestArguments {
  RunArguments run;     // files are folders as well; trace is unused
  std::string out;      // where the report goes, the text then to standard output; empty: there
  std::string summary;  // Markdown is appended to this file; empty: none
  std::string junit;    // a report for GitLab or Jenkins beside the one of `out`; empty: none
  bool is_gate = false;
  GateOptions gate;
};

const std::vector<std::string>& report_formats() {
  static const std::vector<std::string> kWords{"text", "json", "junit", "github"};
  return kWords;
}

struct Tests {
  std::vector<ScenarioFile> files;
  std::vector<reports::TestedScenario> scenarios;  // by file
  std::uint64_t events_most = 0;                   // of a scenario, which then has only one seed; 0: no limit
};

// A run that is cut short has no outcome, so the limit leaves the run by an exception.
class EventLimit : public sim::Observer {
 public:
  struct Exceeded {
    sim::Time at;
  };

  explicit EventLimit(std::uint64_t events) : left_(events) {}
  bool wants_events() const override { return true; }
  void on_event(const sim::EventView& event) override {
    if (left_ == 0) throw Exceeded{event.at};
    --left_;
  }

 private:
  std::uint64_t left_;
};

void add_endless_run(reports::TestedScenario& scenario, std::uint64_t events, sim::Time at) {
  scenario.verdict = sim::Verdict::not_met;
  scenario.verdict_seed = scenario.first_seed;
  scenario.events = events;
  ++scenario.by_verdict[static_cast<std::size_t>(scenario.verdict)];
  scenario.checks = {
      {.kind = reports::Check::Kind::expectation,
       .text = "at most " + reports::grouped(events) + " events",
       .standing = reports::Standing::failed,
       .seed = scenario.first_seed,
       .found = "more by " + reports::tenths({at.us}) + ", so some node repeats its work without a pause"}};
}

reports::TestedScenario bad_scenario(const ScenarioFile& file) {
  reports::TestedScenario scenario;
  scenario.file = file.path;
  scenario.is_bad = true;
  return scenario;
}

// False: what the command line changes in the plans is wrong, which is said.
bool load(const RunArguments& run, const std::vector<std::string>& paths, Tests& tests) {
  for (const std::string& path : paths) {
    ScenarioFile file = load_file(path, run);
    if (!file.plan && paths.size() == 1 && run.describes_scenario() && exit_of_refusal(path, run) == kUsage) {
      print_problems(load_plan(path, run).errors);
      return false;
    }
    const std::string text = file.plan ? text_of_file(path) : "";
    if (file.plan) {
      if (!change_plan(run, *file.plan)) return false;
      if (run.seed) sim::set_seed(*file.plan, *run.seed);
      warn_of_answer_key(path, text);
    }
    reports::TestedScenario scenario =
        file.plan ? reports::scenario_of(*file.plan, path, places_of(path, text)) : bad_scenario(file);
    scenario.name = file.name;
    scenario.problems = file.problems;
    if (file.plan) {
      std::tie(scenario.first_seed, scenario.last_seed) =
          seeds_to_try(run, *file.plan).value_or(std::pair(file.plan->seed, file.plan->seed));
    }
    tests.files.push_back(std::move(file));
    tests.scenarios.push_back(std::move(scenario));
  }
  return true;
}

// Some seeds of one scenario: what a thread takes at once.
struct Work {
  std::size_t scenario = 0;
  std::uint64_t first = 0, last = 0;
};
constexpr std::uint64_t kTestedAtOnce = 16;

std::vector<Work> work_of(const Tests& tests) {
  std::vector<Work> work;
  for (std::size_t i = 0; i < tests.files.size(); ++i) {
    if (!tests.files[i].plan) continue;
    const std::uint64_t last = tests.scenarios[i].last_seed;
    const std::uint64_t block =
        std::clamp<std::uint64_t>((last - tests.scenarios[i].first_seed) / kTestedAtOnce, 1, kTestedAtOnce);
    for (std::uint64_t from = tests.scenarios[i].first_seed;; from += block) {
      const std::uint64_t to = last - from < block ? last : from + block - 1;
      work.push_back({i, from, to});
      if (to == last) break;
    }
  }
  return work;
}

class Workers {
 public:
  Workers(Tests& tests, Meter& meter) : tests_(tests), meter_(meter), work_(work_of(tests)), progress_(total()) {}

  void run(int jobs) {
    const std::size_t others = std::min(static_cast<std::size_t>(std::max(jobs, 1)), work_.size());
    sim::on_threads(others, [this](std::size_t) { take_all(); });
    if (failure_) std::rethrow_exception(failure_);
  }

 private:
  std::uint64_t total() const {
    std::uint64_t runs = 0;
    for (const Work& part : work_) runs += part.last - part.first + 1;
    return runs;
  }

  void take_all() {
    try {
      for (std::size_t i = next_++; i < work_.size(); i = next_++) take(work_[i]);
    } catch (...) {
      const std::lock_guard<std::mutex> lock(mutex_);
      if (!failure_) failure_ = std::current_exception();
      next_ = work_.size();
    }
  }

  void take(const Work& part) {
    sim::Plan plan = *tests_.files[part.scenario].plan;
    for (std::uint64_t seed = part.first;; ++seed) {
      sim::set_seed(plan, seed);
      EventLimit limit(tests_.events_most);
      sim::Outcome outcome;
      try {
        outcome = sim::run(
            plan,
            {.keep_figures = true, .observer = tests_.events_most > 0 ? &limit : nullptr, .decides_liveness = true});
      } catch (const EventLimit::Exceeded& exceeded) {
        return add_endless_run(tests_.scenarios[part.scenario], tests_.events_most, exceeded.at);
      }
      const std::lock_guard<std::mutex> lock(mutex_);
      reports::add_outcome(tests_.scenarios[part.scenario], plan, outcome);
      meter_.add(outcome);
      progress_.add(1);
      if (seed == part.last) return;
    }
  }

  Tests& tests_;
  Meter& meter_;
  const std::vector<Work> work_;
  Progress progress_;
  std::atomic<std::size_t> next_{0};
  std::mutex mutex_;  // of what follows, of the scenarios, the meter and the progress
  std::exception_ptr failure_;
};

std::string report_of(Format format, const std::vector<reports::TestedScenario>& scenarios) {
  switch (format) {
    case Format::text:
    case Format::markdown:
    case Format::html:
      return reports::text_of_test(scenarios, false);
    case Format::json:
    case Format::jsonl:
      return reports::json_of_test(scenarios);
    case Format::junit:
      return reports::junit_of_test(scenarios);
    case Format::github:
      return reports::github_of_test(scenarios);
  }
  return "";
}

bool deliver(const TestArguments& arguments, const std::vector<reports::TestedScenario>& scenarios,
             const std::string& text) {
  if (!arguments.summary.empty() && !append_file(arguments.summary, reports::markdown_of_test(scenarios))) return false;
  if (!arguments.junit.empty() && !write_file(arguments.junit, reports::junit_of_test(scenarios))) return false;
  if (arguments.out.empty())
    return print(arguments.run.format == Format::text ? text : report_of(arguments.run.format, scenarios));
  return write_file(arguments.out, report_of(arguments.run.format, scenarios)) && print(text);
}

std::optional<std::vector<reports::TestedScenario>> test_files(const RunArguments& run,
                                                               const std::vector<std::string>& files,
                                                               std::uint64_t events_most, Meter& meter) {
  Tests tests;
  tests.events_most = events_most;
  if (!load(run, files, tests)) return std::nullopt;
  Workers(tests, meter)
      .run(std::ranges::any_of(tests.scenarios, &reports::TestedScenario::has_windows) ? run.moment_jobs : run.jobs);
  for (reports::TestedScenario& scenario : tests.scenarios) {
    if (scenario.is_bad) continue;
    scenario.repeat = repeat_command(run, "run", scenario.file, scenario.verdict_seed);
    if (scenario.most_lost > 0)
      scenario.why_lost = repeat_command(run, "why", scenario.file, scenario.lost_seed) + " record_lost";
  }
  if (files == std::vector{std::string()}) tests.scenarios.front().file = tests.scenarios.front().name;
  return std::move(tests.scenarios);
}

int test_command(const TestArguments& arguments) {
  const Found found = scenarios_to_run(arguments.run);
  for (const std::string& mistake : found.mistakes) print_error("fencepost test: " + mistake + "\n");
  if (!found.mistakes.empty()) return kUsage;
  if (!found.left_out.empty()) print_error("fencepost test: " + found.left_out + "\n");
  for (const std::string& target : {arguments.out, arguments.summary, arguments.junit}) {
    if (!may_write("test", target, arguments.run, found.files)) return kUsage;
  }
  Meter meter;
  const TestFiles test = [&](const auto& run, const auto& files, std::uint64_t events_most) {
    return test_files(run, files, events_most, meter);
  };
  std::optional<GateResult> result;
  if (arguments.is_gate) {
    GateOptions gate = arguments.gate;
    gate.shows_stages = !arguments.run.quiet && (arguments.run.format == Format::text || !arguments.out.empty());
    result = run_gate(arguments.run, gate, found.files, test);
  } else if (const auto tested = test(arguments.run, found.files, 0)) {
    result = {*tested, reports::text_of_test(*tested, is_coloured(arguments.run.colour), arguments.run.quiet)};
  }
  if (!result) return kUsage;
  int exit = kGood;
  for (const reports::TestedScenario& scenario : result->scenarios) exit = worse_of(exit, reports::exit_of(scenario));
  if (!deliver(arguments, result->scenarios, result->text)) return kUsage;
  if (!arguments.is_gate && !arguments.run.quiet && shows_wall_clock(arguments.run.verbose)) meter.report();
  return exit;
}

constexpr const char* kTestHelp = R"(
Runs the given scenarios, and all scenarios in the given folders and their subfolders. It skips
hidden files and *.schema.json, and lists other files that are not scenarios.

A scenario fails if it breaks an invariant, misses an expectation, has a fault without effect (it is
"vacuous"), or cannot be loaded. The last line is "N passed, N failed". The command exits with the
code of the worst scenario. From worst to best, the codes are 65, 10, 11, 12 and 0.
If a fault has a window or no time, the scenario must pass at 20 moments (fewer if it is large).

--format junit is for GitLab and Jenkins, and --format github writes annotations for GitHub Actions.
With --out FILE, the report goes to that file and the text goes to standard output.

--never record_lost fails every scenario that loses an acknowledged record, even if the scenario
expects the loss. --never 'record_lost producer=p1' guards only that producer. --never accepts every
fact that "fencepost describe facts" lists.

--protocol is the regression test of the model. It runs the scenarios that come with the program,
the given scenarios, every single fault in five elections, and a fixed random search, on all cores.
It stops at the first failure, and writes a shrunk scenario to protocol-found/.

A hit is a run of a search that breaks an invariant. It always fails if the invariant is your own,
or if "describe invariants" calls it absolute. Another hit fails if --baseline lacks it. Without a
baseline, a hit fails in the strict tier: no gap ("describe fidelity") can suspend its invariant, or
it occurs on the newest release before a gap opens. Hits in more than five clusters fail too. The
remaining hits are findings: they are saved, and counted in the last line.

Examples:
  fencepost test --fault 'crash leader(t-0)' --expect 'writes_stopped <= 15s'
  fencepost test --protocol --defect votes-twice
  fencepost test scenarios/library --jobs 0
  fencepost test scenarios/library --seeds 1:20 --junit junit.xml
  fencepost test scenarios/library --format github --summary "$GITHUB_STEP_SUMMARY"
  fencepost test ours.json ours-attack.json --never 'record_lost producer=p1')";

void add_test_options(Options& options, TestArguments& test) {
  add_runs(options, test.run, "DIR|FILE", "scenarios, or folders with scenarios");
  options.add({"--protocol", &test.is_gate, "", "test the protocol with the library and with searches"});
  add_baseline(options, test.gate.baseline);
  options.add(
      {"--no-baseline", &test.gate.has_no_baseline, "", "do not compare --defect with this build without the defect"});
  add_expectations(options, test.run);
  add_invariants(options, test.run);
  add_format(options, report_formats(), "text for people, json for programs, junit or github for CI");
  options.add({"--out", &test.out, "FILE", "write the report of --format to this file", FileKind::any});
  options.add({"--summary", &test.summary, "FILE", "append a summary in Markdown to this file", FileKind::any});
  options.add({"--junit", &test.junit, "FILE", "also write a JUnit report to this file", FileKind::any});
  add_quiet(options, test.run);
  add_colour(options);
  options.add(
      {"--verbose,-v", &test.run.verbose, "", "print the speed on standard error, even if that is not a terminal"});
}

Wrong read_test(const Texts& texts, TestArguments& test) {
  RunArguments& run = test.run;
  if (test.out == "-") test.out.clear();  // the report replaces the text
  if (test.is_gate) run.jobs = 0;
  run.skips_unfit = test.is_gate;
  if (auto wrong = read_runs(texts, run)) return wrong;
  if (!test.is_gate && run.files.empty() && !run.describes_scenario())
    return "DIR|FILE is required, or else --protocol, --from or --fault";
  if (!test.is_gate && !test.gate.baseline.empty()) return "--baseline needs --protocol";
  if (test.gate.has_no_baseline && (!test.is_gate || !test.gate.baseline.empty()))
    return "--no-baseline needs --protocol, and excludes --baseline";
  const bool changes_clusters = run.describes_scenario() || !run.mode.empty() || !run.version.empty() ||
                                !run.settings.empty() || !run.without.empty();
  if (test.is_gate && (run.seeds || run.seed > UINT32_MAX))
    return "--protocol takes one --seed of at most 32 bits; run it once for each seed";
  if (test.is_gate && (changes_clusters || !run.never.empty() || !run.expect.empty()))
    return "--protocol chooses its own clusters and checks; it takes --defect, --invariants, --baseline and --seed";
  if (auto wrong = test.is_gate ? Wrong() : choose_scenario(run)) return wrong;
  return read_format(texts, report_formats(), test.run.format);
}

}  // namespace

constexpr Command kTestCommand = make_command<TestArguments, add_test_options, read_test, test_command>(
    {"test", Task::run_and_test, "run all scenarios in a folder, for CI", kTestHelp});

}  // namespace cli
