#include "reports/state/page_columns.h"

#include <charconv>

namespace reports {

void ShapeColumn::add(std::string_view json) {
  shape_.clear();
  found_.clear();
  bool in_string = false;
  std::size_t copied = 0;  // the shape has the text before this position
  for (std::size_t i = 0; i < json.size(); ++i) {
    const char c = json[i];
    const bool is_digit = c >= '0' && c <= '9';
    const bool begins = is_digit || (c == '-' && i + 1 < json.size() && json[i + 1] >= '0' && json[i + 1] <= '9');
    if (in_string || !begins) {
      if (c == '"') in_string = !in_string;
      // An escaped quote does not end a string.
      if (in_string && c == '\\') ++i;
      continue;
    }
    std::int64_t number = 0;
    const char* const end = std::from_chars(json.data() + i, json.data() + json.size(), number).ptr;
    const auto next = static_cast<std::size_t>(end - json.data());
    // A number with decimals stays in the shape as it is.
    std::size_t after = next;
    while (after < json.size() && (json[after] == '.' || (json[after] >= '0' && json[after] <= '9'))) ++after;
    if (after == next) {
      shape_.append(json.substr(copied, i - copied)).push_back('#');
      copied = after;
      found_.push_back(number);
    }
    i = after - 1;
  }
  shape_ += json.substr(copied);
  rows_.push_back(shapes_.number_of(shape_));
  add_numbers(static_cast<std::size_t>(rows_.back()));
}

void ShapeColumn::add_numbers(std::size_t shape) {
  if (found_.size() <= kFew) {
    numbers_.insert(numbers_.end(), found_.begin(), found_.end());
    return;
  }
  if (shape >= before_.size()) before_.resize(shape + 1);
  std::vector<std::int64_t>& before = before_[shape];
  before.resize(found_.size());
  const std::size_t count = numbers_.size();
  numbers_.push_back(0);
  for (std::size_t i = 0, next = 0; i < found_.size(); ++i) {
    if (found_[i] == before[i]) continue;
    numbers_.push_back(static_cast<std::int64_t>(i - next));
    numbers_.push_back(found_[i]);
    next = i + 1;
  }
  numbers_[count] = static_cast<std::int64_t>(numbers_.size() - count - 1) / 2;
  before = found_;
}

std::string base64_vlq(const std::vector<std::int64_t>& values) {
  constexpr std::string_view kDigits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
  constexpr std::uint64_t kBase = 32;
  std::string text;
  for (const std::int64_t value : values) {
    const auto bits = static_cast<std::uint64_t>(value);
    const std::uint64_t size = value < 0 ? 0 - bits : bits;
    std::uint64_t digit = size % (kBase / 2) * 2 + (value < 0 ? 1 : 0);
    for (std::uint64_t rest = size / (kBase / 2); rest > 0; rest /= kBase) {
      text += kDigits[static_cast<std::size_t>(kBase + digit)];
      digit = rest % kBase;
    }
    text += kDigits[static_cast<std::size_t>(digit)];
  }
  return text;
}

}  // namespace reports
