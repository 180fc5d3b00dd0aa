// Calls the player, which is the Python package fencepost_player. The player starts the cluster and records it.
// Its standard error is the program's, so the user sees its progress and its messages.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/arguments.h"
#include "cli/process/process.h"

namespace cli {

// The Python that has checked the scripts, and waits for the first play. The copies of a Player share it.
struct IdlePlayer {
  std::unique_ptr<Process> process{};
};

struct Player {
  std::string python;                  // the interpreter: an absolute path, or a name on the PATH
  std::string packages;                // the folder that holds the package; empty: the interpreter has it installed
  std::string kafka_home;              // absolute; empty: the player fetches Kafka
  std::vector<std::string> classpath;  // the folders and jars that come before Kafka's
  bool is_virtual = false;
  bool inspects = false;            // it checks the invariants, and writes findings.json
  bool keeps_disks = false;         // a play leaves FOLDER/disks
  std::vector<std::string> logs{};  // "LOGGER=LEVEL"
  ProgramArguments programs{};
  int debug_port = 0;
  std::shared_ptr<IdlePlayer> idle{};
};

// FENCEPOST_PYTHON names the interpreter. Without that variable, an installed program takes the interpreter beside it.
// nullopt: real processes need Linux. Standard error has said what to do.
std::optional<Player> find_player(const std::string& kafka_home, const std::vector<std::string>& classpath,
                                  bool is_virtual = false);

struct HomeRelease {
  std::string release;    // such as "3.9.1"
  std::string complaint;  // why the folder has no usable Kafka
};
// Asks the player, which reads the jars. `version` is the release that the user expects, or is empty. Both members are
// empty if there is no player, which check_scripts() then reports.
HomeRelease release_in(const std::string& kafka_home, const std::string& version);

struct PlayerRefusals {
  int exit = 0;  // other than 0: there is no answer, and standard error has said why
  std::vector<std::vector<std::string>> by_script;
  std::string programs{};  // changes with the classes of Player::programs
};
// Asks which of the scripts the player cannot play. `scripts` are their texts. This call starts no Kafka.
// It also finds out whether Python and the package exist.
PlayerRefusals check_scripts(Player& player, const std::vector<std::string>& scripts);

// Plays FOLDER/script.json, and returns the player's exit code. After Ctrl-C it waits until the player has cleaned up,
// and returns kInterrupted.
int play_script(const Player& player, const std::string& folder);

// The process that plays FOLDER/script.json, for a caller that supervises it. A virtual play needs a seed.
// A feed is written to the folder.
ProcessOptions play_call(const Player& player, const std::string& folder, std::optional<std::uint64_t> seed);
// Starts a call of play_call(). If the idle player takes it, both output streams are captured.
std::unique_ptr<Process> start_play(const Player& player, ProcessOptions call);
// Returns the trace of an invariant that the play in the folder has broken, for scenarios::read_breach_trace().
std::string explain_play(const Player& player, const std::string& folder, const std::string& invariant);
// Returns the exit code of a player that has ended. If it did not start, standard error says what to do.
int exit_of(const Player& player, const ProcessResult& result);

}  // namespace cli
