#include "reports/search/search_report.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/text/escape.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "sim/run/exit_codes.h"

namespace reports {
namespace {

std::string unfinished_shards(const sim::SearchRecord& record) {
  constexpr std::size_t kShardsNamed = 20;
  std::vector<std::string> open;
  for (std::int64_t shard = 1; shard <= record.shards; ++shard) {
    if (!std::binary_search(record.shards_done.begin(), record.shards_done.end(), shard))
      open.push_back(std::to_string(shard));
  }
  if (open.empty()) return "";
  if (open.size() > kShardsNamed)
    return fmt::format("{} of {} shards are unfinished or not in this result.\n", open.size(), record.shards);
  return fmt::format("These shards (of {}) are unfinished or not in this result: {}.\n", record.shards, listed(open));
}

void write_discovery(JsonWriter& json, const sim::Discovery& found, const std::string& folder, bool with_lines) {
  json.begin_object();
  json.member("cause", found.cause);
  json.member("sentence", found.sentence);
  json.member("unsafe", found.is_unsafe);
  json.list("broken", found.broken);
  json.member("run", found.run);
  json.member("times", found.times);
  json.member("faults_before", found.faults_before);
  json.list("faults", found.faults);
  json.member("scenario", folder + found.file);
  if (with_lines) {
    std::vector<std::string_view> lines;
    for (std::string_view rest = found.scenario; !rest.empty(); rest.remove_prefix(lines.back().size() + 1)) {
      lines.push_back(rest.substr(0, rest.find('\n')));
    }
    json.list("lines", lines);
  }
  json.end_object();
}

// What `why` can be asked about the finding. Empty: nothing.
std::string event_to_explain(const sim::Discovery& found) {
  if (found.cause == "record_duplicated" || found.cause == "record_reordered") return found.cause;
  if (!found.broken.empty()) return found.cause;
  return found.is_unsafe ? "record_lost" : "";
}

}  // namespace

std::string goal_words(const sim::Goal& goal) {
  switch (goal.kind) {
    case sim::Goal::Kind::breaks:
      return fmt::format("breaks {}", goal.invariant ? model::row_of(*goal.invariant).name : "an invariant");
    case sim::Goal::Kind::lost:
      return fmt::format("loses records that were acknowledged with acks={}",
                         goal.acks == model::Acks::all ? "all" : "1");
    case sim::Goal::Kind::silent:
      return "leaves a producer without an acknowledgement for " + short_seconds(goal.least) + " after the last fault";
    case sim::Goal::Kind::offline:
      return "leaves a partition without a leader for " + short_seconds(goal.least);
    case sim::Goal::Kind::duplicated:
      return "commits a record twice";
    case sim::Goal::Kind::reordered:
      return "commits records out of order";
    case sim::Goal::Kind::met:
      return "meets the expectation";
    case sim::Goal::Kind::unmet:
      break;
  }
  return "fails an expectation";
}

std::string text_of_search(const sim::SearchRecord& record,
                           const std::function<std::string(const char*, const std::string&)>& call,
                           std::size_t columns) {
  std::string text;
  const std::vector<sim::Discovery> findings = sim::findings_in(record);
  for (const sim::Discovery& found : findings) {
    text += "FOUND  " + one_line(found.sentence) + "\n";
    for (const std::string& fault : found.faults) text += "  " + one_line(fault) + "\n";
    if (found.faults.empty()) text += "  without any fault\n";
    std::vector<std::string> others = found.broken;
    std::erase(others, found.cause);
    if (!others.empty()) text += "  Such runs also break " + one_line(listed(others)) + ".\n";
    text += fmt::format("  Run {} found it with {}", grouped(static_cast<std::uint64_t>(found.run)),
                        counted(found.faults_before, "fault"));
    text += found.times > 1 ? "; " + counted(found.times, "run") + " have this cause.\n" : ".\n";
    text += "again: " + call("run", found.file) + "\n";
    if (const std::string event = event_to_explain(found); !event.empty()) {
      text += "why: " + call("why", found.file) + " " + one_line(event) + "\n";
    }
    text += "\n";
  }
  const std::string tried =
      counted(record.runs, "schedule") +
      (record.failures == 1 ? " with one failure" : fmt::format(" with up to {} failures", record.failures));
  if (!findings.empty()) {
    text += counted(static_cast<std::int64_t>(findings.size()), "finding") + " in " + tried + ".\n";
  } else {
    text += "NOT FOUND  None of " + tried + " " + one_line(record.goal) + ".\n";
    text += sim::exit_code(record) == sim::kGood ? "Each failure was tried with three durations at two moments. Not "
                                                   "tried: other moments, and more failures (--failures).\n"
                                                 : "This is not a proof, because the budget ran out. --runs tries more "
                                                   "schedules, and --failures tries more failures per schedule.\n";
  }
  return with_broken_lines(text + unfinished_shards(record), columns);
}

std::string json_of_search(const sim::SearchRecord& record, const std::string& folder) {
  std::string out;
  JsonWriter json(out, 3);
  json.begin_object();
  json.member("version", 1);
  json.member("campaign", record.campaign);
  json.member("goal", record.goal);
  json.member("failures", record.failures);
  json.member("budget", record.budget);
  json.member("exhaustive", record.is_exhaustive);
  json.member("shards", record.shards);
  json.list("shards_seen", record.shards_seen);
  json.list("shards_done", record.shards_done);
  json.member("blocks", record.blocks);
  json.member("runs", record.runs);
  json.member("events", record.events);
  json.member("simulated_us", record.simulated_us);
  json.key("findings");
  json.begin_array();
  for (const sim::Discovery& found : sim::findings_in(record)) write_discovery(json, found, folder, false);
  json.end_array();
  json.key("causes");
  json.begin_array();
  for (const sim::Discovery& found : record.discoveries) write_discovery(json, found, folder, true);
  json.end_array();
  json.end_object();
  return out + "\n";
}

}  // namespace reports
