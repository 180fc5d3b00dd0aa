#include "kafka/report/played_trace.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/conform/outcome_words.h"
#include "reports/story/timeline.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"

namespace reports {
namespace {

constexpr const char* kNoRequests =
    " It has no requests, which need Kafka 2.8 or later, and a scenario without \"delayed_threads\".";

// The faults, the operator's acts and the places that threads have reached. The trace has the rest in more detail.
std::vector<Line> steps_before(const PlayedRun& run, sim::Time end) {
  std::vector<Line> steps;
  for (const Line& line : run.timeline) {
    const bool is_step = line.who == "FAULT" || line.who == "CLEAR" || line.who == "ACT";
    if (line.at <= end && (is_step || line.what.find(" · thread ") != std::string::npos)) steps.push_back(line);
  }
  return steps;
}

// A check of the recovery knows only the last fault or change before its wait. The faulty step may be earlier.
Line mark_of(const sim::Check& breach, const scenarios::BreachTrace& trace) {
  if (trace.wrong_at >= trace.end) return {trace.wrong_at, "WRONG", "the invariant is broken", "", Ink::red};
  if (breach.if_broken == sim::Verdict::safety_violated)
    return {trace.wrong_at, "WRONG", "the state is wrong from here on", "", Ink::red};
  return {trace.wrong_at, "DUE", "nothing hinders the recovery from here on, but it never comes", "", Ink::red};
}

std::vector<Line> lines_of_trace(const PlayedRun& run, const sim::Check& breach, const scenarios::BreachTrace& trace,
                                 bool shows_all) {
  std::vector<Line> lines = steps_before(run, trace.end);
  for (const auto& [event, is_shown] : trace.rows) {
    if (shows_all || is_shown) lines.push_back({event.at, one_line(event.who), one_line(event.what), ""});
  }
  lines.push_back(mark_of(breach, trace));
  // A line of a log has only milliseconds, and the fault of that millisecond is usually its cause.
  const auto millisecond = [](const Line& line) { return line.at.us / model::milliseconds(1).us; };
  std::ranges::stable_sort(lines, {}, millisecond);
  const auto repeats = [&](const Line& a, const Line& b) {
    return millisecond(a) == millisecond(b) && a.who == b.who && a.what == b.what;
  };
  lines.erase(std::unique(lines.begin(), lines.end(), repeats), lines.end());
  return lines;
}

std::string sentence_of_scope(const scenarios::BreachTrace& trace, bool shows_all) {
  const auto hidden = shows_all ? 0 : std::ranges::count(trace.rows, false, &scenarios::TraceRow::is_shown);
  return fmt::format("The trace is about {}.{}{}",
                     trace.subjects.empty() ? "the controllers" : one_line(listed(trace.subjects)),
                     hidden > 0 ? " -v adds " + counted(hidden, "earlier or routine row") + "." : "",
                     trace.has_requests ? "" : kNoRequests);
}

std::string text_of_exception(const scenarios::LoggedException& exception) {
  std::string text = fmt::format("\nThe last unexplained exception, on {} at {} s:\n", one_line(exception.host),
                                 seconds_text(exception.at.us));
  for (const std::string& line : exception.lines) text += "  " + one_line(line) + "\n";
  return text;
}

std::string sentence_of_others(const PlayedRun& run, const sim::Check& breach) {
  std::vector<std::string> names;
  for (const sim::Check& check : run.tested.summary.worst.checks) {
    const bool is_broken = check.subject == sim::Check::Subject::invariant && check.state == sim::CheckState::broken;
    if (is_broken && check.name != breach.name) names.push_back(check.name);
  }
  if (names.empty()) return "";
  return fmt::format("The play also breaks {}; add a name to this command for its trace.\n", listed(names));
}

}  // namespace

std::string text_of_trace(const PlayedRun& run, const sim::Check& breach, const scenarios::BreachTrace& trace,
                          const TextOptions& options) {
  const auto wrapped = [&](const std::string& lines) { return with_broken_lines(lines, options.columns); };
  std::string text = wrapped(
      fmt::format("{}\n{} is broken {}.\n", one_line(run.tested.assumptions), breach.name, one_line(breach.reason)));
  if (!options.is_quiet) {
    text += wrapped(sentence_of_scope(trace, options.is_verbose) + "\n") + "\n";
    text +=
        joined(rows_of(lines_of_trace(run, breach, trace, options.is_verbose), options.colour, options.columns), "");
  }
  if (trace.exception) text += text_of_exception(*trace.exception);
  text += "\n" + wrapped(sentence_of_others(run, breach)) + "Kafka's logs and disks: " + one_line(run.folder) + "\n";
  return run.clock ? text + virtual_clock_text(*run.clock) + "\n" : text;
}

}  // namespace reports
