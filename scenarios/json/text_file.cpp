#include "scenarios/json/text_file.h"

#if __has_include(<utf8cpp/utf8.h>)
#include <utf8cpp/utf8.h>
#else
#include <utf8.h>
#endif

#include <array>
#include <bit>
#include <cerrno>
#include <cstring>
#include <iterator>
#include <memory>
#include <utility>
#include <vector>

#include "model/base/value.h"
#include "scenarios/json/file_hash.h"
#include "scenarios/json/source.h"

namespace scenarios {
namespace {

constexpr std::string_view kLittleEndian = "\xFF\xFE", kBigEndian = "\xFE\xFF";

bool is_utf16(std::string_view bytes) { return bytes.starts_with(kLittleEndian) || bytes.starts_with(kBigEndian); }
bool is_utf32(std::string_view bytes) {
  constexpr std::string_view kLittle("\xFF\xFE\0\0", 4), kBig("\0\0\xFE\xFF", 4);
  return bytes.starts_with(kLittle) || bytes.starts_with(kBig);
}

constexpr std::string_view kSaveAsUtf8 = "save it as UTF-8";

// What is wrong at `offset` of the text as far as it could be read. A file that is no scenario may hold passwords: its
// lines are not shown.
Result<std::string> refused(std::string_view name, std::string_view text, std::size_t offset, std::string message,
                            std::string hint, Unmarked unmarked) {
  const Source source(name, text);
  Problems problems(source);
  problems.error("encoding", source.position(offset), offset + 1, std::move(message), std::move(hint));
  Result<std::string> result = problems.finish(std::string());
  if (unmarked == Unmarked::latin1 || text.find("\"cluster\": {") == std::string_view::npos)
    result.errors.front().source_line.clear();
  return result;
}

// The byte-order mark is converted too. False: `out` is what comes before half a character.
bool append_utf16(std::string_view bytes, std::string& out) {
  std::u16string units(bytes.size() / 2, u'\0');
  std::memcpy(units.data(), bytes.data(), 2 * units.size());
  if (units.front() != u'\uFEFF') {  // the file has the other byte order
    for (char16_t& unit : units) unit = std::rotl<std::uint16_t>(unit, 8);
  }
  try {
    utf8::utf16to8(units.begin(), units.end(), std::back_inserter(out));
  } catch (const utf8::invalid_utf16&) {
    return false;
  }
  return bytes.size() % 2 == 0;
}

// The bytes of ISO-8859-1 are its code points.
std::string text_of_latin1(std::string_view bytes) {
  const std::vector<unsigned char> code_points(bytes.begin(), bytes.end());
  std::string text;
  utf8::utf32to8(code_points.begin(), code_points.end(), std::back_inserter(text));
  return text;
}

// Old editors of the Macintosh end lines in CR alone, and so does a file that was converted twice.
void end_lines(std::string& text) {
  for (std::size_t i = text.find('\r'); i != std::string::npos; i = text.find('\r', i + 1)) {
    if (i + 1 == text.size() || text[i + 1] != '\n') text[i] = '\n';
  }
}

Problem problem_of(const std::string& name, std::string code, std::string message, std::string hint = {}) {
  Problem problem;
  problem.file = name;
  problem.code = std::move(code);
  problem.message = std::move(message);
  problem.hint = std::move(hint);
  return problem;
}

// A missing file is the usual case, and needs no reason.
Problem unreadable(const std::string& name, std::string message, int error) {
  if (error == EISDIR) return problem_of(name, "no-file", "this is a folder", "name a file in it");
  if (error != ENOENT && error != 0) message += std::string(": ") + std::strerror(error);
  return problem_of(name, "no-file", std::move(message));
}

}  // namespace

std::string_view without_mark(std::string_view text) {
  return text.substr(text.starts_with(kByteOrderMark) ? kByteOrderMark.size() : 0);
}

Result<std::string> text_of_bytes(std::string_view name, std::string bytes, Unmarked unmarked) {
  const auto refuse = [&](std::string_view text, std::size_t at, std::string message, std::string hint) {
    return refused(name, text, at, std::move(message), std::move(hint), unmarked);
  };
  if (is_utf32(bytes)) return refuse({}, 0, "this text is saved as UTF-32", std::string(kSaveAsUtf8));
  std::string text;
  if (is_utf16(bytes)) {
    const bool is_whole = append_utf16(bytes, text);
    end_lines(text);
    if (!is_whole) return refuse(text, text.size(), "half a character of UTF-16: the file is damaged", "");
  } else {
    end_lines(bytes);
    const std::size_t wrong = utf8::find_invalid(bytes);
    if (wrong != std::string::npos && unmarked == Unmarked::refused) {
      return refuse(bytes, wrong, "this is not UTF-8", "saved as Latin-1 or Windows-1252? " + std::string(kSaveAsUtf8));
    }
    text = wrong == std::string::npos ? std::move(bytes) : text_of_latin1(bytes);
  }
  if (const std::size_t zero = text.find('\0'); zero != std::string::npos) {
    const bool is_every_other = zero < 2 && text.find('\0', zero + 1) == zero + 2;
    return refuse(text, zero, "a zero byte: this is not a text file",
                  is_every_other ? "saved as UTF-16 without a byte-order mark? " + std::string(kSaveAsUtf8) : "");
  }
  return {std::move(text), {}, {}};
}

Result<std::string> read_file(std::FILE* file, const std::string& name, std::size_t most, Unmarked unmarked) {
  std::string bytes;
  std::array<char, 65'536> buffer;
  while (true) {
    errno = 0;
    const std::size_t count = std::fread(buffer.data(), 1, buffer.size(), file);
    if (std::ferror(file) != 0) return {{}, {unreadable(name, "cannot read the file", errno)}, {}};
    if (count == 0) break;
    bytes.append(buffer.data(), count);
    // A character of UTF-16 has two bytes where UTF-8 has one.
    if (bytes.size() <= kByteOrderMark.size() + (is_utf16(bytes) ? 2 * most : most)) continue;
    Problem problem = problem_of(name, "too-large", "the file has more than " + std::to_string(most) + " bytes",
                                 "that is the size limit");
    problem.line = problem.column = 1;
    return {{}, {std::move(problem)}, {}};
  }
  return text_of_bytes(name, std::move(bytes), unmarked);
}

Result<std::string> read_file(const std::string& path, std::size_t most, Unmarked unmarked) {
  errno = 0;
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "rb"), &std::fclose);
  if (file == nullptr) return {{}, {unreadable(path, "cannot open the file", errno)}, {}};
  return read_file(file.get(), path, most, unmarked);
}

