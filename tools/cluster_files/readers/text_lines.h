// Splits the output of a tool into lines, and finds values in a line.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "scenarios/json/text_file.h"
#include "scenarios/json/text_parts.h"

namespace scenarios {

inline constexpr std::string_view kLineBlanks = " \t\r";

// Calls `take` with each line that is not blank. A line is a view into `text`, without the blanks around it.
template <typename Take>
void for_each_text_line(std::string_view text, const Take& take) {
  for (text = without_mark(text); !text.empty();) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = trimmed(text.substr(0, end), kLineBlanks);
    if (!line.empty()) take(line);
    text.remove_prefix(std::min(end + 1, text.size()));
  }
}

inline bool has_text(std::string_view text, std::string_view part) { return text.find(part) != std::string_view::npos; }

// Returns the rest of `text` after the first `label`, without leading blanks. The result is an empty view at the end of
// `text` if the label is missing.
inline std::string_view text_after(std::string_view text, std::string_view label) {
  const std::size_t at = text.find(label);
  if (at == std::string_view::npos) return text.substr(text.size());
  return text.substr(std::min(text.find_first_not_of(kLineBlanks, at + label.size()), text.size()));
}

// Returns the word after the first `label`. A blank or a comma ends a word.
inline std::string_view word_after(std::string_view text, std::string_view label) {
  const std::string_view rest = text_after(text, label);
  return rest.substr(0, rest.find_first_of(" \t\r\n,"));
}

}  // namespace scenarios
