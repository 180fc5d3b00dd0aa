#include "reports/search/coverage.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/text/escape.h"
#include "reports/text/words.h"

namespace reports {

std::string text_of_coverage(const sim::SearchRecord& record) {
  const sim::Coverage& coverage = record.coverage;
  constexpr std::size_t kSuspendedNamed = 5;
  std::vector<std::string> idle;
  std::vector<std::pair<std::int64_t, std::string>> suspended;
  const std::vector<std::string> asked = sim::asked_invariants(record);
  const char* run = record.kafka ? "play" : "run";
  std::string text;
  for (const auto& [name, runs] : coverage.invariants) {
    if (std::ranges::count(asked, name) > 0)
      text += fmt::format("{} exercised {}.\n", counted(runs.exercised, run), one_line(name));
    if (!record.invariant.empty() && name != record.invariant) continue;
    if (runs.exercised == 0) idle.push_back(one_line(name));
    if (runs.suspended > 0) suspended.emplace_back(runs.suspended, one_line(name));
  }
  if (record.invariant.empty() && coverage.runs > 0) {
    text += fmt::format("The {}s exercised {} of {} invariants{}.\n", run, coverage.invariants.size() - idle.size(),
                        coverage.invariants.size(), idle.empty() ? "" : ", but not " + listed(idle));
  }
  std::ranges::stable_sort(suspended, std::greater{}, [](const auto& entry) { return entry.first; });
  std::vector<std::string> named;
  named.reserve(suspended.size());
  for (const auto& [runs, name] : suspended) named.push_back(name + " in " + counted(runs, "run"));
  if (named.size() > kSuspendedNamed + 1) {
    named.resize(kSuspendedNamed);
    named.push_back(fmt::format("{} more (-v lists all)", suspended.size() - kSuspendedNamed));
  }
  std::vector<std::string> gaps;
  if (const auto goal = coverage.invariants.find(record.invariant); goal != coverage.invariants.end()) {
    for (const auto& [gap, runs] : goal->second.gaps) gaps.push_back(one_line(gap) + " in " + counted(runs, "run"));
  }
  if (!named.empty())
    text += "Gaps in Kafka's guarantees suspended " + listed(named) + (gaps.empty() ? "" : ": " + listed(gaps)) + ".\n";
  if (coverage.losing_runs > 0)
    text += counted(coverage.losing_runs, "run") + " lost records of acks=all; find FILE --lost shows how.\n";
  return text;
}

std::string table_of_coverage(const sim::Coverage& coverage) {
  std::string text = "exercised  suspended  invariant\n";
  for (const auto& [name, runs] : coverage.invariants)
    text += fmt::format("{:>9}  {:>9}  {}\n", runs.exercised, runs.suspended, one_line(name));
  return text;
}

std::string text_of_known_hits(const sim::SearchRecord& record) {
  std::string text;
  for (const auto& [cause, runs] : record.known)
    text += fmt::format("KNOWN  The baseline also breaks {} in {}.\n", one_line(cause), counted(runs, "run"));
  return text;
}

void write_coverage(JsonWriter& json, const sim::SearchRecord& record) {
  json.member("invariant", record.invariant);
  json.key("checked");
  json.begin_object();
  json.member("runs", record.coverage.runs);
  json.member("losing_runs", record.coverage.losing_runs);
  json.member("undecided_runs", record.coverage.undecided_runs);
  json.member("suspended_runs", record.coverage.suspended_runs);
  json.key("invariants");
  json.begin_array();
  for (const auto& [name, runs] : record.coverage.invariants) {
    json.begin_object();
    json.member("name", name);
    json.member("exercised", runs.exercised);
    json.member("suspended", runs.suspended);
    json.key("gaps");
    json.begin_array();
    for (const auto& [gap, count] : runs.gaps) {
      json.begin_object();
      json.member("name", gap);
      json.member("runs", count);
      json.end_object();
    }
    json.end_array();
    json.end_object();
  }
  json.end_array();
  json.end_object();
  json.key("known");
  json.begin_array();
  for (const auto& [cause, runs] : record.known) {
    json.begin_object();
    json.member("cause", cause);
    json.member("runs", runs);
    json.end_object();
  }
  json.end_array();
}

}  // namespace reports
