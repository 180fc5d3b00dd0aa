#include "cli/arguments/completion.h"
#include "cli/arguments/values.h"
#include "cli/commands/commands.h"
#include "cli/output.h"
#include "scenarios/json/suggest.h"

namespace cli {

int completion_command(const CompletionArguments& arguments) {
  const std::vector<CommandShape> commands = command_shapes();
  if (arguments.shell == "bash") return print(bash_completion(commands)) ? kGood : kInternal;
  if (arguments.shell == "zsh") return print(zsh_completion(commands)) ? kGood : kInternal;
  if (arguments.shell == "fish") return print(fish_completion(commands)) ? kGood : kInternal;
  const std::vector<std::string_view> known(completion_shells().begin(), completion_shells().end());
  print_error("fencepost completion: \"" + arguments.shell + "\" is no shell that is known here; " +
              scenarios::did_you_mean_or_list(arguments.shell, known, "known") + "\n");
  return kUsage;
}

}  // namespace cli
