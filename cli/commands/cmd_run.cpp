#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>
#include <optional>
#include <set>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/load.h"
#include "cli/meter.h"
#include "cli/output.h"
#include "cli/progress.h"
#include "cli/targets.h"
#include "model/rules/defect.h"
#include "reports/export/trace_jsonl.h"
#include "reports/run/harm_table.h"
#include "reports/run/invariants.h"
#include "reports/run/json_run.h"
#include "reports/run/limits.h"
#include "reports/run/moments.h"
#include "reports/run/text_run.h"
#include "reports/text/escape.h"
#include "reports/text/wrap.h"
#include "reports/why/why.h"
#include "scenarios/plan/fault_windows.h"
#include "scenarios/plan/settings.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/run.h"
#include "sim/run/story_facts.h"
#include "sim/run/threads.h"
#include "sim/why/causes_of_episodes.h"

namespace cli {
namespace {

// The file of --trace and what writes to it.
class Trace {
 public:
  // False: the file cannot be written, which is said.
  bool open(const std::string& path, const sim::Plan& plan) {
    path_ = path;
    is_stdout_ = path == "-";
    file_ = is_stdout_ ? stdout : std::fopen(path.c_str(), "wb");
    if (file_ == nullptr) return complain();
    writer_ = std::make_unique<reports::TraceWriter>(file_, plan);
    return true;
  }
  bool close() {
    if (file_ == nullptr) return true;
    const bool is_written = writer_->finish() && std::fflush(file_) == 0;
    const bool is_closed = is_stdout_ || std::fclose(file_) == 0;
    file_ = nullptr;
    return (is_written && is_closed) || complain();
  }
  sim::Observer* observer() { return writer_.get(); }

 private:
  bool complain() const {
    print_error("fencepost: cannot write the trace to " + path_ + ": " + std::strerror(errno) + "\n");
    return false;
  }

  std::string path_;
  std::FILE* file_ = nullptr;
  bool is_stdout_ = false;
  std::unique_ptr<reports::TraceWriter> writer_;
};

struct Runs {
  const RunArguments& arguments;
  bool colour = false;
  Progress progress;
  Meter meter;
  int exit = kGood;

