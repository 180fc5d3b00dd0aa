#include "cli/cluster_files.h"

#include <algorithm>
#include <array>
#include <filesystem>

#include "cli/folder_extras.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/standard_input.h"
#include "cli/templates.h"
#include "model/base/lower_case.h"
#include "scenarios/audit/audit.h"
#include "scenarios/cluster/readers/cluster_input.h"
#include "scenarios/cluster/readers/file_kinds.h"
#include "scenarios/cluster/readers/topic_description.h"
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

// The files of a folder, in the order of their names, without hidden files and backups.
std::vector<std::string> files_in(const std::string& folder) {
  constexpr auto kBackups = std::to_array<std::string_view>(
      {"~", ".bak", ".backup", ".old", ".orig", ".dpkg-dist", ".dpkg-old", ".rpmnew", ".rpmsave"});
  std::vector<std::string> paths;
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, error)) {
    const std::string name = model::lower_case(entry.path().filename().string());
    const bool is_backup = std::any_of(kBackups.begin(), kBackups.end(), [&](auto end) { return name.ends_with(end); });
    if (!is_backup && !name.starts_with('.') && entry.is_regular_file(error)) {
      paths.push_back(entry.path().generic_string());
    }
  }
  std::sort(paths.begin(), paths.end());
  return paths;
}

void tell_left_out(const std::string& command, const std::string& place, const std::vector<std::string>& paths) {
  constexpr std::size_t kToldMax = 15;
  if (paths.empty()) return;
  std::string names;
  for (std::size_t i = 0; i < std::min(paths.size(), kToldMax); ++i) {
    names += (i == 0 ? "" : ", ") + scenarios::file_name_of(paths[i]);
  }
  if (paths.size() > kToldMax) names += " and " + std::to_string(paths.size() - kToldMax) + " more";
  print_error("fencepost " + command + ": left out" + place +
              ", because they hold no broker or controller settings: " + names + "\n");
}

bool is_description(const scenarios::RecognisedFile& recognised) {
  return recognised.kinds == std::vector{scenarios::InputKind::description};
}

// Takes the files of a folder that describe a cluster. A description that was given with --topics replaces those of the
// folder.
bool read_folder(const std::string& command, const std::string& folder, scenarios::ClusterFiles& files) {
  const std::size_t before = files.properties.size();
  const bool has_description = files.topics && is_description(scenarios::recognise_file(files.topics->text));
  std::vector<std::string> left_out;
  std::vector<scenarios::ClusterFile> taken, descriptions;
  std::optional<scenarios::ClusterFile> foreign;
  for (const std::string& path : files_in(folder)) {
    auto text = read_input(path, scenarios::kDescriptionBytesMax, Unmarked::latin1);
    // A folder may hold key stores and archives. A file with one of these extensions was meant to be read.
    const std::string extension = model::lower_case(fs::path(path).extension().string());
    if (!text.ok() && (extension == ".properties" || extension == ".env" || extension == ".txt")) {
      print_problems(text.errors);
      return false;
    }
    const scenarios::RecognisedFile recognised = scenarios::recognise_file(text.value.value_or(""));
    if (!text.value || recognised.kinds.empty()) {
      if (!text.value || !recognised.is_empty) left_out.push_back(path);
      if (text.value && recognised.is_foreign && !foreign) foreign = {path, std::move(*text.value)};
    } else if (!is_description(recognised)) {
      taken.push_back({path, std::move(*text.value)});
    } else if (!has_description) {
      descriptions.push_back({path, std::move(*text.value)});
    }
  }
  // A scenario names its files in this order, so it is the same as with --topics.
  for (scenarios::ClusterFile& file : descriptions) taken.push_back(std::move(file));
  const std::string start = "fencepost " + command + ": left out of " + folder + ": ";
  for (const std::string& line : remove_unusable_extras(taken)) print_error(start + line + "\n");
  for (scenarios::ClusterFile& file : taken) files.properties.push_back(std::move(file));
  if (files.properties.size() > before) {
    tell_left_out(command, " of " + folder, left_out);
  } else if (foreign) {
    files.properties.push_back(std::move(*foreign));  // describe_cluster() names its kind
  } else {
    print_error(folder + ": error[no-file]: no file of this folder has the settings of a broker or a controller\n");
  }
  return files.properties.size() > before;
}

