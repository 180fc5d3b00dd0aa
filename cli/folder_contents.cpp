#include "cli/folder_contents.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>

#include <fnmatch.h>
#include "cli/standard_input.h"
#include "model/base/lower_case.h"
#include "scenarios/json/text_parts.h"
#include "tools/audit/report/audit_report.h"
#include "tools/cluster_files/deployments/compose_variables.h"
#include "tools/cluster_files/deployments/deployment.h"
#include "tools/cluster_files/readers/cluster_input.h"
#include "tools/cluster_files/readers/environment_file.h"
#include "tools/cluster_files/readers/file_roles.h"
#include "tools/cluster_files/readers/topic_description.h"

namespace cli {
namespace {

namespace fs = std::filesystem;

std::optional<std::string> regular_file_text(const fs::path& path) {
  std::error_code error;
  if (!fs::is_regular_file(path, error)) return std::nullopt;
  return read_input(fs::absolute(path, error).string(), scenarios::kDescriptionBytesMax, scenarios::Unmarked::latin1)
      .value;
}

using ComposeNames = std::array<const char*, 4>;
constexpr ComposeNames kMain{"compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"};
constexpr ComposeNames kOverrides{"compose.override.yml", "compose.override.yaml", "docker-compose.override.yml",
                                  "docker-compose.override.yaml"};

bool is_hidden_or_backup(const fs::path& path) {
  constexpr auto kBackups = std::to_array<std::string_view>(
      {"~", ".bak", ".backup", ".old", ".orig", ".rej", ".dpkg-dist", ".dpkg-old", ".rpmnew", ".rpmsave"});
  const std::string name = model::lower_case(path.filename().string());
  return name.starts_with('.') || std::ranges::any_of(kBackups, [&](auto end) { return name.ends_with(end); });
}

bool holds_no_input(const fs::path& folder) {
  std::error_code error;
  const auto has = [&](const char* name) { return fs::exists(folder / name, error); };
  const bool is_of_audit =
      regular_file_text(folder / reports::kWholeAuditFile).value_or("").find("Not tried:") != std::string::npos;
  const bool is_of_rehearsal =
      regular_file_text(folder / "script.json").value_or("").find("\"zookeeper_tick_ms\"") != std::string::npos;
  return is_of_audit || is_of_rehearsal || has("recovery-point-offset-checkpoint") || has("pyvenv.cfg") ||
         folder.filename() == "node_modules";
}

// A folder may hold a whole source tree, so the search has a budget.
struct TreeSearch {
  const std::vector<std::string>& ignored;
  FolderTree tree{};
  std::set<fs::path> seen{};
  std::int64_t bytes_left = std::int64_t{256} << 20;

  void look_into(const fs::path& folder) {
    constexpr std::int64_t kCostOfEntry = 4'096;
    std::error_code error;
    std::set<std::pair<bool, fs::path>> entries;
    const fs::directory_iterator opened(folder, error);
    if (error) tree.unread.push_back(folder.string() + " cannot be opened");
    for (const fs::directory_entry& entry : opened) {
      if (entry.is_directory(error) || entry.is_regular_file(error))
        entries.emplace(entry.is_directory(error), entry.path());
    }
    for (const auto& [is_folder, path] : entries) {
      bytes_left -= kCostOfEntry;
      if (bytes_left < 0) return;
      if (is_hidden_or_backup(path) || matches_any(ignored, path.string())) continue;
      if (!seen.insert(fs::canonical(path, error)).second) continue;
      if (is_folder && !holds_no_input(path)) look_into(path);
      if (is_folder || path.filename() == "meta.properties") continue;
      if (!scenarios::is_unrelated_by_name(path.string()))
        bytes_left -= static_cast<std::int64_t>(
            std::min<std::uintmax_t>(fs::file_size(path, error), scenarios::kDescriptionBytesMax));
      tree.paths.push_back(path.generic_string());
    }
  }
};

}  // namespace

bool names_file(std::string_view text, const std::string& path) {
  const std::string name = fs::path(path).filename().string();
  for (std::size_t at = text.find(name); at != std::string_view::npos; at = text.find(name, at + 1)) {
    const std::size_t before = text.find_last_of("#\n", at);
    if (before == std::string_view::npos || text[before] != '#') return true;
  }
  return false;
}

bool matches_any(const std::vector<std::string>& patterns, const std::string& path) {
  return std::ranges::any_of(patterns, [&](const std::string& typed) {
    const std::string pattern(scenarios::trimmed(fs::path(typed).lexically_normal().string(), "/"));
    const std::string whole = "/" + fs::path(path).lexically_normal().string();
    // A pattern without a slash is about one name, so its star must not reach across folders.
    const bool is_name = pattern.find('/') == std::string::npos;
    for (std::size_t at = is_name ? whole.rfind('/') : 0; at != std::string::npos; at = whole.find('/', at + 1)) {
      if (fnmatch(pattern.c_str(), whole.substr(at + 1).c_str(), 0) == 0) return true;
    }
    return false;
  });
}

FolderTree files_below(const std::string& folder, const std::vector<std::string>& ignored) {
  std::error_code error;
  TreeSearch search{ignored, {}, {fs::canonical(folder, error)}};
  search.look_into(folder);
  if (search.bytes_left < 0) search.tree.unread.push_back(folder + " is too large to search to its end");
  return std::move(search.tree);
}

scenarios::ClusterFile cluster_file_at(const std::string& path, std::string text) {
  if (path == kStandardInput) return {shown_name(path), std::move(text)};
  const auto read_beside = [folder = fs::path(path).parent_path()](const std::string& other) {
    return regular_file_text(folder / other);
  };
  return {path, std::move(text), read_beside};
}

std::vector<std::string> choose_as_compose(std::vector<scenarios::ClusterFile>& files) {
  std::vector<scenarios::ClusterFile> chosen;
  const auto choose_first = [&](const ComposeNames& names) {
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

std::string override_beside(const std::string& path) {
  const fs::path file(path);
  std::error_code error;
  if (std::ranges::none_of(kMain, [&](const char* name) { return file.filename() == name; })) return "";
  for (const char* name : kOverrides) {
    if (fs::exists(file.parent_path() / name, error)) return (file.parent_path() / name).string();
  }
  return "";
}

}  // namespace cli
