#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <optional>

#include "cli/arguments/shared_options.h"
#include "cli/cluster_files.h"
#include "cli/commands/commands.h"
#include "cli/load.h"
#include "cli/new_scenario.h"
#include "cli/output.h"
#include "cli/own_files.h"
#include "cli/paths.h"
#include "cli/scenario_file.h"
#include "cli/standard_input.h"
#include "cli/templates.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/source.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/write/writer.h"
#include "tools/audit/findings/audit.h"
#include "tools/cluster_files/from_cluster.h"
#include "tools/cluster_files/saved_origins.h"

namespace cli {
namespace {

struct NewArguments {
  std::string name;                       // of the file, with or without ".json"
  RunArguments run;                       // --from may also name a template or a library scenario
  std::string story;                      // of cluster_stories(); empty: a crash and an attack
  std::optional<std::string> story_text;  // as typed; --story without a name lists the stories
  bool list = false, list_stories = false;
};

int show_list() {
  std::size_t width = 0;
  for (const Template& row : templates()) width = std::max(width, row.name.size());
  std::string text = "Templates:\n";
  for (const Template& row : templates()) {
    text +=
        "  " + std::string(row.name) + std::string(width + 2 - row.name.size(), ' ') + std::string(row.about) + "\n";
  }
  text += "--from also copies a scenario of the library: fencepost list\n";
  return print(text) ? kGood : kUsage;
}

int show_stories() {
  std::size_t width = 0;
  for (const scenarios::ClusterStoryName& row : scenarios::cluster_stories()) width = std::max(width, row.name.size());
  std::string text = "Stories for your own cluster (without --story you get a crash and an attack):\n";
  for (const scenarios::ClusterStoryName& row : scenarios::cluster_stories()) {
    text +=
        "  " + std::string(row.name) + std::string(width + 2 - row.name.size(), ' ') + std::string(row.about) + "\n";
  }
  return print(text) ? kGood : kUsage;
}

std::string about_story(const std::string& name) {
  for (const scenarios::ClusterStoryName& row : scenarios::cluster_stories()) {
    if (row.name == name) return std::string(row.about);
  }
  return "a leader crashes and comes back";
}

std::optional<std::string> text_of_library_scenario(const std::string& name) {
  const std::string library = library_folder();
  if (library.empty()) return std::nullopt;
  for (const std::string& path : find_scenarios({library}).files) {
    if (name_of(path) != name && name_of(path) + ".json" != name) continue;
    return scenarios::read_file(path, scenarios::kTextBytesMax).value;
  }
  return std::nullopt;
}

std::optional<std::string> text_to_start_from(const std::string& name) {
  for (const Template& row : templates()) {
    if (name.empty() || row.name == name) return std::string(row.text);
  }
  return text_of_library_scenario(name);
}

std::optional<std::string> text_of_name(const std::string& name, int& exit) {
  std::optional<std::string> text = text_to_start_from(name);
  exit = text ? kGood : kUsage;
  if (text) return text;
  const std::vector<std::string> names = names_to_start_from();
  const std::vector<std::string_view> known(names.begin(), names.end());
  const std::string hint = scenarios::did_you_mean(name, known);
  print_error("fencepost new: --from: \"" + name + "\" is neither a template nor in the library; " +
              (hint.empty() ? "\"fencepost new --list\" and \"fencepost list\" show them" : hint) + "\n");
  return std::nullopt;
}

std::string next_step(const NewArguments& arguments, const std::string& path, const std::string& shows) {
  return "wrote " + path + shows + "\nrun it: " + shell_word(arguments.run.program) + " run " + shell_word(path) +
         (needs_kafka(text_of_file(path)) ? " --on-kafka\n" : "\n");
}

// Returns the scenario with the changes of the options, or nothing after it has printed their problems.
std::optional<std::string> with_options(const std::string& name, const std::string& text, const RunArguments& run) {
  scenarios::Result<sim::Plan> loaded = scenarios::load_scenario(shown_name(name), text, load_options(run));
  print_problems(name.empty() && !loaded.ok() ? load_plan("", run).errors : loaded.errors);
  if (!loaded.value || !change_plan(run, *loaded.value)) return std::nullopt;
  if (loaded.value->schedule_shift.us > 0) {
    print_error("fencepost new: no file can hold this --moment; write the times of the faults instead\n");
    return std::nullopt;
  }
  if (run.cluster) loaded.value->origins = {};  // write_cluster() prints them
  print_notes(*loaded.value);
  const std::string saved = saved_scenario(text, run, *loaded.value);
  const std::vector<scenarios::Problem> errors = scenarios::load_scenario("", saved).errors;
  if (errors.empty()) return saved;
  print_error("fencepost new: no file can hold these options: " + scenarios::sentences_of(errors) + "\n");
  return std::nullopt;
}

bool changes_source(RunArguments run, bool is_real_cluster) {
  run.from.clear();
  run.topics.clear();
  if (is_real_cluster) run.version.clear();  // it only says which version that cluster runs
  return has_scenario_options(run);
}

// Without a story or options it writes two scenarios: surviving a crash does not show whether the settings can lose
// records.
int write_cluster(const NewArguments& arguments, const std::string& stem) {
  int exit = kGood;
  RunArguments run = arguments.run;
  const std::optional<RealCluster> cluster = run.cluster = real_cluster("new", run, arguments.story, exit);
  if (!cluster) return exit;
  const bool is_changed = changes_source(run, true), is_what_if = is_changed && arguments.story.empty();
  std::optional<std::string> story = cluster->described.story;
  std::string loss;
  if (is_changed) {
    story = with_options(arguments.story, is_what_if ? base_text("", run).value.value() : *story, run);
  } else if (arguments.story.empty()) {
    const sim::Plan plan = *scenarios::load_scenario("cluster", *story).value;
    loss = scenarios::worst_loss(plan, scenarios::scenario_of(plan, scenarios::tree_of_json(*story)));
  }
  if (!story) return kUsage;
  const std::vector<std::string>& unread = cluster->described.not_understood;
  if (!loss.empty() && !unread.empty()) {
    scenarios::Value origins = scenarios::tree_of_json("{}");
    note_not_understood(cluster->described, origins);
    loss = with_origins(loss, origins);
  }
  const std::string path = stem + ".json";
  const std::string scenario = with_schema_from(path, with_origins(*story, scenarios::tree_of_json(cluster->origins)));
  if (!create_file("new", path, scenario)) return kUsage;
  std::optional<std::string> attack;
  if (!loss.empty()) attack = put_lasting_file("new", stem + "-attack.json", with_schema_from(path, loss));
  if (!loss.empty() && !attack) {
    std::remove(path.c_str());
    return kUsage;
  }
  std::string text = next_step(arguments, path, is_what_if ? "" : ": " + about_story(arguments.story));
  if (attack) text += next_step(arguments, *attack, ": whether acknowledged records can be lost");
  text += put_schema_beside("new", path, scenario);
  for (const std::string& sentence : unread) text += "Not understood: " + sentence + "\n";
  if (!unread.empty()) text += "Until that is settled, the expectations stay undecided.\n";
  for (const std::string& line : cluster->assumptions) text += line + "\n";
  return print(text) ? kGood : kUsage;
}

int new_command(const NewArguments& arguments) {
  if (arguments.list) return show_list();
  if (arguments.list_stories) return show_stories();
  const RunArguments& run = arguments.run;
  const std::string name = run.from.empty() ? "" : run.from.front();
  const std::string stem =
      arguments.name.ends_with(".json") ? arguments.name.substr(0, arguments.name.size() - 5) : arguments.name;
  const bool is_scenario = names_scenario_file(run);
  if (!is_scenario && (is_cluster_file(name) || !run.topics.empty())) return write_cluster(arguments, stem);
  int exit = kGood;
  std::optional<std::string> text = is_scenario ? base_text(name, run).value : text_of_name(name, exit);
  if (!text) return exit;
  if (changes_source(run, false))
    text = with_options(name, name.empty() ? base_text("", run).value.value() : *text, run);
  if (!text) return kUsage;
  const std::string path = stem + ".json", scenario = with_schema_from(path, *text);
  if (!create_file("new", path, scenario)) return kUsage;
  return print(next_step(arguments, path, "") + put_schema_beside("new", path, scenario)) ? kGood : kUsage;
}

constexpr const char* kNewHelp = R"(
Writes NAME.json, a small scenario that passes and has notes on what to change. The scenario comes
from a template or from the library. The command never overwrites a file. It also writes
fencepost.schema.json, which lets editors complete and check the keys. Commit both files.

The scenario options are saved too, so the file gives the same run as `fencepost run` with them.

The command can also describe your own cluster. Give --from files or a folder, in any order. Each
file is recognised by its content: server.properties, a Compose file, Strimzi resources, a server
log, a client's properties, or the output of kcat -L or of Kafka's tools (kafka-topics.sh,
kafka-configs.sh and others). Broker 101 is then called b101. The command prints what it had to
assume. The scenario lists the settings that the model ignores, and never contains a password.

For your own cluster the command writes NAME.json, in which the leader of the first partition
crashes. The command also runs a short audit. If that audit finds a loss of acknowledged records,
NAME-attack.json reproduces the loss, and fails `fencepost test` if acks=all does not prevent it.
`fencepost audit` searches longer, and can find more. With --story or scenario options, the command
writes only NAME.json, with that story or your faults.

Examples:
  fencepost new mine && fencepost run mine.json
  fencepost new --list
  fencepost new outage --brokers 6 --racks 3 --fault 'crash rack(b) at 10s for 20s'
  fencepost new my-zombie --from zombie-controller
  kafka-topics.sh --bootstrap-server HOST:9092 --describe > topics.txt
  fencepost new ours --from server.properties --topics topics.txt
  fencepost new ours --from brokers/*.properties --topics topics.txt
  fencepost new upgrade --from brokers/*.properties --topics topics.txt --story rolling-restart)";

void add_new_options(Options& options, NewArguments& create) {
  options.add({"NAME", &create.name, "", "the name of the new file, with or without .json", FileKind::any});
  add_scenario_options(options, create.run);
  Option& from = options.named("--from");
  from.value = "NAME|FILE...";
  from.about = "a template (default " + std::string(templates().front().name) + "), a scenario, or a cluster's files";
  from.choices = names_to_start_from();
  add_expectations(options, create.run);
  add_invariants(options, create.run);
  options
      .add({"--story", &create.story_text, "NAME",
            "with a cluster's files: what happens; without NAME, list the stories"})
      .choices = story_names();
  options.add({"--list", &create.list, "", "list the templates"});
}

// A shell makes several words of *.properties, so --from takes all that follow, and a NAME behind them too.
void take_name_from_files(NewArguments& arguments) {
  if (!arguments.name.empty() || arguments.list || arguments.run.from.size() < 2) return;
  std::error_code error;
  const std::string& last = arguments.run.from.back();
  if (last == kStandardInput || last.ends_with(".properties") || std::filesystem::is_regular_file(last, error)) return;
  arguments.name = last;
  arguments.run.from.pop_back();
}

Wrong read_new(const Texts& texts, NewArguments& arguments) {
  arguments.story = arguments.story_text.value_or("");
  arguments.list_stories = arguments.story_text == "";
  if (arguments.list_stories) return std::nullopt;
  take_name_from_files(arguments);
  if (arguments.list != arguments.name.empty()) {
    return arguments.list ? "--list writes no file; leave NAME out"
                          : "which NAME? --list shows what there is to start from";
  }
  const bool has_files = arguments.run.from.empty()
                             ? !arguments.run.topics.empty()
                             : std::any_of(arguments.run.from.begin(), arguments.run.from.end(), is_cluster_file);
  if (!has_files && !arguments.run.broker_racks.empty()) return "--broker-racks goes with --from server.properties";
  if (!has_files && !arguments.run.topics.empty()) return "--topics goes with --from server.properties";
  if (!arguments.story.empty()) {
    if (auto wrong = choose("--story", arguments.story, story_names())) return wrong;
    if (!has_files) return "--story goes with --from server.properties";
  }
  if (!has_files && arguments.run.from.size() > 1) return "several --from are several server.properties";
  for (const std::string& name : arguments.run.from) {
    if (has_files && !is_cluster_file(name)) return "--from: \"" + name + "\" is no file, as the others are";
  }
  return read_runs(texts, arguments.run);
}

}  // namespace

constexpr Command kNewCommand = make_command<NewArguments, add_new_options, read_new, new_command>(
    {"new", Task::write_scenarios, "write a scenario from a template or from your cluster's files", kNewHelp});

}  // namespace cli
