// The file in which `serve` saves a session, and the folder that a session has while it runs.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "cli/own_files.h"
#include "scenarios/json/json_value.h"
#include "scenarios/loader.h"

namespace cli {

inline constexpr const char* kSessionName = "session.json";  // the default

class SessionFile {
 public:
  // Notes the state of the file when the session starts.
  explicit SessionFile(std::string path);

  // If a parallel session has saved to the file meanwhile, or if somebody has changed the default file, this takes the
  // first free name of session-2.json, session-3.json and so on, and says so. Returns false after printing an error.
  bool save(std::string_view text);
  const std::string& path() const { return path_; }

 private:
  bool save_to_named_file(std::string_view text);

  std::string path_;
  std::optional<OwnFiles> own_;  // of the default file
  std::int64_t written_;         // in ticks of the file clock
};

// A temporary folder with an empty folder "own" in it, where the command and the check can keep their state.
class SessionFolder {
 public:
  SessionFolder();
  ~SessionFolder();  // removes it
  SessionFolder(const SessionFolder&) = delete;
  SessionFolder& operator=(const SessionFolder&) = delete;

  const std::string& path() const { return path_; }  // empty: it could not be made, which has been printed

 private:
  std::string path_;
};

// Returns why a session cannot be saved there. Of the files that the user names, only a session is replaced.
std::optional<std::string> obstacle_to_saving(const std::string& path);
scenarios::Result<sim::Plan> load_session(const std::string& name, const std::string& text);

// Returns the member "result" of a session. A long text loses its middle.
scenarios::Value stored_result(std::string_view verdict, std::string_view text);

}  // namespace cli
