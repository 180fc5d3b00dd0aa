#include "kafka/report/played_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "kafka/recording/recorded_episodes.h"
#include "kafka/report/played_timeline.h"
#include "kafka/report/played_words.h"
#include "reports/conform/outcome_words.h"
#include "reports/run/answer.h"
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
      lines.push_back(*copier + " copies " + counted(count, "record"));
  }
}

}  // namespace

void add_recording(const sim::Recording& recording, const std::vector<model::NodeId>& reached, bool is_verbose,
                   PlayedRun& run) {
  const model::ClusterConfig& config = recording.setup.config;
  const sim::ObservedOutcome outcome = outcome_of(recording.setup, recording.observed);
  std::vector<sim::Episode> episodes = recorded_episodes(recording, outcome, reached);
  // The answer names only the harms that the verdict has counted.
  const sim::Harms& harms = run.tested.summary.worst.impact.harms;
  std::erase_if(episodes,
                [&](const sim::Episode& one) { return harms[static_cast<std::size_t>(one.kind)].value == 0; });
  run.answer = recorded_harm_lines(config, episodes);
  std::vector<std::string> of_clients =
      client_lines(outcome, config, is_verbose, harms[sim::harm_index("records_skipped")].value);
  for (std::string& line : of_clients) {
    const bool begins_with_name = config.producers.empty() || &line != &of_clients.front();
    if (!begins_with_name || line.starts_with("group ")) line = capitalized(line);
  }
  run.answer.insert(run.answer.end(), of_clients.begin(), of_clients.end());
  add_copier_lines(recording, run.answer);
  for (std::string& sentence : run.answer) sentence += '.';
  run.timeline = played_timeline(recording, episodes, is_verbose);
  run.clock = recording.virtual_clock.value_or(sim::VirtualClock{});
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
