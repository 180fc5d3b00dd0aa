#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <deque>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/kafka/kafka_options.h"
#include "cli/kafka/kafka_run.h"
#include "cli/meter.h"
#include "cli/output.h"
#include "cli/question.h"
#include "cli/targets.h"
#include "model/rules/defect.h"
#include "reports/export/trace_jsonl.h"
#include "reports/run/answer.h"
#include "reports/run/assumptions.h"
#include "reports/run/harm_table.h"
#include "reports/run/invariants.h"
#include "reports/run/json_run.h"
#include "reports/run/text_run.h"
#include "reports/run/verdict.h"
#include "reports/text/escape.h"
#include "reports/text/wrap.h"
#include "reports/why/why.h"
#include "scenarios/plan/settings.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/kept_facts.h"
#include "sim/run/run.h"
#include "sim/run/story_end.h"
#include "sim/run/story_facts.h"
#include "sim/why/causes_of_episodes.h"

namespace cli {
namespace {

struct RunCommandArguments {
  RunArguments run;
  RehearseArguments kafka;  // of --on-kafka
  bool is_worst_only = false;
};

struct Runs {
  const RunArguments& arguments;
  Meter meter{};
  bool is_written = true;

  void print_text(const std::string& text) { is_written = is_written && print(text); }
};

// Keeps the facts of a story, or those that JSON lists.
sim::Outcome run_with_facts(const Runs& runs, const sim::Plan& plan, sim::Observer* trace) {
  return runs.arguments.format == Format::text ? sim::run_for_story(plan, trace)
                                               : sim::run_for_json(plan, runs.arguments.verbose, trace);
}

// Only the run that decides the verdict is traced.
void run_traced(Runs& runs, Question& question) {
  const sim::Plan& plan = question.loaded.plan = with_story_end(question.loaded.plan);
  OutputFile file(runs.arguments.trace);
  runs.is_written = file.stream() != nullptr;
  if (runs.is_written) {
    reports::TraceWriter writer(file.stream(), plan);
    question.summary = summary_of(plan, run_with_facts(runs, plan, &writer));
    runs.is_written = file.close(writer.finish());
  }
  if (!runs.is_written)
    print_error("fencepost: cannot write the trace to " + runs.arguments.trace + ": " + std::strerror(errno) + "\n");
}

// The question's plan gets the end of the run.
void run_single(Runs& runs, Question& question) {
  sim::Plan& plan = question.loaded.plan;
  if (runs.arguments.trace.empty()) {
    sim::Outcome outcome = run_to_end(plan, [&](const sim::Plan& one) { return run_with_facts(runs, one, nullptr); });
    question.summary = summary_of(plan, std::move(outcome));
  } else {
    run_traced(runs, question);
  }
}

// `line_of` returns what to print about a run, which the reader gets at once.
template <typename LineOf>
void run_several(Runs& runs, Question& question, const LineOf& line_of) {
  sim::Experiment experiment{.jobs = runs.arguments.jobs};
  if (runs.arguments.format == Format::text) {
    experiment.caveats_of = reports::range_caveats;
    // -v lists each run with its fingerprint.
    if (!runs.arguments.verbose) experiment.shortcuts = sim::Shortcuts::trials;
  } else {
    experiment.run = [&](const sim::Plan& plan) { return sim::run_for_json(plan, runs.arguments.verbose); };
    experiment.explain = [](const sim::Plan& plan, sim::Outcome& outcome) { sim::prove_causes(plan, outcome); };
  }
  experiment.on_run = [&](const sim::Variant& /*variant*/, const sim::Plan& plan, const sim::RunResult& result,
                          const sim::Outcome& outcome) {
    runs.meter.add(outcome);
    if (const std::string line = line_of(plan, result.moment, outcome); !line.empty()) runs.print_text(line);
    // This format prints no medians, so only the first result stays, which shows that the experiment has begun.
    if (runs.arguments.format == Format::jsonl && question.summary.runs.size() > 1) question.summary.runs.resize(1);
    return runs.is_written;
  };
  ask(runs.arguments, {&question, 1}, experiment);
}

// Explains each broken invariant. That takes a second run, which is the same but keeps every fact. A known gap of a
// version needs no explanation.
std::vector<std::string> whys_of(const std::string& why, const LoadedPlan& loaded, sim::Outcome& outcome) {
  const auto& results = outcome.invariants;
  bool has_question = false;
  for (std::size_t i = 0; i < results.size(); ++i) {
    has_question = has_question || (results[i].broken && !reports::is_known_gap(loaded.plan, results[i], i));
  }
  if (!has_question) return {};
  sim::CausalRun run = sim::run_with_causes(loaded.plan);
  std::vector<std::string> whys;
  for (std::size_t i = 0; i < results.size(); ++i) {
    const std::string command = fmt::format("{} {}", why, model::invariants()[i].name);
    whys.push_back(reports::short_why(loaded.plan, run, i, command));
  }
  run.outcome.impact = std::move(outcome.impact);  // with its proven causes
  outcome = std::move(run.outcome);
  return whys;
}

// Planted defects that have no effect in this run. Without a warning their PASS would look like a proof.
std::vector<std::string> idle_defects(const Runs& runs, const LoadedPlan& loaded, const sim::Outcome& outcome) {
  std::vector<std::string> idle;
  for (const std::string& name : runs.arguments.defects) {
    if (std::count(loaded.defects.begin(), loaded.defects.end(), name) > 0) continue;
    sim::Plan without = loaded.plan;
    without.rules = loaded.rules;
    without.clients = loaded.clients;
    for (const std::string& other : runs.arguments.defects) {
      if (other != name) sim::plant(*model::find_defect(other), without);
    }
    // A defect that only changes a disk leaves the fingerprint as it is, and can still break an invariant.
    const sim::Outcome sound = sim::run(without, {.decides_liveness = true});
    const auto is_broken = &sim::InvariantResult::broken;
    const bool breaks_the_same = std::ranges::equal(sound.invariants, outcome.invariants, {}, is_broken, is_broken);
    if (sound.fingerprint == outcome.fingerprint && breaks_the_same) idle.push_back(name);
  }
  return idle;
}

void print_single(Runs& runs, Question& question) {
  const LoadedPlan& loaded = question.loaded;
  sim::Outcome& outcome = question.summary.worst;
  sim::prove_causes(loaded.plan, outcome);
  reports::TextOptions options = answer_options(runs.arguments, question);
  if (!options.is_quiet) {
    sim::prove_timeouts(loaded.plan, scenarios::try_setting, outcome.impact.episodes, outcome);
    options.whys = whys_of(options.why_lost, loaded, outcome);
  }
  options.idle = idle_defects(runs, loaded, outcome);
  const bool needs_name = options.is_quiet && runs.arguments.files.size() > 1;
  const std::string text =
      (needs_name ? reports::one_line(loaded.path) + "\n" : "") + reports::text_of_run(loaded.plan, outcome, options);
  // A trace on standard output stays alone there.
  if (runs.arguments.trace == "-") return print_error(text);
  runs.print_text(text);
}

void print_seeds(Runs& runs, const Question& question) {
  const sim::Summary& summary = question.summary;
  const sim::Plan& asked = question.loaded.plan;
  std::string text;
  reports::append_wrapped(text, reports::assumptions_sentence(asked), 0, columns());
  for (const std::string& note : reports::answer_notes(asked, worst_harms_of(summary)))
    reports::append_wrapped(text, "note: " + reports::one_line(note), 0, columns());
  for (const std::string& line : summary.caveats) reports::append_wrapped(text, line, 0, columns());
  text += reports::with_broken_lines(reports::text_of_tally(summary), columns()) +
          reports::text_of_spread(summary, columns());
  const sim::RunResult& loss = reports::worst_loss_of(summary);
  if (loss.lost() > 0) text += "why: " + command_for("why", runs.arguments, question, loss.moment) + "\n";
  if (summary.worst.verdict == sim::Verdict::passed) return runs.print_text(text);
  runs.print_text(text + fmt::format("\nThe worst seed, {}:\n\n", summary.worst.seed));
  Question worst{question.loaded};
  sim::set_seed(worst.loaded.plan, summary.worst.seed);
  run_single(runs, worst);
  print_single(runs, worst);
}

void run_to_text(Runs& runs, Question& question) {
  const RunArguments& arguments = runs.arguments;
  const LoadedPlan& loaded = question.loaded;
  if (seeds_of(arguments, loaded.plan) == 1U) {
    run_single(runs, question);
    runs.meter.add(question.summary.worst);
    if (runs.is_written) print_single(runs, question);
    return;
  }
  const bool is_range = sim::has_windows(loaded.plan);
  if (!is_range || arguments.files.size() > 1)
    runs.print_text(reports::one_line(loaded.path.empty() ? loaded.plan.file : loaded.path) + "\n");
  const reports::TextOptions plain{
      .colour = is_coloured(arguments.colour), .path = "", .repeat = "", .columns = columns()};
  run_several(runs, question, [&](const sim::Plan& /*plan*/, const sim::Moment& moment, const sim::Outcome& outcome) {
    const bool is_listed = moment.race == sim::Race::none && (is_range ? arguments.verbose : !arguments.quiet);
    return is_listed ? reports::text_of_seed(outcome, plain) : "";
  });
  if (!is_range) return print_seeds(runs, question);
  if (arguments.verbose) runs.print_text(reports::text_of_spread(question.summary, columns()) + "\n");
  const sim::Plan worst = worst_plan(question);
  sim::prove_causes(worst, question.summary.worst);
  runs.print_text(reports::text_of_run(worst, question.summary.worst, answer_options(arguments, question)));
}

// The runs that --format json prints at the end.
struct JsonRuns {
  std::vector<reports::JsonRun> rows;
  std::deque<sim::Plan> plans;  // of the runs that lasted longer than their scenario's earliest end
  std::deque<sim::Outcome> outcomes;
};

void run_to_json(Runs& runs, Question& question, JsonRuns& kept) {
  const LoadedPlan& loaded = question.loaded;
  sim::Summary& summary = question.summary;
  const auto take = [&](const sim::Plan& plan, const sim::Moment& moment, const sim::Outcome& outcome) -> std::string {
    // A caller of --seeds expects one run for each seed, so a race is listed only if it decides the verdict.
    if (moment.race != sim::Race::none && runs.arguments.seeds && outcome.verdict <= summary.worst.verdict) return "";
    reports::JsonRun row{&plan, &outcome, loaded.path, {}, moment.race, options_for(moment), &summary};
    if (runs.arguments.format == Format::jsonl) return reports::json_line_of_run(row);
    row.plan = plan.until == loaded.plan.until ? &loaded.plan : &kept.plans.emplace_back(plan);
    if (&outcome != &summary.worst) row.outcome = &kept.outcomes.emplace_back(outcome);
    kept.rows.push_back(std::move(row));
    return "";
  };
  if (seeds_of(runs.arguments, loaded.plan) != 1U) return run_several(runs, question, take);
  run_single(runs, question);
  if (!runs.is_written) return;
  runs.meter.add(summary.worst);
  sim::prove_causes(loaded.plan, summary.worst);
  runs.print_text(take(loaded.plan, summary.worst_moment, summary.worst));
}

// Only the worst run so far is kept, and only the printed run has its causes proven.
void run_worst_to_json(Runs& runs, Question& question) {
  sim::Experiment experiment{.jobs = runs.arguments.jobs, .shortcuts = sim::Shortcuts::sample};
  experiment.run = [&](const sim::Plan& plan) { return sim::run_for_json(plan, runs.arguments.verbose); };
  experiment.on_run = [&](const sim::Variant& /*variant*/, const sim::Plan& /*plan*/, const sim::RunResult& /*result*/,
                          const sim::Outcome& outcome) {
    runs.meter.add(outcome);
    return true;
  };
  ask(runs.arguments, {&question, 1}, experiment);
  const sim::Plan plan = worst_plan(question);
  sim::Summary& summary = question.summary;
  sim::prove_causes(plan, summary.worst);
  const sim::Moment& moment = summary.worst_moment;
  runs.print_text(
      reports::json_of_run({&plan, &summary.worst, question.loaded.path, {}, moment.race, options_for(moment)}));
}

CommandResult run_on_model(const RunArguments& arguments, bool is_worst_only) {
  if (!may_write("run", arguments.trace, arguments)) return kUsage;
  LoadedPlans loaded = load_plans(arguments, Notes::left_to_caller);
  if (loaded.exit != kGood) return loaded.exit;
  Runs runs{arguments};
  std::deque<Question> questions;
  JsonRuns kept;
  std::vector<sim::Check> checks;
  for (LoadedPlan& plan : loaded.plans) {
    if (arguments.format == Format::text && !questions.empty()) runs.print_text("\n");
    if (arguments.format != Format::json) questions.clear();
    if (arguments.seeds) set_seed(plan.plan, arguments.seeds->first);
    Question& question = questions.emplace_back(Question{std::move(plan)});
    if (arguments.format == Format::text) {
      run_to_text(runs, question);
    } else if (is_worst_only && seeds_of(arguments, question.loaded.plan) != 1U) {
      run_worst_to_json(runs, question);
    } else {
      run_to_json(runs, question, kept);
    }
    if (!runs.is_written) return kUsage;
    checks.push_back(deciding_check(question.summary.worst.checks));
  }
  if (!kept.rows.empty()) {
    const bool is_one_run = kept.rows.size() == 1 && (is_worst_only || !arguments.seeds);
    runs.print_text(is_one_run ? reports::json_of_run(kept.rows.front()) : reports::json_of_runs(kept.rows));
  }
  if (!runs.is_written) return kUsage;
  if (!arguments.quiet && shows_wall_clock(arguments.verbose)) runs.meter.report();
  return checks;
}

CommandResult run_command(const RunCommandArguments& arguments) {
  return arguments.run.is_on_kafka ? run_on_kafka(arguments.kafka)
                                   : run_on_model(arguments.run, arguments.is_worst_only);
}

constexpr const char* kRunHelp = R"(
Runs each scenario and prints its setup, one line for each change in the cluster, what the clients
suffered and why, and the verdict. docs/reference/output.md explains each line. LOST means
that records were lost and the scenario does not allow that; the exit code is then 11.

Unless you choose an end, a run lasts until the faults are over, every partition has a leader and no
client waits, but at most 30 minutes beyond the last fault. Faults with exact times strike at those
times, whereas "fencepost test" moves them too.

A fault without a time, or with a window such as 'at 10s..25s', strikes at a time that the seed
draws. The command then tries 20 seeds, a moment just after a heartbeat, and races with a write in
flight. It prints the range of each harm, and requires each expectation in every run. --seed and
--moment show one of these runs.

With --seeds the command prints one line for each seed, the median and worst value of each harm,
and the worst failing run in full. It exits with the code of the worst run.

--format json prints one object, which lists several runs under "runs". --format jsonl prints one
line for each run. docs/reference/results.schema.json lists the members.

FILE may be the name of a library scenario, or - for standard input. Every command that takes a
scenario accepts both.

The scenario options change FILE, or the cluster of --from. Without either, they change a default
cluster: Kafka 3.9 with KRaft, 3 brokers, a topic t with 3 partitions, a producer p1 and a consumer
app. `fencepost new` saves the result as a file.

--on-kafka plays the scenario on Kafka's own code, with a virtual clock. It has the checks, the
verdicts and the needs of "fencepost test --on-kafka", and prints only what the play showed. Each
play keeps Kafka's logs and disks in a folder below rehearsals/. A window gets three plays.

Examples:
  fencepost run --fault 'cut b2 from b1 for 60s'
  fencepost run zombie-controller
  fencepost run --brokers 6 --partitions 48 --fault 'crash leader(t-0) at 10s for 20s'
  fencepost run --fault 'restart b1 at 10s' --expect 'writes_stopped <= 2s' --seeds 1:10
  fencepost run zombie-controller --seeds 1:100 --jobs 2
  fencepost run zombie-controller --set replica.lag.time.max.ms=5000
  fencepost run leader-fails-over --on-kafka --log org.apache.kafka.controller=DEBUG
  fencepost run zombie-controller --format json --trace run.jsonl
  fencepost run zombie-controller zombie-leader --seeds 1:9 --format jsonl | jq -r .verdict)";

const std::vector<std::string>& run_formats() {
  static const std::vector<std::string> kWords{"text", "json", "jsonl"};
  return kWords;
}

void add_run_options(Options& options, RunCommandArguments& arguments) {
  RunArguments& run = arguments.run;
  run.replays = true;
  add_runs(options, run, "FILE", "scenarios");
  add_budget(options, run);
  add_on_kafka(options, run, arguments.kafka, "play the scenario on Kafka's own code instead of the model");
  options.add(
      {"--out", &arguments.kafka.out, "DIR", "make the folders of the plays here (default rehearsals)", FileKind::any});
  add_expectations(options, run);
  add_invariants(options, run);
  add_format(options, run_formats(), "text for people, json or jsonl for programs");
  options.add({"--worst", &arguments.is_worst_only, "", "with --format json, print only the worst run"});
  add_quiet(options, run);
  add_colour(options);
  options.add({"--verbose,-v", &run.verbose, "",
               "show every line, episode, violation and unexercised invariant, and the speed"});
  options.add({"--trace", &run.trace, "FILE", "write every event, fact and fault as JSON Lines; - is standard output",
               FileKind::any});
}

Wrong read_run(const Texts& texts, RunCommandArguments& arguments) {
  RunArguments& run = arguments.run;
  if (run.is_on_kafka) {
    if (!run.trace.empty()) return "--trace records the events of the model; with --on-kafka, use --log";
    run.jobs = 0;
  }
  if (auto wrong = read_plays_folder(run, arguments.kafka)) return wrong;
  if (auto wrong = read_runs(texts, run)) return wrong;
  if (auto wrong = read_on_kafka(run, arguments.kafka)) return wrong;
  if (auto wrong = choose_scenario(run)) return wrong;
  if (auto wrong = read_format(texts, run_formats(), run.format)) return wrong;
  if (arguments.is_worst_only && (run.format != Format::json || run.files.size() > 1 || run.is_on_kafka))
    return "--worst needs --format json and one scenario, and does not go with --on-kafka";
  if (run.is_on_kafka) arguments.kafka.run = run;
  if (run.trace.empty()) return std::nullopt;
  if (run.seeds || run.files.size() > 1) return "--trace takes one run: one FILE and one seed";
  if (run.trace == "-" && run.format != Format::text) {
    return "--trace - and --format " + texts.format + " would mix on standard output; give the trace a file";
  }
  return std::nullopt;
}

}  // namespace

constexpr Command kRunCommand = make_command<RunCommandArguments, add_run_options, read_run, run_command>(
    {"run", Task::run_and_test, "show what a failure does", kRunHelp});

}  // namespace cli
