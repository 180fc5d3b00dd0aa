// The file in which `serve` saves a session.
#pragma once

#include <cstdint>
#include <string>

#include "scenarios/json/json_value.h"

namespace cli {

class SessionFile {
 public:
  // Notes the state of the file when the session starts.
  explicit SessionFile(std::string path);

  // If a parallel session has saved to the file meanwhile, this takes the first free name of session-2.json,
  // session-3.json and so on, and says so. Returns false after printing an error.
  bool save(std::string_view text);
  const std::string& path() const { return path_; }

 private:
  std::string path_;
  std::int64_t written_;  // in ticks of the file clock
};

// Returns the member "result" of a session. A long text loses its middle.
scenarios::Value stored_result(std::string_view verdict, std::string_view text);

}  // namespace cli
