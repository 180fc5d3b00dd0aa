#include <unistd.h>

#include <csignal>
#include <exception>
#include <new>
#include <string>
#include <string_view>
#include <system_error>

#include "cli/commands/commands.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/process/signals.h"
#include "cli/progress.h"
#include "cli/version.h"

namespace {

extern "C" void leave_on_signal(int number) {
  cli::remove_unfinished_file();
  cli::erase_progress_at_exit();
  if (number == SIGINT) _exit(cli::kInterrupted);
  std::signal(number, SIG_DFL);
  std::raise(number);
}

int lack_of_memory() {
  cli::print_error(
      "fencepost: there is too little memory for this; take a shorter \"until\", fewer scenarios, partitions or "
      "clients, "
      "or --jobs 1\n");
  return cli::kUsage;
}

int print_junit_jar() {
  const std::string path = cli::junit_jar();
  if (!path.empty()) return cli::print(path + "\n") ? cli::kGood : cli::kUsage;
  cli::print_error("fencepost: this installation lacks the JUnit extension; install Fencepost again\n");
  return sim::kMissingTool;
}

}  // namespace

int main(int argc, char** argv) {
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
    if (!cli::is_ignored_signal(number)) std::signal(number, leave_on_signal);
  }
  // Scripts ask for the version often; the parser takes longer to set up than to answer.
  if (argc == 2 && std::string_view(argv[1]) == "--version") {
    return cli::print(std::string(cli::version_line()) + "\n") ? cli::kGood : cli::kUsage;
  }
  if (argc == 2 && std::string_view(argv[1]) == "--junit-jar") return print_junit_jar();
  try {
    const cli::ProgressLine progress;
    return cli::run_command_line(cli::kCommands, argc, argv);
  } catch (const std::bad_alloc&) {
    return lack_of_memory();
  } catch (const std::exception& error) {
    // A thread that cannot be started is told of in this way.
    const auto* failure = dynamic_cast<const std::system_error*>(&error);
    if (failure != nullptr && failure->code() == std::errc::resource_unavailable_try_again) return lack_of_memory();
    cli::print_error(std::string("fencepost: internal error: ") + error.what() +
                     "\nThis is a bug of Fencepost, not of your scenario. The same command repeats it.\n");
    return cli::kInternal;
  }
}
