// Holds back the signals that end this program, so that it can first stop a child process and save its results.
#pragma once

#include <csignal>
#include <optional>

namespace cli {

struct Signal {
  int number = 0;
  bool is_from_terminal = false;  // the terminal has sent it to our whole process group
};

// Blocks SIGINT, SIGTERM, SIGHUP and SIGQUIT, except those that are ignored, as SIGHUP is under nohup. Other threads
// can still get them. A signal that nobody has taken has its usual effect when this object is destroyed.
class HeldSignals {
 public:
  HeldSignals();
  ~HeldSignals();
  HeldSignals(const HeldSignals&) = delete;
  HeldSignals& operator=(const HeldSignals&) = delete;

  // Removes and returns a signal that has arrived. Does not wait.
  std::optional<Signal> take();

 private:
  sigset_t held_{}, before_{};
};

bool is_ignored_signal(int number);

}  // namespace cli
