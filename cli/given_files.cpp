#include "cli/given_files.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <set>

#include "cli/folder_contents.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/standard_input.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "tools/cluster_files/compose_stacks.h"
#include "tools/cluster_files/deployments/compose_variables.h"
#include "tools/cluster_files/folder_clusters.h"
#include "tools/cluster_files/readers/file_roles.h"
#include "tools/cluster_files/readers/topic_description.h"

namespace cli {
namespace {

namespace fs = std::filesystem;
using scenarios::ClusterFile, scenarios::InputKind;

bool has_kind(const ClusterFile& file, InputKind kind) {
  return scenarios::recognise_file(file.text).kinds == std::vector{kind};
}

bool is_scenario(const std::string& text) {
  scenarios::LoadOptions options;
  options.takes_session = true;
  if (scenarios::load_scenario("", text, options).ok()) return true;
  options.is_for_kafka = true;
  return scenarios::load_scenario("", text, options).ok();
}

class FileGatherer {
 public:
  explicit FileGatherer(const RunArguments& run) : run_(run) {}

  std::optional<scenarios::ClusterFiles> gather(const std::vector<std::string>& from) {
    std::error_code error;
    for (const std::string& path : from) (fs::is_directory(path, error) ? folders_ : named_).push_back(path);
    take_named_files();
    if (!folders_.empty() && !has_failed_) take_folders();
    if (has_failed_) return std::nullopt;
    for (ClusterFile& file : files_.properties) {
      file.is_ignored = [patterns = run_.ignore](const std::string& name) { return matches_any(patterns, name); };
      files_.paths.push_back(file.name);
    }
    if (files_.topics) files_.paths.push_back(files_.topics->name);
    check_variable_files();
    if (has_failed_) return std::nullopt;
    write_unread();
    return std::move(files_);
  }

 private:
  void fail(const std::string& place, const std::string& message) {
    print_error(reports::one_line(place + ": " + message) + "\n");
    has_failed_ = true;
  }

  // The user's own command, with these files in the place of the folders.
  std::string command_with(const std::vector<ClusterFile>& found, const std::set<std::string>& ignored = {}) const {
    std::string command = shell_word(run_.program);
    bool is_in_from = false;
    std::size_t place = 0;
    for (const std::string& word : run_.words) {
      const bool is_option = word == "--from" || word.starts_with("--from=");
      is_in_from = is_option || (is_in_from && std::ranges::contains(run_.from, word));
      if (is_option && place == 0) place = command.size();
      if (!is_in_from) command += " " + shell_word(word);
    }
    std::string files;
    for (const ClusterFile& file : found)
      files += " " + shell_word(file.name.starts_with('-') ? "./" + file.name : file.name);
    for (const std::string& path : run_.from)
      files += std::ranges::contains(folders_, path) ? "" : " " + shell_word(path);
    if (!files.empty()) files.insert(0, " --from");
    for (const std::string& name : ignored) files += " --ignore " + shell_word(name);
    return reports::one_line(command.insert(place == 0 ? command.size() : place, files));
  }

  void note_unread(const std::string& path, const std::vector<scenarios::UnreadPart>& parts) {
    for (const scenarios::UnreadPart& part : parts) {
      if (part.name.empty() || !matches_any(run_.ignore, part.name)) unread_[path].push_back(part);
    }
  }

  std::optional<ClusterFile> read(const std::string& path) {
    auto text = read_input(path, scenarios::kDescriptionBytesMax, scenarios::Unmarked::latin1);
    print_problems(text.errors);
    has_failed_ = has_failed_ || !text.value;
    if (!text.value) return std::nullopt;
    note_unread(shown_name(path), scenarios::unread_parts(*text.value, scenarios::recognise_file(*text.value).kinds));
    return cluster_file_at(path, std::move(*text.value));
  }

