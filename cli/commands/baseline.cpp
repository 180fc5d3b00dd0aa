#include "cli/commands/baseline.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "cli/commands/commands.h"
#include "cli/output.h"
#include "cli/own_files.h"
#include "cli/process/process.h"
#include "scenarios/write/triage.h"
#include "scenarios/write/writer.h"

namespace cli {
namespace {

constexpr model::Duration kBaselineTimeout = model::seconds(600);

// Reads the output of `test --format json`.
bool reports_breach(const std::string& json, const std::string& invariant) {
  const scenarios::Source source("", json);
  scenarios::Problems ignored(source);
  scenarios::Value root = scenarios::parse_json(ignored).value_or(scenarios::Value{});
  for (scenarios::Value& scenario : member_in(root, "scenarios").items) {
    for (scenarios::Value& row : member_in(scenario, "invariants").items) {
      if (member_in(row, "name").text == invariant) return !member_in(row, "held").boolean;
    }
    for (scenarios::Value& row : member_in(scenario, "expectations").items) {
      if (member_in(row, "text").text.starts_with(invariant + ": ")) return !member_in(row, "met").boolean;
    }
  }
  return false;
}

}  // namespace

Baseline::Baseline(std::string program, const std::string& folder)
    : program_(std::move(program)),
      path_(std::filesystem::absolute(fmt::format("{}baseline-{}.json", folder, getpid()))) {}

bool Baseline::works() const {
  if (run_tool({.words = {program_, "--version"}}, kBaselineTimeout).out.starts_with("fencepost ")) return true;
  print_error("fencepost: --baseline: " + program_ + " does not run as fencepost; give the path of an earlier build\n");
  return false;
}

bool Baseline::has(const sim::Hit& hit, const scenarios::Value& origin) {
  // The hit's own seed is enough if the change has left this run alone.
  return has_within(1, hit, origin) || has_within(scenarios::kBaselineSeeds, hit, origin);
}

bool Baseline::has_within(std::uint64_t count, const sim::Hit& hit, const scenarios::Value& origin) {
  scenarios::Value scenario = scenarios::scenario_of(hit.plan, origin);
  erase_member(scenario, "defects");
  const std::lock_guard lock(turn_);
  const std::optional<std::string> path = put_lasting_file("find", path_, scenarios::json_of(scenario));
  if (!path) return false;
  const std::string seeds = fmt::format("{}:{}", hit.plan.seed, hit.plan.seed + count - 1);
  const ProcessResult run =
      run_tool({.words = {program_, "test", *path, "--seeds", seeds, "--format", "json"}}, kBaselineTimeout);
  std::error_code error;
  std::filesystem::remove(*path, error);
  const bool has_exited = run.end == ProcessEnd::failed && run.start_error == 0 && run.fatal_signal == 0;
  const bool has_verdict = run.end == ProcessEnd::succeeded || (has_exited && sim::is_code_of_verdict(run.exit_code));
  if (!has_verdict && !std::exchange(has_warned_, true)) {
    print_error(
        fmt::format("fencepost: --baseline: {} could not run a scenario ({}), so the hit counts as new and may "
                    "still be older than your change\n",
                    program_, has_exited ? fmt::format("exit code {}", run.exit_code) : "it did not exit"));
  }
  return std::ranges::all_of(hit.reached.broken,
                             [&](const std::string& name) { return reports_breach(run.out, name); });
}

}  // namespace cli
