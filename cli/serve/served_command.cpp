#include "cli/serve/served_command.h"

#include <fmt/format.h>

#include <cstring>

#include "cli/output.h"
#include "cli/serve/error_line.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "scenarios/json/quantities.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/plan_reader.h"

namespace cli {
namespace {

using Trigger = sim::ApplicationFault::Trigger;
using Disturbance = sim::ApplicationFault::Kind;

constexpr int kRestartsMax = 4;
constexpr int kTerminated = 128 + SIGTERM;  // a shell or a JVM exits with this code after SIGTERM

std::string_view take_fault_word(std::string_view& words) {
  words = scenarios::trimmed(words);
  const std::string_view word = words.substr(0, words.find_first_of(" \t"));
  words.remove_prefix(word.size());
  return word;
}

}  // namespace

bool is_application_fault(std::string_view words) {
  const std::string_view verb = take_fault_word(words), target = take_fault_word(words);
  return (verb == "crash" || verb == "pause") && target == sim::kApplicationName;
}

std::variant<sim::ApplicationFault, std::string> read_application_fault(const std::string& words) {
  const auto mistake = [&](const std::string& problem) {
    return fmt::format("--fault '{}': {}", reports::one_line(words), problem);
  };
  const std::string usage = mistake(
      "write 'crash application at 5s', 'crash application before commit' or 'pause application after commit for 20s'");
  std::string_view rest = words;
  const bool is_pause = take_fault_word(rest) == "pause";
  sim::ApplicationFault fault{words, is_pause ? Disturbance::pause : Disturbance::crash};
  take_fault_word(rest);
  std::optional<model::Duration> at, lasts;
  for (std::string_view key = take_fault_word(rest); !key.empty(); key = take_fault_word(rest)) {
    const std::string_view value = take_fault_word(rest);
    if (value == "commit" && fault.trigger == Trigger::time && (key == "after" || (key == "before" && !is_pause))) {
      fault.trigger = key == "after" ? Trigger::after_commit : Trigger::before_commit;
      continue;
    }
    std::optional<model::Duration>& time = key == "at" ? at : lasts;
    if ((key != "at" && key != "for") || time) return usage;
    const auto duration = scenarios::duration_of(value);
    if (const auto* wrong = std::get_if<scenarios::Mistake>(&duration)) return mistake(sentence_of(*wrong));
    time = std::get<model::Duration>(duration);
    if (time->us < 0 || *time > sim::kLeadInMax) return mistake("a time is between 0 s and 12 h");
  }
  if ((!at && fault.trigger == Trigger::time) || (is_pause && !lasts)) return usage;
  fault.earliest = {at.value_or(model::Duration{}).us};
  fault.lasts = lasts.value_or(model::seconds(1));
  return fault;
}

ServedCommand::ServedCommand(ProcessOptions options, wire::LiveCluster& cluster, wire::Gateway& gateway,
                             bool is_service)
    : options_(std::move(options)),
      cluster_(cluster),
      gateway_(gateway),
      restarts_left_(is_service ? kRestartsMax : 0) {
  // A fault must reach the command's children, and a process group of its own cannot read the terminal.
  if (!cluster.session().application_faults.empty() && !options_.has_own_group) {
    options_.has_own_group = true;
    options_.reads_input = false;
  }
  process_.emplace(options_);
}

// A process that commits rarely is killed soon after its first records, while more are still to come.
bool ServedCommand::is_due(const sim::ApplicationFault& fault) {
  const wire::Activity& activity = gateway_.activity();
  const sim::Time from = std::max(fault.earliest, working_since_);
  if (fault.trigger == Trigger::time) return true;
  if (fault.trigger == Trigger::waiting_writes) {
    gateway_.withhold_writes(true);
    const std::optional<sim::Time> since = gateway_.first_withheld_write();
    // A process that has given up on its writes has forestalled the kill.
    return since && (cluster_.world().now() - *since >= fault.writes_wait || process_->has_ended());
  }
  if (fault.trigger == Trigger::after_commit) return activity.last_commit >= from;
  return gateway_.has_withheld_commit() ||
         (activity.first_delivery && activity.last_delivery > std::max(activity.last_commit.value_or(from), from) &&
          cluster_.world().now() - std::max(from, *activity.first_delivery) >= model::seconds(2));
}

std::string ServedCommand::timeline_line(const std::string& what) const {
  return fmt::format("{:>8}  {}", reports::seconds_text(cluster_.world().now().us), what);
}

std::string ServedCommand::begin_fault(std::size_t number) {
  sim::ApplicationFault& fault = cluster_.session().application_faults[number];
  if (fault.kind == Disturbance::restart) process_->stop_at_limit();
  if (fault.kind == Disturbance::pause) process_->send(SIGSTOP);
  if (fault.kind == Disturbance::crash) process_->send(SIGKILL);
  is_down_ = fault.kind == Disturbance::crash;
  fault.at = down_since_ = cluster_.world().now();
  fault_ = number;
  return timeline_line("FAULT  " + reports::one_line(fault.text));
}

// The time of a graceful restart counts from the exit. A process that fails to stop ends the session.
std::string ServedCommand::follow_fault(sim::ApplicationFault& fault) {
  const sim::Time now = cluster_.world().now();
  if (fault.kind != Disturbance::restart || is_down_)
    return now >= fault.at.value() + fault.lasts ? timeline_line(end_fault()) : "";
  fault.lasts = fault.lasts + (now - std::exchange(down_since_, now));
  if (!process_->has_ended()) return "";
  is_down_ = process_->result().exit_code == 0 || process_->result().exit_code == kTerminated;
  if (!is_down_) stop();
  return "";
}

std::string ServedCommand::end_fault() {
  constexpr model::Duration kInSockets = model::milliseconds(800);  // the last requests arrive within this time
  const Disturbance kind = cluster_.session().application_faults[std::exchange(fault_, std::nullopt).value()].kind;
  if (kind != Disturbance::exit && gateway_.activity().last_request > down_since_ + kInSockets)
    gateway_.on_distortion("a client outside the command's process group escaped a fault; start the program directly");
  working_since_ = cluster_.world().now();
  if (kind == Disturbance::pause) {
    process_->send(SIGCONT);
    return "CLEAR  resume application";
  }
  if (is_down_ || !is_stopping_)
    gateway_.on_process_end(kind == Disturbance::restart && process_->result().exit_code == 0);
  if (is_stopping_) return "";
  is_down_ = false;
  errors_.clear();
  process_.emplace(options_);
  if (start_error() != 0)
    gateway_.on_distortion(fmt::format("the command could not start again: {}", std::strerror(start_error())));
  return "CLEAR  start application";
}

std::string ServedCommand::apply_faults() {
  std::vector<sim::ApplicationFault>& faults = cluster_.session().application_faults;
  if (fault_) return follow_fault(faults[*fault_]);
  bool withholds = false;
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const sim::ApplicationFault& fault = faults[i];
    if (fault.at || cluster_.world().now() < fault.earliest || is_stopping_) continue;
    if (process_->has_ended() && fault.trigger != Trigger::waiting_writes) continue;
    withholds |= fault.trigger == Trigger::before_commit;
    const bool strikes = is_due(fault);
    if (strikes) return begin_fault(i);
  }
  gateway_.withhold_commits(withholds);
  if (is_stopping_) gateway_.withhold_writes(false);
  return "";
}

