// A command of the program: its help, its options and the function that carries it out.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cli/arguments/completion.h"
#include "cli/arguments/options.h"

namespace cli {

// The headings of `fencepost --help`.
enum class Task : std::uint8_t {
  run_and_test,
  check_a_cluster,
  write_scenarios,
  investigate,
  learn,
  set_up,
  check_the_model
};

struct CommandHelp {
  const char* name = "";
  Task task{};
  const char* summary = "";  // one line in the list of commands
  const char* text = "";     // below the options, at most 100 columns wide; ends with examples
};

struct Call {
  std::string program;                // as the user called it
  std::vector<std::string> words;     // the command line after the program's name
  std::vector<std::string> commands;  // the names of all commands, to suggest one for a misspelt word
};

struct Command {
  CommandHelp help;
  int (*start)(const CommandHelp& help, const Call& call) = nullptr;  // returns the exit code
  std::vector<OptionShape> (*shapes)() = nullptr;
};

// --- parser.cpp ---

// Runs the command that the line names. An empty line means -h. Prints the help, the version and mistakes
// itself. Returns the exit code.
int run_command_line(std::span<const Command* const> commands, int argc, const char* const* argv);

// Fills in the values of the options. Returns an exit code if the command must not run, because the help or a mistake
// has been printed.
std::optional<int> parse(const CommandHelp& help, const Call& call, const Options& options);

// Prints a mistake in the command line of `command` (empty: of the program), and returns kUsage.
int refuse_usage(std::string_view command, const std::string& sentence);

std::vector<OptionShape> shapes_of(const Options& options);
// Returns the program itself, then its commands.
std::vector<CommandShape> command_shapes(std::span<const Command* const> commands);

// --- making a command ---

// `add` declares the options, `read` checks their values and completes the arguments, and `run` returns the exit code,
// or a CommandResult if the command has a verdict. Standard output gets what depends on the arguments alone, and
// standard error gets the rest.
template <typename Arguments, void (*add)(Options&, Arguments&), Wrong (*read)(const Texts&, Arguments&), auto run>
constexpr Command make_command(CommandHelp about) {
  const auto start = [](const CommandHelp& help, const Call& call) {
    Arguments arguments;
    Options options{call.program, call.words};
    add(options, arguments);
    if (const std::optional<int> exit = parse(help, call, options)) return *exit;
    if (const Wrong wrong = read(options.texts, arguments)) return refuse_usage(help.name, *wrong);
    return static_cast<int>(run(arguments));
  };
  const auto shapes = [] {
    Arguments unused;
    Options options;
    add(options, unused);
    return shapes_of(options);
  };
  return {about, start, shapes};
}

// The `read` of a command whose values need no check.
template <typename Arguments>
Wrong read_nothing(const Texts& /*texts*/, Arguments& /*arguments*/) {
  return std::nullopt;
}

}  // namespace cli
