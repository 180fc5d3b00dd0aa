// Lower case for keys, names and file extensions. Only A to Z change, so the result does not depend on the locale.
#pragma once

#include <string>
#include <string_view>

namespace model {

constexpr char lower_case(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

inline std::string lower_case(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = lower_case(c);
  return lower;
}

}  // namespace model