  void check_override(const std::string& path) {
    std::error_code error;
    for (const std::string& other : scenarios::override_paths(path)) {
      if (!fs::exists(other, error)) continue;
      const auto is_it = [&](const std::string& named) { return fs::equivalent(named, other, error); };
      if (model::has_any(named_, is_it) || matches_any(run_.ignore, other)) return;
      to_ignore_.insert(fs::path(other).filename().string());
      return note_unread(other, {{"is not among the named files, but Compose reads it by default"}});
    }
  }

  // describe_cluster() refuses a file that no reader takes. But the pattern *.properties also matches the settings of
  // the other programs in Kafka's own folder, which are read and hold nothing about the cluster.
  void take_named_files() {
    if (!run_.topics.empty()) files_.topics = read(run_.topics);
    std::vector<ClusterFile> others;
    for (const std::string& path : named_) {
      if (matches_any(run_.ignore, path)) {
        print_error("fencepost: --ignore excludes " + reports::one_line(path) + ", which was named\n");
        continue;
      }
      std::optional<ClusterFile> file = read(path);
      if (!file) continue;
      (scenarios::configures_other_program(file->text) ? others : files_.properties).push_back(std::move(*file));
      check_override(path);
    }
    if (files_.properties.empty() && !files_.topics && folders_.empty()) std::swap(files_.properties, others);
    std::vector<std::string> names;
    std::ranges::transform(others, std::back_inserter(names), &ClusterFile::name);
    if (!names.empty())
      print_error("fencepost: these files configure other programs, and do not affect the result: " +
                  reports::one_line(reports::joined(names, ", ")) + "\n");
  }

  std::vector<ClusterFile> readable_files(std::vector<ClusterFile> all) {
    std::vector<ClusterFile> readable;
    const bool has_topics = files_.topics && has_kind(*files_.topics, InputKind::description);
    for (ClusterFile& file : all) {
      if (files_.topics && file.text == files_.topics->text) continue;
      scenarios::FileRole role = scenarios::role_of_file(file.name, file.text);
      files_.has_source_code |= role.is_source_code;
      if (role.kinds.empty() && (role.unread.empty() || is_scenario(file.text))) continue;
      if (!role.kinds.empty() && is_hidden_or_backup(file.name))
        role = {{}, {{"holds settings or topics, but is hidden or a backup"}}};
      if (has_topics && role.kinds == std::vector{InputKind::description})
        role = {{}, {{"was not read, because --topics replaces it"}}};
      note_unread(file.name, role.unread);
      if (!role.kinds.empty()) readable.push_back(std::move(file));
    }
    return readable;
  }

  // The brokers' own files give an answer even if another file of their folder has an error.
  void drop_faulty_files() {
    std::set<std::string> optional;
    bool has_brokers = false;
    for (const ClusterFile& file : found_) {
      const bool is_of_node = has_kind(file, InputKind::process);
      has_brokers = has_brokers || is_of_node;
      if (!is_of_node && !has_kind(file, InputKind::description)) optional.insert(file.name);
    }
    if (!has_brokers || optional.empty()) return;
    for (const scenarios::Problem& error : scenarios::describe_cluster({found_, files_.topics, {}}).errors) {
      if (!optional.contains(error.file)) continue;
      optional.erase(error.file);
      note_unread(error.file, {{"has an error in line " + std::to_string(error.line) + ": " + error.message}});
      std::erase_if(found_, [&](const ClusterFile& file) { return file.name == error.file; });
    }
  }

