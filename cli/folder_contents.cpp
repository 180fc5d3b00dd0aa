#include "cli/folder_contents.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>

#include "cli/standard_input.h"
#include "model/base/lower_case.h"
#include "reports/audit/audit_report.h"
#include "reports/text/escape.h"
#include "scenarios/cluster/deployments/compose_variables.h"
#include "scenarios/cluster/deployments/deployment.h"
#include "scenarios/cluster/readers/environment_file.h"
#include "scenarios/cluster/readers/file_kinds.h"
#include "scenarios/cluster/readers/node_file.h"

namespace cli {
namespace {

namespace fs = std::filesystem;

std::optional<std::string> regular_file_text(const fs::path& path) {
  std::error_code error;
  if (!fs::is_regular_file(path, error)) return std::nullopt;
  return read_input(fs::absolute(path, error).string(), scenarios::kDescriptionBytesMax, scenarios::Unmarked::latin1)
      .value;
}

// Comments often mention an optional file.
bool names_file(std::string_view text, const std::string& path) {
  const std::string name = fs::path(path).filename().string();
  for (std::size_t at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1)) {
    const std::size_t before = text.find_last_of("#\n", at);
    if (before == std::string_view::npos || text[before] != '#') return true;
  }
  return false;
}

// Hidden folders and the output of an audit are no input.
std::set<fs::path> subfolders_of(const fs::path& folder) {
  std::set<fs::path> found;
  std::error_code error;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, error)) {
    const bool is_output = fs::exists(entry.path() / reports::kWholeAuditFile, error);
    if (entry.is_directory(error) && !entry.path().filename().string().starts_with('.') && !is_output)
      found.insert(entry.path());
  }
  return found;
}

// A folder may hold Kafka's data or a whole source tree, so the search has a budget.
struct SubfolderSearch {
  std::set<fs::path> given, seen;
  std::int64_t bytes_left = std::int64_t{64} << 20;

  // Returns why the folder may matter, or an empty text.
  std::string look_into(const fs::path& folder) {
    constexpr std::int64_t kCostOfEntry = 4'096;
    std::error_code error;
    const fs::path real = fs::canonical(folder, error);
    if (given.contains(real) || !seen.insert(real).second) return "";
    if (const fs::directory_iterator opened(folder, error); error) return "cannot be opened";
    bytes_left -= kCostOfEntry;
    for (const std::string& path : files_in(folder.string())) {
      if (bytes_left < 0) break;
      bytes_left -= kCostOfEntry;
      const bool is_data = path.ends_with(".log") || path.ends_with("index") || path.ends_with(".jar") ||
                           path.ends_with("/meta.properties");
      if (is_data || given.contains(fs::canonical(path, error))) continue;
      const std::string text = regular_file_text(path).value_or("");
      bytes_left -= std::ssize(text);
      if (!path.ends_with(".md") && (!scenarios::recognise_file(text).kinds.empty() || may_matter(path, text)))
        return "has " + path;
    }
    if (bytes_left < 0) return "is too large to search";
    for (const fs::path& inner : subfolders_of(folder)) {
      if (std::string reason = look_into(inner); !reason.empty()) return reason;
    }
    return "";
  }
};

}  // namespace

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

scenarios::ClusterFile cluster_file_at(const std::string& path, std::string text) {
  if (path == kStandardInput) return {shown_name(path), std::move(text)};
  const auto read_beside = [folder = fs::path(path).parent_path()](const std::string& other) {
    return regular_file_text(folder / other);
  };
  return {path, std::move(text), read_beside};
}

std::vector<std::string> choose_as_compose(std::vector<scenarios::ClusterFile>& files) {
  using Names = std::array<const char*, 4>;
  constexpr Names kMain{"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"};
  constexpr Names kOverrides{"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml",
                             "docker-compose.override.yaml"};
  std::vector<scenarios::ClusterFile> chosen;
  const auto choose_first = [&](const Names& names) {
    return std::ranges::any_of(names, [&](const char* name) {
      const auto found =
          std::ranges::find_if(files, [&](const auto& file) { return fs::path(file.name).filename() == name; });
      if (found == files.end()) return false;
      chosen.push_back(std::move(*found));
      files.erase(found);
      return true;
    });
  };
  if (!choose_first(kMain)) return {};
  choose_first(kOverrides);
  std::vector<std::string> ignored;
  std::erase_if(files, [&](const scenarios::ClusterFile& file) {
    const bool is_named = std::ranges::any_of(chosen, [&](const auto& one) { return names_file(one.text, file.name); });
    const bool names_node = file.text.find("_ID=") != std::string::npos;
    if (scenarios::is_environment(file.text) && (is_named || !names_node)) {
      if (!is_named) ignored.push_back(scenarios::file_name_of(file.name));
      return true;
    }
    if (!scenarios::is_compose_file(file.text)) return false;
    if (!is_named) ignored.push_back(scenarios::file_name_of(file.name));
    return !is_named;
  });
  files.insert(files.begin(), chosen.begin(), chosen.end());
  return ignored;
}

bool redirects_compose(const std::vector<scenarios::ClusterFile>& files) {
  if (files.empty()) return false;
  const auto variables = scenarios::read_variables(files.front().read_beside(".env").value_or(""), {});
  return variables.contains("COMPOSE_FILE") || variables.contains("COMPOSE_ENV_FILES");
}

bool may_matter(const std::string& path, const std::string& text) {
  return !path.ends_with(".md") && scenarios::may_decide_replication(text) &&
         scenarios::recognise_file(text).is_unknown;
}

std::vector<std::string> unread_subfolders(const std::string& folder, const std::vector<std::string>& given) {
  SubfolderSearch search;
  std::error_code error;
  for (const std::string& path : given) search.given.insert(fs::canonical(path, error));
  std::vector<std::string> sentences;
  for (const fs::path& inner : subfolders_of(folder)) {
    const std::string reason = search.look_into(inner);
    if (reason.empty()) continue;
    sentences.push_back(reports::one_line("The subfolder " + inner.filename().string() + " was not read, and " +
                                          reason + "; add it to --from, or name only the files that apply."));
  }
  return sentences;
}

}  // namespace cli
