#include <algorithm>
#include <ranges>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/commands/protocol_gate.h"
#include "cli/kafka/kafka_options.h"
#include "cli/kafka/kafka_test.h"
#include "cli/kafka/test_cluster.h"
#include "cli/lesson_checks.h"
#include "cli/meter.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/question.h"
#include "cli/scenario_file.h"
#include "cli/targets.h"
#include "reports/run/answer.h"
#include "reports/run/verdict.h"
#include "reports/test/github.h"
#include "reports/test/junit.h"
#include "reports/test/test_report.h"
#include "reports/text/words.h"
#include "scenarios/plan/release.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/event_limit.h"
#include "sim/run/losses.h"
#include "sim/run/run.h"
#include "sim/why/causes_of_episodes.h"

namespace cli {
namespace {

struct TestArguments {
  RunArguments run;     // files are folders as well; trace is unused
  std::string out;      // where the report goes, the text then to standard output; empty: there
  std::string summary;  // Markdown is appended to this file; empty: none
  std::string junit;    // a report for GitLab or Jenkins beside the one of `out`; empty: none
  bool is_gate = false;
  GateOptions gate;
  RehearseArguments kafka;                  // of --on-kafka
  std::optional<std::string> test_clients;  // of --test-cluster
};

const std::vector<std::string>& report_formats() {
  static const std::vector<std::string> kWords{"text", "json", "junit", "github"};
  return kWords;
}

sim::Outcome limited_outcome(std::uint64_t events, const sim::Plan& plan) {
  auto ran = sim::run_within(events, plan, {.keep_figures = true, .decides_liveness = true});
  if (auto* whole = std::get_if<sim::Outcome>(&ran)) return std::move(*whole);
  sim::Outcome outcome;
  outcome.seed = plan.seed;
  outcome.events = events;
  const std::string name = "at most " + reports::grouped(events) + " events";
  outcome.checks = {{sim::Check::Subject::run, 0, name, sim::CheckState::broken,
                     "expected " + name + "; found: more by " + reports::tenths({std::get<sim::Time>(ran).us}) +
                         ", so some node repeats its work without a pause"}};
  outcome.verdict = verdict_of(outcome.checks);
  return outcome;
}

void add_answer(const RunArguments& run, Question& question, const reports::EntryPlaces& places,
                reports::TestedScenario& scenario) {
  const sim::Plan& plan = question.loaded.plan;
  sim::Summary& summary = question.summary;
  const bool has_passed = summary.worst.verdict == sim::Verdict::passed;
  const auto has_cause = [&](const sim::Check& check) {
    return check.state == sim::CheckState::broken && reports::has_limit_row(plan, check);
  };
  const bool has_answer = run.verbose && (plan.origins.has_typed_faults || has_windows(plan));
  if (summary.worst.has_figures && (has_answer || model::has_any(summary.worst.checks, has_cause))) {
    const sim::Plan worst = worst_plan(question);
    sim::prove_causes(worst, summary.worst);
    scenario.cause = reports::cause_of_worst_row(worst, summary.worst);
    reports::TextOptions options = answer_options(run, question);
    options.columns -= 2;
    options.range = &summary;
    if (has_answer) scenario.answer = reports::text_of_harms(worst, summary.worst, options);
    if (has_answer && has_passed) scenario.race_command = options.race_command;
  }
  scenario.repeat = command_for("run", run, question, summary.worst_moment);
  const sim::RunResult& loss = reports::worst_loss_of(summary);
  // Among equal losses, the command is about the run that the text has described.
  const bool is_of_worst = lost_with_reason(summary.worst) == loss.lost() && loss.lost_to_bugs == 0;
  if (loss.lost() > 0)
    scenario.why_lost =
        command_for("why", run, question, is_of_worst ? summary.worst_moment : loss.moment) + " record_lost";
  reports::add_summary(scenario, plan, std::move(summary), places);
}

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
  std::vector<reports::TestedScenario> scenarios;
  std::vector<Question> questions;
  std::vector<std::size_t> asked_by;         // for each question, its scenario
  std::vector<reports::EntryPlaces> places;  // by question
  for (const std::string& path : files) {
    ScenarioFile file = load_file(path, run);
    if (!file.plan && files.size() == 1 && run.describes_scenario() && exit_of_refusal(path, run) == kUsage) {
      print_problems(load_plan(path, run).errors);
      return std::nullopt;
    }
    scenarios.push_back(untested_scenario(file, run));
    if (!file.plan) continue;
    if (!change_plan(run, *file.plan)) return std::nullopt;
    note_side_effects(path, run, *file.plan);
    if (run.seed) sim::set_seed(*file.plan, *run.seed);
    const std::string text = text_of_file(path);
    warn_of_answer_key(path, text);
    places.push_back(places_of(path, text));
    questions.push_back({{path, *std::move(file.plan), {}, {}, {}}});
    asked_by.push_back(scenarios.size() - 1);
  }
  // Only JSON lists the latencies.
  sim::Experiment experiment{.jobs = run.jobs,
                             .shortcuts = run.format == Format::json ? sim::Shortcuts::sample : sim::Shortcuts::trials};
  if (run.tests_protocol) experiment.shortcuts = sim::Shortcuts::none;
  if (events_most > 0) experiment.run = [&](const sim::Plan& plan) { return limited_outcome(events_most, plan); };
  experiment.caveats_of = reports::range_caveats;
  experiment.on_run = [&](const sim::Variant& /*variant*/, const sim::Plan& /*plan*/, const sim::RunResult& /*result*/,
                          const sim::Outcome& outcome) {
    meter.add(outcome);
    return true;
  };
  ask_at_every_moment(run, questions, experiment);
  for (std::size_t i = 0; i < questions.size(); ++i) add_answer(run, questions[i], places[i], scenarios[asked_by[i]]);
  return scenarios;
}

CommandResult test_command(const TestArguments& arguments) {
  const Found found = scenarios_to_run(arguments.run);
  for (const std::string& mistake : found.mistakes) print_error("fencepost test: " + mistake + "\n");
  if (!found.mistakes.empty()) return kUsage;
  if (!found.left_out.empty()) print_error("fencepost test: " + found.left_out + "\n");
  for (const std::string& target : {arguments.out, arguments.summary, arguments.junit}) {
    if (!may_write("test", target, arguments.run, found.files)) return kUsage;
  }
  if (!are_distinct_outputs("test", {arguments.out, arguments.summary, arguments.junit})) return kUsage;
  Meter meter;
  const TestFiles test = [&](const auto& run, const auto& files, std::uint64_t events_most) {
    return test_files(run, files, events_most, meter);
  };
  std::optional<GateResult> result;
  const bool prints_text = arguments.run.format == Format::text || !arguments.out.empty();
  if (arguments.run.is_on_kafka) {
    KafkaTestResult played = test_on_kafka(arguments.kafka, found.files, {arguments.is_gate, prints_text});
    if (played.exit != kGood) return played.exit;
    result = {std::move(played.scenarios), std::move(played.text)};
  } else if (arguments.is_gate) {
    GateOptions gate = arguments.gate;
    gate.shows_stages = !arguments.run.quiet && prints_text;
    result = run_gate(arguments.run, gate, found.files, test);
  } else if (const auto tested = test(arguments.run, found.files, 0)) {
    result = {*tested,
              reports::text_of_test(*tested, is_coloured(arguments.run.colour), columns(), arguments.run.quiet)};
  }
  if (!result) return kUsage;
  if (!deliver(arguments, result->scenarios, result->text)) return kUsage;
  const bool has_speed = !arguments.is_gate && !arguments.run.is_on_kafka;
  if (has_speed && !arguments.run.quiet && shows_wall_clock(arguments.run.verbose)) meter.report();
  return result->scenarios | std::views::transform(&reports::TestedScenario::decided_by) |
         std::ranges::to<std::vector>();
}

constexpr const char* kTestHelp = R"(
Runs the given scenarios, and all scenarios in the given folders and their subfolders. It skips
hidden files and *.schema.json, and lists other files that are not scenarios.

A scenario fails if it breaks an invariant, misses an expectation or cannot be loaded. Unless a
limit allows it, it also fails if a record is lost, fails or is skipped, or if writes or reads never
resume. A stop that is open at an end that you have chosen, as with --until, fails nothing. A fault
without effect leaves a scenario undecided. The last line is "N passed, N failed". The command exits
with the code of the worst scenario. From worst to best, that is 65, 10, 11, 12, 0.

The limits must hold, and no record may be lost, at 20 moments, just after a heartbeat, and in races
with a write in flight. Faults with exact times move together, and the other expectations
are judged at the written times. Exact times stay with --seed, --moment, or a "seed" in the file.
A limit whose race no run has met is undecided. A large cluster may be ranked on a sample first.

--format junit is for GitLab and Jenkins, and --format github writes annotations for GitHub Actions.
With --out FILE, the report goes to that file and the text goes to standard output.

--never accepts every fact that "fencepost describe facts" lists, with its fields. For example,
--never 'record_lost producer=p1' guards that producer even if the scenario allows losses.

--on-kafka plays the scenarios as written on Kafka's own code, with a virtual clock. It checks the
expectations and the invariants on what Kafka stored and answered; the model has no part in the
verdict. The default is one seed, or three moments of a window. A play that does not pass keeps its
logs in rehearsals/. It needs Python, JDK 17, 21 or 25, and Maven or --kafka-home.

--client runs your own Java program instead of the default clients. Faults call it "application".
The play passes only if that program exits with 0, and none of its threads dies of an exception.
Only the limit on records_lost counts its records. For a service, --feed writes its input, and
--instances runs several copies, which faults call "application-1" and so on.
"fencepost --junit-jar" prints the path of the JUnit extension (docs/guide/junit.md).

Examples:
  fencepost test --fault 'crash leader(t-0)' --expect 'writes_stopped <= 15s'
  fencepost test --from kafka/ --fault 'crash b1' --expect 'writes_stopped <= 15s'
  fencepost test --on-kafka --kafka-version 3.9 --fault 'upgrade cluster to 4.4'
  fencepost test scenarios/library --jobs 0
  fencepost test scenarios/library --seeds 1:20 --junit junit.xml
  fencepost test scenarios/library --format github --summary "$GITHUB_STEP_SUMMARY"
  fencepost test ours.json ours-attack.json --never 'record_lost producer=p1')";

