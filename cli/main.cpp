#include <unistd.h>

#include <csignal>
#include <exception>
#include <new>
#include <string>
#include <string_view>
#include <system_error>

#include "cli/arguments/inputs.h"
#include "cli/arguments/options.h"
#include "cli/commands/commands.h"
#include "cli/output.h"

namespace {

extern "C" void leave_interrupted(int) { _exit(cli::kInterrupted); }

int dispatch(const cli::CommandLine& line) {
  switch (line.command) {
    case cli::CommandLine::Command::none:
      return line.exit;
    case cli::CommandLine::Command::welcome:
      return cli::welcome_command();
    case cli::CommandLine::Command::run:
      return cli::run_command(line.run);
    case cli::CommandLine::Command::test:
      return cli::test_command(line.test);
    case cli::CommandLine::Command::twice:
      return cli::twice_command(line.run);
    case cli::CommandLine::Command::compare:
      return cli::compare_command(line.compare);
    case cli::CommandLine::Command::audit:
      return cli::audit_command(line.audit);
    case cli::CommandLine::Command::find:
      return cli::find_command(line.find);
    case cli::CommandLine::Command::shrink:
      return cli::shrink_command(line.shrink);
    case cli::CommandLine::Command::merge:
      return cli::merge_command(line.merge);
    case cli::CommandLine::Command::why:
      return cli::why_command(line.why);
    case cli::CommandLine::Command::step:
      return cli::step_command(line.step);
    case cli::CommandLine::Command::diff:
      return cli::diff_command(line.diff);
    case cli::CommandLine::Command::export_run:
      return cli::export_command(line.export_run);
    case cli::CommandLine::Command::conform:
      return cli::conform_command(line.conform);
    case cli::CommandLine::Command::report:
      return cli::report_command(line.report);
    case cli::CommandLine::Command::list:
      return cli::list_command(line.list);
    case cli::CommandLine::Command::validate:
      return cli::validate_command(line.validate);
    case cli::CommandLine::Command::create:
      return cli::new_command(line.create);
    case cli::CommandLine::Command::schema:
      return cli::schema_command();
    case cli::CommandLine::Command::lab:
      return cli::lab_command(line.lab);
    case cli::CommandLine::Command::describe:
      return cli::describe_command(line.describe);
    case cli::CommandLine::Command::completion:
      return cli::completion_command(line.completion);
  }
  return cli::kInternal;
}

int run(int argc, char** argv) {
  cli::CommandLine line = cli::parse(argc, argv);
  cli::find_inputs(line);
  const int exit = dispatch(line);
  // A command ends like that if its output could not be written, which it has said: a disk is full, nobody reads. It is
  // not for us to mend.
  return exit == cli::kInternal ? cli::kUsage : exit;
}

int lack_of_memory() {
  cli::print_error(
      "fencepost: there is too little memory for this; take a shorter \"until\", fewer scenarios, partitions or "
      "clients, "
      "or --jobs 1\n");
  return cli::kUsage;
}

}  // namespace

int main(int argc, char** argv) {
  std::signal(SIGINT, leave_interrupted);
  // Scripts ask for the version often; the parser takes longer to set up than to answer.
  if (argc == 2 && std::string_view(argv[1]) == "--version") {
    return cli::print(std::string("fencepost ") + cli::kVersion + "\n") ? cli::kGood : cli::kUsage;
  }
  try {
    return run(argc, argv);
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
