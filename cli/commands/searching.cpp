#include "cli/commands/searching.h"

#include <algorithm>
#include <filesystem>

#include "cli/arguments/values.h"
#include "cli/known_words.h"
#include "cli/load.h"
#include "cli/new_scenario.h"
#include "cli/output.h"
#include "cli/own_files.h"
#include "cli/standard_input.h"
#include "reports/search/search_report.h"
#include "reports/text/escape.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/plan/release.h"
#include "scenarios/plan/settings.h"
#include "scenarios/plan/spoken.h"
#include "scenarios/write/record_file.h"
#include "scenarios/write/writer.h"
#include "sim/kernel/fault_moment.h"
#include "sim/run/story_end.h"

namespace cli {
namespace {

// The expectation of --expect takes the place of the file's.
bool take_expectation(const GoalArguments& goal, Searched& searched) {
  const scenarios::Result<sim::Expectation> row = scenarios::spoken_expectation(goal.expect, searched.plan);
  if (!row.value) {
    print_error("fencepost: --expect: " + scenarios::sentences_of(row.errors) + "\n");
    return false;
  }
  if (row.value->form == sim::Expectation::Form::harm && row.value->least == 0 && !goal.unmet)
    print_error(
        "fencepost: --expect looks for a run that keeps this limit; add --unmet to look for a run that exceeds it\n");
  searched.plan.expectations = {*row.value};
  member_in(searched.scenario, "expect") =
      scenarios::tree_of_json("[" + scenarios::json_of_expectation(goal.expect).value.value() + "\n]");
  return true;
}

// A search that cannot test its goal would end with NOT FOUND, which looks like a proof.
bool can_test(const GoalArguments& goal, const sim::Plan& plan) {
  return std::ranges::all_of(plan.expectations, [&](const sim::Expectation& row) {
    const bool is_goal = goal.unmet || !goal.expect.empty() || (row.is_invariant() && goal.breaks == row.name);
    if (!is_goal || row.why_vacuous.empty()) return true;
    print_error("fencepost: no run can test " + reports::one_line(row.text + ": " + row.why_vacuous) + "\n");
    return false;
  });
}

// A plan does not keep its feature level, so the writer has to find the level of --set in the scenario.
scenarios::Value origin_of(const std::string& text, const RunArguments& run, const sim::Plan& plan) {
  scenarios::Value origin = scenarios::edited_scenario(text, load_options(run));
  const bool is_kraft = plan.config.is_kraft();
  if (const auto level = scenarios::last_value_in(run.settings, scenarios::feature_level_key(is_kraft))) {
    scenarios::Value& config = member_in(member_in(origin, "cluster"), "config");
    member_in(config, std::string(scenarios::feature_level_key(is_kraft))) = scenarios::string_value(*level);
  }
  return origin;
}

// The errors say why no scenario can describe the plan.
scenarios::Result<Searched> searched_of_plan(const std::string& path, const std::string& text, const RunArguments& run,
                                             sim::Plan plan) {
  sim::set_seed(plan, run.seed.value_or(plan.seed));
  const scenarios::Value origin = origin_of(text, run, plan);
  const scenarios::Value* cluster = origin.find("cluster");
  const bool names_version = !run.version.empty() || (cluster != nullptr && cluster->find("version") != nullptr);
  scenarios::Value scenario = scenarios::scenario_of(plan, origin);
  // A goal is about the run itself, so what the files left open must not keep it undecided.
  if (scenario.find("origins") != nullptr) {
    for (const char* key : {"not_understood", "stand_ins", "samples_clients"})
      erase_member(member_in(scenario, "origins"), key);
    if (scenario.find("origins")->members.empty()) erase_member(scenario, "origins");
  }
  scenarios::Result<sim::Plan> again = scenarios::load_scenario("", scenarios::json_of(scenario));
  if (!again.ok()) return {{}, std::move(again.errors), {}};
  return {Searched{std::move(*again.value), std::move(scenario), stem_for_results(path), names_version}, {}, {}};
}

std::optional<Searched> searched_aloud(const std::string& path, const std::string& text, const RunArguments& run,
                                       sim::Plan plan) {
  scenarios::Result<Searched> searched = searched_of_plan(path, text, run, std::move(plan));
  if (!searched.ok()) {
    print_error("fencepost: with these options no scenario could show a finding: " +
                scenarios::sentences_of(searched.errors) + "\n");
  }
  return std::move(searched.value);
}

}  // namespace

std::optional<Searched> searched_of_text(const std::string& path, const std::string& text, const RunArguments& run,
                                         int& exit) {
  scenarios::Result<sim::Plan> loaded = scenarios::load_scenario(shown_name(path), text, load_options(run));
  print_problems(loaded.errors);
  print_problems(loaded.warnings);
  exit = loaded.ok() ? kUsage : kBadScenario;
  if (!loaded.ok() || !change_plan(run, *loaded.value)) return std::nullopt;
  return searched_aloud(path, text, run, std::move(*loaded.value));
}

std::optional<Searched> searched_quietly(const std::string& text, const RunArguments& run, Warnings warnings) {
  const bool is_strict = warnings == Warnings::refused;
  scenarios::Result<sim::Plan> loaded = scenarios::load_scenario("", text, load_options(run));
  std::optional<sim::Plan>& plan = loaded.value;
  if (!plan || (is_strict && !loaded.warnings.empty())) return std::nullopt;
  for (const std::vector<scenarios::Problem>& problems : scenarios::apply_settings(*plan, run.settings)) {
    for (const scenarios::Problem& problem : problems) {
      if (is_strict || problem.severity == scenarios::Problem::Severity::error) return std::nullopt;
    }
  }
  separate_static_members(run, *plan);
  RunArguments defects;
  defects.defects = run.defects;
  defects.checks_timeouts = run.checks_timeouts;
  defects.shared_defects = run.defects.size();  // a shared defect is not warned about again
  if (!change_plan(defects, *plan) || !add_own_invariants(run, *plan).empty()) return std::nullopt;
  return searched_of_plan("", text, run, std::move(*plan)).value;
}

std::optional<Searched> load_searched(const SearchArguments& arguments, int& exit, SearchedEnd end) {
  LoadedPlans loaded = load_plans(arguments.run);
  exit = loaded.exit == kGood ? kUsage : loaded.exit;
  if (loaded.exit != kGood) return std::nullopt;
  LoadedPlan& one = loaded.plans.front();
  if (end == SearchedEnd::of_story) one.plan = with_story_end(std::move(one.plan));
  const std::string text = base_text(one.path, arguments.run).value.value();
  std::optional<Searched> searched = searched_aloud(one.path, text, arguments.run, std::move(one.plan));
  if (searched && !arguments.goal.expect.empty() && !take_expectation(arguments.goal, *searched)) return std::nullopt;
  if (!searched || can_test(arguments.goal, searched->plan)) return searched;
  exit = exit_code(sim::kNoChecks);
  return std::nullopt;
}

void extend_to_breach(Searched& searched) {
  sim::Plan& plan = searched.plan;
  const std::optional<sim::Reached> breach = sim::reached_by({}, plan, sim::run(plan, {.decides_liveness = true}));
  if (!breach || breach->at <= plan.until) return;
  plan.until = breach->at;
  searched.scenario = scenarios::scenario_of(plan, searched.scenario);
}

std::optional<sim::Goal> goal_of_breaking(const std::string& name, const sim::Plan& plan) {
  if (name.empty() || name == "any") return sim::Goal{};
  if (const model::Invariant* row = model::find_invariant(name)) return sim::Goal{.invariant = model::id_of(*row)};
  std::vector<std::string> known = goal_invariants();
  for (const sim::Expectation& row : plan.expectations) {
    if (row.name == name) return sim::Goal{.own_invariant = name};
    if (row.is_invariant()) known.push_back(row.name);
  }
  if (const std::string refusal = scenarios::refusal_of_kafka_invariant(name); !refusal.empty()) {
    print_error("fencepost: --breaks: " + refusal + "\n");
    return std::nullopt;
  }
  print_error("fencepost: --breaks: \"" + name + R"(" is not in "fencepost describe invariants")" +
              suggestion(name, known) + "\n");
  return std::nullopt;
}

