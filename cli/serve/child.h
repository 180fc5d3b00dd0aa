// The process of the command that a session runs.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <vector>

#include "model/time.h"

namespace cli {

// A command that does not end this long after it was asked to is killed.
inline constexpr model::Duration kGracePeriod = model::seconds(10);

// "./my-service" gives "my-service", and "python3 app.py" gives "app.py".
std::string command_name(const std::vector<std::string>& words);

class Child {
 public:
  Child() = default;
  ~Child();  // kills what still runs
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  // Gives the command the addresses, in KAFKA_BOOTSTRAP_SERVERS and in place of each {bootstrap}. `keeps_output`: its
  // standard output is ours, and not our standard error. Returns the system's message after a failure, or "".
  std::string start(std::vector<std::string> words, const std::string& bootstrap, bool keeps_output);
  // Passes a signal on. A second call kills the command.
  void stop(int signal, model::Duration now);
  bool is_stopping() const { return stopped_at_.has_value(); }
  // Also enforces the grace period.
  bool has_ended(model::Duration now);
  // As a shell reports it. Empty: the signal of stop() has ended the command.
  std::optional<std::int32_t> exit_code() const { return exit_code_; }

 private:
  void send(int signal) const;

  pid_t pid_ = 0;
  bool shares_terminal_ = false, has_ended_ = false;
  std::optional<model::Duration> stopped_at_;
  std::optional<std::int32_t> exit_code_;
};

}  // namespace cli
