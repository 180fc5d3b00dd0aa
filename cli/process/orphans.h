// The processes that a program leaves behind, such as the child of a shell that SIGTERM has ended. On Linux they become
// our children, so their exit codes are known. Elsewhere, only the program's process group can be watched.
#pragma once

#include <sys/types.h>

#include <optional>
#include <set>

namespace cli {

// A shell reports a death by a signal as this code plus the signal's number.
inline constexpr int kSignalled = 128;

class Orphans {
 public:
  Orphans();  // before the program starts

  // Reaps the orphans that have ended, and returns whether any lives. A daemon, which has its own session, does not
  // count.
  bool reap(pid_t program);
  // Sends the signal to the living orphans outside the program's group. Each gets SIGTERM only once.
  void send(pid_t program, int signal);
  // Returns the highest exit code since the last call, as a shell reports it. A death by SIGTERM or SIGPIPE has none.
  std::optional<int> take_exit_code();

 private:
  std::set<pid_t> inherited_;  // children from before the program, such as those of a shell that became Fencepost
  std::set<pid_t> living_, asked_;
  std::optional<int> exit_code_;
};

}  // namespace cli
