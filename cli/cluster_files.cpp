#include "cli/cluster_files.h"

#include <algorithm>
#include <filesystem>

#include "cli/folder_contents.h"
#include "cli/folder_extras.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/standard_input.h"
#include "cli/templates.h"
#include "model/base/lower_case.h"
#include "scenarios/cluster/readers/cluster_input.h"
#include "scenarios/cluster/readers/file_kinds.h"
#include "scenarios/cluster/readers/topic_description.h"
#include "scenarios/cluster/saved_origins.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/loader.h"

namespace cli {
namespace {

namespace fs = std::filesystem;
using scenarios::Unmarked;

bool read_file(const std::string& path, Unmarked unmarked, scenarios::ClusterFile& file) {
  auto text = read_input(path, scenarios::kDescriptionBytesMax, unmarked);
  print_problems(text.errors);
  if (text.ok()) file = cluster_file_at(path, std::move(*text.value));
  return text.ok();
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

void note_left_out(const std::string& path, const std::string& text, scenarios::ClusterFiles& files) {
  if (!may_matter(path, text)) return;
  files.unread.push_back(scenarios::file_name_of(path) + " seems to set replicas or elections, but is " +
                         scenarios::recognise_file(text).name + "; give the output of Kafka's tools instead.");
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
      note_left_out(path, text.value.value_or(""), files);
      if (!text.value && (extension == ".yaml" || extension == ".yml" || extension == ".json"))
        files.unread.push_back(scenarios::file_name_of(path) + " cannot be read.");
      if (text.value && recognised.is_foreign && !foreign) foreign = {path, std::move(*text.value)};
    } else if (!is_description(recognised)) {
      taken.push_back(cluster_file_at(path, std::move(*text.value)));
    } else if (!has_description) {
      descriptions.push_back({path, std::move(*text.value)});
    } else if (files.topics && *text.value != files.topics->text) {
      files.unread.push_back(scenarios::file_name_of(path) +
                             " was not read, because --topics replaces it; add it to --from.");
    }
  }
  if (redirects_compose(taken)) {
    print_error(
        folder +
        ": error[hidden-settings]: .env chooses the files of Compose; give the output of docker compose config\n");
    return false;
  }
  const std::string start = "fencepost " + command + ": left out of " + folder + ": ";
  for (const std::string& name : choose_as_compose(taken))
    print_error(start + name + ": Compose does not read it by default\n");
  // A scenario names its files in this order, so it is the same as with --topics.
  for (scenarios::ClusterFile& file : descriptions) taken.push_back(std::move(file));
  for (const std::string& line : remove_unusable_extras(taken)) {
    print_error(start + line + "\n");
    files.unread.push_back("Fencepost left out " + line + ".");
  }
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
    if (!is_usable(recognised[i])) note_left_out(files.properties[i].name, files.properties[i].text, files);
    if (is_usable(recognised[i])) kept.push_back(std::move(files.properties[i]));
  }
  files.properties = std::move(kept);
  tell_left_out(command, "", left_out);
}

std::vector<std::string> assumptions_of(const scenarios::DescribedCluster& cluster) {
  const scenarios::KafkaRelease& release = cluster.release;
  std::vector<std::string> lines;
  if (!cluster.release_doubt.empty()) {
    const auto adds_elr = [&](const scenarios::KafkaRelease& other) {
      return other.version == release.version && other.has_eligible_leader_replicas;
    };
    const bool leaves_out_elr =
        !release.has_eligible_leader_replicas && std::ranges::any_of(cluster.plausible, adds_elr);
    lines.push_back("assumed: Kafka " + release.version + " in " + (release.mode == "kraft" ? "KRaft" : "ZooKeeper") +
                    " mode" + (leaves_out_elr ? ", without eligible leader replicas" : "") + " (" +
                    cluster.release_doubt + ")");
  }
  for (const std::string& assumption : cluster.assumptions) lines.push_back("assumed: " + assumption);
  return lines;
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
    if (!is_folder) continue;
    std::vector<std::string> given = from;
    given.push_back(topics);
    for (const std::string& sentence : unread_subfolders(path, given)) files.unread.push_back(sentence);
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

bool names_scenario_file(const RunArguments& run) {
  return run.from.size() == 1 && run.topics.empty() && run.from.front().ends_with(".json") &&
         load_plan(run.from.front(), {}).ok();
}

std::optional<bool> eligible_leader_replicas_in(const std::vector<std::string>& settings) {
  std::optional<bool> is_on;
  for (const std::string& setting : settings) {
    if (setting.starts_with("eligible.leader.replicas.version=")) is_on = !setting.ends_with("=0");
  }
  return is_on;
}

void choose_release(const RunArguments& run, scenarios::ClusterFiles& files) {
  files.version = run.version;
  files.mode = run.mode;
  files.has_eligible_leader_replicas = eligible_leader_replicas_in(run.settings);
  // If the files have the other mode, --mode asks what would happen after a migration. The loader then changes the
  // mode.
  if (!run.mode.empty() && !scenarios::describe_cluster(files).ok()) files.mode.clear();
}

std::vector<std::string> story_names() {
  std::vector<std::string> names;
  for (const scenarios::ClusterStoryName& row : scenarios::cluster_stories()) names.emplace_back(row.name);
  return names;
}

std::optional<RealCluster> real_cluster(const char* command, const RunArguments& run, const std::string& story,
                                        int& exit) {
  std::optional<scenarios::ClusterFiles> files = read_cluster_files(command, run.from, run.topics);
  exit = kBadScenario;
  if (!files) return std::nullopt;
  choose_release(run, *files);
  for (const scenarios::ClusterStoryName& row : scenarios::cluster_stories()) {
    if (row.name == story) files->wanted = row.scenario;
  }
  const std::optional<scenarios::DescribedCluster> described = described_cluster(*files, exit);
  if (!described) return std::nullopt;
  RealCluster cluster{described->scenario, assumptions_of(*described)};
  if (std::string_view(command) == "new") cluster.origins = json_of(scenarios::origins_of(*described, *files));
  return cluster;
}

}  // namespace cli
