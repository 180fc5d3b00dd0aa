#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/load.h"
#include "cli/output.h"
#include "reports/why/diff.h"
#include "sim/run/story_end.h"

namespace cli {
namespace {

// Two runs; what is said of both stands in both.
struct DiffArguments {
  RunArguments a, b;
  std::string seed_a, seed_b, mode_a, version_a;  // as typed
  Format format = Format::text;
};

int diff_command(const DiffArguments& arguments) {
  const LoadedPlans a = load_plans(arguments.a);
  if (a.exit != kGood) return a.exit;
  const LoadedPlans b = load_plans(arguments.b);
  if (b.exit != kGood) return b.exit;
  const sim::Plan plan_a = with_story_end(a.plans.front().plan), plan_b = with_story_end(b.plans.front().plan);
  reports::Diff diff = reports::diff_of(plan_a, plan_b);
  // The changes may be the only difference between the two sides.
  diff.a.name += changes_of(arguments.a);
  diff.b.name += changes_of(arguments.b);
  const bool is_json = arguments.format == Format::json;
  return print(is_json ? reports::json_of_diff(diff)
                       : reports::text_of_diff(diff, is_coloured(arguments.a.colour), columns()))
             ? kGood
             : kUsage;
}

constexpr const char* kDiffHelp = R"(
Runs two scenarios, or one scenario with two seeds, settings or defects, and finds where the runs
diverge. It shows the first event that differs, how the state of that node differs, and which fault,
rule or random latency caused the difference. It also shows the first fact that differs in more than
its time. The exit code is 0 whether or not the runs differ. The scenario options change both runs.

Examples:
  fencepost diff leader-crash --seed-b 2
  fencepost diff leader-crash --defect-b no-epoch-bump-on-removal
  fencepost diff mine.json mine-with-a-pause.json)";

void add_diff_options(Options& options, DiffArguments& diff) {
  options.add({"A", &diff.a.files, "", "a scenario", FileKind::scenario});
  options.add({"B", &diff.b.files, "", "a second scenario (default A)", FileKind::scenario});
  add_scenario_options(options, diff.a);
  options.add({"--seed-a", &diff.seed_a, "N", "use this seed in A"});
  options.add({"--seed-b", &diff.seed_b, "N", "use this seed in B"});
  options.add({"--mode-a", &diff.mode_a, alternatives(mode_names()), "use this mode in A"}).choices = mode_names();
  options.add({"--mode-b", &diff.b.mode, alternatives(mode_names()), "use this mode in B"}).choices = mode_names();
  add_version(options, "--kafka-version-a", diff.version_a, "use this Kafka version in A");
  add_version(options, "--kafka-version-b", diff.b.version, "use this Kafka version in B");
  add_without(options, "--without-b", diff.b, "B");
  add_set(options, "--set-b", diff.b, "B");
  add_defect(options, "--defect-b", diff.b, "B");
  add_format(options);
  add_colour(options);
}

// Options without "-b" hold for both sides.
Wrong read_diff(const Texts& texts, DiffArguments& diff) {
  if (auto wrong = read_mode("--mode-a", diff.mode_a)) return wrong;
  if (auto wrong = read_mode("--mode-b", diff.b.mode)) return wrong;
  if (auto wrong = read_version("--kafka-version-a", diff.version_a)) return wrong;
  if (auto wrong = read_version("--kafka-version-b", diff.b.version)) return wrong;
  if (auto wrong = read_without("--without-b", diff.b.without)) return wrong;
  if (auto wrong = read_scenario_options(texts, diff.a)) return wrong;
  const auto read_side = [](const char* option, const std::string& text, std::optional<std::uint64_t>& seed) {
    Texts side;
    side.seed = text;
    Wrong wrong = read_seed(side, seed);
    return wrong ? Wrong(option + wrong->substr(std::string_view("--seed").size())) : wrong;
  };
  diff.b.seed = diff.a.seed;
  if (auto wrong = read_side("--seed-a", diff.seed_a, diff.a.seed)) return wrong;
  if (auto wrong = read_side("--seed-b", diff.seed_b, diff.b.seed)) return wrong;
  share(diff.a, diff.b);
  if (!diff.mode_a.empty()) diff.a.mode = diff.mode_a;
  if (!diff.version_a.empty()) diff.a.version = diff.version_a;
  if (diff.b.files.empty() || diff.b.files.front().empty()) diff.b.files = diff.a.files;
  return read_format(texts, formats(), diff.format);
}

}  // namespace

constexpr Command kDiffCommand = make_command<DiffArguments, add_diff_options, read_diff, diff_command>(
    {"diff", Task::investigate, "show where two runs diverge, and why", kDiffHelp});

}  // namespace cli
