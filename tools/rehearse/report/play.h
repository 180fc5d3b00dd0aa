// One play of a scenario on Kafka's own code, as the reports of `rehearse` take it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/kernel/plan.h"
#include "tools/rehearse/compare/rehearsal.h"
#include "tools/rehearse/compare/robustness.h"

namespace reports {

// From the best to the worst. `ready` is the verdict of a dry run.
enum class PlayVerdict : std::uint8_t { ready, agrees, not_played, refused, differs };

// What the model has done before a play.
struct Preparation {
  sim::Plan written;  // with the rules that judge the play
  sim::TimingCheck timing;
  sim::Forecast forecast;              // with the timing that is played
  std::vector<std::string> scaling{};  // how the rates and sizes of `written` differ from the file
};

struct Play {
  std::string name, file;
  PlayVerdict verdict = PlayVerdict::refused;
  std::vector<std::string> reasons;  // why the scenario was refused, or was not played as written
  std::string folder;                // empty: there is none
  std::string kafka_version;         // of the cluster; empty for a refused scenario
  bool has_own_classes = false;      // the user's classes replace some of Kafka's
  bool is_skipped = false;           // the scenario is refused, but is valid and was only found in a folder
  std::optional<Preparation> preparation;
  std::optional<sim::Review> review;               // only with a preparation
  std::optional<std::uint64_t> virtual_seed;       // nullopt: the play is for real processes
  std::optional<sim::VirtualClock> virtual_clock;  // as the recording has it
};

// --- play_words.cpp ---

std::string_view name_of(PlayVerdict verdict);  // as in JSON: "not_played"
// Skipped scenarios count only if there is no other scenario.
PlayVerdict worst_verdict(const std::vector<Play>& plays);

// With a recording, it says whether the predicted harm occurred, and gives the share of seeds.
std::string conclusion_of(const Play& play);

// What became of the records, the episodes, and then the controllers and the leaders of each partition; a line each.
// Partitions with the same history share a line, and only a verbose text has all such lines.
std::vector<std::string> outcome_lines(const sim::ObservedOutcome& outcome, const std::vector<sim::Episode>& episodes,
                                       const model::ClusterConfig& config, bool is_verbose);

// What the check of the timing has found, in one sentence.
std::string timing_summary(const Preparation& preparation);
// "stop b3: at 14.2 s instead of 13.2 s", for each fault, client and end that has moved.
std::vector<std::string> timing_changes(const Preparation& preparation);
// "stop b3 (at 13.2 s) begins 1 s later", for each nudge that changes the outcome.
std::vector<std::string> sensitive_faults(const Preparation& preparation);

// Whether the strict check of `conform` reproduces the recording, and the largest time difference.
std::vector<std::string> timing_remarks(const sim::Review& review, const model::ClusterConfig& config);

std::string_view words_of(sim::Shown result);  // "met at another time"
// The text of that expectation, with its window as played if the timing has moved it.
std::string expectation_text(const Preparation& preparation, std::size_t index);

// --- play_text.cpp ---

// The timing and the prediction, for standard error before the play starts. The play has a preparation.
std::string text_before_play(const Play& play, std::size_t columns, bool is_verbose = false);
// Begins with the conclusion.
std::string text_of_play(const Play& play, bool colour, std::size_t columns, bool is_verbose = false);
// "3 plays: 2 agree, 1 refused"
std::string text_of_verdicts(const std::vector<Play>& plays);

// --- play_json.cpp ---

std::string json_of_plays(const std::vector<Play>& plays);

// --- play_junit.cpp ---

// Each play is a testsuite, with one testcase for its verdict and one for each expectation. A play that differs is a
// <failure>, and one that was refused or not played as written is an <error>. An expectation that is not met is a
// <failure>, and one that the recording cannot decide is <skipped>, as is a skipped scenario.
std::string junit_of_plays(const std::vector<Play>& plays);

}  // namespace reports
