#include "tests/support/model/transcripts.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>

namespace tests {

std::vector<std::string> transcripts(std::string_view prefix) {
  std::vector<std::string> files;
  const char* more = std::getenv("FENCEPOST_TRANSCRIPTS");
  for (const std::string& folder : {std::string("tests/oracle"), std::string(more != nullptr ? more : "")}) {
    if (folder.empty()) continue;
    const std::size_t first = files.size();
    for (const auto& entry : std::filesystem::directory_iterator(folder)) {
      const std::string name = entry.path().filename().string();
      if (name.starts_with(prefix) && name.ends_with(".jsonl")) files.push_back(entry.path().string());
    }
    std::sort(files.begin() + static_cast<std::ptrdiff_t>(first), files.end());
  }
  return files;
}

}  // namespace tests
