// How a page keeps a run small: texts are numbered, and of a text with numbers in it only the numbers are kept
// apart from the shape that it shares with others.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace reports {

// Texts by number, in the order in which they came first.
class TextTable {
 public:
  std::int64_t number_of(std::string_view text) {
    ++looked_up_;
    const auto found = numbers_.find(text);
    if (found != numbers_.end()) return found->second;
    texts_.emplace_back(text);
    return numbers_.emplace(text, static_cast<std::int64_t>(texts_.size()) - 1).first->second;
  }
  const std::vector<std::string>& texts() const { return texts_; }
  std::size_t looked_up() const { return looked_up_; }  // how many times a number was asked for

 private:
  struct Hash : std::hash<std::string_view> {
    using is_transparent = void;
  };

  std::unordered_map<std::string, std::int64_t, Hash, std::equal_to<>> numbers_;
  std::vector<std::string> texts_;
  std::size_t looked_up_ = 0;
};

// JSON values by shape: {"partition":"t-0","offset":123} has the shape {"partition":"t-0","offset":#} and the
// number 123. Digits inside strings belong to the shape.
//
// A message about a thousand partitions says of most what the one before said. So where a shape has more than kFew
// numbers, a row has those that differ from the last row of that shape (0 before the first): how many they are, then of
// each how many are skipped before it, and its value.
class ShapeColumn {
 public:
  static constexpr std::size_t kFew = 8;

  explicit ShapeColumn(TextTable& shapes) : shapes_(shapes) {}

  void add(std::string_view json);
  const std::vector<std::int64_t>& shapes() const { return rows_; }
  // Those of all rows, one after the other. The numbers of a shape are its '#' outside strings.
  const std::vector<std::int64_t>& numbers() const { return numbers_; }

 private:
  void add_numbers(std::size_t shape);

  TextTable& shapes_;
  std::vector<std::int64_t> rows_, numbers_;
  std::vector<std::vector<std::int64_t>> before_;  // by shape: the numbers of its last row
  std::string shape_;
  std::vector<std::int64_t> found_;
};

// Returns the values in Base64 VLQ, the encoding of source maps (ECMA-426). Each digit holds five bits, lowest first,
// and its sixth bit says that another digit follows. The lowest bit of a value is its sign.
std::string base64_vlq(const std::vector<std::int64_t>& values);

}  // namespace reports
