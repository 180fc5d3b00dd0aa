#include "cli/cluster_files.h"

#include <algorithm>
#include <array>
#include <filesystem>

#include "cli/load.h"
#include "cli/output.h"
#include "cli/standard_input.h"
#include "cli/templates.h"
#include "model/base/lower_case.h"
#include "scenarios/audit/audit.h"
#include "scenarios/cluster/cluster_reading.h"
#include "scenarios/cluster/from_cluster.h"
#include "scenarios/cluster/topic_description.h"
#include "scenarios/json/source.h"
#include "scenarios/loader.h"
#include "scenarios/write/writer.h"

namespace cli {
namespace {

namespace fs = std::filesystem;
using scenarios::Unmarked;

bool read_file(const std::string& path, Unmarked unmarked, scenarios::ClusterFile& file) {
  auto text = read_input(path, scenarios::kDescriptionBytesMax, unmarked);
  print_problems(text.errors);
  if (text.ok()) file = {shown_name(path), std::move(*text.value)};
  return text.ok();
}

// Otherwise each of its lines would be reported as an unknown key.
bool is_description(const scenarios::ClusterFile& file) {
  const scenarios::Source source(file.name, file.text);
  scenarios::Problems problems(source);
  return !scenarios::read_topic_description(problems).empty();
}

// Files that may be about a cluster, in the order of their names.
std::vector<std::string> texts_in(const std::string& folder) {
  constexpr auto kExtensions = std::to_array<std::string_view>({".env", ".properties", ".txt"});
  std::vector<std::string> paths;
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, error)) {
    const std::string extension = model::lower_case(entry.path().extension().string());
    const bool is_text = std::find(kExtensions.begin(), kExtensions.end(), extension) != kExtensions.end();
    if (is_text && entry.is_regular_file(error)) paths.push_back(entry.path().generic_string());
  }
  std::sort(paths.begin(), paths.end());
  return paths;
}

// Takes the brokers' and controllers' files of a folder, and the description of topics that lies beside them unless one
// was given. Those of clients, of ZooKeeper and of logs lie in such folders too.
bool read_folder(const std::string& folder, scenarios::ClusterFiles& files) {
  const std::size_t before = files.properties.size();
  std::string left_out;
  for (const std::string& path : texts_in(folder)) {
    scenarios::ClusterFile file;
    if (!read_file(path, Unmarked::latin1, file)) return false;
    if (scenarios::is_of_process(file.text)) {
      files.properties.push_back(std::move(file));
    } else if (!files.topics && is_description(file)) {
      files.topics = std::move(file);
    } else {
      left_out += (left_out.empty() ? "" : ", ") + fs::path(path).filename().string();
    }
  }
  if (files.properties.size() == before) {
    print_error(folder + ": error[no-file]: no file of this folder has the settings of a broker or a controller\n");
    return false;
  }
  if (!left_out.empty()) {
    print_error("fencepost new: left out of " + folder +
                ", because they hold no broker or controller settings: " + left_out + "\n");
  }
  return true;
}

bool read_properties(const std::string& path, scenarios::ClusterFiles& files) {
  std::error_code error;
  if (fs::is_directory(path, error)) return read_folder(path, files);
  if (!read_file(path, Unmarked::latin1, files.properties.emplace_back())) return false;
  if (!is_description(files.properties.back())) return true;
  print_error(path + ": error[wrong-file]: this is the output of kafka-topics.sh; give it as --topics\n");
  return false;
}

}  // namespace

bool is_cluster_file(const std::string& name) {
  const std::vector<std::string> known = names_to_start_from();
  const bool is_scenario = name.ends_with(".json");  // which is copied by its name
  if (is_scenario || std::find(known.begin(), known.end(), name) != known.end()) return false;
  std::error_code error;
  return name.ends_with(".properties") || name.find('/') != std::string::npos || std::filesystem::exists(name, error);
}

std::vector<std::string> story_names() {
  std::vector<std::string> names;
  for (const scenarios::ClusterStoryName& row : scenarios::cluster_stories()) names.emplace_back(row.name);
  return names;
}

std::optional<ClusterScenarios> scenarios_of_files(const NewArguments& arguments, int& exit, bool with_attack) {
  scenarios::ClusterFiles files;
  files.version = arguments.version;
  bool is_read = arguments.topics.empty() || read_file(arguments.topics, Unmarked::refused, files.topics.emplace());
  for (const std::string& path : arguments.from) is_read = read_properties(path, files) && is_read;
  exit = kBadScenario;
  if (!is_read) return std::nullopt;
  for (const scenarios::ClusterStoryName& row : scenarios::cluster_stories()) {
    if (row.name == arguments.story) files.wanted = row.scenario;
  }
  scenarios::Result<std::string> made = scenarios::scenario_from_cluster(files);
  for (const auto* problems : {&made.errors, &made.warnings}) {
    for (const scenarios::Problem& problem : *problems) {
      print_error(scenarios::text_of(problem) + "\n");
      if (problem.line == 0) exit = kUsage;  // an option's
    }
  }
  if (!made.ok()) return std::nullopt;
  exit = kGood;
  if (!arguments.story.empty() || !with_attack) return ClusterScenarios{std::move(*made.value), ""};
  const sim::Plan cluster = *scenarios::load_scenario("cluster", *made.value).value;
  std::string attack =
      scenarios::worst_loss(cluster, scenarios::scenario_of(cluster, scenarios::tree_of_json(*made.value)));
  return ClusterScenarios{std::move(*made.value), std::move(attack)};
}

}  // namespace cli
