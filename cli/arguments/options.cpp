#include "cli/arguments/options.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <optional>
#include <string_view>

#include "cli/arguments/help.h"
#include "cli/arguments/inputs.h"
#include "cli/arguments/shared_options.h"
#include "cli/arguments/unknown_argument.h"
#include "cli/arguments/values.h"
#include "cli/cluster_files.h"
#include "cli/describe_topics.h"
#include "cli/known_words.h"
#include "cli/output.h"
#include "cli/templates.h"
#include "scenarios/plan/release.h"
#include "sim/run/exit_codes.h"

namespace cli {
namespace {

// Of every command that runs scenarios.
void add_runs(CLI::App& app, Options& options, RunArguments& run, const char* files, const char* about) {
  options.scenario(app.add_option(files, run.files, about)->required()->option_text("..."));
  app.add_option("--seed", options.texts.seed, "run this seed instead of the scenario's")->option_text("N");
  app.add_option("--seeds", options.texts.seeds, "run each seed from A to B")->option_text("A:B");
  add_jobs(app, options, "runs at the same time; 0: as many as there are cores (1)");
  add_version(app, options, "--kafka-version", run.version, kVersionAbout);
  add_without(app, options, "--without", run, kWithoutAbout);
  add_set(app, options, "--set", run.settings, kSetAbout);
  add_defect(app, options, run.defects);
}

void add_run(CLI::App& app, Options& options) {
  RunArguments& run = options.line.run;
  add_runs(app, options, run, "FILE", "scenarios");
  add_never(app, options, run);
  add_mode(app, options, "--mode", run, kModeAbout);
  add_format(app, options, run_formats(), "text for people; json or jsonl for programs (jsonl: one line for each run)");
  add_colour(app, options);
  app.add_flag("--verbose,-v", run.verbose,
               "name the invariants that were not exposed; wall-clock figures on standard error");
  CLI::Option* trace =
      app.add_option("--trace", run.trace, "write every event, fact and fault as JSON Lines; - is standard output");
  options.file(trace->option_text("FILE"));
}

void add_twice(CLI::App& app, Options& options) {
  RunArguments& run = options.line.run;
  add_runs(app, options, run, "FILE", "scenarios");
  add_mode(app, options, "--mode", run, kModeAbout);
  add_format(app, options);
  add_colour(app, options);
  app.add_flag("--verbose,-v", run.verbose, "wall-clock figures on standard error, even if it is no terminal");
}

// What is changed in one of two sides, or in both.
void add_changes(CLI::App& app, Options& options, const char* set, const char* defect, RunArguments& run,
                 const std::string& whose) {
  add_set(app, options, set, run.settings, ("change a setting of " + whose).c_str());
  CLI::Option* planted = app.add_option(defect, run.defects, "plant a wrong decision in " + whose);
  options.choice(planted->option_text("NAME")->allow_extra_args(false), defect_names());
}

void add_compare(CLI::App& app, Options& options) {
  CompareArguments& compare = options.line.compare;
  add_runs(app, options, compare.run, "FILE", "scenarios");
  CLI::Option* modes = app.add_option("--modes", options.texts.modes, "which, side by side in this order");
  modes->option_text("MODE,...")->default_str(options.texts.modes);
  // With this option, the command compares two variants instead of modes.
  add_version(app, options, "--kafka-version-b", compare.b.version, "the rules of B, to be set beside A");
  add_without(app, options, "--without-b", compare.b, "undo a change of Kafka in B, to be set beside A");
  add_changes(app, options, "--set-b", "--defect-b", compare.b, "B, to be set beside A");
  for (const char* of_b : {"--kafka-version-b", "--without-b", "--set-b", "--defect-b"}) {
    modes->excludes(app.get_option(of_b));
  }
  add_format(app, options);
}

void add_why(CLI::App& app, Options& options) {
  WhyArguments& why = options.line.why;
  add_one_run(app, options, why.run);
  CLI::Option* event =
      app.add_option("EVENT", why.event, "what to explain: an event's number, a fact, an invariant or a state");
  options.choice(event->option_text(" "), event_names());
  CLI::Option* format =
      app.add_option("--format", options.texts.format, "text for people, mermaid and dot to draw, json");
  options.choice(format->option_text(alternatives(why_formats())), why_formats());
  add_colour(app, options);
}

void add_step(CLI::App& app, Options& options) {
  StepArguments& step = options.line.step;
  add_one_run(app, options, step.run);
  CLI::Option* script =
      app.add_option("--script", step.script, "take the commands from this file; - is standard input");
  options.file(script->option_text("FILE"));
  add_colour(app, options);
}

void add_export(CLI::App& app, Options& options) {
  ExportArguments& to = options.line.export_run;
  add_one_run(app, options, to.run);
  CLI::Option* format = app.add_option("--format", to.format, "for which program");
  options.choice(format->required()->option_text(alternatives(export_formats())), export_formats());
  options.file(app.add_option("--out,-o", to.out, "write to this file, not to standard output")->option_text("FILE"));
}

void add_diff(CLI::App& app, Options& options) {
  DiffArguments& diff = options.line.diff;
  diff.a.files.resize(1);
  diff.b.files.resize(1);
  options.scenario(app.add_option("A", diff.a.files.front(), "a scenario")->required()->option_text(" "));
  options.scenario(app.add_option("B", diff.b.files.front(), "another one (A)")->option_text(" "));
  app.add_option("--seed", options.texts.seed, "this seed of both")->option_text("N");
  app.add_option("--seed-a", options.texts.seed_a, "this seed of A")->option_text("N");
  app.add_option("--seed-b", options.texts.seed_b, "this seed of B")->option_text("N");
  add_mode(app, options, "--mode-a", diff.a, "the mode of A");
  add_mode(app, options, "--mode-b", diff.b, "the mode of B");
  add_version(app, options, "--kafka-version-a", diff.a.version, "the rules of A");
  add_version(app, options, "--kafka-version-b", diff.b.version, "the rules of B");
  add_without(app, options, "--without", diff.a, "undo a change of Kafka in both");
  add_without(app, options, "--without-b", diff.b, "undo a change of Kafka in B");
  add_changes(app, options, "--set", "--defect", diff.a, "both");
  add_changes(app, options, "--set-b", "--defect-b", diff.b, "B");
  add_format(app, options);
  add_colour(app, options);
}

void add_test(CLI::App& app, Options& options) {
  TestArguments& test = options.line.test;
  add_runs(app, options, test.run, "DIR|FILE", "scenarios, and folders with scenarios");
  add_never(app, options, test.run);
  add_mode(app, options, "--mode", test.run, kModeAbout);
  add_format(app, options, report_formats(), "text (for people), json (for programs), junit or github");
  options.file(app.add_option("--out", test.out, "write the report of --format to this file, text to standard output")
                   ->option_text("FILE"));
  options.file(
      app.add_option("--summary", test.summary, "append a summary in Markdown to this file")->option_text("FILE"));
  options.file(app.add_option("--junit", test.junit, "also write a JUnit report to this file")->option_text("FILE"));
  add_colour(app, options);
  app.add_flag("--verbose,-v", test.run.verbose, "wall-clock figures on standard error, even if it is no terminal");
}

void add_conform(CLI::App& app, Options& options) {
  ConformArguments& conform = options.line.conform;
  options.file(app.add_option("RECORDING", conform.files, "recordings, and folders with recordings")
                   ->required()
                   ->option_text("..."));
  app.add_option("--seed", options.texts.seed, "show this seed's run instead of the best one's")->option_text("N");
  app.add_option("--seeds", options.texts.tries, "seeds to try (200)")->option_text("N");
  add_jobs(app, options, "seeds to run at the same time; 0: as many as there are cores (0)");
  options.file(app.add_option("--out,-o", conform.out, "write the shown run as a scenario")->option_text("FILE"));
  add_defect(app, options, conform.defects);
  add_format(app, options);
  add_colour(app, options);
}

void add_report(CLI::App& app, Options& options) {
  ReportArguments& report = options.line.report;
  add_one_run(app, options, report.run);
  CLI::Option* out =
      app.add_option("--out,-o", report.out, "the page (named after the scenario); - is standard output");
  options.file(out->option_text("FILE"));
}

void add_list(CLI::App& app, Options& options) {
  options.file(app.add_option("DIR", options.line.list.folder, "where to look (the library)")->option_text(" "));
  add_format(app, options);
  add_colour(app, options);
}

void add_validate(CLI::App& app, Options& options) {
  options.scenario(app.add_option("FILE", options.line.validate.files, "scenarios, and folders with scenarios")
                       ->required()
                       ->option_text("..."));
  add_format(app, options);
}

void add_new(CLI::App& app, Options& options) {
  NewArguments& create = options.line.create;
  options.file(app.add_option("NAME", create.name, "of the file, with or without .json")->option_text(" "));
  CLI::Option* from =
      app.add_option("--from", create.from,
                     "a template or a scenario of the library (" + std::string(templates().front().name) +
                         "), or the server.properties of brokers and controllers, or a folder of them");
  options.choice(from->option_text("NAME|FILE..."), names_to_start_from());
  options.file(from);
  CLI::Option* topics =
      app.add_option("--topics", create.topics, "with a server.properties: the output of kafka-topics.sh --describe");
  options.file(topics->option_text("FILE"));
  CLI::Option* version =
      app.add_option("--kafka-version", create.version, "with a server.properties: whose rules and defaults hold");
  options.choice(version->option_text("VERSION"), scenarios::known_versions());
  const auto take_story = [&create](const std::string& name) {
    create.story = name;
    create.list_stories = name.empty();
  };
  CLI::Option* story = app.add_option_function<std::string>(
      "--story", take_story, "with a server.properties: what happens to the cluster; alone it lists them");
  options.choice(story->expected(0, 1)->option_text("NAME"), story_names());
  app.add_flag("--list", create.list, "show what there is to start from");
}

void add_lab(CLI::App& app, Options& options) {
  LabArguments& lab = options.line.lab;
  CLI::Option* action = app.add_option("ACTION", lab.action, "one of: " + alternatives(lab_actions()));
  options.choice(action->required()->option_text(" "), lab_actions());
  CLI::Option* which =
      app.add_option("LESSON|SHEET", lab.which, "start: a number or a name; check: sheets; grade: folders too");
  options.choice(which->option_text("..."), lesson_names());
  options.file(which);
  options.file(app.add_option("--out,-o", lab.out, "start: the sheet (lab-NN-NAME.json)")->option_text("FILE"));
  app.add_flag("--page", lab.page, "start: print the page, write no sheet");
  add_format(app, options);
  add_colour(app, options);
}

void add_describe(CLI::App& app, Options& options) {
  const std::vector<std::string> topics = describe_topic_names();
  CLI::Option* topic = app.add_option("TOPIC", options.line.describe.topic, "one of: " + alternatives(topics));
  options.choice(topic->option_text(" "), topics);
  DescribeArguments& describe = options.line.describe;
  add_version(app, options, "--from", describe.from, "history: what a cluster of this version has not yet");
  add_version(app, options, "--to", describe.to, "history: what a cluster of this version has");
  add_format(app, options);
  add_colour(app, options);
}

void add_completion(CLI::App& app, Options& options) {
  CLI::Option* shell = app.add_option("SHELL", options.line.completion.shell, "bash, zsh or fish");
  options.choice(shell->required()->option_text(" "), completion_shells());
}

struct CommandRow {
  CommandLine::Command command;
  const char* name;
  const char* summary;
  const char* help;
  void (*add)(CLI::App&, Options&);
  Wrong (*read)(const Texts&, CommandLine&);
};
// In the order of --help.
constexpr CommandRow kCommands[] = {
    {CommandLine::Command::run, "run", "run scenarios and tell what happened", help::kRun, add_run,
     [](const Texts& texts, CommandLine& line) { return read_run(texts, line.run); }},
    {CommandLine::Command::test, "test", "run all scenarios of a folder, as CI does", help::kTest, add_test,
     [](const Texts& texts, CommandLine& line) { return read_test(texts, line.test); }},
    {CommandLine::Command::twice, "twice", "run scenarios twice and compare every event", help::kTwice, add_twice,
     [](const Texts& texts, CommandLine& line) { return read_twice(texts, line.run); }},
    {CommandLine::Command::compare, "compare", "run scenarios in both modes, or with another setting, side by side",
     help::kCompare, add_compare,
     [](const Texts& texts, CommandLine& line) { return read_compare(texts, line.compare); }},
    {CommandLine::Command::audit, "audit", "find the worst that one or two failures do to a cluster", help::kAudit,
     add_audit, [](const Texts& texts, CommandLine& line) { return read_audit(texts, line.audit); }},
    {CommandLine::Command::find, "find", "search for the smallest schedule of faults that reaches a goal", help::kFind,
     add_find, [](const Texts& texts, CommandLine& line) { return read_search(texts, line.find); }},
    {CommandLine::Command::shrink, "shrink", "make a failing scenario small", help::kShrink, add_shrink,
     [](const Texts& texts, CommandLine& line) { return read_search(texts, line.shrink); }},
    {CommandLine::Command::merge, "merge", "join the results of the shards of a search", help::kMerge, add_merge,
     [](const Texts& texts, CommandLine& line) { return read_search(texts, line.merge); }},
    {CommandLine::Command::why, "why", "explain an event, back to the faults that caused it", help::kWhy, add_why,
     [](const Texts& texts, CommandLine& line) { return read_why(texts, line.why); }},
    {CommandLine::Command::step, "step", "walk through a run, forwards and back, and fork it", help::kStep, add_step,
     [](const Texts& texts, CommandLine& line) { return read_runs(texts, line.step.run); }},
    {CommandLine::Command::diff, "diff", "show the first event in which two runs part, and why", help::kDiff, add_diff,
     [](const Texts& texts, CommandLine& line) { return read_diff(texts, line.diff); }},
    {CommandLine::Command::export_run, "export", "write a run for ShiViz, Perfetto, Mermaid or as CSV", help::kExport,
     add_export, [](const Texts& texts, CommandLine& line) { return read_export(texts, line.export_run); }},
    {CommandLine::Command::conform, "conform", "compare the model with recordings of a real cluster", help::kConform,
     add_conform, [](const Texts& texts, CommandLine& line) { return read_conform(texts, line.conform); }},
    {CommandLine::Command::report, "report", "write a run as a page for a browser", help::kReport, add_report,
     [](const Texts& texts, CommandLine& line) { return read_runs(texts, line.report.run); }},
    {CommandLine::Command::list, "list", "list scenarios", help::kList, add_list,
     [](const Texts& texts, CommandLine& line) {
       const Wrong wrong = read_colour(texts, line.list.colour);
       return wrong ? wrong : read_format(texts, formats(), line.list.format);
     }},
    {CommandLine::Command::validate, "validate", "check scenarios without running them", help::kValidate, add_validate,
     [](const Texts& texts, CommandLine& line) { return read_format(texts, formats(), line.validate.format); }},
    {CommandLine::Command::create, "new", "write a scenario to start from", help::kNew, add_new,
     [](const Texts&, CommandLine& line) { return read_new(line.create); }},
    {CommandLine::Command::schema, "schema", "print the JSON Schema of scenarios, for editors", help::kSchema,
     [](CLI::App&, Options&) {}, [](const Texts&, CommandLine&) { return Wrong{}; }},
    {CommandLine::Command::lab, "lab", "learn: predict, run, see where you were wrong", help::kLab, add_lab,
     [](const Texts& texts, CommandLine& line) { return read_lab(texts, line.lab); }},
    {CommandLine::Command::describe, "describe", "show the tables of facts, faults, settings, invariants and more",
     help::kDescribe, add_describe,
     [](const Texts& texts, CommandLine& line) {
       Colour ignored{};
       if (auto wrong = read_colour(texts, ignored)) return wrong;
       if (auto wrong = read_upgrade(line.describe)) return wrong;
       return read_format(texts, formats(), line.describe.format);
     }},
    {CommandLine::Command::completion, "completion", "print a completion script for a shell", help::kCompletion,
     add_completion, [](const Texts&, CommandLine&) { return Wrong{}; }},
};

// Everything that CLI11 fills, and the commands by which the result is read.
struct Parser {
  CLI::App app{help::kAbout, "fencepost"};
  Options options;
  std::array<CLI::App*, std::size(kCommands)> commands{};

