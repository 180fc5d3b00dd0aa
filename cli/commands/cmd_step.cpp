#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/commands/line_reader.h"
#include "cli/commands/step_session.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/standard_input.h"
#include "cli/typed_secrets.h"
#include "sim/run/story_end.h"

namespace cli {
namespace {

using Kind = StepAnswer::Kind;

// Commands of a line stand between semicolons; those of a fault in JSON are its own.
std::vector<std::string> commands_in(const std::string& line) {
  std::vector<std::string> commands(1);
  int depth = 0;
  for (const char c : line) {
    if (c == '{') ++depth;
    if (c == '}') --depth;
    if (c == ';' && depth <= 0) {
      commands.emplace_back();
    } else if (c != ' ' || !commands.back().empty()) {
      commands.back() += c;
    }
  }
  return commands;
}

struct Script {
  std::string name;  // of a file; empty: a terminal or a pipe
  bool is_terminal = false;
  int line = 0;
};

// Where a script went wrong, since it ends there.
void complain(const Script& script, const std::string& command) {
  const std::string place = script.name.empty() ? "standard input" : script.name;
  print_error(fmt::format("fencepost step: {}:{}: \"{}\" ended the script\n", place, script.line, command));
}

std::string command_without_secrets(const std::string& command) {
  constexpr std::string_view kFork = "fork ";
  const std::size_t start = command.find(kFork);
  if (start == std::string::npos) return command;
  return command.substr(0, start + kFork.size()) + fault_without_secrets(command.substr(start + kFork.size()));
}

int walk(StepSession& session, LineReader& reader, Script script) {
  if (!print(session.opening())) return kUsage;
  while (const auto line = reader.next(session.prompt())) {
    ++script.line;
    for (const std::string& typed : commands_in(*line)) {
      const std::string command = command_without_secrets(typed);
      // A script's blank lines are for its readers.
      if (!script.is_terminal && command.find_first_not_of(" \t\r") == std::string::npos) continue;
      const std::string prompt = session.prompt();
      const StepAnswer answer = session.take(command);
      const bool is_shown = script.is_terminal || print(prompt + command + "\n");
      if (!is_shown || !print(answer.text)) return kUsage;
      if (answer.kind == Kind::ended) return kGood;
      if (script.is_terminal || answer.kind == Kind::good) continue;
      complain(script, command);
      if (answer.kind != Kind::unmet) return kUsage;
      return exit_code(verdict_of(sim::decided_check(command, false, sim::Verdict::not_met)));
    }
  }
  if (reader.problem()) {
    print_error(scenarios::text_of(*reader.problem()) + "\n");
    return kUsage;
  }
  return !script.is_terminal || print("\n") ? kGood : kUsage;
}

int step_command(const StepArguments& arguments) {
  const bool has_script = !arguments.script.empty() && arguments.script != "-";
  if (arguments.run.files.front() == kStandardInput && !has_script) {
    print_error("fencepost step: standard input holds the scenario; give the commands as --script FILE\n");
    return kUsage;
  }
  LoadedPlans loaded = load_plans(arguments.run);
  if (loaded.exit != kGood) return loaded.exit;
  loaded.plans.front().plan = with_story_end(std::move(loaded.plans.front().plan));
  Script script;
  std::FILE* file = stdin;
  if (has_script) {
    script.name = arguments.script;
    file = std::fopen(script.name.c_str(), "rb");
    if (file == nullptr) {
      print_error("fencepost step: cannot read " + script.name + ": " + std::strerror(errno) + "\n");
      return kUsage;
    }
  }
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> closes(file == stdin ? nullptr : file, &std::fclose);
  script.is_terminal = file == stdin && isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1;
  // A fork is saved as a file, which must contain what the options have added.
  LoadedPlan& one = loaded.plans.front();
  StepArguments rest = arguments;
  std::string text = base_text(one.path, arguments.run).value.value_or("");
  if (one.path.empty() || arguments.run.edits.any()) {
    rest.run.seed.reset();
    text = saved_scenario(text, rest.run, one.plan);
    rest.run = {};
    rest.run.program = arguments.run.program;
    rest.run.files = {shown_name(one.path)};
    rest.run.seed = one.plan.seed;
  }
  StepSession session(rest, std::move(one.plan), text, {is_coloured(arguments.run.colour), columns()});
  const std::string name = script.name.empty() ? "standard input" : script.name;
  LineReader reader(file, name, script.is_terminal, [&](std::string_view line) { return session.completions(line); });
  return walk(session, reader, script);
}

constexpr const char* kStepHelp = R"(
Steps through a run, forwards and backwards, or jumps to a fact or a condition. It shows the state
of every node and the values that you watch. You can add a fault at any step, see how the run then
ends, and save that fork as a scenario.

Type one command per line. "help" lists the commands, and an empty line repeats the last move. In a
pipe or with --script, each command is printed with its answer. A script exits with 64 at the first
invalid command, and with 11 at the first "expect" that is not met.

Examples:
  fencepost step zombie-controller
  echo 'run to controller_elected epoch=2; why' | fencepost step zombie-controller
  fencepost step leader-crash --script walk.txt)";

void add_step_options(Options& options, StepArguments& step) {
  add_one_run(options, step.run);
  options.add(
      {"--script", &step.script, "FILE", "read the commands from this file; - is standard input", FileKind::any});
  add_colour(options);
}

Wrong read_step(const Texts& texts, StepArguments& step) { return read_scenario_options(texts, step.run); }

}  // namespace

constexpr Command kStepCommand = make_command<StepArguments, add_step_options, read_step, step_command>(
    {"step", Task::investigate, "step through a run, forwards and backwards, and add faults", kStepHelp});

}  // namespace cli
