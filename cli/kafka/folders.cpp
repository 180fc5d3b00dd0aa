#include "cli/kafka/folders.h"

#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <system_error>

#include "cli/output.h"

namespace cli {

std::optional<std::string> make_play_folder(const std::string& out, const std::string& name) {
  std::error_code error;
  for (int number = 1; !error || error == std::errc::file_exists; ++number) {
    const std::filesystem::path folder = std::filesystem::path(out) / (name + "-" + std::to_string(number));
    if (std::filesystem::create_directory(folder, error)) return folder.generic_string();
    if (error != std::errc::no_such_file_or_directory) continue;
    // A parallel command removes `out` while it is empty, so this can be needed more than once.
    std::filesystem::create_directories(out, error);
    if (error) break;
    --number;
  }
  print_error("fencepost rehearse: cannot make a folder in " + out + ": " + error.message() + "\n");
  return std::nullopt;
}

TemporaryFolder::TemporaryFolder() {
  std::error_code error;
  const std::filesystem::path parent = std::filesystem::temp_directory_path(error);
  path_ = std::filesystem::absolute(parent / ("fencepost-" + std::string(6, 'X')), error).string();
  if (mkdtemp(path_.data()) != nullptr) return;
  const std::string reason = std::strerror(errno);
  print_error("fencepost rehearse: cannot make a temporary folder: " + reason + "; set TMPDIR\n");
  path_.clear();
}

TemporaryFolder::~TemporaryFolder() {
  std::error_code error;
  if (!path_.empty()) std::filesystem::remove_all(path_, error);
}

}  // namespace cli
