// The text of one input file, its places, and the list of what is wrong with it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenarios/json/result.h"
#include "scenarios/json/text_file.h"

namespace scenarios {

// A place in a source: byte offset from 0, line and column from 1, columns in code points.
struct Position {
  std::size_t offset = 0;
  std::int32_t line = 1;
  std::int32_t column = 1;
};

// Keeps views: the name and the text outlive it.
class Source {
 public:
  Source(std::string_view name, std::string_view text);
  std::string_view name() const { return name_; }
  std::string_view text() const { return text_; }
  Position position(std::size_t offset) const;
  std::string_view line(std::int32_t number) const;  // without its line break
  std::int32_t code_points(std::size_t begin, std::size_t end) const;

 private:
  std::int32_t code_points_before(std::size_t offset) const;

  std::string_view name_;
  std::string_view text_;
  std::vector<std::size_t> line_starts_;
  // How many there are before each block of bytes: a file may be one long line with a hundred thousand values.
  std::vector<std::int32_t> code_points_before_block_;
};

struct Value;
struct Member;

// Removes the line, and the value that the message repeats at its end. Either could hold a secret.
void remove_quotations(Problem& problem);

// Collects problems while a file is decoded. At most kProblemsMax errors are kept, so that a hostile file
// cannot make megabytes of messages; one more says that there are others.
class Problems {
 public:
  static constexpr std::size_t kProblemsMax = 200;

  explicit Problems(const Source& source) : source_(source) {}
  const Source& source() const { return source_; }

  void error(std::string_view code, Position at, std::size_t end, std::string message, std::string hint = {});
  void error(std::string_view code, const Value& at, std::string message, std::string hint = {});
  void error_at_key(std::string_view code, const Member& at, std::string message, std::string hint = {});
  void warning(std::string_view code, Position at, std::size_t end, std::string message, std::string hint = {});
  void warning(std::string_view code, const Value& at, std::string message, std::string hint = {});
  void warning_at_key(std::string_view code, const Member& at, std::string message, std::string hint = {});
  // Adds a warning with Problem::is_about_unused_key.
  void unused_key(std::string_view code, Position at, std::size_t end, std::string message, std::string hint = {});
  void add(Problem problem);  // as it is
  // The file belongs to another program. finish() then keeps one error, which repeats no value of the file.
  void mark_as_foreign() { is_foreign_ = true; }
  bool has_errors() const { return !errors_.empty(); }
  bool has_error(std::string_view code, const Value& within) const;
  // Errors that only follow from another one.
  void drop(std::string_view code);
  // For a key that has an effect after all.
  void drop_warnings_at(const Position& at);

  // The result of a load: `value` unless there are errors.
  template <typename T>
  Result<T> finish(T value) {
    sort();
    if (is_foreign_) keep_one_plain_error();
    Result<T> result{{}, std::move(errors_), std::move(warnings_)};
    if (result.errors.empty()) result.value = std::move(value);
    return result;
  }

 private:
  Problem make(Problem::Severity severity, std::string_view code, Position at, std::size_t end, std::string message,
               std::string hint) const;
  void sort();
  void keep_one_plain_error();

  const Source& source_;
  std::vector<Problem> errors_;
  std::vector<Problem> warnings_;
  bool is_full_ = false, is_foreign_ = false;
};

}  // namespace scenarios
