// One scenario of `fencepost rehearse`, from its file to the verdict of each play.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/arguments.h"
#include "scenarios/json/json_value.h"
#include "sim/kernel/plan.h"
#include "tools/rehearse/report/play.h"

namespace cli {

inline constexpr const char* kPlaysFolder = "rehearsals";

struct RehearseArguments {
  RunArguments run;           // `version` is that of the real Kafka, and `defects` change only the model
  std::string model_version;  // empty: that of the real Kafka
  std::string kafka_home, out = kPlaysFolder, junit;
  std::string classpath_text, repeat_text;
  std::vector<std::string> classpath;
  std::vector<std::string> logs;    // "LOGGER=LEVEL"
  std::vector<std::string> client;  // the command line of the user's application; there is at most one
  std::optional<std::string> debug;
  int repeat = 1, debug_port = 0;  // 0: no debugger
  bool as_written = false, dry_run = false, is_virtual = false;
  bool has_upgrade = false;  // --kafka-home and --classpath then belong to its target release
};

struct RehearsedFile {
  std::string path;
  bool is_valid = false;              // whether the model can run the file
  std::vector<std::string> refusals;  // if there are any, the members below are of no use
  scenarios::Value origin;
  sim::Plan plan;                    // with the rules of the real Kafka
  sim::Plan judging;                 // the same with --model-version and --defect
  std::vector<std::string> scaling;  // how the three members above differ from the file
};

// Gives the default cluster of a virtual rehearsal the low rate if that is allowed (low_rate.h), and says so. The model
// predicts for the same rate.
void choose_rate(RehearseArguments& arguments);

// Prints the file's problems on standard error. nullopt: --set or --defect is wrong, which is printed as well.
std::optional<RehearsedFile> load_rehearsed_file(const std::string& path, const RehearseArguments& arguments);

// Returns what --seed would have loaded, without repeating the warnings. The seed also draws the faults' moments.
std::optional<RehearsedFile> with_seed(const RehearsedFile& file, const RehearseArguments& arguments,
                                       std::uint64_t seed);

// Returns the name that the folders of the file's plays begin with.
std::string play_name(const std::string& path);

// The text of script.json with the timing as written.
std::string script_as_written(const RehearsedFile& file, const RehearseArguments& arguments);

reports::Play refused_play(const RehearsedFile& file);

struct PreparedPlay {
  reports::Play play;  // its verdict is `ready`, and it has no folder yet
  std::string script;
};
// Checks the timing and makes the prediction.
PreparedPlay prepare_play(const RehearsedFile& file, const RehearseArguments& arguments);

// Reads the recording in the play's folder. `exit` is the player's. nullopt: the play's reasons say what is wrong.
std::optional<sim::Recording> load_played(int exit, const RehearseArguments& arguments, reports::Play& play);

// Gives the play its verdict, from the player's exit code and the recording in the play's folder.
void judge_play(int exit, const RehearseArguments& arguments, reports::Play& play);

}  // namespace cli