// The delay doubles, as a supervisor's does. The later restarts also wait for the cluster, so that a long failure
// cannot use them up.
model::Duration ServedCommand::restart_delay() const {
  model::Duration delay = model::seconds(2);
  if (restarts_left_ == kRestartsMax) return delay;
  for (int left = restarts_left_; left < kRestartsMax; ++left) delay = delay * 2;
  for (const sim::Fault& fault : cluster_.plan().faults)
    delay = std::max(delay, fault.at + fault.lasts.value_or(model::Duration{}) - cluster_.world().now());
  return delay;
}

std::string ServedCommand::supervise() {
  constexpr std::size_t kKeptBytes = 65'536;
  process_->supervise({});
  const std::string fresh = std::exchange(process_->result().err, "");
  if (!fresh.empty()) print_error(fresh);
  errors_ += fresh;
  if (errors_.size() > 2 * kKeptBytes) errors_.erase(0, errors_.size() - kKeptBytes);
  if (!has_ended()) return "";
  std::string line = apply_faults();
  const int code = process_->result().exit_code;
  if (fault_ || code == 0 || is_stopping_ || restarts_left_ == 0 || cluster_.world().now() < sim::Time{0}) return line;
  const std::string error = last_error_line(errors_);
  std::vector<sim::ApplicationFault>& faults = cluster_.session().application_faults;
  faults.push_back(
      {fmt::format("exit code {}{}{}", code, error.empty() ? "" : ": ", error), Disturbance::exit, restart_delay()});
  --restarts_left_;
  return begin_fault(faults.size() - 1);
}

void ServedCommand::interrupt(Signal signal) {
  is_stopping_ = is_interrupted_ = true;
  if (fault_) end_fault();
  process_->interrupt(signal);
}

void ServedCommand::stop() {
  is_stopping_ = true;
  if (fault_) end_fault();
  process_->stop_at_limit();
}

void ServedCommand::note_end() {
  const ProcessResult& result = process_->result();
  sim::Session& session = cluster_.session();
  if (is_interrupted_) {
    session.command_stop = sim::CommandStop::interrupted;
    return;
  }
  if (is_stopping_) {
    session.command_stop =
        result.fatal_signal == SIGKILL && !is_down_ ? sim::CommandStop::killed : sim::CommandStop::stopped;
    if (is_down_ || result.exit_code == kTerminated) return;
  }
  session.command_exit = result.exit_code;
  if (result.exit_code != 0 && session.command_stop != sim::CommandStop::killed)
    session.last_error = last_error_line(errors_);
}

}  // namespace cli