std::optional<sim::Goal> goal_for(const GoalArguments& arguments, const sim::Plan& plan) {
  using Wanted = sim::Goal::Kind;
  const auto& producers = plan.config.producers;
  const auto writes = [&](model::Acks acks) {
    return std::any_of(producers.begin(), producers.end(),
                       [&](const model::ProducerConfig& one) { return one.acks == acks; });
  };
  const auto unless = [](bool is_idle, const std::string& why, const sim::Goal& goal) {
    if (is_idle) print_error("fencepost: " + why + "\n");
    return is_idle ? std::nullopt : std::optional(goal);
  };
  const model::Acks acks = writes(model::Acks::all) ? model::Acks::all : model::Acks::leader;
  if (arguments.lost) {
    return unless(!writes(acks),
                  "--lost needs a producer that waits for acknowledgements; \"fencepost audit\" brings its own",
                  {.kind = Wanted::lost, .acks = acks});
  }
  if (arguments.duplicated)
    return unless(producers.empty(), "--duplicated needs a scenario with a producer", {.kind = Wanted::duplicated});
  if (arguments.reordered)
    return unless(producers.empty(), "--reordered needs a scenario with a producer", {.kind = Wanted::reordered});
  if (arguments.silent)
    return unless(producers.empty(), "--silent needs a scenario with a producer",
                  {.kind = Wanted::silent, .least = *arguments.silent});
  if (arguments.offline)
    return unless(plan.config.topics.empty(), "--offline needs a scenario with a topic",
                  {.kind = Wanted::offline, .least = *arguments.offline});
  if (arguments.unmet)
    return unless(plan.expectations.empty(), "--unmet needs a scenario with expectations", {.kind = Wanted::unmet});
  if (!arguments.expect.empty()) return sim::Goal{.kind = Wanted::met};
  const model::Invariant* row = model::find_invariant(arguments.breaks);
  if (row == nullptr) return goal_of_breaking(arguments.breaks, plan);
  return unless(!model::applies_to(*row, plan.config),
                "--breaks: " + arguments.breaks + " is no invariant of " + plan.mode + " mode",
                {.invariant = model::id_of(*row)});
}