void add_test_options(Options& options, TestArguments& test) {
  add_runs(options, test.run, "DIR|FILE", "scenarios, or folders with scenarios");
  options.add({"--protocol", &test.is_gate, "", "run the protocol's regression tests (docs/develop/gate.md)"}).heading =
      kDeveloperOptions;
  add_baseline(options, test.gate.baseline);
  options
      .add({"--no-baseline", &test.gate.has_no_baseline, "",
            "do not compare --defect with this build without the defect"})
      .heading = kDeveloperOptions;
  add_on_kafka(options, test.run, test.kafka, "test Kafka's own code instead of the model");
  options
      .add({"--test-cluster", &test.test_clients, "", "use JUnit's default cluster; =VERSION is that of kafka-clients"})
      .needs_equals = true;
  add_expectations(options, test.run);
  add_invariants(options, test.run);
  add_budget(options, test.run);
  add_format(options, report_formats(), "text for people, json for programs, junit or github for CI");
  options.add({"--out", &test.out, "FILE", "write the report of --format to this file", FileKind::any});
  options.add({"--summary", &test.summary, "FILE", "append a summary in Markdown to this file", FileKind::any})
      .may_be_empty = true;
  options.add({"--junit", &test.junit, "FILE", "also write a JUnit report to this file", FileKind::any}).may_be_empty =
      true;
  add_quiet(options, test.run);
  add_colour(options);
  options.add({"--verbose,-v", &test.run.verbose, "", "add the setup, the ranges, all notes and the speed"});
}

