#include "cli/folder_contents.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>

#include <fnmatch.h>
#include "cli/own_files.h"
#include "cli/standard_input.h"
#include "model/base/lower_case.h"
#include "scenarios/json/text_parts.h"
#include "tools/audit/report/audit_report.h"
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

bool holds_no_input(const fs::path& folder) {
  std::error_code error;
  const auto has = [&](const char* name) { return fs::exists(folder / name, error); };
  const bool is_of_audit =
      !input_keys_of(folder.string()).empty() ||
      regular_file_text(folder / reports::kWholeAuditFile).value_or("").find("Not tried:") != std::string::npos;
  const bool is_of_rehearsal =
      regular_file_text(folder / "script.json").value_or("").find("\"zookeeper_tick_ms\"") != std::string::npos;
  return is_of_audit || is_of_rehearsal || has("recovery-point-offset-checkpoint") || has("pyvenv.cfg") ||
         (has("HEAD") && has("objects")) || has("CACHEDIR.TAG") || folder.filename() == "node_modules";
}

// A folder may hold a whole source tree, so the search has a budget.
struct TreeSearch {
  const std::vector<std::string>& ignored;
  FolderTree tree{};
  std::set<fs::path> seen{};
  std::int64_t bytes_left = std::int64_t{256} << 20;

  bool is_new(const fs::path& path) {
    std::error_code error;
    const fs::path real = fs::canonical(path, error);
    return error || seen.insert(real).second;
  }

  void take_file(const std::string& path) {
    std::error_code error;
    if (!fs::is_regular_file(path, error)) {
      tree.unread[path] = "is a broken link or no regular file";
      return;
    }
    if (scenarios::has_harmless_type(path) && scenarios::is_binary_file(path)) return;
    bytes_left -= static_cast<std::int64_t>(
        std::min<std::uintmax_t>(fs::file_size(path, error), scenarios::kDescriptionBytesMax));
    auto text = scenarios::read_file(path, scenarios::kDescriptionBytesMax, scenarios::Unmarked::latin1);
    if (text.value) {
      tree.files.push_back(cluster_file_at(path, std::move(*text.value)));
    } else if (!scenarios::has_harmless_type(path) || text.errors.front().code != "encoding") {
      tree.unread[path] = "cannot be read: " + text.errors.front().message;
    }
  }

  void look_into(const fs::path& folder) {
    constexpr std::int64_t kCostOfEntry = 4'096;
    std::error_code error;
    std::set<std::pair<bool, fs::path>> entries;
    const fs::directory_iterator opened(folder, error);
    if (error) tree.unread[folder.string()] = "cannot be opened";
    for (const fs::directory_entry& entry : opened) entries.emplace(entry.is_directory(error), entry.path());
    const OwnFiles of_drill("drill", (folder / "").string());
    const auto is_result = [&](const fs::path& path) {
      const std::string name = path.filename().string();
      return is_bookkeeping_file(name) || path.extension() == ".campaign" || of_drill.is_replaceable(name);
    };
    for (const auto& [is_folder, path] : entries) {
      bytes_left -= kCostOfEntry;
      if (bytes_left < 0) return;
      if (matches_any(ignored, path.string()) || is_result(path)) continue;
      const bool is_first = is_new(path);
      if (is_first && !is_folder) take_file(path.generic_string());
      if (is_first && is_folder && !holds_no_input(path)) look_into(path);
    }
  }
};

}  // namespace

bool is_hidden_or_backup(const std::string& path) {
  constexpr auto kBackups = std::to_array<std::string_view>({"backup", "bak", "bck", "bk", "bkp", "bkup", "copy",
                                                             "dist", "old", "orig", "original", "prev", "rej", "rpmnew",
                                                             "rpmorig", "rpmsave", "sav", "save", "saved"});
  const std::string name = model::lower_case(fs::path(path).filename().string());
  // The mark follows the file's own extension, and a number or a date may follow the mark.
  const std::string_view marked = std::string_view(name).substr(0, name.find_last_not_of("0123456789.-_") + 1);
  const bool has_mark = marked.find('.') != std::string_view::npos &&
                        std::ranges::contains(kBackups, marked.substr(marked.find_last_of(".-_ ") + 1));
  return name.starts_with('.') || name.ends_with('~') || has_mark;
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

FolderTree files_below(const std::vector<std::string>& folders, const std::vector<std::string>& named,
                       const std::vector<std::string>& ignored) {
  TreeSearch search{ignored};
  for (const std::string& path : named) search.is_new(path);
  for (const std::string& folder : folders) {
    search.is_new(folder);
    search.look_into(folder);
    if (search.bytes_left < 0) search.tree.unread[folder] = "is too large to search to its end";
  }
  return std::move(search.tree);
}

scenarios::ClusterFile cluster_file_at(const std::string& path, std::string text) {
  if (path == kStandardInput) return {shown_name(path), std::move(text)};
  const auto read_beside = [folder = fs::path(path).parent_path()](const std::string& other) {
    return regular_file_text(folder / other);
  };
  return {path, std::move(text), read_beside};
}

}  // namespace cli
