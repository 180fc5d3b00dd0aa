#include "cli/arguments/shared_options.h"

#include "cli/known_words.h"
#include "scenarios/plan/release.h"

namespace cli {
namespace {

void add_changes(Options& options, RunArguments& run) {
  add_version(options, "--kafka-version", run.version, "use this Kafka version instead of the scenario's");
  add_without(options, "--without", run, "").about =
      "undo a Kafka change, such as KIP-101 (fencepost describe history)";
  add_set(options, "--set", run, "").about = "change a Kafka setting everywhere, or as producer.KEY; can be repeated";
  add_defect(options, run.defects);
}

void add_seed(Options& options) {
  options.add({"--seed", &options.texts.seed, "N", "use this seed instead of the scenario's"});
}

}  // namespace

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

void add_jobs(Options& options, const char* about) { options.add({"--jobs,-j", &options.texts.jobs, "N", about}); }

void add_invariants(Options& options, RunArguments& run) {
  options.add(
      {"--invariants", &run.invariants, "FILE", "also check your own invariants from this JSON file", FileKind::any});
}

void add_baseline(Options& options, std::string& program) {
  options.add(
      {"--baseline", &program, "PROGRAM", "only list what this earlier build of fencepost breaks too", FileKind::any});
}

void add_expectations(Options& options, RunArguments& run) {
  options.add({"--expect", &run.expect, "WORDS", "also expect this, such as 'writes_stopped <= 15s'; can be repeated"});
  options.add({"--never", &run.never, "FACT", "fail if a run emits this fact, such as record_lost"}).choices =
      fact_names();
}

void add_defect(Options& options, std::vector<std::string>& defects) {
  options.add({"--defect", &defects, "NAME", "plant a bug in the protocol (fencepost describe defects)"}).choices =
      defect_names();
}

void add_mode(Options& options, RunArguments& run) {
  options.add({"--mode", &run.mode, alternatives(mode_names()), "use this mode instead of the scenario's"}).choices =
      mode_names();
}

Option& add_version(Options& options, const char* name, std::string& version, const std::string& about) {
  return options.add({name, &version, "VERSION", about, FileKind::none, scenarios::known_versions()});
}

Option& add_without(Options& options, const char* name, RunArguments& run, const std::string& whose) {
  return options.add({name, &run.without, "CHANGE", "undo a Kafka change in " + whose, FileKind::none, change_ids()});
}

Option& add_set(Options& options, const char* name, RunArguments& run, const std::string& whose) {
  return options.add(
      {name, &run.settings, "KEY=VALUE", "change a Kafka setting in " + whose, FileKind::none, setting_names()});
}

Option& add_defect(Options& options, const char* name, RunArguments& run, const std::string& whose) {
  return options.add({name, &run.defects, "NAME", "plant a bug in " + whose, FileKind::none, defect_names()});
}

void add_runs(Options& options, RunArguments& run, const char* files, const char* about) {
  run.program = options.program;
  options.add({files, &run.files, "...", about, FileKind::scenario}).is_required = true;
  add_seed(options);
  options.add({"--seeds", &options.texts.seeds, "A:B", "run each seed from A to B"});
  add_jobs(options, "use N threads; 0 means one per core (default 1)");
  add_changes(options, run);
}

void add_one_run(Options& options, RunArguments& run) {
  run.program = options.program;
  run.files.resize(1);
  options.add({"FILE", &run.files.front(), "", "a scenario", FileKind::scenario}).is_required = true;
  add_seed(options);
  add_mode(options, run);
  add_changes(options, run);
}

void add_edits(Options& options, scenarios::ScenarioEdits& edits) {
  for (Option& option : options.all) {
    if (option.names == "FILE") option.is_required = false;
  }
  options.add({"--fault", &edits.faults, "WORDS", "add a fault, such as 'crash b1 at 10s for 20s'; can be repeated"});
  for (const scenarios::EditOption& row : scenarios::kEditOptions) {
    options.add({std::string(row.name), &(edits.*row.member), std::string(row.value), std::string(row.about)});
  }
}

Wrong read_edited_runs(const Texts& texts, RunArguments& run) {
  if (run.files.empty()) run.files.emplace_back();
  if (run.files.front().empty() && !run.edits.any())
    return "FILE is required, unless you give --fault, --brokers or another option that describes a scenario";
  return read_runs(texts, run);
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
