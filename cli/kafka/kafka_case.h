// One scenario of --on-kafka, from its file to its report.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/kafka/rehearsed_file.h"
#include "kafka/verdict/played_races.h"
#include "reports/test/test_report.h"

namespace cli {

struct KafkaCase {
  std::string path;
  sim::Plan plan{};  // with the first seed
  scenarios::Value origin{};
  std::vector<std::string> settings{};  // of --set
  std::string chosen_rate{};            // the --rate that repeats its plays, if the command has chosen one
  std::uint64_t plays = 0;  // with consecutive seeds, and then the races; 0: the scenario is bad, or cannot be played
  std::vector<scenarios::WatchedPlay> watched{};  // the plays of a range so far, without the races
  std::vector<sim::Moment> races{};               // each is played only if the earlier ones have left a limit untested
  sim::Summary summary{};                         // of the plays so far
  reports::KafkaTest kafka{};
  reports::TestedScenario tested{};
};

// nullopt: an option is wrong, which standard error has said.
std::optional<KafkaCase> load_kafka_case(const std::string& path, const RunArguments& run, bool is_only_file);
// Lets the plays of `test` move the faults with exact times, if the scenario has a limit. One play is dear, so other
// scenarios keep their times.
void try_other_moments(KafkaCase& one, const RunArguments& run);
// Returns the same case at the low rate, if that is allowed (low_rate.h). `one` has no plays yet.
std::optional<KafkaCase> at_low_rate(const KafkaCase& one, RunArguments run);
// Makes the scenario bad, if there is any reason.
void refuse_case(KafkaCase& one, const std::vector<std::string>& reasons);

// Names the expectations that no play can decide, on standard error.
void warn_of_unobservable(const KafkaCase& one);

sim::Moment moment_of_play(const KafkaCase& one, std::uint64_t nth);
std::string kafka_script(const KafkaCase& one, std::uint64_t nth_play);
// Whether the last of the planned plays may add a race to `plays`.
bool may_add_race(const KafkaCase& one);

struct JudgedPlay {
  sim::Moment moment;
  sim::Outcome outcome;
};
// Judges the next play. After the last planned play, a limit whose race was not met gets another play, or is undecided.
JudgedPlay judge_kafka_play(KafkaCase& one, const scenarios::PlayEvidence& evidence);
// Returns whether the report refers to the play's folder.
bool add_kafka_play(KafkaCase& one, JudgedPlay play, const scenarios::PlayEvidence& evidence,
                    const std::string& folder);
// Completes `tested` after the last play. `command` is "run" or "test".
void conclude_case(KafkaCase& one, const RehearseArguments& arguments, std::string_view command);

}  // namespace cli
