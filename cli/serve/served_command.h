// The command of a session, with the faults that crash, pause or restart its processes.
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
  // Starts the command. Both references outlive it. A service is started again after an error, a few times at most.
  ServedCommand(ProcessOptions options, wire::LiveCluster& cluster, wire::Gateway& gateway, bool is_service);

  // Carries out the session's faults of the application, one at a time. Call it before the gateway's outputs are sent,
  // so that a process never learns of the commit after which it fails. Returns a line of the timeline, or "".
  std::string apply_faults();
  std::string supervise();  // returns a line of the timeline, or ""
  // Both end the present fault, and no other follows.
  void interrupt(Signal signal);
  void stop();

  int start_error() { return process_->result().start_error; }
  bool is_stopping() const { return is_stopping_; }
  bool has_ended() const { return process_->has_ended() && !fault_; }
  void note_end();  // in the session

 private:
  bool is_due(const sim::ApplicationFault& fault);
  std::string begin_fault(std::size_t number);
  std::string follow_fault(sim::ApplicationFault& fault);
  std::string end_fault();
  model::Duration restart_delay() const;
  std::string timeline_line(const std::string& what) const;

  ProcessOptions options_;
  wire::LiveCluster& cluster_;
  wire::Gateway& gateway_;
  std::optional<Process> process_;
  std::optional<std::size_t> fault_;  // the one of the session's that is in force
  std::string errors_;                // the end of the present process's standard error, if that is captured
  int restarts_left_;
  sim::Time working_since_{0}, down_since_{0};
  bool is_stopping_ = false, is_interrupted_ = false, is_down_ = false;  // `is_down_`: a fault has ended the process
};

}  // namespace cli
