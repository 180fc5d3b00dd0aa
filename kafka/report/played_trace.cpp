#include "kafka/report/played_trace.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/conform/outcome_words.h"
#include "reports/story/timeline.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/source.h"
#include "sim/kernel/number_words.h"

namespace reports {
namespace {

std::vector<std::string> texts_in(const scenarios::Value& list) {
  std::vector<std::string> texts;
  texts.reserve(list.items.size());
  for (const scenarios::Value& item : list.items) texts.push_back(one_line(item.text));
  return texts;
}

// The faults, the operator's acts and the places that threads have reached. The trace has the rest in more detail.
std::vector<Line> steps_before(const PlayedRun& run, sim::Time end) {
  std::vector<Line> steps;
  for (const Line& line : run.timeline) {
    const bool is_step = line.who == "FAULT" || line.who == "CLEAR" || line.who == "ACT";
    if (line.at <= end && (is_step || line.what.find(" · thread ") != std::string::npos)) steps.push_back(line);
  }
  return steps;
}

std::vector<Line> lines_of_trace(const PlayedRun& run, const PlayedTrace& trace, bool shows_all) {
  std::vector<Line> lines = steps_before(run, trace.end);
  for (const TraceRow& row : trace.rows) {
    if (shows_all || row.is_shown) lines.push_back(row.line);
  }
  const char* words = trace.wrong_at < trace.end ? "the state is wrong from here on" : "the invariant is broken";
  lines.push_back({.at = trace.wrong_at, .who = "WRONG", .what = words, .why = "", .ink = Ink::red});
  // A line of a log has only milliseconds, and the fault of that millisecond is usually its cause.
  std::ranges::stable_sort(lines, {}, [](const Line& line) { return line.at.us / model::milliseconds(1).us; });
  const auto repeats = [](const Line& a, const Line& b) { return a.at == b.at && a.who == b.who && a.what == b.what; };
  lines.erase(std::unique(lines.begin(), lines.end(), repeats), lines.end());
  return lines;
}

std::string sentence_of_scope(const PlayedTrace& trace, bool shows_all) {
  const auto hidden = shows_all ? 0 : std::ranges::count(trace.rows, false, &TraceRow::is_shown);
  return fmt::format("The trace is about {}.{}{}", trace.subjects.empty() ? "the controllers" : listed(trace.subjects),
                     hidden > 0 ? " -v adds " + counted(hidden, "earlier or routine row") + "." : "",
                     trace.has_requests ? "" : " It has no requests, because only Kafka 2.8 and later log them whole.");
}

std::string text_of_exception(const LoggedException& exception) {
  std::string text = fmt::format("\nThe last unexplained exception, on {} at {} s:\n", exception.host,
                                 sim::seconds_text(exception.at.us));
  for (const std::string& line : exception.lines) text += "  " + line + "\n";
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

std::optional<PlayedTrace> read_played_trace(const std::string& text) {
  const scenarios::Source source("", text);
  scenarios::Problems problems(source);
  const scenarios::Value root = scenarios::parse_json(problems).value_or(scenarios::Value{});
  if (!root.is_object() || root.find("rows") == nullptr) return std::nullopt;
  PlayedTrace trace{.subjects = texts_in(part_or_null(root, "subjects")),
                    .wrong_at = {part_or_null(root, "wrong_us").integer},
                    .end = {part_or_null(root, "end_us").integer},
                    .has_requests = part_or_null(root, "has_requests").boolean,
                    .rows = {},
                    .exception = {}};
  for (const scenarios::Value& row : part_or_null(root, "rows").items) {
    const Line line{.at = {part_or_null(row, "at_us").integer},
                    .who = one_line(part_or_null(row, "who").text),
                    .what = one_line(part_or_null(row, "what").text),
                    .why = ""};
    trace.rows.push_back({line, part_or_null(row, "is_shown").boolean});
  }
  if (const scenarios::Value* exception = root.find("exception"); exception != nullptr && exception->is_object()) {
    trace.exception = {{part_or_null(*exception, "at_us").integer},
                       one_line(part_or_null(*exception, "who").text),
                       texts_in(part_or_null(*exception, "lines"))};
  }
  return trace;
}

std::string text_of_trace(const PlayedRun& run, const sim::Check& breach, const PlayedTrace& trace,
                          const TextOptions& options) {
  const auto wrapped = [&](const std::string& lines) { return with_broken_lines(lines, options.columns); };
  std::string text = wrapped(
      fmt::format("{}\n{} is broken {}.\n", one_line(run.tested.assumptions), breach.name, one_line(breach.reason)));
  if (!options.is_quiet) {
    text += wrapped(sentence_of_scope(trace, options.is_verbose) + "\n") + "\n";
    text += joined(rows_of(lines_of_trace(run, trace, options.is_verbose), options.colour, options.columns), "");
  }
  if (trace.exception) text += text_of_exception(*trace.exception);
  text += "\n" + wrapped(sentence_of_others(run, breach)) + "Kafka's logs and disks: " + one_line(run.folder) + "\n";
  return run.clock ? text + virtual_clock_text(*run.clock) + "\n" : text;
}

}  // namespace reports