  Parser() {
    const std::string exit_codes = help::exit_codes();
    app.footer(exit_codes + help::kFirstSteps);
    app.set_version_flag("--version", std::string("fencepost ") + kVersion, "print the version");
    app.set_help_flag("--help,-h", "print this help; also after a command");
    for (std::size_t i = 0; i < std::size(kCommands); ++i) {
      commands[i] = app.add_subcommand(kCommands[i].name, kCommands[i].summary);
      commands[i]->allow_extras();
      commands[i]->footer(std::string("\n") + kCommands[i].help + "\n" + exit_codes);
      kCommands[i].add(*commands[i], options);
    }
    app.allow_extras();
  }
};

WordsLeft words_left(const CLI::App& app, const std::string& command) {
  WordsLeft left{command, app.remaining(), {}};
  for (const CLI::Option* option : app.get_options()) {
    for (const std::string& name : option->get_lnames()) left.options.push_back("--" + name);
  }
  return left;
}

// CLI11 lists what it did not expect in reverse and without a suggestion.
std::optional<Mistake> unknown_argument(const CLI::App& app) {
  std::vector<WordsLeft> of_commands;
  for (const CLI::App* command : app.get_subcommands()) {
    of_commands.push_back(words_left(*command, command->get_name()));
  }
  std::vector<std::string> names;
  for (const CommandRow& row : kCommands) names.emplace_back(row.name);
  return unknown_argument(of_commands, words_left(app, ""), names);
}

CommandLine fail(CommandLine line, const Mistake& mistake) {
  const std::string command = mistake.command.empty() ? "fencepost" : "fencepost " + mistake.command;
  print_error(command + ": " + mistake.sentence + "\nTry \"" + command + " --help\".\n");
  line.command = CommandLine::Command::none;
  line.exit = kUsage;
  return line;
}

Wrong read(Parser& parser) {
  CommandLine& line = parser.options.line;
  for (std::size_t i = 0; i < std::size(kCommands); ++i) {
    if (!parser.commands[i]->parsed()) continue;
    line.command = kCommands[i].command;
    return kCommands[i].read(parser.options.texts, line);
  }
  line.command = CommandLine::Command::welcome;
  return std::nullopt;
}

OptionShape shape_of(const CLI::Option& option, const Options& options) {
  OptionShape shape;
  for (const std::string& name : option.get_lnames()) shape.names.push_back("--" + name);
  for (const std::string& name : option.get_snames()) shape.names.push_back("-" + name);
  shape.about = option.get_description();
  shape.takes_value = option.get_items_expected_max() > 0;
  shape.takes_many = option.get_items_expected_max() > 1;
  const auto meaning = options.meanings.find(&option);
  if (meaning == options.meanings.end()) return shape;
  shape.takes_file = meaning->second.is_file;
  shape.values = meaning->second.values;
  return shape;
}

CommandShape shape_of(const CLI::App& app, const std::string& name, const Options& options) {
  CommandShape shape{name, app.get_description(), {}};
  for (const CLI::Option* option : app.get_options()) shape.options.push_back(shape_of(*option, options));
  return shape;
}

}  // namespace

CommandLine parse(int argc, const char* const* argv) {
  Parser parser;
  CommandLine& line = parser.options.line;
  set_program(line, argc > 0 ? argv[0] : "fencepost");
  // CLI11 takes the words from the end.
  std::vector<std::string> words;
  for (int i = argc - 1; i > 0; --i) words.emplace_back(argv[i]);
  if (!words.empty() && words.back() == "help") {
    words.pop_back();
    words.insert(words.begin(), "--help");
  }
  std::string command;
  try {
    parser.app.parse(words);
  } catch (const CLI::Success& success) {
    line.exit = parser.app.exit(success);
    return line;
  } catch (const CLI::ParseError& error) {
    for (const CLI::App* app : parser.app.get_subcommands()) command = app->get_name();
    if (const auto mistake = unknown_argument(parser.app)) return fail(line, *mistake);
    return fail(line, {error.what(), command});
  }
  for (const CLI::App* app : parser.app.get_subcommands()) command = app->get_name();
  if (const auto mistake = unknown_argument(parser.app)) return fail(line, *mistake);
  if (const auto sentence = read(parser)) return fail(line, {*sentence, command});
  return line;
}

std::vector<CommandShape> command_shapes() {
  const Parser parser;
  std::vector<CommandShape> shapes{shape_of(parser.app, "", parser.options)};
  for (const CLI::App* command : parser.commands) {
    shapes.push_back(shape_of(*command, command->get_name(), parser.options));
  }
  return shapes;
}

}  // namespace cli
