#include "cli/own_files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <sstream>
#include <vector>

#include "cli/output.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "scenarios/json/file_hash.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/text_file.h"
#include "scenarios/plan/spoken_parts.h"

namespace cli {
namespace {

namespace fs = std::filesystem;

constexpr const char* kRecordFile = ".fencepost-files";
constexpr const char* kClaimFile = ".fencepost-lock";
constexpr std::string_view kRecordHeading = "# Fencepost replaces the files below while they have these hashes.\n";
constexpr const char* kInputWord = "input";  // in the place of a command

// Holds the lock of a folder's record, whose lines are "COMMAND HASH NAME". Without a usable record, every file of an
// earlier command counts as somebody else's.
class LockedRecord {
 public:
  enum class Use : std::uint8_t { read, change };
  struct Entry {
    std::string command;
    std::uint64_t hash = 0;
    std::string name;
  };

  LockedRecord(const std::string& folder, Use use) {
    const std::string path = (fs::path(folder) / kRecordFile).string();
    const int access = use == Use::read ? O_RDONLY : O_RDWR | O_CREAT;
    descriptor_ = open(path.c_str(), access | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0666);
    std::error_code error;
    if (descriptor_ < 0 || !fs::is_regular_file(path, error)) return;
    flock(descriptor_, use == Use::read ? LOCK_SH : LOCK_EX);
    const std::string text =
        scenarios::read_file(path, scenarios::kTextBytesMax, scenarios::Unmarked::latin1).value.value_or("");
    is_ours_ = fs::file_size(path, error) == 0 || text.starts_with(kRecordHeading);
    if (!is_ours_) return;
    for (const std::string_view line : scenarios::spoken::split(text, "\n")) {
      std::istringstream words{std::string(line)};
      Entry entry;
      if (line.starts_with('#') || !(words >> entry.command >> std::hex >> entry.hash) || words.get() != ' ') continue;
      entry.name = line.substr(static_cast<std::size_t>(words.tellg()));
      // A record can come with a checkout, so it must not lead out of its folder.
      if (!entry.name.starts_with('/') && entry.name.find("../") == std::string::npos) entries.push_back(entry);
    }
  }
  ~LockedRecord() {
    if (descriptor_ >= 0) close(descriptor_);
  }
  LockedRecord(const LockedRecord&) = delete;
  LockedRecord& operator=(const LockedRecord&) = delete;

  void forget(const std::string& name) {
    std::erase_if(entries, [&](const Entry& entry) { return entry.name == name; });
  }

  // The lock belongs to the file, so it is written in place. After a failure, later commands only keep more files.
  bool save() const {
    std::string text(kRecordHeading);
    for (const Entry& entry : entries) {
      if (entry.name.find('\n') == std::string::npos)
        text += fmt::format("{} {:016x} {}\n", entry.command, entry.hash, entry.name);
    }
    return is_ours_ && pwrite(descriptor_, text.data(), text.size(), 0) == std::ssize(text) &&
           ftruncate(descriptor_, static_cast<off_t>(text.size())) == 0;
  }

  std::vector<Entry> entries;