  void take_folders() {
    FolderTree tree = files_below(folders_, named_, run_.ignore);
    scenarios::FolderClusters found = separate_clusters(readable_files(std::move(tree.files)));
    std::erase_if(
        unread_, [&](const auto& row) { return found.variable_files.contains(scenarios::path_beside("", row.first)); });
    tree.unread.merge(found.unread);
    for (const auto& [path, problem] : tree.unread) note_unread(path, {{problem}});
    const std::string place = reports::joined(folders_, ", ");
    if (found.clusters.size() > 1) {
      fail(place, std::string("error[several-clusters]: the files describe ") +
                      (found.clusters.size() == scenarios::kFolderClustersMax ? "at least " : "") +
                      std::to_string(found.clusters.size()) +
                      " clusters; run the command for one, or name the files that belong together");
      for (const std::vector<ClusterFile>& cluster : found.clusters) print_error("  " + command_with(cluster) + "\n");
    } else if (found.clusters.size() == 1) {
      found_ = std::move(found.clusters.front());
      // A scenario names its files in this order, so it is the same as with --topics.
      std::stable_partition(found_.begin(), found_.end(),
                            [](const ClusterFile& file) { return !has_kind(file, InputKind::description); });
      drop_faulty_files();
      files_.properties.insert(files_.properties.begin(), found_.begin(), found_.end());
    } else if (files_.properties.empty()) {
      fail(place,
           "error[no-file]: no file here describes a cluster in a form that Fencepost reads; give the output of "
           "kafka-configs.sh --describe --all and of kafka-topics.sh --describe");
    }
    if (!has_failed_) return;
    write_unread();
    for (const std::string& sentence : files_.unread) print_error("Not understood: " + sentence + "\n");
  }

  void check_variable_files() {
    std::error_code error;
    for (const auto& [path, text] : variable_files_of(files_.properties)) {
      if (!fs::exists(fs::symlink_status(path, error))) continue;
      files_.paths.push_back(path);
      if (!scenarios::has_only_settings(text.value_or("")) && !matches_any(run_.ignore, path))
        note_unread(path, {{"is empty, unreadable or no list of NAME=VALUE, but Compose takes variables from it"}});
      const auto variables = scenarios::read_variables(text.value_or(""), {});
      if (!found_.empty() && (variables.contains("COMPOSE_FILE") || variables.contains("COMPOSE_ENV_FILES")))
        fail(
            path,
            "error[hidden-settings]: this file chooses the files of Compose; give the output of docker compose config");
    }
  }

  // Files with the same problem share a sentence.
  void write_unread() {
    constexpr std::size_t kNamedMax = 8;
    std::map<std::string, std::vector<std::string>> by_problem;
    const std::set<std::string> used(files_.paths.begin(), files_.paths.end());
    bool is_avoidable = !unread_.empty();
    for (const auto& [path, parts] : unread_) {
      // A saved scenario must not depend on where the folder lies.
      const auto folder = std::ranges::find_if(folders_, [&, &own = path](const std::string& one) {
        return own.starts_with((fs::path(one) / "").string());
      });
      const std::string name =
          (folder == folders_.end() ? fs::path(path).filename() : fs::path(path).lexically_relative(*folder)).string();
      for (const scenarios::UnreadPart& part : parts) {
        std::vector<std::string>& names = by_problem[part.problem];
        const std::string whole = part.name.empty() ? name : part.name + " in " + name;
        if (names.empty() || names.back() != whole) names.push_back(whole);
        if (!used.contains(path)) continue;
        to_ignore_.insert(part.name);
        is_avoidable = is_avoidable && !part.name.empty();
      }
    }
    for (auto& [problem, names] : by_problem) {
      if (names.size() > kNamedMax + 1) {
        names[kNamedMax] = std::to_string(names.size() - kNamedMax) + " more";
        names.resize(kNamedMax + 1);
      }
      files_.unread.push_back(
          reports::one_line((names.size() > 1 ? "Each of " : "") + reports::listed(names) + " " + problem + "."));
    }
    if (is_avoidable) files_.understood_command = command_with(found_, to_ignore_);
  }

  const RunArguments& run_;
  std::vector<std::string> folders_, named_;
  scenarios::ClusterFiles files_;
  std::vector<ClusterFile> found_;                                    // in the folders
  std::map<std::string, std::vector<scenarios::UnreadPart>> unread_;  // by path
  std::set<std::string> to_ignore_;                                   // what naming the files does not exclude
  bool has_failed_ = false;
};

}  // namespace

std::optional<scenarios::ClusterFiles> read_cluster_files(const std::vector<std::string>& from,
                                                          const RunArguments& run) {
  return FileGatherer(run).gather(from);
}

}  // namespace cli