// Looks for a byte-order mark. It reads a second byte only if the first one may begin a mark: the writer of a pipe may
// wait for an answer to its first line.
void LineStream::begin() {
  for (const std::string_view mark : {kByteOrderMark, kLittleEndian, kBigEndian}) {
    while (mark.starts_with(ahead_) && ahead_.size() < mark.size()) {
      const int c = std::fgetc(file_);
      if (c == EOF) return;
      ahead_ += static_cast<char>(c);
    }
    if (ahead_ != mark) continue;
    if (mark != kByteOrderMark) mark_ = mark;
    ahead_.clear();
    return;
  }
}

std::optional<std::string> LineStream::next() {
  if (line_++ == 0) begin();
  const std::size_t unit = mark_.empty() ? 1 : 2;
  std::string bytes = mark_;
  while (true) {
    while (ahead_.size() < unit) {
      errno = 0;
      const int c = std::fgetc(file_);
      if (c == EOF) break;
      ahead_ += static_cast<char>(c);
    }
    if (ahead_.empty() && bytes.size() == mark_.size()) {
      if (std::ferror(file_) != 0) problem_ = unreadable(name_, "cannot read the file", errno);
      return std::nullopt;
    }
    if (ahead_.empty()) break;
    const std::string character = ahead_.substr(0, unit);
    ahead_.erase(0, unit);
    const bool is_return = character == end_of_line('\r'), is_feed = character == end_of_line('\n');
    const bool is_second = is_feed && is_behind_return_;
    is_behind_return_ = is_return;
    if (is_second) continue;
    if (is_return || is_feed) break;
    bytes += character;
    if (bytes.size() <= kLineBytesMax) continue;
    problem_ = problem_of(name_, "too-long", "the line has more than " + std::to_string(kLineBytesMax) + " bytes");
    problem_->line = line_;
    problem_->column = 1;
    return std::nullopt;
  }
  Result<std::string> text = text_of_bytes(name_, std::move(bytes));
  if (text.ok()) return std::string(without_mark(*text.value));
  problem_ = std::move(text.errors.front());
  problem_->line = line_;
  return std::nullopt;
}

std::string LineStream::end_of_line(char c) const {
  if (mark_.empty()) return {c};
  return mark_ == kBigEndian ? std::string{'\0', c} : std::string{c, '\0'};
}

// UTF-16 has zero bytes too, but begins with its mark.
bool is_binary_file(const std::string& path) {
  std::FILE* file = std::fopen(path.c_str(), "rb");
  if (file == nullptr) return false;
  std::string start(4'096, ' ');
  start.resize(std::fread(start.data(), 1, start.size(), file));
  std::fclose(file);
  return start.find('\0') != std::string::npos && !is_utf16(start);
}

constexpr std::size_t kHashedBlockBytes = 65'536;

std::uint64_t hash_of_bytes(std::string_view bytes) {
  std::uint64_t hash = 0;
  for (std::size_t start = 0; start < bytes.size(); start += kHashedBlockBytes)
    hash = model::hash_of(std::to_string(hash).append(bytes.substr(start, kHashedBlockBytes)));
  return hash;
}

std::uint64_t hash_of_file(const std::string& path) {
  std::FILE* file = std::fopen(path.c_str(), "rb");
  if (file == nullptr) return 0;
  std::uint64_t hash = 0;
  std::string block(kHashedBlockBytes, ' ');
  while (const std::size_t size = std::fread(block.data(), 1, block.size(), file))
    hash = model::hash_of(std::to_string(hash) + block.substr(0, size));
  std::fclose(file);
  return hash;
}

}  // namespace scenarios