 private:
  int descriptor_ = -1;
  bool is_ours_ = false;
};

// A link is somebody's own work, wherever it leads.
bool is_plain_file(const std::string& path) {
  std::error_code error;
  return fs::is_regular_file(fs::symlink_status(path, error));
}

bool is_taken(const std::string& path) {
  std::error_code error;
  return fs::exists(fs::symlink_status(path, error));
}

bool has_text(const std::string& path, std::string_view text) {
  std::error_code error;
  return is_plain_file(path) && fs::file_size(path, error) == text.size() &&
         scenarios::hash_of_file(path) == scenarios::hash_of_bytes(text);
}

std::string numbered_name(const std::string& name, int number) {
  if (number == 1) return name;
  const std::string extension = fs::path(name).extension().string();
  return fmt::format("{}-{}{}", name.substr(0, name.size() - extension.size()), number, extension);
}

// Returns 0, or the errno of the failure. A search removes its folder if that is empty, also while another search is
// about to write there.
int write_in_folder(const std::string& path, std::string_view text, OldFile old) {
  constexpr int kAttempts = 10;
  int failure = ENOENT;
  for (int attempt = 0; attempt < kAttempts && failure == ENOENT; ++attempt) {
    std::error_code error;
    fs::create_directories(fs::path(path).parent_path(), error);
    OutputFile file(path, old);
    const bool is_filled =
        file.stream() != nullptr && std::fwrite(text.data(), 1, text.size(), file.stream()) == text.size();
    failure = file.close(is_filled) ? 0 : errno;
    if (failure == ENOENT && error == std::errc::permission_denied) return EACCES;
  }
  return failure;
}

bool is_success(int failure, const std::string& path) {
  if (failure != 0) print_error("fencepost: cannot write to " + path + ": " + std::strerror(failure) + "\n");
  return failure == 0;
}

std::string listed_paths(const std::string& folder, const std::set<std::string>& names) {
  constexpr std::size_t kNamedMax = 6;
  std::vector<std::string> paths;
  for (const std::string& name : names) {
    if (paths.size() < kNamedMax) paths.push_back(folder + name);
  }
  if (names.size() > kNamedMax) paths.push_back(fmt::format("{} more", names.size() - kNamedMax));
  return reports::listed(paths);
}

void print_kept_files(std::string_view command, const std::string& folder, const std::set<std::string>& kept,
                      const std::set<std::string>& substitutes) {
  if (kept.empty()) return;
  std::string line =
      fmt::format("fencepost {}: kept {}, which {}", command, listed_paths(folder, kept),
                  kept.size() == 1 ? "was changed or has another source" : "were changed or have another source");
  if (!substitutes.empty()) line += "; wrote " + listed_paths(folder, substitutes) + " instead";
  print_error(reports::one_line(line) + "\n");
}

}  // namespace

std::optional<std::string> put_lasting_file(std::string_view command, const std::string& path, std::string_view text) {
  for (int number = 1;; ++number) {
    std::string candidate = numbered_name(path, number);
    const int failure = is_taken(candidate) ? EEXIST : write_in_folder(candidate, text, OldFile::kept);
    if (failure == EEXIST && !has_text(candidate, text)) continue;
    if (failure != EEXIST && !is_success(failure, candidate)) return std::nullopt;
    if (number > 1) print_kept_files(command, "", {path}, {candidate});
    return candidate;
  }
}

bool replace_in_folder(const std::string& path, std::string_view text) {
  return is_success(write_in_folder(path, text, OldFile::replaced), path);
}

OwnFiles::OwnFiles(std::string command, std::string folder) : command_(std::move(command)), folder_(std::move(folder)) {
  const LockedRecord locked(folder_, LockedRecord::Use::read);
  for (const LockedRecord::Entry& entry : locked.entries) {
    if (entry.command == command_) hashes_[entry.name] = entry.hash;
  }
}

void OwnFiles::spare(const std::string& path) {
  std::error_code error;
  std::erase_if(hashes_, [&](const auto& row) { return fs::equivalent(folder_ + row.first, path, error); });
}

bool OwnFiles::is_replaceable(const std::string& name) const {
  const std::string path = folder_ + name;
  return hashes_.contains(name) && is_plain_file(path) && access(path.c_str(), W_OK) == 0 &&
         scenarios::hash_of_file(path) == hashes_.at(name);
}

bool OwnFiles::has_room(const std::string& name, std::string_view text) const {
  return !is_taken(folder_ + name) || has_text(folder_ + name, text) || is_replaceable(name);
}

std::optional<std::string> OwnFiles::put(const std::string& name, std::string_view text) {
  LockedRecord locked(folder_, LockedRecord::Use::change);
  std::string free = name;
  for (int number = 2; !has_room(free, text); ++number) free = numbered_name(name, number);
  const std::string path = folder_ + free;
  const bool is_first = written_.insert(free).second;
  if (!has_text(path, text)) {
    if (is_first && is_taken(path)) ++lost_files_;
    if (!replace_in_folder(path, text)) return std::nullopt;
  }
  if (is_first && free != name) {
    kept_.insert(name);
    substitutes_.insert(free);
  }
  hashes_[free] = scenarios::hash_of_bytes(text);
  locked.forget(free);
  locked.entries.push_back({command_, hashes_[free], free});
  locked.save();
  return free;
}

void OwnFiles::record(const std::string& name) {
  LockedRecord locked(folder_, LockedRecord::Use::change);
  hashes_[name] = scenarios::hash_of_file(folder_ + name);
  locked.forget(name);
  locked.entries.push_back({command_, hashes_[name], name});
  locked.save();
}

void OwnFiles::remove_earlier(const std::function<bool(const std::string& name)>& is_obsolete) {
  LockedRecord locked(folder_, LockedRecord::Use::change);
  for (const auto& [name, hash] : hashes_) {
    if (written_.contains(name) || !is_obsolete(name)) continue;
    std::error_code error;
    if (is_replaceable(name) && fs::remove(folder_ + name, error)) ++lost_files_;
    if (is_taken(folder_ + name)) kept_.insert(name);
    locked.forget(name);
  }
  locked.save();
}

void OwnFiles::mention(const std::string& name) {
  if (!written_.contains(name)) kept_.insert(name);
}

void OwnFiles::print_kept() {
  print_kept_files(command_, folder_, std::exchange(kept_, {}), std::exchange(substitutes_, {}));
}

std::optional<std::string> write_output(const std::string& named, OwnFiles& own, const std::string& usual_name,
                                        std::string_view text) {
  if (!named.empty()) return write_file(named, text) ? std::optional(named) : std::nullopt;
  std::optional<std::string> name = own.put(usual_name, text);
  own.print_kept();
  return name;
}

std::set<std::uint64_t> input_keys_of(const std::string& folder) {
  const LockedRecord locked(folder, LockedRecord::Use::read);
  std::set<std::uint64_t> keys;
  for (const LockedRecord::Entry& entry : locked.entries) {
    if (entry.command == kInputWord) keys.insert(entry.hash);
  }
  return keys;
}

void set_input_keys(const std::string& folder, const std::set<std::uint64_t>& keys) {
  LockedRecord locked(folder, LockedRecord::Use::change);
  std::erase_if(locked.entries, [](const LockedRecord::Entry& entry) { return entry.command == kInputWord; });
  for (const std::uint64_t key : keys) locked.entries.push_back({kInputWord, key, "."});
  locked.save();
}

FolderClaim::FolderClaim(const std::string& folder)
    : descriptor_(open((fs::path(folder) / kClaimFile).c_str(), O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0666)),
      is_refused_(descriptor_ >= 0 && flock(descriptor_, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {}

FolderClaim::~FolderClaim() {
  if (descriptor_ >= 0) close(descriptor_);
}

bool is_bookkeeping_file(std::string_view name) { return name == kRecordFile || name == kClaimFile; }

}  // namespace cli
