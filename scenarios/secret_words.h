// Recognises text that may name a secret, and that must therefore not be repeated.
#pragma once

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "model/base/lower_case.h"

namespace scenarios {

inline bool names_secret(std::string_view text) {
  constexpr auto kWords = std::to_array<std::string_view>(
      {"pass", "pwd", "secret", "jaas", "token", "credential", ".key", "_key", "auth", "ssl", "sasl", "license"});
  const std::string lower = model::lower_case(text);
  return std::ranges::any_of(kWords, [&](std::string_view word) { return lower.find(word) != std::string::npos; });
}

}  // namespace scenarios
