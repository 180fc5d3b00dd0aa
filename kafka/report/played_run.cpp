#include "kafka/report/played_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "kafka/report/played_timeline.h"
#include "reports/conform/outcome_words.h"
#include "reports/run/answer.h"
#include "reports/run/client_summary.h"
#include "reports/run/impact_words.h"
#include "reports/run/verdict.h"
#include "reports/story/folding.h"
#include "reports/story/timeline.h"
#include "reports/story/waits.h"
#include "reports/test/kafka_text.h"
#include "reports/text/escape.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"

namespace reports {
namespace {

constexpr int kPlayedRunDepth = 2;  // a check and a line of the timeline each get one line of JSON

std::string text_of_played_answer(const PlayedRun& run, std::size_t columns) {
  std::vector<std::string> lines{run.tested.assumptions};
  lines.insert(lines.end(), run.answer.begin(), run.answer.end());
  if (!run.clock) lines.push_back("The play left no recording. " + run.folder + "/timeline.txt has its steps.");
  lines.insert(lines.end(), run.tested.summary.caveats.begin(), run.tested.summary.caveats.end());
  std::string text;
  for (const std::string& line : lines) text += with_broken_lines(one_line(line) + "\n", columns);
  return text;
}

void write_played_run(JsonWriter& json, const PlayedRun& run) {
  json.begin_object();
  json.member("version", 1);
  write_scenario_members(json, run.tested);
  json.member("folder", run.folder);
  json.member_or_null("fingerprint", run.clock.has_value(), run.clock ? run.clock->fingerprint : "");
  json.list("answer", run.answer);
  json.key("timeline");
  json.begin_array();
  for (const Line& line : run.timeline) {
    json.begin_object();
    json.member("at_us", line.at.us);
    json.member("who", line.who);
    json.member("what", line.what);
    json.end_object();
  }
  json.end_array();
  json.end_object();
}

void add_copier_lines(const sim::Recording& recording, std::vector<std::string>& lines) {
  for (const sim::ShownFact& fact : recording.facts) {
    const std::string *copier = sim::field_of(fact.fields, "node"), *records = sim::field_of(fact.fields, "records");
    if (fact.name != "copied" || copier == nullptr || records == nullptr) continue;
    std::int64_t count = 0;
    if (std::from_chars(records->data(), records->data() + records->size(), count).ec == std::errc{})
      lines.push_back(*copier + " copies " + counted(count, "record") + ".");
  }
}

}  // namespace

void add_evidence(const sim::Recording& recording, const scenarios::PlayedImpact& played, bool is_verbose,
                  PlayedRun& run) {
  constexpr std::size_t kClientsShown = 8;
  run.answer = impact_lines(played.plan, played.outcome, is_verbose);
  std::vector<std::string> clients = client_summaries(played.plan, played.outcome, false);
  if (!is_verbose && clients.size() > kClientsShown + 1) {
    const std::string rest = counted(static_cast<std::int64_t>(clients.size() - kClientsShown), "more client");
    clients.resize(kClientsShown);
    clients.push_back("-v lists " + rest + ".");
  }
  run.answer.insert(run.answer.end(), clients.begin(), clients.end());
  add_copier_lines(recording, run.answer);
  run.timeline = played_timeline(recording, played, is_verbose);
}

void add_story(const std::vector<scenarios::PlayEvent>& story, PlayedRun& run) {
  for (const scenarios::PlayEvent& event : story) {
    const Ink ink = event.who == "FAULT" ? Ink::yellow : event.who == "ACT" ? Ink::cyan : Ink::plain;
    run.timeline.push_back({.at = event.at, .who = event.who, .what = one_line(event.what), .why = "", .ink = ink});
  }
  std::ranges::stable_sort(run.timeline, {}, &Line::at);
}

std::string text_of_played_run(const sim::Plan& plan, const PlayedRun& run, TextOptions options) {
  const TestedScenario& tested = run.tested;
  std::string text = text_of_played_answer(run, options.columns);
  if (!options.is_quiet && !run.timeline.empty()) {
    const std::vector<Line> lines = options.is_verbose ? run.timeline : folded_timeline(run.timeline);
    text += "\n" + joined(rows_of(lines, options.colour, options.columns), "") + "\n";
  }
  options.path = tested.file;
  options.range = &tested.summary;  // a single run would leave its broken invariants to the model's proofs
  text += text_of_checks(plan, tested.summary.worst, options);
  const std::string_view word = word_of(tested);
  text += paint(word, ink_of_word(word), options.colour) + "  ";
  // The answer has the harms that do not fit.
  append_parts(text, verdict_line_of(tested).text + " · " + tested.scope, " · ", word.size() + 2, options.columns,
               word.size() + 2);
  if (options.is_verbose) text += text_of_unobserved({tested}, options.columns);
  text += "Kafka's logs and disks: " + one_line(run.folder) + "\n";
  if (options.is_quiet) return text;
  if (run.clock) text += virtual_clock_text(*run.clock) + "\n";
  if (!tested.why_lost.empty()) text += "why: " + one_line(tested.why_lost) + "\n";
  return text + "again: " + one_line(tested.repeat) + "\n";
}

std::string text_of_played_seed(const PlayedRun& run, const TextOptions& options) {
  const std::string_view word = word_of(run.tested);
  const sim::Moment& moment = run.tested.summary.worst_moment;
  return fmt::format("{} {}  {}  {}\n", moment.race == sim::Race::none ? "seed" : "race", moment.seed,
                     paint(word, ink_of_word(word), options.colour), one_line(run.folder));
}

std::string json_of_played_run(const PlayedRun& run, bool is_one_line) {
  std::string out;
  JsonWriter json(out, is_one_line ? 0 : kPlayedRunDepth);
  write_played_run(json, run);
  return out.ends_with('\n') ? out : out + "\n";
}

std::string json_of_played_runs(const std::vector<PlayedRun>& runs) {
  std::string out;
  JsonWriter json(out, kPlayedRunDepth + 2);
  json.begin_object();
  json.member("version", 1);
  json.key("runs");
  json.begin_array();
  for (const PlayedRun& run : runs) write_played_run(json, run);
  json.end_array();
  json.end_object();
  return out;
}

}  // namespace reports
