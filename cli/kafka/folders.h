// The folders that a rehearsal makes.
#pragma once

#include <optional>
#include <string>

namespace cli {

// Makes OUT/NAME-1, or the first such folder with a higher number that does not exist yet. nullopt: that failed, and
// standard error has said why.
std::optional<std::string> make_play_folder(const std::string& out, const std::string& name);

// A new folder below TMPDIR, which is deleted with its contents.
class TemporaryFolder {
 public:
  TemporaryFolder();
  ~TemporaryFolder();
  TemporaryFolder(const TemporaryFolder&) = delete;
  TemporaryFolder& operator=(const TemporaryFolder&) = delete;

  // Absolute. Empty: the folder could not be made, and standard error has said why.
  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

}  // namespace cli
