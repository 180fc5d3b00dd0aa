#include "cli/serve/session_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>

#include "cli/load.h"
#include "cli/output.h"
#include "cli/targets.h"
#include "reports/text/escape.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/write/writer.h"

namespace cli {
namespace {

// A missing file and a device have the earliest time.
std::int64_t time_of_writing(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error)) return INT64_MIN;
  return static_cast<std::int64_t>(std::filesystem::last_write_time(path, error).time_since_epoch().count());
}

// The Python module gives the default as an absolute path.
bool is_default_session(const std::string& path) {
  std::error_code error;
  return path == kSessionName || path == (std::filesystem::current_path(error) / kSessionName).string();
}

std::string folder_of_session(const std::string& path) { return path.substr(0, path.rfind('/') + 1); }

}  // namespace

SessionFile::SessionFile(std::string path) : path_(std::move(path)), written_(time_of_writing(path_)) {
  if (is_default_session(path_)) own_.emplace("serve", folder_of_session(path_));
}

bool SessionFile::save(std::string_view text) {
  if (!own_) return save_to_named_file(text);
  const std::optional<std::string> name = own_->put(kSessionName, text);
  if (name) path_ = folder_of_session(path_) + *name;
  own_->print_kept();
  return name.has_value();
}

bool SessionFile::save_to_named_file(std::string_view text) {
  const std::filesystem::path asked = path_;
  // The lock is on the folder, because the file may not exist. A file system without locks still gets the file.
  const int folder = open((asked.parent_path() / ".").c_str(), O_RDONLY | O_CLOEXEC);
  if (folder >= 0) flock(folder, LOCK_EX);
  const bool has_changed = time_of_writing(path_) != written_;
  std::error_code error;
  for (int number = 2; has_changed && std::filesystem::exists(path_, error); ++number)
    path_ = (asked.parent_path() / fmt::format("{}-{}{}", asked.stem().string(), number, asked.extension().string()))
                .string();
  const bool is_saved = write_file(path_, text);
  written_ = time_of_writing(path_);
  if (folder >= 0) close(folder);
  if (path_ != asked.string())
    print_error(reports::one_line(fmt::format("fencepost serve: {} has changed meanwhile, so this session is in {}",
                                              asked.string(), path_)) +
                "\n");
  return is_saved;
}

SessionFolder::SessionFolder() {
  std::error_code error;
  std::string pattern =
      std::filesystem::absolute(std::filesystem::temp_directory_path(error) / "fencepost-XXXXXX", error).string();
  const char* made = mkdtemp(pattern.data());
  if (made == nullptr) {
    print_error("fencepost serve: note: FENCEPOST_DIR and --check need a temporary folder; set TMPDIR\n");
    return;
  }
  path_ = pattern;
  std::filesystem::create_directory(path_ + "/own", error);
}

SessionFolder::~SessionFolder() {
  std::error_code error;
  if (!path_.empty()) std::filesystem::remove_all(path_, error);
}

scenarios::Result<sim::Plan> load_session(const std::string& name, const std::string& text) {
  return scenarios::load_scenario(name, text, {.mode = "", .version = "", .takes_session = true});
}

std::optional<std::string> obstacle_to_saving(const std::string& path) {
  if (path.empty() || path == "-") return "--out takes the name of a file";
  std::error_code error;
  if (is_default_session(path) && std::filesystem::exists(path, error)) return std::nullopt;
  if (const std::string obstacle = obstacle_to(path); !obstacle.empty())
    return fmt::format("cannot write {}: {}", reports::one_line(path), obstacle);
  if (std::filesystem::file_size(path, error) == 0 || error || holds_session(path)) return std::nullopt;
  return reports::one_line(path) + " exists and is not a saved session; choose another file with --out";
}

scenarios::Value stored_result(std::string_view verdict, std::string_view text) {
  constexpr std::ptrdiff_t kLinesAtEachEnd = 500;
  constexpr std::size_t kLineBytesMax = 2'000;
  std::vector<std::string> lines;
  while (!text.empty()) {
    const std::string_view line = text.substr(0, text.find('\n'));
    lines.emplace_back(line.substr(0, kLineBytesMax));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
  }
  if (std::ssize(lines) > 2 * kLinesAtEachEnd)
    lines.insert(lines.erase(lines.begin() + kLinesAtEachEnd, lines.end() - kLinesAtEachEnd), "...");
  scenarios::Value result = scenarios::tree_of_json("{}");
  member_in(result, "verdict") = scenarios::string_value(std::string(verdict));
  member_in(result, "lines") = scenarios::strings_value(lines);
  return result;
}

}  // namespace cli
