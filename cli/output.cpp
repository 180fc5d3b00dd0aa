#include "cli/output.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <climits>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <utility>

#include "cli/targets.h"
#include "reports/text/colour.h"
#include "reports/text/escape.h"

namespace cli {
namespace {

std::string variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

bool fill(std::FILE* file, std::string_view text) {
  const bool is_written = write_beside_progress(file, text);
  // Some file systems report a failure only here.
  return std::fclose(file) == 0 && is_written;
}

bool put(const std::string& path, std::string_view text, const char* mode) {
  if (path == "-") return print(text);
  std::FILE* file = std::fopen(path.c_str(), mode);
  const bool is_written = file != nullptr && fill(file, text);
  if (!is_written) print_error("fencepost: cannot write to " + path + ": " + std::strerror(errno) + "\n");
  return is_written;
}

// A device, a descriptor such as /dev/stdout, and a file in a protected folder can be written only in place.
bool is_replaceable(const std::string& path) {
  if (path == "-" || path.starts_with("/dev/std") || path.starts_with("/dev/fd/") || path.starts_with("/proc/"))
    return false;
  std::error_code error;
  const std::filesystem::path file = std::filesystem::canonical(path, error);
  return std::filesystem::is_regular_file(file, error) && access(file.c_str(), W_OK) == 0 &&
         access(file.parent_path().c_str(), W_OK) == 0;
}

// The file that a signal must remove. It is a global, because a signal handler can reach nothing else. Of files that
// are written at the same time, only the first is known.
struct UnfinishedFile {
  std::atomic<const OutputFile*> owner = nullptr;
  std::atomic<bool> has_path = false;
  std::array<char, PATH_MAX> path{};
};
UnfinishedFile unfinished;

void note_unfinished(const OutputFile* owner, const std::string& path) {
  const OutputFile* nobody = nullptr;
  if (path.size() >= unfinished.path.size() || !unfinished.owner.compare_exchange_strong(nobody, owner)) return;
  unfinished.path.at(path.copy(unfinished.path.data(), path.size())) = '\0';
  unfinished.has_path = true;
}

constexpr std::size_t kColumnsMin = 40, kColumnsMax = 100;

}  // namespace

bool print(std::string_view text) {
  const bool is_written = write_beside_progress(stdout, text);
  if (!is_written)
    print_error(std::string("fencepost: cannot write to standard output: ") + std::strerror(errno) + "\n");
  return is_written;
}

void print_error(std::string_view text) { write_beside_progress(stderr, reports::plain_lines(text)); }

bool write_file(const std::string& path, std::string_view text) {
  return is_replaceable(path) ? replace_file(path, text) : put(path, text, "wb");
}

bool append_file(const std::string& path, std::string_view text) { return put(path, text, "ab"); }

bool create_file(std::string_view command, const std::string& path, std::string_view text) {
  const std::string begin = "fencepost " + std::string(command) + ": ";
  std::FILE* file = std::fopen(path.c_str(), "wbx");
  if (file == nullptr) {
    const int why = errno;
    const std::string obstacle =
        why == EEXIST ? "exists already and stays as it is; take another name" : obstacle_to(path);
    print_error(begin + path + (obstacle.empty() ? ": " + std::string(std::strerror(why)) : " " + obstacle) + "\n");
    return false;
  }
  if (fill(file, text)) return true;
  print_error(begin + "cannot write to " + path + ": " + std::strerror(errno) + "\n");
  // Half of it would be in the way of the next attempt.
  std::remove(path.c_str());
  return false;
}

OutputFile::OutputFile(const std::string& path, OldFile old_file) : old_file_(old_file) {
  namespace fs = std::filesystem;
  if (old_file == OldFile::replaced_or_overwritten && !is_replaceable(path)) {
    stream_ = path == "-" ? stdout : std::fopen(path.c_str(), "wb");
    if (stream_ != nullptr && may_meet_progress(stream_)) pause_.emplace();
    return;
  }
  std::error_code error;
  const fs::file_status old = fs::status(path, error);
  target_ = fs::exists(old) ? fs::canonical(path, error).string() : path;  // a link stays a link
  // Containers that share a folder can have the same process id.
  for (std::int64_t number = getpid(); stream_ == nullptr; ++number) {
    const std::string beside = target_ + ".new" + std::to_string(number);
    stream_ = std::fopen(beside.c_str(), "wbx");
    if (stream_ == nullptr && errno != EEXIST) return;
    if (stream_ != nullptr) beside_ = beside;
  }
  note_unfinished(this, beside_);
  if (fs::exists(old)) fs::permissions(beside_, old.permissions(), error);
}

OutputFile::~OutputFile() {
  close(false);
  if (!beside_.empty()) std::remove(beside_.c_str());
  if (unfinished.owner != this) return;
  unfinished.has_path = false;
  unfinished.owner = nullptr;
}

void remove_unfinished_file() {
  if (unfinished.has_path) unlink(unfinished.path.data());
}

bool OutputFile::close(bool is_complete) {
  std::FILE* stream = std::exchange(stream_, nullptr);
  const bool is_closed = stream != nullptr && (stream == stdout ? std::fflush(stream) : std::fclose(stream)) == 0;
  pause_.reset();
  if (!is_closed || !is_complete) return false;
  if (old_file_ == OldFile::kept) {
    // Unlike rename(), link() fails if the name is taken. Some file systems have no links.
    return link(beside_.c_str(), target_.c_str()) == 0 ||
           (errno != EEXIST && std::rename(beside_.c_str(), target_.c_str()) == 0);
  }
  const bool is_in_place = beside_.empty() || std::rename(beside_.c_str(), target_.c_str()) == 0;
  // A file that is mounted into a container, or that another user owns in /tmp, cannot be renamed over.
  if (is_in_place || (errno != EBUSY && errno != EPERM)) return is_in_place;
  std::ofstream target(target_, std::ios::binary);
  target << std::fstream(beside_, std::ios::in | std::ios::binary).rdbuf() << std::flush;
  return target.good();
}

bool replace_file(const std::string& path, std::string_view text) {
  OutputFile file(path, OldFile::replaced);
  const bool is_replaced =
      file.close(file.stream() != nullptr && std::fwrite(text.data(), 1, text.size(), file.stream()) == text.size());
  if (!is_replaced) print_error("fencepost: cannot write to " + path + ": " + std::strerror(errno) + "\n");
  return is_replaced;
}

bool is_coloured(Colour asked) {
  reports::ColourEnvironment environment;
  if (asked != Colour::automatic) environment.asked = asked == Colour::always;
  environment.no_color = variable("NO_COLOR");
  environment.force_color = variable("FORCE_COLOR");
  environment.clicolor_force = variable("CLICOLOR_FORCE");
  environment.term = variable("TERM");
  environment.is_terminal = isatty(STDOUT_FILENO) == 1;
  return reports::wants_colour(environment);
}

bool shows_wall_clock(bool verbose) { return verbose || isatty(STDERR_FILENO) == 1; }

std::size_t columns() {
  winsize size{};
  if (isatty(STDOUT_FILENO) != 1 || ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) {
    return kColumnsMax;
  }
  return std::clamp<std::size_t>(size.ws_col, kColumnsMin, kColumnsMax);
}

}  // namespace cli
