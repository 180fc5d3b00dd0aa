#include "cli/serve/served_command.h"

#include <fmt/format.h>

#include <cstring>

#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "scenarios/json/quantities.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/plan/plan_reader.h"

namespace cli {
namespace {

using Trigger = sim::ApplicationFault::Trigger;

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
  sim::ApplicationFault fault{words, take_fault_word(rest) == "pause"};
  take_fault_word(rest);
  std::optional<model::Duration> at, lasts;
  for (std::string_view key = take_fault_word(rest); !key.empty(); key = take_fault_word(rest)) {
    const std::string_view value = take_fault_word(rest);
    if (value == "commit" && fault.trigger == Trigger::time &&
        (key == "after" || (key == "before" && !fault.is_pause))) {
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
  if ((!at && fault.trigger == Trigger::time) || (fault.is_pause && !lasts)) return usage;
  fault.earliest = {at.value_or(model::Duration{}).us};
  fault.lasts = lasts.value_or(model::seconds(1));
  return fault;
}

ServedCommand::ServedCommand(ProcessOptions options, wire::LiveCluster& cluster, wire::Gateway& gateway)
    : options_(std::move(options)), cluster_(cluster), gateway_(gateway) {
  // A fault must reach the command's children, and a process group of its own cannot read the terminal.
  if (!cluster.session().application_faults.empty() && !options_.has_own_group) {
    options_.has_own_group = true;
    options_.reads_input = false;
  }
  process_.emplace(options_);
}

// A process that commits rarely is killed soon after its first records, while more are still to come.
bool ServedCommand::is_due(const sim::ApplicationFault& fault) const {
  const wire::Activity& activity = gateway_.activity();
  const sim::Time from = std::max(fault.earliest, working_since_);
  if (fault.trigger == Trigger::time) return true;
  if (fault.trigger == Trigger::after_commit) return activity.last_commit >= from;
  return gateway_.has_withheld_commit() ||
         (activity.first_delivery && activity.last_delivery > std::max(activity.last_commit.value_or(from), from) &&
          cluster_.world().now() - std::max(from, *activity.first_delivery) >= model::seconds(2));
}

std::string ServedCommand::end_fault() {
  constexpr model::Duration kInSockets = model::milliseconds(800);  // the last requests arrive within this time
  const sim::ApplicationFault fault = std::exchange(fault_, std::nullopt).value();
  if (gateway_.activity().last_request > fault.at.value() + kInSockets)
    gateway_.on_distortion("a client outside the command's process group escaped a fault; start the program directly");
  working_since_ = cluster_.world().now();
  if (fault.is_pause) {
    process_->send(SIGCONT);
    return "CLEAR  resume application";
  }
  gateway_.on_kill();
  if (is_stopping_) return "";
  is_down_ = false;
  process_.emplace(options_);
  if (start_error() != 0)
    gateway_.on_distortion(fmt::format("the command could not start again: {}", std::strerror(start_error())));
  return "CLEAR  start application";
}

std::string ServedCommand::apply_faults() {
  const sim::Time now = cluster_.world().now();
  const auto line = [&](const std::string& what) {
    return fmt::format("{:>8}  {}", reports::seconds_text(now.us), what);
  };
  if (fault_) return now >= fault_->at.value() + fault_->lasts ? line(end_fault()) : "";
  bool withholds = false;
  for (sim::ApplicationFault& fault : cluster_.session().application_faults) {
    if (fault.at || now < fault.earliest || is_stopping_ || process_->has_ended()) continue;
    withholds |= fault.trigger == Trigger::before_commit;
    if (!is_due(fault)) continue;
    process_->send(fault.is_pause ? SIGSTOP : SIGKILL);
    is_down_ = !fault.is_pause;
    fault.at = now;
    fault_ = fault;
    return line("FAULT  " + reports::one_line(fault.text));
  }
  gateway_.withhold_commits(withholds);
  return "";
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
  constexpr int kTerminated = 128 + SIGTERM;  // a shell or a JVM exits with this code after SIGTERM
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
}

}  // namespace cli