// The cluster of --from depends on the version, so this comes before choose_scenario().
Wrong read_tested_kafka(TestArguments& test) {
  RunArguments& run = test.run;
  if (test.test_clients && run.programs.client.empty()) return "--test-cluster needs --on-kafka and --client";
  if (test.test_clients) choose_test_cluster(*test.test_clients, test.kafka, run);
  if (auto wrong = read_on_kafka(run, test.kafka)) return wrong;
  if (!run.is_on_kafka) return std::nullopt;
  if (!test.gate.baseline.empty() || test.gate.has_no_baseline)
    return "the baseline is about the model; with --on-kafka, put changed classes into --classpath";
  const bool adds_checks = !run.never.empty() || !run.expect.empty() || !run.invariants.empty();
  if (test.is_gate && (run.describes_scenario() || !run.settings.empty() || adds_checks))
    return "--protocol chooses its own clusters and checks; with --on-kafka, it takes a Kafka, --mode and seeds";
  if (test.is_gate && run.version.empty())
    run.version = run.mode == "zookeeper" ? "3.9" : scenarios::known_versions().back();
  return std::nullopt;
}

Wrong read_test(const Texts& texts, TestArguments& test) {
  RunArguments& run = test.run;
  if (test.out == "-") test.out.clear();  // the report replaces the text
  if (test.is_gate || run.is_on_kafka) run.jobs = 0;
  const bool searches = test.is_gate && !run.is_on_kafka;
  run.skips_unfit = run.checks_timeouts = searches;
  run.tests_protocol = test.is_gate;
  if (auto wrong = read_runs(texts, run)) return wrong;
  if (auto wrong = read_tested_kafka(test)) return wrong;
  if (!test.is_gate && run.files.empty() && !run.describes_scenario())
    return "DIR|FILE is required, or else --protocol, --from or --fault";
  if (!test.is_gate && !test.gate.baseline.empty()) return "--baseline needs --protocol";
  if (test.gate.has_no_baseline && (!test.is_gate || !test.gate.baseline.empty()))
    return "--no-baseline needs --protocol, and excludes --baseline";
  const bool changes_clusters = run.describes_scenario() || !run.mode.empty() || !run.version.empty() ||
                                !run.settings.empty() || !run.without.empty();
  if (searches && (run.seeds || run.seed > UINT32_MAX))
    return "--protocol takes one --seed of at most 32 bits; run it once for each seed";
  if (searches && (changes_clusters || !run.never.empty() || !run.expect.empty()))
    return "--protocol chooses its own clusters and checks; it takes --defect, --invariants, --baseline and --seed";
  if (auto wrong = test.is_gate ? Wrong() : choose_scenario(run)) return wrong;
  test.kafka.run = run;
  return read_format(texts, report_formats(), test.run.format);
}

}  // namespace

constexpr Command kTestCommand = make_command<TestArguments, add_test_options, read_test, test_command>(
    {"test", Task::run_and_test, "check limits and invariants, and fail if one is broken", kTestHelp});

}  // namespace cli