  reports::TextOptions text_options(const LoadedPlan& loaded, std::uint64_t seed) const {
    reports::TextOptions options{colour, loaded.path, repeat_command(arguments, "run", loaded.path, seed)};
    options.why_lost = why_lost(loaded, seed);
    options.columns = columns();
    options.is_verbose = arguments.verbose;
    options.is_quiet = arguments.quiet;
    return options;
  }
  std::string why_lost(const LoadedPlan& loaded, std::uint64_t seed) const {
    return repeat_command(arguments, "why", loaded.path, seed);
  }
  bool print_text(const std::string& text) {
    progress.clear();
    return print(text);
  }
  void count(const sim::Outcome& outcome) {
    meter.add(outcome);
    exit = worse_of(exit, sim::exit_code(outcome.verdict));
  }
};

// For a story or, as JSON has them, with every fact but those that come with each record.
std::optional<sim::Outcome> run_one(Runs& runs, const sim::Plan& plan, bool for_story) {
  Trace trace;
  if (!runs.arguments.trace.empty() && !trace.open(runs.arguments.trace, plan)) {
    return std::nullopt;
  }
  RunProgress progress(runs.progress, plan, trace.observer());
  sim::RunOptions options{.decides_liveness = true};
  options.keep_facts = true;
  options.observer = &progress;
  sim::Outcome outcome = for_story ? sim::run_for_story(plan, &progress) : sim::run(plan, options);
  sim::prove_causes(plan, outcome);
  if (for_story && !runs.arguments.quiet)
    sim::prove_timeouts(plan, scenarios::try_setting, outcome.impact.episodes, outcome);
  runs.progress.clear();
  if (!trace.close()) return std::nullopt;
  runs.count(outcome);
  return outcome;
}

// Explains each broken invariant. That takes a second run, which is the same but keeps every fact. A known gap of a
// version needs no explanation.
std::vector<std::string> whys_of(const Runs& runs, const LoadedPlan& loaded, sim::Outcome& outcome) {
  const auto& results = outcome.invariants;
  bool has_question = false;
  for (std::size_t i = 0; i < results.size(); ++i) {
    has_question = has_question || (results[i].broken && !reports::is_known_gap(loaded.plan, results[i], i));
  }
  if (!has_question) return {};
  sim::CausalRun run = sim::run_with_causes(loaded.plan);
  std::vector<std::string> whys;
  for (std::size_t i = 0; i < results.size(); ++i) {
    const std::string name(model::invariants()[i].name);
    const std::string command = repeat_command(runs.arguments, "why", loaded.path, outcome.seed) + " " + name;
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

bool run_to_text(Runs& runs, const LoadedPlan& loaded) {
  std::optional<sim::Outcome> outcome = run_one(runs, loaded.plan, true);
  if (!outcome) return false;
  reports::TextOptions options = runs.text_options(loaded, outcome->seed);
  if (!options.is_quiet) options.whys = whys_of(runs, loaded, *outcome);
  options.idle = idle_defects(runs, loaded, *outcome);
  const bool needs_name = options.is_quiet && runs.arguments.files.size() > 1;
  const std::string text =
      (needs_name ? reports::one_line(loaded.path) + "\n" : "") + reports::text_of_run(loaded.plan, *outcome, options);
  // A trace on standard output stays alone there.
  if (runs.arguments.trace != "-") return print(text);
  print_error(text);
  return true;
}

// Seeds are run in blocks of this size, and the lines of a block are printed after it. One block of all seeds would
// keep every outcome in memory and print no line for long.
constexpr std::uint64_t kSeedsAtOnce = 200;

bool run_moments_to_text(Runs& runs, const LoadedPlan& loaded, std::uint64_t first, std::uint64_t last) {
  reports::MomentSummary summary;
  sim::HarmSpread spread;
  std::string details;
  for (std::uint64_t from = first;; from += kSeedsAtOnce) {
    const std::uint64_t to = last - from < kSeedsAtOnce ? last : from + kSeedsAtOnce - 1;
    for (const sim::Outcome& outcome : sim::run_seeds(loaded.plan, from, to, runs.arguments.moment_jobs,
                                                      {.keep_figures = true, .decides_liveness = true})) {
      summary.add(loaded.plan, outcome);
      spread.add(outcome.seed, outcome.impact.harms);
      runs.count(outcome);
      if (runs.arguments.verbose) details += reports::text_of_seed(outcome, runs.text_options(loaded, outcome.seed));
    }
    if (runs.arguments.seeds) runs.progress.add(to - from + 1);
    if (to == last) break;
  }
  if (runs.arguments.verbose) details += reports::text_of_spread(spread) + "\n";
  sim::Plan worst = loaded.plan;
  sim::set_seed(worst, summary.worst().seed);
  RunArguments exact = runs.arguments;
  exact.edits = scenarios::with_drawn_times(exact.edits, worst);
  reports::TextOptions options = runs.text_options(loaded, worst.seed);
  options.repeat = repeat_command(exact, "run", loaded.path, worst.seed);
  options.why_lost = repeat_command(exact, "why", loaded.path, worst.seed);
  const std::string name = runs.arguments.files.size() > 1 ? reports::one_line(loaded.path) + "\n" : "";
  return runs.print_text(name + details + summary.text(worst, options));
}

bool run_seeds_to_text(Runs& runs, const LoadedPlan& loaded, std::uint64_t first, std::uint64_t last) {
  if (sim::has_windows(loaded.plan)) return run_moments_to_text(runs, loaded, first, last);
  print_notes(loaded.plan);
  if (!runs.print_text((loaded.path.empty() ? loaded.plan.file : loaded.path) + "\n")) return false;
  std::set<std::string> caveats;
  std::optional<std::uint64_t> first_failing;
  reports::SeedTally tally;
  sim::HarmSpread spread;
  sim::RunOptions options{.decides_liveness = true};
  options.keep_figures = true;
  for (std::uint64_t from = first;; from += kSeedsAtOnce) {
    const std::uint64_t to = last - from < kSeedsAtOnce ? last : from + kSeedsAtOnce - 1;
    std::string text;
    for (const sim::Outcome& outcome : sim::run_seeds(loaded.plan, from, to, runs.arguments.jobs, options)) {
      for (const std::string& line : reports::caveat_lines(loaded.plan, outcome)) caveats.insert(line);
      if (!runs.arguments.quiet) text += reports::text_of_seed(outcome, runs.text_options(loaded, outcome.seed));
      runs.count(outcome);
      tally.add(outcome);
      spread.add(outcome.seed, outcome.impact.harms);
      if (outcome.verdict != sim::Verdict::passed && !first_failing) first_failing = outcome.seed;
    }
    if (!runs.print_text(text)) return false;
    runs.progress.add(to - from + 1);
    if (to == last) break;
  }
  std::string caveat_text;
  for (const std::string& line : caveats) reports::append_wrapped(caveat_text, line, 0, columns());
  if (!runs.print_text(caveat_text + reports::text_of_tally(tally))) return false;
  if (!print(reports::text_of_spread(spread))) return false;
  if (tally.losing > 0 && !print("why: " + runs.why_lost(loaded, tally.worst_seed) + "\n")) return false;
  if (!first_failing) return true;
  LoadedPlan failing = loaded;
  sim::set_seed(failing.plan, *first_failing);
  return print(fmt::format("\nThe first seed that fails, {}:\n\n", *first_failing)) && run_to_text(runs, failing);
}

bool run_all_to_text(Runs& runs, const std::vector<LoadedPlan>& plans) {
  bool is_first = true;
  for (const LoadedPlan& loaded : plans) {
    if (!is_first && !print("\n")) return false;
    is_first = false;
    const auto seeds = seeds_to_try(runs.arguments, loaded.plan);
    if (seeds && seeds->first != seeds->second) {
      if (!run_seeds_to_text(runs, loaded, seeds->first, seeds->second)) return false;
    } else if (!run_to_text(runs, loaded)) {
      return false;
    }
  }
  return true;
}

// Runs all plans with all seeds, one after the other. `take` gets each outcome, and returns false to stop.
template <typename Take>
bool run_each(Runs& runs, const std::vector<LoadedPlan>& plans, const Take& take) {
  for (const LoadedPlan& loaded : plans) {
    const auto seeds = seeds_to_try(runs.arguments, loaded.plan);
    if (!seeds) {
      std::vector<sim::Outcome> outcomes;
      std::optional<sim::Outcome> outcome = run_one(runs, loaded.plan, false);
      if (!outcome) return false;
      outcomes.push_back(std::move(*outcome));
      if (!take(loaded, std::move(outcomes))) return false;
      continue;
    }
    sim::RunOptions options{.decides_liveness = true};
    options.keep_facts = true;
    for (std::uint64_t from = seeds->first;; from += kSeedsAtOnce) {
      const std::uint64_t to = seeds->second - from < kSeedsAtOnce ? seeds->second : from + kSeedsAtOnce - 1;
      const int jobs = sim::has_windows(loaded.plan) ? runs.arguments.moment_jobs : runs.arguments.jobs;
      std::vector<sim::Outcome> outcomes = sim::run_seeds(loaded.plan, from, to, jobs, options);
      sim::for_each_on_threads(outcomes.size(), jobs,
                               [&](std::size_t i) { sim::prove_causes(loaded.plan, outcomes[i]); });
      for (const sim::Outcome& outcome : outcomes) runs.count(outcome);
      if (!take(loaded, std::move(outcomes))) return false;
      if (runs.arguments.seeds) runs.progress.add(to - from + 1);
      if (to == seeds->second) break;
    }
  }
  runs.progress.clear();
  return true;
}

bool run_all_to_json(Runs& runs, const std::vector<LoadedPlan>& plans) {
  std::vector<std::pair<const LoadedPlan*, sim::Outcome>> results;
  const bool is_run = run_each(runs, plans, [&](const LoadedPlan& loaded, std::vector<sim::Outcome> outcomes) {
    for (sim::Outcome& outcome : outcomes) results.emplace_back(&loaded, std::move(outcome));
    return true;
  });
  if (!is_run) return false;
  std::vector<reports::JsonRun> rows;
  for (const auto& result : results) rows.push_back({&result.first->plan, &result.second, result.first->path});
  const bool is_single = rows.size() == 1 && !runs.arguments.seeds;
  return print(is_single ? reports::json_of_run(rows.front()) : reports::json_of_runs(rows));
}

// Prints each run as soon as it is over. So memory does not grow with the number of runs, and the reader can begin.
bool run_all_to_jsonl(Runs& runs, const std::vector<LoadedPlan>& plans) {
  return run_each(runs, plans, [&](const LoadedPlan& loaded, const std::vector<sim::Outcome>& outcomes) {
    std::string lines;
    for (const sim::Outcome& outcome : outcomes)
      lines += reports::json_line_of_run({&loaded.plan, &outcome, loaded.path});
    return runs.print_text(lines);
  });
}

bool write_all(Runs& runs, const std::vector<LoadedPlan>& plans) {
  if (runs.arguments.format == Format::json) return run_all_to_json(runs, plans);
  if (runs.arguments.format == Format::jsonl) return run_all_to_jsonl(runs, plans);
  return run_all_to_text(runs, plans);
}

int run_command(const RunArguments& arguments) {
  if (!may_write("run", arguments.trace, arguments)) return kUsage;
  LoadedPlans loaded = load_plans(arguments, Notes::left_to_caller);
  if (loaded.exit != kGood) return loaded.exit;
  if (arguments.seeds && arguments.seeds->first == arguments.seeds->second) {
    for (LoadedPlan& plan : loaded.plans) sim::set_seed(plan.plan, arguments.seeds->first);
  }
  const std::uint64_t seeds = arguments.seeds ? arguments.seeds->second - arguments.seeds->first + 1 : 1;
  Runs runs{arguments, is_coloured(arguments.colour), Progress(seeds * loaded.plans.size()), {}, kGood};
  if (!write_all(runs, loaded.plans)) return kUsage;
  if (!arguments.quiet && shows_wall_clock(arguments.verbose)) runs.meter.report();
  return runs.exit;
}

constexpr const char* kRunHelp = R"(
Runs each scenario and prints its setup, one line for each change in the cluster, what the clients
suffered and why, and the verdict. docs/guide/reading-a-run.md explains each line. LOST means
that every invariant held, but acknowledged records were lost and the scenario does not expect that.

A fault without a time, or with a window such as 'at 10s..25s', strikes at a time that the seed
draws. The command then tries 20 seeds (fewer for a large scenario), prints the range of each harm,
and requires each expectation in all of them. --seed shows one of these runs.

With --seeds the command prints one line for each seed, the median and worst value of each harm,
and the first failing run in full. It exits with the code of the worst run.

--format json prints one object, which lists several runs under "runs". --format jsonl prints one
line for each run. docs/reference/results.schema.json lists the members.

FILE may be the name of a library scenario, or - for standard input. Every command that takes a
scenario accepts both.

The scenario options change FILE, or the cluster of --from. Without either, they change a default
cluster: Kafka 3.9 with KRaft, 3 brokers, a topic t with 3 partitions, a producer p1 and a consumer
app. `fencepost new` saves the result as a file.

Examples:
  fencepost run --fault 'cut b2 from b1 for 60s'
  fencepost run zombie-controller
  fencepost run --brokers 6 --partitions 48 --fault 'crash leader(t-0) at 10s for 20s'
  fencepost run --fault 'restart b1 at 10s' --expect 'writes_stopped <= 2s' --seeds 1:10
  fencepost run zombie-controller --seeds 1:100 --jobs 2
  fencepost run zombie-controller --set replica.lag.time.max.ms=5000
  fencepost run zombie-controller --format json --trace run.jsonl
  fencepost run zombie-controller zombie-leader --seeds 1:9 --format jsonl | jq -r .verdict)";

const std::vector<std::string>& run_formats() {
  static const std::vector<std::string> kWords{"text", "json", "jsonl"};
  return kWords;
}

void add_run_options(Options& options, RunArguments& run) {
  run.replays = true;
  add_runs(options, run, "FILE", "scenarios");
  add_expectations(options, run);
  add_invariants(options, run);
  add_format(options, run_formats(), "text for people, json or jsonl for programs");
  add_quiet(options, run);
  add_colour(options);
  options.add({"--verbose,-v", &run.verbose, "",
               "show every line, episode, violation and unexercised invariant, and the speed"});
  options.add({"--trace", &run.trace, "FILE", "write every event, fact and fault as JSON Lines; - is standard output",
               FileKind::any});
}

Wrong read_run(const Texts& texts, RunArguments& run) {
  if (auto wrong = read_scenario_options(texts, run)) return wrong;
  if (auto wrong = read_format(texts, run_formats(), run.format)) return wrong;
  if (run.trace.empty()) return std::nullopt;
  if (run.seeds || run.files.size() > 1) return "--trace takes one run: one FILE and one seed";
  if (run.trace == "-" && run.format != Format::text) {
    return "--trace - and --format " + texts.format + " would mix on standard output; give the trace a file";
  }
  return std::nullopt;
}

}  // namespace

constexpr Command kRunCommand = make_command<RunArguments, add_run_options, read_run, run_command>(
    {"run", Task::run_and_test, "run scenarios and show what happened", kRunHelp});

}  // namespace cli
