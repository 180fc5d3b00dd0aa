#include "cli/standard_input.h"

#include <cstdio>
#include <filesystem>

namespace cli {

scenarios::Result<std::string> read_input(const std::string& path, std::size_t most, scenarios::Unmarked unmarked) {
  if (path != kStandardInput) return scenarios::read_file(path, most, unmarked);
  static const scenarios::Result<std::string> kRead = scenarios::read_file(stdin, shown_name(path), most, unmarked);
  return kRead;
}

std::string shown_name(const std::string& path) {
  if (path.empty()) return "command line";
  return path == kStandardInput ? "standard input" : path;
}

std::string stem_for_results(const std::string& path) {
  return path.empty() || path == kStandardInput ? "scenario" : std::filesystem::path(path).stem().string();
}

}  // namespace cli
