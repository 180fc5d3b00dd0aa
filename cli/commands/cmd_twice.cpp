#include <fmt/format.h>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/load.h"
#include "cli/output.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "reports/why/event_digest.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/run.h"
#include "sim/run/story_end.h"

namespace cli {
namespace {

struct Comparison {
  bool is_same = false;
  std::uint64_t seed = 0, events = 0, fingerprint = 0;
  std::string difference;  // a paragraph
};

sim::Outcome run_watched(const sim::Plan& plan, sim::Observer& observer) {
  sim::RunOptions options;
  options.observer = &observer;
  return sim::run(plan, options);
}

// The first execution left only digests: a third one says what the event was there, if it goes the same way.
std::string first_version(const sim::Plan& plan, const std::vector<std::uint64_t>& digests, std::size_t index) {
  if (index >= digests.size()) return "no further event";
  reports::EventDigests again(plan.config, &digests, index);
  run_watched(plan, again);
  const bool went_the_same_way = !again.first_difference() || *again.first_difference() > index;
  return went_the_same_way ? again.description() : "unknown: a third run differed from both";
}

Comparison compare(const sim::Plan& plan) {
  Comparison result;
  reports::EventDigests first(plan.config);
  const sim::Outcome one = run_watched(plan, first);
  reports::EventDigests second(plan.config, &first.digests());
  const sim::Outcome two = run_watched(plan, second);
  result.seed = one.seed;
  result.events = one.events;
  result.fingerprint = one.fingerprint;
  std::optional<std::size_t> parted = second.first_difference();
  // A second run that merely ends earlier has no event that differs.
  if (!parted && second.count() != first.count()) parted = second.count();
  result.is_same = !parted && one.fingerprint == two.fingerprint && one.events == two.events;
  if (parted) {
    const std::string there = second.description().empty() ? "no further event" : second.description();
    result.difference = fmt::format("the runs diverge at event {}\n  first run:  {}\n  second run: {}\n", *parted + 1,
                                    first_version(plan, first.digests(), *parted), there);
  } else if (!result.is_same) {
    result.difference = fmt::format("all events agree, but the fingerprints are {} and {}\n",
                                    reports::hex16(one.fingerprint), reports::hex16(two.fingerprint));
  }
  return result;
}

std::string text_of(const Comparison& result) {
  const std::string fingerprint = reports::hex16(result.fingerprint);
  if (result.is_same)
    return fmt::format("same: {} events, fingerprint {}", reports::grouped(result.events), fingerprint);
  return "different: " + result.difference;
}

void write(reports::JsonWriter& json, const LoadedPlan& loaded, const Comparison& result) {
  json.begin_object();
  json.member("file", loaded.path.empty() ? loaded.plan.file : loaded.path);
  json.member("seed", result.seed);
  json.member("same", result.is_same);
  json.member("events", result.events);
  json.member("fingerprint", reports::hex16(result.fingerprint));
  if (!result.is_same) json.member("difference", result.difference);
  json.end_object();
}

CommandResult twice_command(const RunArguments& arguments) {
  const LoadedPlans loaded = load_plans(arguments);
  if (loaded.exit != kGood) return loaded.exit;
  std::vector<sim::Check> checks;
  std::string out;
  reports::JsonWriter json(out, 2);
  const bool is_json = arguments.format == Format::json;
  if (is_json) {
    json.begin_object();
    json.member("version", 1);
    json.key("runs");
    json.begin_array();
  }
  for (const LoadedPlan& one : loaded.plans) {
    sim::Plan plan = one.plan;
    const auto [first, last] = arguments.seeds.value_or(std::pair{plan.seed, plan.seed});
    for (std::uint64_t i = 0; i <= last - first; ++i) {
      sim::set_seed(plan, first + i);
      const Comparison result = compare(with_story_end(plan));
      checks.push_back(sim::decided_check("both runs are the same", result.is_same, sim::Verdict::nondeterministic));
      if (is_json) {
        write(json, one, result);
      } else if (!print(fmt::format("{}  seed {}  {}\n", one.path.empty() ? plan.file : one.path, result.seed,
                                    text_of(result)))) {
        return kUsage;
      }
    }
  }
  if (!is_json) return checks;
  json.end_array();
  json.end_object();
  return print(out) ? CommandResult(checks) : kUsage;
}

constexpr const char* kTwiceHelp = R"(
Runs each scenario twice and compares every event, fact and fault. It prints "same", or the first
event that differs. A difference is a bug in Fencepost, and the exit code is then 13.

Example:
  fencepost twice zombie-controller --seed 7)";

void add_twice_options(Options& options, RunArguments& run) {
  run.replays = true;
  add_runs(options, run, "FILE", "scenarios");
  add_format(options);
  add_colour(options);
  options.add({"--verbose,-v", &run.verbose, "", "print the speed on standard error, even if that is not a terminal"});
}

Wrong read_twice(const Texts& texts, RunArguments& run) {
  if (auto wrong = read_scenario_options(texts, run)) return wrong;
  return read_format(texts, formats(), run.format);
}

}  // namespace

constexpr Command kTwiceCommand = make_command<RunArguments, add_twice_options, read_twice, twice_command>(
    {"twice", Task::check_the_model, "run scenarios twice and check that the runs are identical", kTwiceHelp});

}  // namespace cli
