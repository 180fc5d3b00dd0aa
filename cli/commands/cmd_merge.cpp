#include <algorithm>
#include <filesystem>
#include <set>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/commands/searching.h"
#include "cli/output.h"

namespace cli {
namespace {

std::set<std::string> records_at(const std::string& path) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) return {path};
  std::set<std::string> paths;
  for (const auto& entry : std::filesystem::directory_iterator(path, error)) {
    if (entry.path().extension() == kRecordExtension) paths.insert(entry.path().generic_string());
  }
  return paths;
}

int refuse_record(const std::string& path, const std::string& problem) {
  print_error(path + ": error[wrong-file]: " + problem + "\n");
  return kBadScenario;
}

CommandResult merge_command(const SearchArguments& arguments) {
  std::optional<sim::SearchRecord> all;
  std::string first;
  for (const std::string& given : arguments.run.files) {
    const std::set<std::string> paths = records_at(given);
    if (paths.empty())
      return refuse_record(given, "this folder has no record of a search; \"fencepost find --shard\" writes them");
    for (const std::string& path : paths) {
      const std::optional<sim::SearchRecord> record = load_record(path);
      if (!record) return kBadScenario;
      if (!all) {
        all = record;
        first = path;
        continue;
      }
      if (record->campaign != all->campaign) {
        return refuse_record(
            path, "this is another search than " + first + "; all shards need the same scenario and options");
      }
      const auto &known = all->shards_seen, &more = record->shards_seen;
      const auto twice = std::find_first_of(more.begin(), more.end(), known.begin(), known.end());
      if (twice != more.end()) return refuse_record(path, "shard " + std::to_string(*twice) + " is given twice");
      sim::merge_records(*all, *record);
    }
  }
  const std::string beside = std::filesystem::path(first).parent_path().generic_string();
  const std::optional<std::string> folder = made_folder(!arguments.out.empty() ? arguments.out
                                                        : beside.empty()       ? "."
                                                                               : beside);
  if (!folder || !report_search(arguments, *all, *folder)) return kUsage;
  return checks_of(*all);
}

constexpr const char* kMergeHelp = R"(
Prints the result of a search that ran in shards, and lists the shards that are missing. The exit
codes are the same as for find. docs/reference/search.md has recipes for many machines.

Example:
  fencepost merge ours-found)";

void add_merge_options(Options& options, SearchArguments& merge) {
  merge.run.program = options.program;
  options
      .add({"DIR|FILE", &merge.run.files, "...", "the .campaign files of the shards, or their folders", FileKind::any})
      .is_required = true;
  options.add({"--out,-o", &merge.out, "DIR", "write the scenarios here (default: beside the first .campaign file)",
               FileKind::any});
  add_format(options);
}

}  // namespace

constexpr Command kMergeCommand = make_command<SearchArguments, add_merge_options, read_search, merge_command>(
    {"merge", Task::investigate, "combine the results of a search that ran in shards", kMergeHelp});

}  // namespace cli