// A shell's *.properties also names the files of clients, of ZooKeeper and of log4j.
void leave_out_bystanders(const std::string& command, scenarios::ClusterFiles& files) {
  std::vector<scenarios::RecognisedFile> recognised;
  recognised.reserve(files.properties.size());
  for (const scenarios::ClusterFile& file : files.properties)
    recognised.push_back(scenarios::recognise_file(file.text));
  const auto is_usable = [](const scenarios::RecognisedFile& file) { return !file.kinds.empty(); };
  const auto is_foreign = [](const scenarios::RecognisedFile& file) { return file.is_foreign; };
  if (std::none_of(recognised.begin(), recognised.end(), is_usable)) return;
  if (std::any_of(recognised.begin(), recognised.end(), is_foreign)) return;
  std::vector<scenarios::ClusterFile> kept;
  std::vector<std::string> left_out;
  for (std::size_t i = 0; i < recognised.size(); ++i) {
    if (!is_usable(recognised[i])) left_out.push_back(files.properties[i].name);
    if (is_usable(recognised[i])) kept.push_back(std::move(files.properties[i]));
  }
  files.properties = std::move(kept);
  tell_left_out(command, "", left_out);
}

std::string text_of_assumptions(const scenarios::DescribedCluster& cluster) {
  const scenarios::KafkaRelease& release = cluster.release;
  std::string text;
  if (!cluster.release_doubt.empty()) {
    const auto adds_elr = [&](const scenarios::KafkaRelease& other) {
      return other.version == release.version && other.has_eligible_leader_replicas;
    };
    const bool leaves_out_elr =
        !release.has_eligible_leader_replicas && std::ranges::any_of(cluster.plausible, adds_elr);
    text += "assumed: Kafka " + release.version + " in " + (release.mode == "kraft" ? "KRaft" : "ZooKeeper") + " mode" +
            (leaves_out_elr ? ", without eligible leader replicas" : "") + " (" + cluster.release_doubt + ")\n";
  }
  for (const std::string& assumption : cluster.assumptions) text += "assumed: " + assumption + "\n";
  return text;
}

}  // namespace

bool is_cluster_file(const std::string& name) {
  const std::vector<std::string> known = names_to_start_from();
  const auto is_known = [&](const std::string& word) {
    return std::find(known.begin(), known.end(), word) != known.end();
  };
  std::error_code error;
  // A scenario of the library is copied by its name, with or without .json.
  if (name.ends_with(".json")) return !is_known(name.substr(0, name.rfind('.'))) && fs::exists(name, error);
  if (is_known(name)) return false;
  return name == kStandardInput || name.ends_with(".properties") || name.find('/') != std::string::npos ||
         fs::exists(name, error);
}

std::optional<scenarios::ClusterFiles> read_cluster_files(const char* command, const std::vector<std::string>& from,
                                                          const std::string& topics) {
  scenarios::ClusterFiles files;
  bool is_read = topics.empty() || read_file(topics, Unmarked::latin1, files.topics.emplace());
  for (const std::string& path : from) {
    std::error_code error;
    const bool is_folder = fs::is_directory(path, error);
    is_read = (is_folder ? read_folder(command, path, files)
                         : read_file(path, Unmarked::latin1, files.properties.emplace_back())) &&
              is_read;
  }
  if (!is_read) return std::nullopt;
  leave_out_bystanders(command, files);
  return files;
}

std::optional<scenarios::DescribedCluster> described_cluster(const scenarios::ClusterFiles& files, int& exit) {
  scenarios::Result<scenarios::DescribedCluster> made = scenarios::describe_cluster(files);
  print_problems(made.errors);
  print_problems(made.warnings);
  const auto is_of_option = [](const scenarios::Problem& problem) { return problem.line == 0; };
  exit = made.ok() ? kGood : std::any_of(made.errors.begin(), made.errors.end(), is_of_option) ? kUsage : kBadScenario;
  return std::move(made.value);
}

std::vector<std::string> story_names() {
  std::vector<std::string> names;
  for (const scenarios::ClusterStoryName& row : scenarios::cluster_stories()) names.emplace_back(row.name);
  return names;
}

std::optional<ClusterScenarios> scenarios_of_files(const NewArguments& arguments, int& exit, bool with_attack) {
  // Only `new` asks for the attack.
  std::optional<scenarios::ClusterFiles> files =
      read_cluster_files(with_attack ? "new" : "audit", arguments.from, arguments.topics);
  exit = kBadScenario;
  if (!files) return std::nullopt;
  files->version = arguments.version;
  for (const scenarios::ClusterStoryName& row : scenarios::cluster_stories()) {
    if (row.name == arguments.story) files->wanted = row.scenario;
  }
  const std::optional<scenarios::DescribedCluster> described = described_cluster(*files, exit);
  if (!described) return std::nullopt;
  ClusterScenarios made{described->scenario, "", text_of_assumptions(*described)};
  if (!arguments.story.empty() || !with_attack) return made;
  const sim::Plan cluster = *scenarios::load_scenario("cluster", made.story).value;
  made.attack = scenarios::worst_loss(cluster, scenarios::scenario_of(cluster, scenarios::tree_of_json(made.story)));
  return made;
}

}  // namespace cli
