#include "cli/arguments/completion.h"
#include "cli/arguments/shared_options.h"
#include "cli/arguments/values.h"
#include "cli/commands/commands.h"
#include "cli/output.h"
#include "scenarios/json/suggest.h"

namespace cli {
namespace {

struct CompletionArguments {
  std::string shell;  // of completion_shells()
};

const std::vector<std::string>& completion_shells() {
  static const std::vector<std::string> kWords{"bash", "zsh", "fish"};
  return kWords;
}

int completion_command(const CompletionArguments& arguments) {
  const std::vector<CommandShape> commands = command_shapes(kCommands);
  if (arguments.shell == "bash") return print(bash_completion(commands)) ? kGood : kUsage;
  if (arguments.shell == "zsh") return print(zsh_completion(commands)) ? kGood : kUsage;
  if (arguments.shell == "fish") return print(fish_completion(commands)) ? kGood : kUsage;
  const std::vector<std::string_view> known(completion_shells().begin(), completion_shells().end());
  print_error("fencepost completion: \"" + arguments.shell + "\" is not a supported shell; " +
              scenarios::did_you_mean_or_list(arguments.shell, known, "known") + "\n");
  return kUsage;
}

constexpr const char* kCompletionHelp = R"(
Prints a script that completes commands, options, their values and file names.

Examples:
  source <(fencepost completion bash)
  fencepost completion zsh > ~/.zfunc/_fencepost
  fencepost completion fish > ~/.config/fish/completions/fencepost.fish)";

void add_completion_options(Options& options, CompletionArguments& completion) {
  options.add({"SHELL", &completion.shell, "", "bash, zsh or fish", FileKind::none, completion_shells()}).is_required =
      true;
}

}  // namespace

constexpr Command kCompletionCommand =
    make_command<CompletionArguments, add_completion_options, read_nothing<CompletionArguments>, completion_command>(
        {"completion", Task::set_up, "print a completion script for bash, zsh or fish", kCompletionHelp});

}  // namespace cli
