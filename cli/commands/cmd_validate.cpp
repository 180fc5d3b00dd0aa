#include "cli/commands/commands.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/scenario_file.h"
#include "reports/text/file_problem.h"

namespace cli {

int validate_command(const ValidateArguments& arguments) {
  const Found found = find_scenarios(arguments.files);
  for (const std::string& mistake : found.mistakes) print_error("fencepost validate: " + mistake + "\n");
  if (!found.mistakes.empty()) return kUsage;
  if (!found.left_out.empty()) print_error("fencepost validate: " + found.left_out + "\n");
  std::vector<reports::ValidatedFile> files;
  int exit = kGood;
  for (const std::string& path : found.files) {
    ScenarioFile file = load_file(path);
    if (!file.plan) exit = kBadScenario;
    files.push_back({path, std::move(file.problems)});
  }
  const bool is_json = arguments.format == Format::json;
  return print(is_json ? reports::json_of_validation(files) : reports::text_of_validation(files)) ? exit : kInternal;
}

}  // namespace cli
