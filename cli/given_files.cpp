#include "cli/given_files.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <set>

#include "cli/folder_contents.h"
#include "cli/folder_extras.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/standard_input.h"
#include "model/base/lower_case.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "tools/cluster_files/deployments/deployment.h"
#include "tools/cluster_files/folder_clusters.h"
#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/environment_file.h"
#include "tools/cluster_files/readers/file_roles.h"

namespace cli {
namespace {

namespace fs = std::filesystem;
using scenarios::ClusterFile;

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

bool is_description(const ClusterFile& file) {
  return scenarios::recognise_file(file.text).kinds == std::vector{scenarios::InputKind::description};
}

class FileGatherer {
 public:
  FileGatherer(std::string command, const RunArguments& run) : command_(std::move(command)), run_(run) {}

  std::optional<scenarios::ClusterFiles> gather(const std::vector<std::string>& from) {
    std::error_code error;
    for (const std::string& path : from) named_.insert(fs::canonical(path, error));
    if (!run_.topics.empty()) files_.topics = read(run_.topics);
    if (files_.topics) note_role(*files_.topics);
    for (const std::string& path : from) fs::is_directory(path, error) ? take_folder(path) : take_file(path);
    if (has_failed_) return std::nullopt;
    if (files_.properties.empty() && !files_.topics) {
      files_.properties = std::move(bystanders_);  // describe_cluster() names their kind
    } else {
      std::vector<std::string> names;
      std::ranges::transform(bystanders_, std::back_inserter(names), &ClusterFile::name);
      tell_left_out(command_, "", names);
    }
    for (ClusterFile& file : files_.properties)
      file.is_ignored = [patterns = run_.ignore](const std::string& name) { return matches_any(patterns, name); };
    return std::move(files_);
  }

 private:
  std::optional<ClusterFile> read(const std::string& path, bool is_required = true) {
    auto text = read_input(path, scenarios::kDescriptionBytesMax, scenarios::Unmarked::latin1);
    if (text.value) return cluster_file_at(path, std::move(*text.value));
    if (is_required) print_problems(text.errors);
    has_failed_ = has_failed_ || is_required;
    return std::nullopt;
  }

  void fail(const std::string& folder, const std::string& message) {
    print_error(reports::one_line(folder + ": " + message) + "\n");
    has_failed_ = true;
  }

  void note_unread(const std::string& sentence) {
    files_.unread.push_back(reports::one_line(sentence + "; if it does not apply, exclude it with --ignore."));
  }

  std::string short_name(const std::string& path) const {
    return folder_.empty() ? scenarios::file_name_of(path) : fs::path(path).lexically_relative(folder_).string();
  }

  scenarios::RecognisedFile note_role(const ClusterFile& file) {
    scenarios::FileRole role = scenarios::role_of_file(file.name, file.text);
    for (const auto& [problem, part] : role.unread) {
      if (!part.empty() && matches_any(run_.ignore, part)) continue;
      note_unread((part.empty() ? "" : part + " in ").append(short_name(file.name)).append(" ").append(problem));
    }
    return std::move(role.recognised);
  }

  // A shell's *.properties also names the files of clients, of ZooKeeper and of log4j.
  void take_file(const std::string& path) {
    folder_.clear();
    std::optional<ClusterFile> file = matches_any(run_.ignore, path) ? std::nullopt : read(path);
    if (!file) return;
    const std::size_t doubts = files_.unread.size();
    const scenarios::RecognisedFile recognised = note_role(*file);
    if (recognised.is_empty && doubts == files_.unread.size() && !fs::path(path).has_extension())
      note_unread(short_name(file->name) + " is empty");
    (!recognised.kinds.empty() || recognised.is_foreign ? files_.properties : bystanders_).push_back(std::move(*file));
    std::error_code error;
    const std::string other = override_beside(path);
    if (!other.empty() && !named_.contains(fs::canonical(other, error)) && !matches_any(run_.ignore, other))
      note_unread(short_name(other) + " is not among the named files, but Compose reads it by default");
  }

  // Returns the files that may describe a cluster, by their folders.
  std::map<fs::path, std::vector<ClusterFile>> candidates_in(const FolderTree& tree,
                                                             std::vector<std::string>& left_out) {
    std::map<fs::path, std::vector<ClusterFile>> found;
    for (const std::string& path : tree.paths) {
      std::error_code error;
      const fs::path real = fs::canonical(path, error);
      if (named_.contains(real) || !taken_.insert(real).second) continue;
      // A folder may hold key stores and archives. A file with one of these extensions was meant to be read.
      const std::string extension = model::lower_case(fs::path(path).extension().string());
      const bool is_required = extension == ".properties" || extension == ".env" || extension == ".txt";
      std::optional<ClusterFile> file = scenarios::is_unrelated_by_name(path) ? std::nullopt : read(path, is_required);
      if (!file && (extension == ".yaml" || extension == ".yml" || extension == ".json"))
        note_unread(short_name(path) + " cannot be read");
      const std::size_t doubts = files_.unread.size();
      const scenarios::RecognisedFile recognised = file ? note_role(*file) : scenarios::RecognisedFile{};
      if (file && !recognised.kinds.empty()) {
        found[fs::path(path).parent_path()].push_back(std::move(*file));
        continue;
      }
      left_out.push_back(path);
      const bool is_at_top = !fs::path(short_name(path)).has_parent_path();
      const bool matters = files_.unread.size() > doubts;
      if ((recognised.is_foreign ? is_at_top || matters : matters && recognised.is_empty) && !foreign_)
        foreign_ = std::move(file);
    }
    return found;
  }

