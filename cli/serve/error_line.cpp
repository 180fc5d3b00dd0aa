#include "cli/serve/error_line.h"

#include <algorithm>
#include <array>

#include "model/base/lower_case.h"
#include "scenarios/json/text_parts.h"

namespace cli {
namespace {

bool names_error(std::string_view line) {
  constexpr std::array kWords{"error", "exception", "panic", "fatal"};
  const std::string lower = model::lower_case(line);
  return std::ranges::any_of(kWords, [&](const char* word) { return lower.find(word) != std::string::npos; });
}

}  // namespace

std::string last_error_line(std::string_view output) {
  constexpr std::size_t kBytesMax = 200;
  std::string_view last, error;
  bool has_trace = false;
  while (!output.empty()) {
    const std::string_view line = output.substr(0, output.find('\n'));
    output.remove_prefix(std::min(output.size(), line.size() + 1));
    if (scenarios::trimmed(line).empty()) continue;
    last = line;
    if (line.starts_with(' ') || line.starts_with('\t')) {
      has_trace = true;
    } else if (line.starts_with("Traceback")) {  // Python names the error after its trace
      error = {};
    } else if (names_error(line) &&
               !(line.ends_with(')') && line.find(": ") == std::string_view::npos)) {  // no frame of Go
      error = line;
      has_trace = false;
    }
  }
  std::string text(scenarios::trimmed(has_trace && !error.empty() ? error : last).substr(0, kBytesMax));
  std::ranges::replace_if(
      text, [](char c) { return c < ' ' || c > '~'; }, '?');
  return text;
}

}  // namespace cli
