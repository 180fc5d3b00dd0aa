#include <filesystem>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/load.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/scenario_file.h"
#include "reports/describe/scenario_list.h"

namespace cli {
namespace {

struct ListArguments {
  std::string program = "fencepost";
  std::string folder;  // empty: the library
  Format format = Format::text;
  Colour colour = Colour::automatic;
};

int list_command(const ListArguments& arguments) {
  const std::string library = library_folder();
  const std::string folder = arguments.folder.empty() ? library : arguments.folder;
  if (folder.empty()) {
    print_error("fencepost list: there is no scenarios/library here or beside the program; name a folder\n");
    return kUsage;
  }
  const Found found = find_scenarios({folder});
  for (const std::string& mistake : found.mistakes) print_error("fencepost list: " + mistake + "\n");
  if (!found.mistakes.empty()) return kUsage;
  if (!found.left_out.empty()) print_error("fencepost list: " + found.left_out + "\n");

  std::vector<ScenarioFile> files;
  RunArguments unchanged;
  unchanged.is_on_kafka = true;  // a scenario that only Kafka's code can play is listed too
  for (const std::string& path : found.files) files.push_back(load_file(path, unchanged));
  const bool is_missing =
      files.size() == 1 && files[0].path == folder && !files[0].plan && files[0].problems.front().code == "no-file";
  if (is_missing) print_problems(load_plan(folder, {}).errors);
  std::vector<reports::ListedScenario> rows;
  const ScenarioFile* first_good = nullptr;
  for (const ScenarioFile& file : files) {
    std::error_code error;
    const bool is_in_library =
        !library.empty() && std::filesystem::equivalent(file.path, library + "/" + file.name + ".json", error);
    rows.push_back({file.name, file.path, file.plan ? &*file.plan : nullptr, file.problems, is_in_library});
    if (first_good == nullptr && file.plan) first_good = &file;
  }
  if (arguments.format == Format::json) return print(reports::json_of_list(rows)) && !is_missing ? kGood : kUsage;
  if (is_missing) return kUsage;
  const std::string run =
      first_good == nullptr ? "" : shell_word(arguments.program) + " run " + shell_word(call_of(first_good->path));
  return print(reports::text_of_list(rows, columns(), is_coloured(arguments.colour), run)) ? kGood : kUsage;
}

constexpr const char* kListHelp = R"(
Lists the scenarios in a folder and its subfolders. Without a folder it lists the library. It looks
for scenarios/library in the working directory first, and then beside the program. A JSON file that
cannot be loaded is listed as bad.

The library is listed by chapter, in teaching order. The name of one scenario shows its story, and a
variation to try. Many of these scenarios shorten Kafka's timeouts, typically to 6 s for a ZooKeeper
session and to 10 s for replica.lag.time.max.ms.

Examples:
  fencepost list
  fencepost list broker-dies
  fencepost list my-scenarios --format json)";

void add_list_options(Options& options, ListArguments& list) {
  list.program = options.program;
  options.add({"DIR", &list.folder, "", "a folder or one scenario (default: the library)", FileKind::scenario});
  add_format(options);
  add_colour(options);
}

Wrong read_list(const Texts& texts, ListArguments& list) {
  if (auto wrong = read_colour(texts, list.colour)) return wrong;
  return read_format(texts, formats(), list.format);
}

}  // namespace

constexpr Command kListCommand = make_command<ListArguments, add_list_options, read_list, list_command>(
    {"list", Task::write_scenarios, "list scenarios", kListHelp});

}  // namespace cli