  void choose_in_one_folder(std::vector<ClusterFile>& files) {
    if (redirects_compose(files))
      fail(folder_,
           "error[hidden-settings]: .env chooses the files of Compose; give the output of docker compose config");
    // The default file may only hold an application, and another file the cluster.
    std::vector<ClusterFile> chosen = files;
    const std::vector<std::string> others = choose_as_compose(chosen);
    const std::vector<ClusterFile> stack = remove_other_stack(chosen);
    if (stack.empty()) {
      for (const std::string& name : others) tell(name + ": Compose does not read it by default");
      files = std::move(chosen);
    }
    for (const ClusterFile& file : stack) {
      if (scenarios::has_admin_command(file.text))
        note_unread(short_name(file.name) + " creates or alters topics or settings");
      std::erase_if(files, [&](const ClusterFile& other) { return other.name == file.name; });
      tell(short_name(file.name) + ": no service is recognised as a Kafka broker");
      foreign_ = file;
    }
    if (!stack.empty()) choose_in_one_folder(files);
  }

  void tell(const std::string& line) const {
    print_error("fencepost " + command_ + ": left out of " + folder_ + ": " + line + "\n");
  }

  void keep_one_cluster(std::vector<ClusterFile>& files) {
    // The reader of a Compose file opens its env_files itself.
    std::string compose;
    for (const ClusterFile& file : files) compose += scenarios::is_deployment(file.text) ? file.text + "\n" : "";
    std::erase_if(files, [&](const ClusterFile& file) {
      return !scenarios::is_deployment(file.text) && scenarios::is_environment(file.text) &&
             names_file(compose, file.name);
    });
    scenarios::ClusterRivals rivals = separate_clusters(files);
    for (const std::string& folder : rivals.removed)
      note_unread("The subfolder " + short_name(folder) + " describes another cluster");
    for (std::string& name : rivals.equal) name = short_name(name);
    if (!rivals.equal.empty())
      fail(folder_, "error[several-clusters]: " + reports::listed(rivals.equal) +
                        " belong to different clusters; name the files of one, or exclude the others with --ignore");
  }

  // A description that was given with --topics replaces those of the folder.
  void take_folder(const std::string& folder) {
    folder_ = folder;
    foreign_.reset();
    const FolderTree tree = files_below(folder, run_.ignore);
    for (const std::string& sentence : tree.unread) note_unread(sentence);
    std::vector<std::string> left_out;
    std::vector<ClusterFile> files;
    for (auto& [place, own] : candidates_in(tree, left_out)) {
      choose_in_one_folder(own);
      std::ranges::move(own, std::back_inserter(files));
    }
    keep_one_cluster(files);
    if (has_failed_) return;
    // A scenario names its files in this order, so it is the same as with --topics.
    const auto descriptions = std::stable_partition(files.begin(), files.end(), std::not_fn(is_description));
    if (files_.topics && is_description(*files_.topics)) {
      for (auto file = descriptions; file != files.end(); ++file) {
        if (file->text != files_.topics->text)
          note_unread(short_name(file->name) + " was not read, because --topics replaces it");
      }
      files.erase(descriptions, files.end());
    }
    for (const std::string& line : remove_unusable_extras(files)) {
      tell(line);
      note_unread("Fencepost left out " + line);
    }
    if (!files.empty() || !files_.properties.empty()) {
      tell_left_out(command_, " of " + folder, left_out);
    } else if (!tree.unread.empty()) {
      fail(folder, "error[no-file]: " + tree.unread.front() + "; name the folder of the cluster");
    } else if (foreign_) {
      files.push_back(std::move(*foreign_));  // describe_cluster() names its kind
    } else {
      fail(folder, "error[no-file]: no file of this folder has the settings of a broker or a controller");
    }
    std::ranges::move(files, std::back_inserter(files_.properties));
  }

  std::string command_;
  const RunArguments& run_;
  scenarios::ClusterFiles files_;
  std::vector<ClusterFile> bystanders_;
  std::set<fs::path> named_, taken_;
  bool has_failed_ = false;
  std::string folder_;                  // the one that is being read
  std::optional<ClusterFile> foreign_;  // explains why that folder has no cluster
};

}  // namespace

std::optional<scenarios::ClusterFiles> read_cluster_files(const char* command, const std::vector<std::string>& from,
                                                          const RunArguments& run) {
  return FileGatherer(command, run).gather(from);
}

}  // namespace cli
