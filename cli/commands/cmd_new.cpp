#include <algorithm>
#include <cstdio>
#include <optional>

#include "cli/cluster_files.h"
#include "cli/commands/commands.h"
#include "cli/load.h"
#include "cli/new_scenario.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/templates.h"
#include "scenarios/cluster/from_cluster.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/source.h"
#include "scenarios/json/suggest.h"

namespace cli {
namespace {

int show_list() {
  std::size_t width = 0;
  for (const Template& row : templates()) width = std::max(width, row.name.size());
  std::string text = "Templates:\n";
  for (const Template& row : templates()) {
    text +=
        "  " + std::string(row.name) + std::string(width + 2 - row.name.size(), ' ') + std::string(row.about) + "\n";
  }
  text += "Scenarios of the library, of which --from makes a copy: fencepost list\n";
  return print(text) ? kGood : kInternal;
}

int show_stories() {
  std::size_t width = 0;
  for (const scenarios::ClusterStoryName& row : scenarios::cluster_stories()) width = std::max(width, row.name.size());
  std::string text = "What can happen to the cluster of your files; without --story it is a crash, and an attack:\n";
  for (const scenarios::ClusterStoryName& row : scenarios::cluster_stories()) {
    text +=
        "  " + std::string(row.name) + std::string(width + 2 - row.name.size(), ' ') + std::string(row.about) + "\n";
  }
  return print(text) ? kGood : kInternal;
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
  return "wrote " + path + shows + "\nrun it: " + shell_word(arguments.program) + " run " + shell_word(path) + "\n";
}

// Writes two scenarios unless a story was asked for: surviving a crash does not show whether the settings can lose
// records.
int write_cluster(const NewArguments& arguments, const std::string& stem) {
  int exit = kGood;
  const std::optional<ClusterScenarios> made = scenarios_of_files(arguments, exit);
  if (!made) return exit;
  const std::string path = stem + ".json", attack = stem + "-attack.json";
  const std::string scenario = with_schema_from(path, made->story);
  if (!create_file("new", path, scenario)) return kUsage;
  if (!made->attack.empty() && !create_file("new", attack, with_schema_from(attack, made->attack))) {
    std::remove(path.c_str());
    return kUsage;
  }
  std::string text = next_step(arguments, path, ": " + about_story(arguments.story));
  if (!made->attack.empty()) text += next_step(arguments, attack, ": whether acknowledged records can be lost");
  return print(text + put_schema_beside("new", path, scenario)) ? kGood : kInternal;
}

}  // namespace

int new_command(const NewArguments& arguments) {
  if (arguments.list) return show_list();
  if (arguments.list_stories) return show_stories();
  const std::string name = arguments.from.empty() ? "" : arguments.from.front();
  const std::string stem =
      arguments.name.ends_with(".json") ? arguments.name.substr(0, arguments.name.size() - 5) : arguments.name;
  if (is_cluster_file(name)) return write_cluster(arguments, stem);
  int exit = kGood;
  const std::optional<std::string> text = text_of_name(name, exit);
  if (!text) return exit;
  const std::string path = stem + ".json", scenario = with_schema_from(path, *text);
  if (!create_file("new", path, scenario)) return kUsage;
  return print(next_step(arguments, path, "") + put_schema_beside("new", path, scenario)) ? kGood : kInternal;
}

}  // namespace cli