std::optional<std::string> made_folder(const std::string& path) {
  if (path == "-" || path == "-/") {
    print_error("fencepost: --out takes a folder here, not standard output; leave it out, or name a folder\n");
    return std::nullopt;
  }
  std::error_code error;
  std::filesystem::create_directories(path, error);
  if (!error) return path.ends_with('/') ? path : path + "/";
  print_error("fencepost: cannot make the folder " + path + ": " + error.message() + "; --out names another\n");
  return std::nullopt;
}

bool put_named_scenario(const char* command, const std::string& path, const std::string& text) {
  if (scenarios::read_file(path, scenarios::kTextBytesMax).value == text) return true;
  if (!create_file(command, path, text)) return false;
  put_schema_beside(command, path, text);
  return true;
}

bool put_finding(const char* command, const std::string& folder, std::string& name, const std::string& text) {
  const std::optional<std::string> path = put_lasting_file(command, folder + name, text);
  if (!path) return false;
  put_missing_schema(command, *path, text);
  name = path->substr(folder.size());
  return true;
}

bool report_search(const SearchArguments& arguments, sim::SearchRecord record, const std::string& folder) {
  for (sim::Discovery& found : record.discoveries) {
    if (!put_finding("find", folder, found.file, found.scenario)) return false;
  }
  const auto call = [&](const char* command, const std::string& file) {
    return shell_word(arguments.run.program) + " " + command + " " + shell_word(folder + file) +
           (record.kafka ? on_kafka_words(record.kafka->kafka_home, record.kafka->classpath) +
                               application_words(record.kafka->client, record.kafka->check) +
                               reports::one_line(record.kafka->service_options)
                         : "");
  };
  const bool is_json = arguments.run.format == Format::json;
  return print(is_json ? reports::json_of_search(record, folder) : reports::text_of_search(record, call, columns()));
}

std::optional<sim::SearchRecord> load_record(const std::string& path) {
  const scenarios::Result<std::string> text = read_input(path, scenarios::kTextBytesMax);
  print_problems(text.errors);
  if (!text.ok()) return std::nullopt;
  scenarios::Result<sim::SearchRecord> record = scenarios::read_search_record(path, *text.value);
  print_problems(record.errors);
  return std::move(record.value);
}

}  // namespace cli
