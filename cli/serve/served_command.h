// The command of a session, with the faults that crash or pause its processes.
#pragma once

#include <optional>
#include <string>
#include <variant>

#include "cli/process/process.h"
#include "tools/wire/gateway.h"

namespace cli {

// Whether these words of --fault begin with "crash application" or "pause application".
bool is_application_fault(std::string_view words);
// They go on with "at TIME", "before commit" or "after commit", and "for TIME". The text is the mistake.
std::variant<sim::ApplicationFault, std::string> read_application_fault(const std::string& words);

class ServedCommand {
 public:
  // Starts the command. Both references outlive it.
  ServedCommand(ProcessOptions options, wire::LiveCluster& cluster, wire::Gateway& gateway);

  // Carries out the session's faults of the application, one at a time. Call it before the gateway's outputs are sent,
  // so that a process never learns of the commit after which it fails. Returns a line of the timeline, or "".
  std::string apply_faults();
  void supervise() { process_->supervise({}); }
  // Both end the present fault, and no other follows.
  void interrupt(Signal signal);
  void stop();

  int start_error() { return process_->result().start_error; }
  bool is_stopping() const { return is_stopping_; }
  bool has_ended() const { return process_->has_ended() && !fault_; }
  void note_end();  // in the session

 private:
  bool is_due(const sim::ApplicationFault& fault) const;
  std::string end_fault();

  ProcessOptions options_;
  wire::LiveCluster& cluster_;
  wire::Gateway& gateway_;
  std::optional<Process> process_;
  std::optional<sim::ApplicationFault> fault_;  // in force
  sim::Time working_since_{0};
  bool is_stopping_ = false, is_interrupted_ = false, is_down_ = false;  // `is_down_`: killed, and not started again
};

}  // namespace cli
