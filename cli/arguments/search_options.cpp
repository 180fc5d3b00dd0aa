// The options of audit, find, shrink and merge.
#include "cli/arguments/shared_options.h"

namespace cli {
namespace {

constexpr const char* kSearchJobsAbout = "runs at the same time; 0: as many as there are cores (0)";

void add_goal(CLI::App& app, Options& options, GoalArguments& goal) {
  app.add_flag("--lost", goal.lost, "goal: acknowledged records are lost");
  app.add_option("--silent", options.texts.silent, "goal: a producer waits so long after the last fault")
      ->option_text("TIME");
  app.add_option("--offline", options.texts.offline, "goal: a partition has no leader for so long")
      ->option_text("TIME");
  const auto take = [&goal](const std::string& name) { goal.breaks = name.empty() ? "any" : name; };
  CLI::Option* breaks =
      app.add_option_function<std::string>("--breaks", take, "goal: this invariant is broken, or any");
  options.choice(breaks->expected(0, 1)->option_text("INVARIANT"), goal_invariants());
  CLI::Option* expect =
      app.add_option("--expect", goal.expect, "goal: this comes true; an expectation in JSON, or a fact");
  options.choice(expect->option_text("JSON|FACT"), fact_names());
  app.add_flag("--unmet", goal.unmet, "goal: an expectation of the file is not met");
}

void add_folder(CLI::App& app, Options& options, SearchArguments& search, const char* about) {
  options.file(app.add_option("--out,-o", search.out, about)->option_text("DIR"));
  add_format(app, options);
}

}  // namespace

void add_audit(CLI::App& app, Options& options) {
  SearchArguments& audit = options.line.audit;
  add_one_run(app, options, audit.run);
  app.get_option("FILE")->required(false);
  options.file(app.add_option("--from", audit.from, "the server.properties of brokers and controllers, or their folder")
                   ->option_text("FILE..."));
  options.file(app.add_option("--topics", audit.topics, "with --from: the output of kafka-topics.sh --describe")
                   ->option_text("FILE"));
  app.add_option("--repair", options.texts.repair, "when a failed machine is back (10m)")->option_text("TIME");
  app.add_option("--pairs", options.texts.pairs, "schedules with two failures for each class of partitions (100)")
      ->option_text("N");
  app.add_option("--tolerate", options.texts.tolerate, "exit with 10 if so many failures lose records of acks=all")
      ->option_text("1|2");
  add_jobs(app, options, kSearchJobsAbout);
  add_folder(app, options, audit, "where the scenarios go (NAME-audit)");
}

void add_find(CLI::App& app, Options& options) {
  SearchArguments& find = options.line.find;
  add_one_run(app, options, find.run);
  add_goal(app, options, find.goal);
  app.add_option("--failures", options.texts.failures, "add at most so many faults (2)")->option_text("N");
  app.add_option("--runs,--budget", options.texts.runs, "the budget of all shards together (10000)")->option_text("N");
  app.add_flag("--all", find.finds_all, "use the whole budget, and report each cause once");
  app.add_option("--shard", options.texts.shard, "do this part of the search, such as 3/16")->option_text("K/N");
  add_jobs(app, options, kSearchJobsAbout);
  add_folder(app, options, find, "where the scenarios and the record go (NAME-found)");
  app.add_flag("--verbose,-v", find.run.verbose, "the speed of the search, on standard error");
}

void add_shrink(CLI::App& app, Options& options) {
  SearchArguments& shrink = options.line.shrink;
  add_one_run(app, options, shrink.run);
  add_goal(app, options, shrink.goal);
  options.file(app.add_option("--out,-o", shrink.out, "the new file (NAME-small.json); - is standard output")
                   ->option_text("FILE"));
}

void add_merge(CLI::App& app, Options& options) {
  SearchArguments& merge = options.line.merge;
  options.file(app.add_option("DIR|FILE", merge.run.files, "records of shards, and folders with records")
                   ->required()
                   ->option_text("..."));
  add_folder(app, options, merge, "where the scenarios go (beside the first record)");
}

}  // namespace cli
