#include "cli/standard_input.h"

#include <cstdio>
#include <filesystem>
#include <map>
#include <mutex>

#include "cli/progress.h"

namespace cli {

scenarios::Result<std::string> read_input(const std::string& path, std::size_t most, scenarios::Unmarked unmarked) {
  std::error_code error;
  if (path != kStandardInput && !std::filesystem::is_fifo(path, error))
    return scenarios::read_file(path, most, unmarked);
  // A pipe is state of the process, so its text is too.
  static std::mutex mutex;
  static std::map<std::string, scenarios::Result<std::string>> pipes;
  const std::lock_guard lock(mutex);
  if (!pipes.contains(path)) {
    const ProgressPause pause;  // the user may be typing
    pipes[path] = path == kStandardInput ? scenarios::read_file(stdin, shown_name(path), most, unmarked)
                                         : scenarios::read_file(path, most, unmarked);
  }
  return pipes.at(path);
}

std::string shown_name(const std::string& path) {
  if (path.empty()) return "command line";
  return path == kStandardInput ? "standard input" : path;
}

std::string stem_for_results(const std::string& path) {
  return path.empty() || path == kStandardInput ? "scenario" : std::filesystem::path(path).stem().string();
}

}  // namespace cli
