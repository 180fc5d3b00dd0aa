#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/scenario_file.h"
#include "reports/text/file_problem.h"

namespace cli {
namespace {

struct ValidateArguments {
  std::vector<std::string> files;  // and folders
  Format format = Format::text;
};

int validate_command(const ValidateArguments& arguments) {
  const Found found = find_scenarios(arguments.files);
  for (const std::string& mistake : found.mistakes) print_error("fencepost validate: " + mistake + "\n");
  if (!found.mistakes.empty()) return kUsage;
  if (!found.left_out.empty()) print_error("fencepost validate: " + found.left_out + "\n");
  std::vector<reports::ValidatedFile> files;
  int exit = kGood;
  for (const std::string& path : found.files) {
    ScenarioFile file = load_file_and_lesson(path);
    if (!file.plan) exit = kBadScenario;
    files.push_back({path, std::move(file.problems)});
  }
  const bool is_json = arguments.format == Format::json;
  return print(is_json ? reports::json_of_validation(files) : reports::text_of_validation(files)) ? exit : kUsage;
}

constexpr const char* kValidateHelp = R"(
Checks scenarios without running them. It shows every mistake in every file with its line, and
suggests the closest valid name. It exits with 65 if there is an error. Warnings do not change the
exit code.

Only a lesson is run, to check its answers and steps. Its translations are checked too.

Examples:
  fencepost validate mine.json
  fencepost validate scenarios/library --format json)";

void add_validate_options(Options& options, ValidateArguments& validate) {
  options.add({"FILE", &validate.files, "...", "scenarios, or folders with scenarios", FileKind::scenario})
      .is_required = true;
  add_format(options);
}

Wrong read_validate(const Texts& texts, ValidateArguments& validate) {
  return read_format(texts, formats(), validate.format);
}

}  // namespace

constexpr Command kValidateCommand =
    make_command<ValidateArguments, add_validate_options, read_validate, validate_command>(
        {"validate", Task::write_scenarios, "check scenarios without running them", kValidateHelp});

}  // namespace cli
