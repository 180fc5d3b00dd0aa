#include "cli/arguments/shared_options.h"

#include <algorithm>

#include "cli/cluster_files.h"
#include "cli/known_words.h"
#include "cli/load.h"
#include "cli/paths.h"
#include "scenarios/plan/release.h"

namespace cli {

std::string alternatives(const std::vector<std::string>& words) {
  std::string text;
  for (const std::string& word : words) text += (text.empty() ? "" : "|") + word;
  return text;
}

void add_format(Options& options, const std::vector<std::string>& known, const char* about) {
  options.add({"--format", &options.texts.format, alternatives(known), about}).choices = known;
}

void add_colour(Options& options) {
  const char* about = "auto respects NO_COLOR, FORCE_COLOR, CLICOLOR_FORCE and the terminal";
  options.add({"--color", &options.texts.colour, alternatives(colours()), about}).choices = colours();
}

void add_quiet(Options& options, RunArguments& run) {
  options.add({"--quiet,-q", &run.quiet, "", "print only the answer"});
}

void add_jobs(Options& options, const char* about) { options.add({"--jobs,-j", &options.texts.jobs, "N", about}); }

void add_budget(Options& options, RunArguments& run) {
  options.add({"--no-budget", &run.has_no_budget, "", "use no sample, and skip no proof, moment or remedy"});
}

void add_invariants(Options& options, RunArguments& run) {
  options.add(
      {"--invariants", &run.invariants, "FILE", "also check your own invariants from this JSON file", FileKind::any});
}

void add_baseline(Options& options, std::string& program) {
  options
      .add({"--baseline", &program, "PROGRAM", "an earlier build; a violation that it has too is no failure",
            FileKind::any})
      .heading = kDeveloperOptions;
}

void add_expectations(Options& options, RunArguments& run) {
  options.add({"--expect", &run.expect, "WORDS", "also expect this, such as 'writes_stopped <= 15s'; can be repeated"});
  options.add({"--never", &run.never, "FACT", "fail if a run emits this fact, such as record_lost"}).choices =
      fact_names();
}

void add_defect(Options& options, std::vector<std::string>& defects) {
  const char* about = "plant a bug in the protocol (fencepost describe defects)";
  options.add({"--defect", &defects, "NAME", about, FileKind::none, defect_names()}).heading = kDeveloperOptions;
}

Option& add_version(Options& options, const char* name, std::string& version, const std::string& about) {
  return options.add({name, &version, "VERSION", about, FileKind::none, scenarios::known_versions()});
}

Option& add_without(Options& options, const char* name, RunArguments& run, const std::string& whose) {
  Option& option =
      options.add({name, &run.without, "CHANGE", "undo a Kafka change in " + whose, FileKind::none, change_ids()});
  option.heading = kDeveloperOptions;
  return option;
}

Option& add_set(Options& options, const char* name, RunArguments& run, const std::string& whose) {
  return options.add(
      {name, &run.settings, "KEY=VALUE", "change a Kafka setting in " + whose, FileKind::none, setting_names()});
}

Option& add_defect(Options& options, const char* name, RunArguments& run, const std::string& whose) {
  Option& option = options.add({name, &run.defects, "NAME", "plant a bug in " + whose, FileKind::none, defect_names()});
  option.heading = kDeveloperOptions;
  return option;
}

void add_scenario_options(Options& options, RunArguments& run) {
  run.program = options.program;
  run.words = options.words;
  const std::size_t first = options.all.size();
  options.add({"--from", &run.from, "FILE...", "start from the files of your cluster, or their folder", FileKind::any});
  options.add(
      {"--topics", &run.topics, "FILE", "the output of kafka-topics.sh --describe, or of kcat -L", FileKind::any});
  options.add(
      {"--ignore", &run.ignore, "PATTERN", "exclude files, folders or jobs of --from (a glob); can be repeated"});
  options.add({"--broker-racks", &run.broker_racks, "A,B,C",
               "the rack of each broker of --from, by ascending id or as ID=RACK"});
  options.add(
      {"--fault", &run.edits.faults, "WORDS", "add a fault, such as 'crash b1 [at 10s] for 20s'; can be repeated"});
  for (const scenarios::EditOption& row : scenarios::kEditOptions) {
    options.add({std::string(row.name), &(run.edits.*row.member), std::string(row.value), std::string(row.about)});
  }
  options.named("--library").choices = {"java", "librdkafka"};
  options.add({"--combined", &run.edits.is_combined, "", "the first brokers are the KRaft controllers too"});
  options.add({"--acks", &options.texts.acks, "0|1|all", "the same as --set acks=..."}).choices = {"0", "1", "all"};
  add_set(options, "--set", run, "").about = "change a setting, also as producer.KEY or TOPIC:KEY; can be repeated";
  options
      .add({"--mode", &run.mode, alternatives(mode_names()),
            "use this mode; expectations about the other mode are dropped"})
      .choices = mode_names();
  add_version(options, "--kafka-version", run.version, "use this Kafka version instead of the scenario's");
  add_without(options, "--without", run, "").about =
      "undo a Kafka change, such as KIP-101 (fencepost describe history)";
  add_defect(options, run.defects);
  options.add({"--seed", &options.texts.seed, "N", "use this seed instead of the scenario's"});
  // The options of a remedy are appended to the user's own.
  for (const char* name : {"--acks", "--brokers", "--client-version", "--controllers", "--kafka-version", "--racks",
                           "--replicas", "--until"})
    options.named(name).takes_last = true;
  for (std::size_t i = first; i < options.all.size(); ++i) {
    if (options.all[i].heading.empty()) options.all[i].heading = "Scenario options";
  }
}

void add_runs(Options& options, RunArguments& run, const char* files, const char* about) {
  options.add({files, &run.files, "...", about, FileKind::scenario});
  options.add({"--seeds", &options.texts.seeds, "A:B", "run each seed from A to B"});
  add_jobs(options, "use N threads; 0 means one per core (default: 1, but 0 for windows)");
  add_scenario_options(options, run);
}

void add_one_run(Options& options, RunArguments& run) {
  options.add({"FILE", &run.files, "", "a scenario", FileKind::scenario});
  add_scenario_options(options, run);
}

bool has_scenario_options(const RunArguments& run) {
  return run.has_cluster_files() || run.seed || !changes_of(run).empty() || !run.expect.empty() || !run.never.empty();
}

Wrong choose_scenario(RunArguments& run) {
  if (run.has_cluster_files() && !run.files.empty()) return "give either a scenario or --from and --topics";
  if (!run.broker_racks.empty() && (!run.has_cluster_files() || names_scenario_file(run)))
    return "--broker-racks goes with --from; a scenario takes --racks";
  if (!run.files.empty()) return std::nullopt;
  if (!has_scenario_options(run))
    return "FILE is required, unless you give --fault, --from or another option that describes a scenario";
  if (names_scenario_file(run) ||
      (run.from.size() == 1 && std::ranges::contains(library_names(), run.from.front()) && run.topics.empty())) {
    run.files = {scenario_named(run.from.front())};
    run.from.clear();
    return std::nullopt;
  }
  run.files.emplace_back();
  int exit = kGood;
  if (run.has_cluster_files()) run.cluster = real_cluster("--from", run, "", exit);
  if (exit == kUsage && !run.broker_racks.empty()) return "the options do not fit these files";
  return std::nullopt;
}

Wrong read_scenario_options(const Texts& texts, RunArguments& run) {
  if (Wrong wrong = read_runs(texts, run)) return wrong;
  return choose_scenario(run);
}

void add_goal(Options& options, GoalArguments& goal) {
  Texts& texts = options.texts;
  options.add({"--lost", &goal.lost, "", "goal: acknowledged records are lost"});
  options.add({"--duplicated", &goal.duplicated, "", "goal: a record is in the log twice"});
  options.add({"--reordered", &goal.reordered, "", "goal: a producer's records are out of order in the log"});
  options.add({"--silent", &texts.silent, "TIME", "goal: a producer is still waiting TIME after the last fault"});
  options.add({"--offline", &texts.offline, "TIME", "goal: a partition has no leader for TIME"});
  options.add({"--breaks", &texts.breaks, "INVARIANT", "goal: this invariant is broken; without a name, any invariant"})
      .choices = goal_invariants();
  options.add({"--expect", &goal.expect, "WORDS", "goal: this comes true: 'writes_stopped > 15s', a fact, or JSON"})
      .choices = fact_names();
  options.add({"--unmet", &goal.unmet, "", "goal: --expect, or else an expectation of the scenario, is not met"});
}

}  // namespace cli
