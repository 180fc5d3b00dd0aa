// What the commands share to write their output.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <string>
#include <string_view>

#include "cli/arguments.h"
#include "cli/progress.h"

namespace cli {

inline constexpr const char* kVersion = FENCEPOST_VERSION;  // of meson.build

// To standard output, at once. False: it could not be written, which is said on standard error.
bool print(std::string_view text);
void print_error(std::string_view text);  // to standard error

// The path "-" means standard output. After a failure, these print the cause and return false. A failed
// write_file() keeps the old file.
bool write_file(const std::string& path, std::string_view text);
bool append_file(const std::string& path, std::string_view text);
// A new one: a file that exists, or that somebody else makes at this moment, stays as it is. `command`: who says so.
bool create_file(std::string_view command, const std::string& path, std::string_view text);
// In the place of one that exists, whole or not at all.
bool replace_file(const std::string& path, std::string_view text);

// What becomes of a file that has the name already. With `kept`, close() then fails with EEXIST.
enum class OldFile : std::uint8_t { replaced_or_overwritten, replaced, kept };

// A file that is written in parts. Like write_file(), it replaces an old file only when all of it has been written.
class OutputFile {
 public:
  explicit OutputFile(const std::string& path, OldFile old_file = OldFile::replaced_or_overwritten);
  ~OutputFile();
  OutputFile(const OutputFile&) = delete;
  OutputFile& operator=(const OutputFile&) = delete;

  std::FILE* stream() const { return stream_; }  // null if the file could not be opened
  // `is_complete`: every write has succeeded. After a failure, errno has the cause.
  bool close(bool is_complete);

 private:
  std::string target_, beside_;  // empty: the file is written in place
  OldFile old_file_;
  std::FILE* stream_ = nullptr;
  std::optional<ProgressPause> pause_;  // while the stream may lead to the terminal
};

// Removes what an OutputFile has written beside its target. A signal handler may call this.
void remove_unfinished_file();

bool is_coloured(Colour asked);       // standard output
bool shows_wall_clock(bool verbose);  // on standard error
// Of standard output: those of the terminal, at most 100, and 100 where it is none.
std::size_t columns();

}  // namespace cli
