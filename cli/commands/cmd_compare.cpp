#include <algorithm>
#include <iterator>
#include <utility>
#include <vector>

#include "cli/arguments/shared_options.h"
#include "cli/commands/commands.h"
#include "cli/output.h"
#include "cli/question.h"
#include "cli/standard_input.h"
#include "reports/page/comparison_data.h"
#include "reports/page/page.h"
#include "reports/run/compare.h"
#include "reports/run/conclusion.h"
#include "reports/text/escape.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/loader.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/story_end.h"
#include "sim/why/causes_of_episodes.h"

namespace cli {
namespace {

struct CompareArguments {
  RunArguments run;  // trace is unused
  std::string modes_text = "zookeeper,kraft";
  std::vector<std::string> modes;  // each once
  RunArguments b;                  // what the options that end in "-b" say
  std::string vary, with;
  // If there are variants, they stand side by side instead of the modes, each in the mode of its file.
  std::vector<RunArguments> variants;
};

// A file, and what stands side by side of it.
struct Sides {
  std::vector<LoadedPlan> plans;
  std::vector<RunArguments> variants;  // with which the plans were loaded
  std::vector<std::string> changes;    // of A and B; of modes none
  std::vector<reports::LeftOutMode> left_out;
};

// Why the file's version of Kafka does not run in that mode; empty: it does, or the file has other errors.
std::string why_not_in_mode(const RunArguments& arguments, const std::string& path) {
  const auto result = load_plan(path, arguments, true);
  const auto is_of_mode = [](const scenarios::Problem& problem) { return problem.code == "wrong-mode"; };
  const auto& errors = result.errors;
  return !errors.empty() && std::all_of(errors.begin(), errors.end(), is_of_mode) ? errors.front().message : "";
}

// In each mode, without those that a version lacks. A file that is left with none is loaded to be refused.
std::vector<RunArguments> modes_of_file(const CompareArguments& arguments, std::size_t file, Sides& sides) {
  std::vector<RunArguments> variants;
  for (const std::string& mode : arguments.modes) {
    RunArguments in_mode = arguments.run;
    in_mode.mode = mode;
    const bool is_last_chance = mode == arguments.modes.back() && variants.empty();
    const std::string why_not = is_last_chance ? "" : why_not_in_mode(in_mode, in_mode.files[file]);
    if (why_not.empty()) {
      variants.push_back(std::move(in_mode));
    } else {
      sides.left_out.push_back({mode, why_not});
    }
  }
  return variants;
}

int load_sides(const CompareArguments& arguments, std::size_t file, Sides& sides) {
  for (const RunArguments& side : arguments.variants)
    sides.changes.push_back((arguments.with.empty() ? "" : " " + shown_name(side.files[file])) + changes_of(side));
  std::vector<RunArguments>& variants = sides.variants =
      arguments.variants.empty() ? modes_of_file(arguments, file, sides) : arguments.variants;
  for (RunArguments& variant : variants) variant.files = {variant.files[file]};
  share_window(variants);
  for (const RunArguments& variant : variants) {
    LoadedPlans loaded = load_plans(variant, Notes::left_to_caller, true);
    if (loaded.exit != kGood) return loaded.exit;
    sides.plans.push_back(std::move(loaded.plans.front()));
    sim::set_seed(sides.plans.back().plan,
                  arguments.run.seeds ? arguments.run.seeds->first : sides.plans.front().plan.seed);
  }
  share_end(sides.plans);
  return kGood;
}

const std::vector<std::string>& compare_formats() {
  static const std::vector<std::string> kFormats{"text", "json", "html"};
  return kFormats;
}

int print_comparison_page(Sides& sides) {
  if (sides.plans.size() != 2) {
    return refuse_usage("compare",
                        "--format html shows two runs, but " +
                            (sides.left_out.empty() ? "the options give " + std::to_string(sides.plans.size())
                                                    : sides.left_out.front().why));
  }
  for (LoadedPlan& loaded : sides.plans) loaded.plan = with_story_end(std::move(loaded.plan));
  const auto side = [&](std::size_t i) -> reports::ComparedPlan {
    const sim::Plan& plan = sides.plans[i].plan;
    if (sides.changes.empty()) return {plan, plan.config.is_kraft() ? "KRaft" : "ZooKeeper"};
    std::string label = sides.changes[i];
    if (i == 1 && label != sides.changes[0] && label.starts_with(sides.changes[0] + " "))
      label.erase(0, sides.changes[0].size());
    for (std::size_t at = 0; (at = label.find(" --set ")) != std::string::npos;)
      label.erase(at, std::string_view(" --set").size());
    return {plan, label.empty() ? "the file as it is" : label.substr(1)};
  };
  const reports::ComparisonData data = reports::comparison_data({side(0), side(1)}, true);
  return print(reports::html_of({.title = "Two runs · Fencepost",
                                 .fallback = "<p>" + reports::xml_text(data.headline) + "</p>\n",
                                 .data_id = "comparison",
                                 .data = data.json}))
             ? kGood
             : kUsage;
}

reports::Comparison run_comparison(const RunArguments& run, const std::string& path, const Sides& sides) {
  const std::uint64_t seed = sides.plans.front().plan.seed;
  reports::Comparison comparison{
      path.empty() ? shown_name("") : path, seed, seed, {}, sides.left_out, !sides.changes.empty()};
  std::optional<std::uint64_t> seeds = UINT64_MAX;
  for (std::size_t i = 0; i < sides.plans.size(); ++i) {
    comparison.modes.push_back({&sides.plans[i].plan, comparison.is_of_sides ? sides.changes[i] : ""});
    seeds = std::min(seeds, seeds_of(run, sides.plans[i].plan));  // one side with windows gives all a range
  }
  reports::run_sides({.jobs = run.moment_jobs}, comparison.modes, seeds, true);
  comparison.last_seed += comparison.modes.front().shown.moments - 1;
  for (std::size_t i = 0; i < sides.plans.size(); ++i) {
    reports::ComparedMode& side = comparison.modes[i];
    sim::prove_causes(plan_of_run(*side.plan, moment_of(*side.plan), side.first), side.first);
    side.race_command = race_line(sides.variants[i], {sides.plans[i]}, side.shown);
  }
  return comparison;
}

int compare_command(const CompareArguments& arguments) {
  const RunArguments& run = arguments.run;
  std::vector<Sides> files(run.files.size());
  int exit = kGood;
  for (std::size_t i = 0; i < files.size() && exit != kUsage; ++i)
    exit = std::max(exit, load_sides(arguments, i, files[i]));
  if (exit != kGood) return exit;
  if (run.format == Format::html) return print_comparison_page(files.front());
  std::vector<reports::Comparison> comparisons;
  for (std::size_t i = 0; i < files.size(); ++i) comparisons.push_back(run_comparison(run, run.files[i], files[i]));
  if (run.format == Format::json) return print(reports::json_of_comparisons(comparisons)) ? kGood : kUsage;
  std::string text;
  for (const reports::Comparison& comparison : comparisons)
    text += (text.empty() ? "" : "\n") + (run.quiet ? reports::answer_of_comparison(comparison, columns())
                                                    : reports::text_of_comparison(comparison, columns()));
  return print(text) ? kGood : kUsage;
}

constexpr const char* kCompareHelp = R"(
Runs each scenario with ZooKeeper and with KRaft, and shows side by side what the faults cost. It
compares every harm that `run` reports, the latencies and the number of messages. A mode that the
Kafka version lacks is left out.

With --set-b, --defect-b, --without-b or --kafka-version-b, the command compares two variants
instead. A is the scenario as written, and B has these changes. Options without "-b" change both
variants. --with takes B from another file. --vary makes a variant for each value of a Kafka
setting, or of a scenario option such as brokers, replicas, library, fault or kafka-version.

The table shows one run, or the medians of --seeds or of a fault's window. The conclusion names
broken invariants, and then what is better and worse on average when all faults move together to
other moments. Of the scenario's expectations, only named invariants are checked. All variants
get the same window and the same end.

Examples:
  fencepost compare --fault 'cut b2 from b1 for 60s' --set-b replica.lag.time.max.ms=10000
  fencepost compare controller-crash
  fencepost compare --fault 'crash b1 at 10s for 20s' --vary replicas=1,2,3
  fencepost compare leader-crash --set-b zookeeper.session.timeout.ms=18000
  fencepost compare controller-crash --seeds 1:100 --jobs 0 --format json)";

void add_compare_options(Options& options, CompareArguments& compare) {
  add_runs(options, compare.run, "FILE", "scenarios");
  add_budget(options, compare.run);
  options.add(
      {"--modes", &compare.modes_text, "MODE,...", "the modes to compare, in this order (default zookeeper,kraft)"});
  add_version(options, "--kafka-version-b", compare.b.version, "use this Kafka version in B").excludes = "--modes";
  add_without(options, "--without-b", compare.b, "B").excludes = "--modes";
  add_set(options, "--set-b", compare.b, "B").excludes = "--modes";
  add_defect(options, "--defect-b", compare.b, "B").excludes = "--modes";
  options.add({"--with", &compare.with, "FILE", "use this scenario as B", FileKind::scenario}).excludes = "--modes";
  options.add({"--vary", &compare.vary, "KEY=A,B,C", "one variant for each value of a setting or an option"}).excludes =
      "--modes";
  add_quiet(options, compare.run);
  add_format(options, compare_formats(), "text, json, or html: a page with two runs on the same charts");
}

Wrong read_sweep(CompareArguments& compare) {
  constexpr std::size_t kVariantsMax = 12;
  const std::string& text = compare.vary;
  const std::size_t equals = std::min(text.find('='), text.size());
  const std::string key = text.substr(0, equals), option = key.starts_with("--") ? key : "--" + key;
  const auto edit = std::ranges::find(scenarios::kEditOptions, option, &scenarios::EditOption::name);
  const auto values =
      equals == text.size() ? std::vector<std::string>() : scenarios::comma_separated(text.substr(equals + 1));
  for (const std::string& value : values) {
    if (compare.variants.size() > kVariantsMax) break;
    if (value.empty()) return "--vary has an empty value";
    RunArguments& variant = compare.variants.emplace_back(compare.run);
    if (edit != scenarios::kEditOptions.end()) {
      variant.edits.*edit->member = value;
    } else if (option == "--mode") {
      if (auto wrong = read_mode("--vary", variant.mode = value)) return wrong;
    } else if (option == "--fault") {
      variant.edits.faults.push_back(value);
    } else if (option == "--kafka-version") {
      if (auto wrong = read_version("--vary", variant.version = value)) return wrong;
    } else {
      variant.settings.push_back((key + "=").append(value));
    }
  }
  if (compare.variants.size() < 2 || compare.variants.size() > kVariantsMax)
    return "--vary takes 2 to 12 values, as in replicas=2,3 or linger.ms=0,5,50";
  return std::nullopt;
}

Wrong read_compare(const Texts& texts, CompareArguments& compare) {
  // --vary alone sweeps the default cluster.
  if (!compare.vary.empty() && compare.run.files.empty() && !compare.run.describes_scenario())
    compare.run.edits.brokers = "3";
  if (auto wrong = read_scenario_options(texts, compare.run)) return wrong;
  if (auto wrong = read_format(texts, compare_formats(), compare.run.format)) return wrong;
  if (compare.run.format == Format::html && (compare.run.files.size() > 1 || compare.run.seeds))
    return "--format html shows one scenario with one seed, so give one FILE and no --seeds";
  RunArguments& b = compare.b;
  if (auto wrong = read_version("--kafka-version-b", b.version)) return wrong;
  if (auto wrong = read_without("--without-b", b.without)) return wrong;
  const bool has_b =
      !b.version.empty() || !b.without.empty() || !b.settings.empty() || !b.defects.empty() || !compare.with.empty();
  if (!compare.vary.empty())
    return has_b ? Wrong("--vary excludes --with and the options that end in -b") : read_sweep(compare);
  if (!compare.with.empty() && compare.run.files.size() > 1) return "--with compares two scenarios, so give one FILE";
  if (has_b) {
    share(compare.run, b);
    b.files = compare.with.empty() ? compare.run.files : std::vector{compare.with};
    b.seed = compare.run.seed;
    compare.variants = {compare.run, b};
    return std::nullopt;
  }
  if (!compare.run.mode.empty())
    return "--mode leaves nothing to compare; add --vary, --with or an option that ends in -b";
  for (const std::string& mode : scenarios::comma_separated(compare.modes_text)) {
    if (auto wrong = choose("--modes", mode, mode_names())) return wrong;
    if (std::find(compare.modes.begin(), compare.modes.end(), mode) != compare.modes.end()) {
      return "--modes has \"" + mode + "\" twice";
    }
    compare.modes.push_back(mode);
  }
  return std::nullopt;
}

}  // namespace

constexpr Command kCompareCommand = make_command<CompareArguments, add_compare_options, read_compare, compare_command>(
    {"compare", Task::check_a_cluster, "compare both modes, or two settings, side by side", kCompareHelp});

}  // namespace cli
