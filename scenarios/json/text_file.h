// Turns bytes into text, for every file and pipe that is read. They come from editors, shells and Windows: with a
// byte-order mark, in UTF-16 (as Windows PowerShell writes `command > file`), with any line ends.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "scenarios/json/result.h"

namespace scenarios {

// Some programs begin a UTF-8 text with it. It takes no column.
inline constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";
std::string_view without_mark(std::string_view text);

// What bytes are that have no byte-order mark and are no UTF-8: a mistake; or ISO-8859-1, which is what Java reads a
// .properties file in.
enum class Unmarked : std::uint8_t { refused, latin1 };

// `bytes` as UTF-8 whose lines end in LF or CR LF. A byte-order mark stays in front, so that a file that is written
// back opens in the program that saved it. Problem "encoding", with its place as people see the file: what cannot be
// read.
Result<std::string> text_of_bytes(std::string_view name, std::string bytes, Unmarked unmarked = Unmarked::refused);

// A whole file as such a text. Problem "no-file" if it cannot be read, "too-large" if the text has more than `most`
// bytes, which is found out before they are in memory.
Result<std::string> read_file(const std::string& path, std::size_t most, Unmarked unmarked = Unmarked::refused);
// The same of what is open already: standard input. `name` is for messages.
Result<std::string> read_file(std::FILE* file, const std::string& name, std::size_t most,
                              Unmarked unmarked = Unmarked::refused);

// Judges by the first bytes. A file that cannot be read is not binary.
bool is_binary_file(const std::string& path);

// Gives each line as soon as it is there: the writer of a pipe may wait for an answer to each.
class LineStream {
 public:
  static constexpr std::size_t kLineBytesMax = 100'000;

  LineStream(std::FILE* file, std::string name) : file_(file), name_(std::move(name)) {}
  // Without its end. None: there is no more, or problem() says why the rest cannot be read.
  std::optional<std::string> next();
  const std::optional<Problem>& problem() const { return problem_; }

 private:
  void begin();
  std::string end_of_line(char c) const;  // as it stands in the file

  std::FILE* file_;
  std::string name_;
  std::optional<Problem> problem_;
  std::string mark_;   // of UTF-16; empty: the lines are UTF-8
  std::string ahead_;  // was read, and belongs to the next line
  bool is_behind_return_ = false;
  std::int32_t line_ = 0;
};

}  // namespace scenarios
