#include "cli/load.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/format.h>
#include "cli/huge_pages.h"
#include "cli/output.h"
#include "cli/paths.h"
#include "cli/standard_input.h"
#include "model/rules/defect.h"
#include "model/rules/defects.h"
#include "model/rules/rules.h"
#include "reports/run/settings.h"
#include "reports/text/escape.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/suggest.h"
#include "scenarios/loader.h"
#include "scenarios/plan/own_invariants.h"
#include "scenarios/plan/release.h"
#include "scenarios/plan/settings.h"
#include "scenarios/plan/spoken.h"
#include "scenarios/plan/vacuous_expectations.h"
#include "scenarios/write/random_cluster.h"
#include "scenarios/write/writer.h"
#include "sim/kernel/fault_moment.h"
#include "tools/cluster_files/what_if.h"

namespace cli {
namespace {

// Scenarios that lie where the user looked, and those of the library, which need no folder.
std::string nearest_scenario(const std::string& path) {
  namespace fs = std::filesystem;
  const fs::path wanted(path);
  std::vector<std::pair<std::string, std::string>> known;  // names, and how they are called
  const auto add_folder = [&](const fs::path& folder, bool is_library) {
    std::error_code error;
    for (const fs::directory_entry& entry : fs::directory_iterator(folder.empty() ? fs::path(".") : folder, error)) {
      const std::string name = entry.path().stem().string();
      if (entry.path().extension() != ".json") continue;
      known.emplace_back(name, is_library ? name : (folder / entry.path().filename()).string());
    }
  };
  add_folder(wanted.parent_path(), false);
  const auto own = static_cast<std::ptrdiff_t>(known.size());
  if (const std::string library = library_folder(); !library.empty()) add_folder(library, true);
  // A folder lists its files in no order.
  std::sort(known.begin(), known.begin() + own);
  std::sort(known.begin() + own, known.end());
  std::vector<std::string_view> names;
  for (const auto& [name, call] : known) names.push_back(name);
  const std::string stem = wanted.stem().string();
  const std::string_view nearest = scenarios::nearest(stem, names);
  if (nearest.empty()) return scenarios::did_you_mean(stem, std::span(names).subspan(static_cast<std::size_t>(own)));
  const auto at = std::find(names.begin(), names.end(), nearest);
  return "did you mean \"" + known[static_cast<std::size_t>(at - names.begin())].second + "\"?";
}

void explain_missing(const std::string& path, std::vector<scenarios::Problem>& errors) {
  std::error_code error;
  for (scenarios::Problem& problem : errors) {
    if (problem.code != "no-file") continue;
    if (std::filesystem::is_directory(path, error)) {
      problem.message = "this is a folder";
      problem.hint = "\"fencepost test " + shell_word(path) + "\" runs all scenarios below it";
      continue;
    }
    const std::string nearest = nearest_scenario(path);
    problem.hint = nearest.empty() ? "\"fencepost list\" shows the library" : nearest;
    if (nearest.empty() && library_folder().empty())
      problem.hint = std::string("the library is missing too; ") + kDataHint;
  }
}

std::string unknown_defect(const std::string& name) {
  std::vector<std::string_view> known;
  for (const model::Defect& row : model::defects()) known.push_back(row.name);
  const std::string hint = scenarios::did_you_mean(name, known);
  return "\"" + reports::one_line(name) + "\" is no defect; " +
         (hint.empty() ? "\"fencepost describe defects\" lists them" : hint);
}

// Of a decision that nobody takes in the plan's mode; empty: somebody does.
std::string idle_defect(const model::Defect& defect, bool is_kraft) {
  if (model::applies_in(defect.modes, is_kraft)) return "";
  constexpr std::string_view kKraft = "kraft-";
  const std::string name(defect.name);
  const model::Defect* twin =
      model::find_defect(name.starts_with(kKraft) ? name.substr(kKraft.size()) : std::string(kKraft) + name);
  return "\"" + name + "\" has no effect in " + (is_kraft ? "KRaft" : "ZooKeeper") +
         " mode: it changes a decision of the other mode" +
         (twin == nullptr ? "" : "; did you mean \"" + std::string(twin->name) + "\"?");
}

// What was given for both runs of a diff is told of once, and by its name.
bool plant(const RunArguments& arguments, sim::Plan& plan) {
  bool is_good = true;
  for (std::size_t i = 0; i < arguments.defects.size(); ++i) {
    const std::string& name = arguments.defects[i];
    const bool is_shared = i < arguments.shared_defects;
    const std::string option = "--defect" + (is_shared ? "" : arguments.suffix);
    const model::Defect* defect = model::find_defect(name);
    if (defect == nullptr) {
      print_error("fencepost: " + option + ": " + unknown_defect(name) + "\n");
      is_good = false;
      continue;
    }
    if (std::find(plan.defects.begin(), plan.defects.end(), name) != plan.defects.end()) continue;  // by the file
    const std::string idle = idle_defect(*defect, plan.config.is_kraft());
    if (!idle.empty() && !is_shared) print_error(option + ": warning[no-effect]: " + idle + "\n");
    const bool is_mistiming = std::ranges::count(model::timeout_defects(), name, &model::Defect::name) > 0;
    if (is_mistiming && !plan.config.checks_timeouts && !arguments.checks_timeouts) {
      plan.notes.sentences.push_back(
          name + " breaks timeouts-kept, which needs test --protocol, or \"check_timeouts\": true in the scenario");
    }
    sim::plant(*defect, plan);
    plan.defects.push_back(name);
  }
  return is_good;
}

// The model ignores the defaults of new topics, but the reader of a cluster's files has used them.
std::vector<std::vector<scenarios::Problem>> apply_typed_settings(const RunArguments& arguments, sim::Plan& plan) {
  std::vector<std::vector<scenarios::Problem>> problems = scenarios::apply_settings(plan, arguments.settings);
  if (!arguments.has_cluster_files() || (arguments.cluster && arguments.cluster->described.placed_topics.empty()))
    return problems;
  for (std::size_t i = 0; i < problems.size(); ++i) {
    const std::map<std::string, std::int32_t> used =
        scenarios::cluster_changes_of({}, {arguments.settings[i]}).defaults;
    if (used.empty()) continue;
    std::erase_if(problems[i], [](const scenarios::Problem& one) { return one.code == "not-modelled"; });
    std::erase_if(plan.origins.ignored, [&](const sim::IgnoredSetting& one) { return used.contains(one.key); });
  }
  return problems;
}

bool set(const RunArguments& arguments, sim::Plan& plan) {
  bool is_good = true;
  std::vector<std::vector<scenarios::Problem>> problems = apply_typed_settings(arguments, plan);
  for (std::size_t i = 0; i < problems.size(); ++i) {
    const bool is_shared = i < arguments.shared_settings;
    for (scenarios::Problem& problem : problems[i]) {
      const bool is_warning = problem.severity == scenarios::Problem::Severity::warning;
      if (is_warning && arguments.is_on_kafka) continue;  // the caller knows which settings reach Kafka
      if (!is_shared) problem.file += arguments.suffix;
      if (!is_warning || !is_shared) print_error(scenarios::text_of(problem) + "\n");
      is_good = is_good && is_warning;
    }
  }
  separate_static_members(arguments, plan);
  return is_good;
}

// Expectations that stand in no file.
bool add_expectation(const std::string& option, const std::string& words, bool is_on_kafka, sim::Plan& plan) {
  scenarios::Result<sim::Expectation> row = scenarios::spoken_expectation(words, plan, is_on_kafka);
  if (row.value) plan.expectations.push_back(*row.value);
  if (!row.value)
    print_error("fencepost: " + option + ": " + scenarios::sentences_of(row.errors) + " (" + plan.file + ")\n");
  return row.ok();
}

bool add_typed_expectations(const RunArguments& arguments, sim::Plan& plan) {
  return std::ranges::all_of(arguments.expect,
                             [&](const std::string& words) {
                               return add_expectation("--expect", words, arguments.is_on_kafka, plan);
                             }) &&
         std::ranges::all_of(arguments.never, [&](const std::string& words) {
           return add_expectation("--never", "never " + words, arguments.is_on_kafka, plan);
         });
}

}  // namespace

void note_side_effects(const std::string& path, const RunArguments& arguments, sim::Plan& plan) {
  std::vector<std::string>& notes = plan.notes.sentences;
  if (!arguments.edits.rate.empty() && scenarios::writes_end_before_faults(plan))
    notes.emplace_back(R"(at this --rate, every producer reaches its "count" before the first fault)");
  const auto is_costly = [](const model::ProducerConfig& one) {
    return one.burst == 1 && one.interval < model::milliseconds(1);
  };
  if (!arguments.edits.rate.empty() && arguments.edits.rate.find('B') == std::string::npos &&
      model::has_any(plan.config.producers, is_costly))
    notes.emplace_back("this --rate simulates each record alone; a rate in bytes, such as 5MB/s, runs much faster");
  const bool sets_minimum = model::has_any(arguments.settings, [](const std::string& setting) {
    return setting.find("min.insync.replicas=") != std::string::npos;
  });
  for (const model::TopicConfig& topic : plan.config.topics) {
    const std::ptrdiff_t replicas = std::ssize(topic.assignment.front());
    if (path.empty() && !arguments.cluster && !sets_minimum && replicas == 2 && topic.name == "t")
      notes.emplace_back("with 2 replicas, the default cluster has min.insync.replicas=1 instead of 2");
    if (!sets_minimum && arguments.edits.replicas.empty()) return;
    if (!plan.rules->min_isr_capped_by_replicas || topic.min_insync_replicas <= replicas) continue;
    notes.push_back(fmt::format("Kafka {} caps min.insync.replicas at the number of replicas, which is {} in {}",
                                plan.version, replicas, topic.name));
    return;
  }
}

void print_problems(const std::vector<scenarios::Problem>& problems) {
  for (const scenarios::Problem& problem : problems) print_error(scenarios::text_of(problem) + "\n");
}

Found scenarios_to_run(const RunArguments& arguments) {
  if (arguments.files != std::vector{std::string()}) return find_scenarios(arguments.files);
  Found found;
  found.files = arguments.files;
  return found;
}

std::string one_moment_note(const sim::Plan& plan) {
  return fmt::format("this is only the moment that seed {} draws; \"fencepost run\" finds the worst one", plan.seed);
}

void print_notes(const sim::Plan& plan) {
  for (const std::string& line : reports::note_lines(plan))
    print_error(reports::one_line(plan.file + ": note: " + line) + "\n");
}

scenarios::Result<std::string> base_text(const std::string& path, const RunArguments& arguments) {
  if (!path.empty()) {
    scenarios::Result<std::string> text = read_input(path, scenarios::kTextBytesMax);
    explain_missing(path, text.errors);
    return text;
  }
  if (arguments.cluster) {
    scenarios::WhatIfCluster cluster = arguments.cluster->described;
    // A side of `compare` or a remedy has other options than those with which the files were read.
    const scenarios::ClusterChanges changes = scenarios::cluster_changes_of(arguments.edits, arguments.settings);
    if (changes != arguments.cluster->changes)
      cluster =
          arguments.cluster->read_again(arguments.cluster->version, changes).value_or(*arguments.cluster).described;
    // A real application must see the real partition counts.
    if (arguments.served || arguments.edits.needs_application) cluster.placed_topics.clear();
    const std::string text = scenarios::what_if_scenario(cluster, arguments.edits);
    if (!arguments.edits.needs_application) return {text, {}, {}};
    scenarios::Value without_clients = scenarios::tree_of_json(text);
    erase_member(without_clients, "clients");
    return {json_of(without_clients), {}, {}};
  }
  if (arguments.has_cluster_files()) {
    scenarios::Problem problem;
    problem.file = "--from";
    problem.code = "no-cluster";
    problem.message = "these files give no cluster";
    return {{}, {problem}, {}};
  }
  const std::string version = arguments.is_on_kafka ? scenarios::played_version_of(arguments.version)
                                                    : scenarios::kafka_version_of(arguments.version);
  const model::Profile* profile = model::nearest_profile(version);
  const bool lacks_kraft = profile != nullptr && !profile->kraft;
  return {scenarios::default_scenario(arguments.edits, lacks_kraft ? "zookeeper" : "kraft"), {}, {}};
}

scenarios::Result<sim::Plan> load_plan(const std::string& path, const RunArguments& arguments,
                                       bool without_expectations) {
  scenarios::Result<std::string> text = base_text(path, arguments);
  if (!text.value) return {{}, std::move(text.errors), {}};
  scenarios::LoadOptions options = load_options(arguments);
  options.without_expectations = without_expectations;
  options.needs_mode = !arguments.tests_protocol;
  options.takes_session = arguments.replays && !arguments.seeds && changes_of(arguments).empty();
  scenarios::Result<sim::Plan> result = scenarios::load_scenario(shown_name(path), *text.value, options);
  if (options.takes_session && result.value && result.value->config.has_application() &&
      arguments.seed.value_or(result.value->seed) != result.value->seed)
    return scenarios::load_scenario(shown_name(path), *text.value);  // for its refusal
  if (!path.empty()) return result;
  for (auto* problems : {&result.errors, &result.warnings}) {
    for (scenarios::Problem& problem : *problems) {
      problem.line = 0;  // nobody has seen that text
      if (problem.message.find("KRaft mode") != std::string::npos && arguments.mode.empty())
        problem.hint = "add --mode zookeeper";
    }
  }
  if (result.value && arguments.cluster) {
    std::ranges::copy(arguments.cluster->assumptions, std::back_inserter(result.value->notes.sentences));
  }
  return result;
}

int exit_of_refusal(const std::string& path, const RunArguments& arguments) {
  if (path.empty()) return arguments.has_cluster_files() && !arguments.cluster ? kBadScenario : kUsage;
  RunArguments unedited = arguments;
  unedited.edits = {};
  if (!arguments.edits.any() || !load_plan(path, unedited).ok()) return kBadScenario;
  print_error("fencepost: the file is valid, but not with" + reports::one_line(changes_of(arguments)) + "\n");
  return kUsage;
}

std::string saved_scenario(const std::string& text, const RunArguments& arguments, const sim::Plan& plan) {
  scenarios::Value scenario = scenarios::edited_scenario(text, load_options(arguments));
  erase_member(scenario, "lesson");  // its answers belong to another run
  scenarios::write_options(plan, load_options(arguments), scenario);
  // The seed also keeps `test` from moving the chosen moment.
  if (arguments.seed || !arguments.edits.moment.empty())
    member_in(scenario, "seed") = scenarios::tree_of_json(std::to_string(arguments.seed.value_or(plan.seed)));
  std::vector<std::string> typed;
  for (const sim::Expectation& row : plan.expectations) {
    if (row.is_invariant() && row.line == 0) typed.push_back(row.json);
  }
  typed.insert(typed.end(), arguments.expect.begin(), arguments.expect.end());
  for (const std::string& words : arguments.never) typed.push_back("never " + words);
  for (const std::string& words : typed) {
    const scenarios::Value entry = scenarios::tree_of_json(scenarios::json_of_expectation(words).value.value());
    scenarios::Value& list = member_in(scenario, "expect");
    list.kind = scenarios::Value::Kind::array;
    std::erase_if(list.items, [name = entry.find("name")](const scenarios::Value& known) {
      return name != nullptr && known.find("name") != nullptr && known.find("name")->text == name->text;
    });
    list.items.push_back(entry);
  }
  return scenarios::json_text_of(scenario) + "\n";
}

std::vector<scenarios::Problem> add_own_invariants(const RunArguments& arguments, sim::Plan& plan) {
  if (arguments.invariants.empty()) return {};
  scenarios::Result<sim::Plan> more =
      scenarios::with_invariants(plan, arguments.invariants, arguments.invariants_text,
                                 arguments.skips_unfit ? scenarios::Unfit::skipped : scenarios::Unfit::kept);
  if (more.value) plan = std::move(*more.value);
  return more.errors;
}

void separate_static_members(const RunArguments& arguments, sim::Plan& plan) {
  const bool sets_id = model::has_any(arguments.settings, [](const std::string& setting) {
    return setting.find("group.instance.id=") != std::string::npos;
  });
  if (!sets_id) return;
  std::map<std::pair<std::string, std::string>, std::vector<model::ConsumerConfig*>> holders;
  for (model::ConsumerConfig& consumer : plan.config.consumers) {
    if (consumer.subscribes && !consumer.group_instance_id.empty())
      holders[{consumer.group_id, consumer.group_instance_id}].push_back(&consumer);
  }
  for (const auto& [key, members] : holders) {
    if (members.size() < 2) continue;
    if (arguments.edits.consumers.empty()) {
      plan.notes.sentences.push_back(fmt::format(
          "{0} members share group.instance.id={1}, so they fence each other; --consumers {0} gives each its own id",
          members.size(), key.second));
      continue;
    }
    for (model::ConsumerConfig* member : members) member->group_instance_id += "-" + member->name;
    plan.notes.sentences.push_back("each member gets its own group.instance.id, such as " +
                                   members.front()->group_instance_id);
  }
}

bool change_plan(const RunArguments& arguments, sim::Plan& plan) {
  plan.config.checks_timeouts |= arguments.checks_timeouts && plan.defects.empty();
  plan.origins.needs_its_times |= arguments.tests_protocol;
  plan.origins.allows_losses = arguments.tests_protocol;
  plan.origins.has_no_budget = arguments.has_no_budget;
  const std::vector<scenarios::Problem> errors = add_own_invariants(arguments, plan);
  print_problems(errors);
  return errors.empty() && set(arguments, plan) && plant(arguments, plan) && add_typed_expectations(arguments, plan);
}

std::string shell_word(const std::string& word) {
  constexpr std::string_view kPlain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./=:,+@%";
  if (!word.empty() && word.find_first_not_of(kPlain) == std::string::npos) return word;
  std::string text = "'";
  for (const char c : word) {
    if (c == '\'') {
      text += "'\\''";
    } else {
      text += c;
    }
  }
  return text + "'";
}

scenarios::LoadOptions load_options(const RunArguments& arguments) {
  return {arguments.mode, arguments.version, arguments.without,    false, arguments.settings, arguments.edits,
          false,          arguments.served,  arguments.is_on_kafka};
}

LoadedPlans load_plans(const RunArguments& arguments, Notes notes, bool without_expectations) {
  LoadedPlans loaded;
  for (const std::string& path : arguments.files) {
    scenarios::Result<sim::Plan> result = load_plan(path, arguments, without_expectations);
    print_problems(result.errors);
    print_problems(result.warnings);
    if (!result.ok()) {
      loaded.exit = exit_of_refusal(path, arguments);
      continue;
    }
    sim::Plan& plan = *result.value;
    if (arguments.seed) sim::set_seed(plan, *arguments.seed);
    const model::HeldRules rules = plan.rules;
    const std::vector<sim::ClientVersion> clients = plan.clients;
    const std::vector<std::string> defects = plan.defects;
    if (loaded.exit == kGood && !change_plan(arguments, plan)) loaded.exit = kUsage;
    note_side_effects(path, arguments, plan);
    if (notes == Notes::printed && sim::has_windows(plan) && !arguments.seed && !arguments.seeds)
      plan.notes.sentences.push_back(one_moment_note(plan));
    if (notes == Notes::printed) print_notes(plan);
    loaded.plans.push_back({path, std::move(plan), rules, clients, defects});
  }
  if (loaded.exit != kGood) loaded.plans.clear();
  if (loaded.plans.size() == 1) use_huge_pages_for(loaded.plans.front().plan.config.partitions.size());
  return loaded;
}

std::optional<sim::Plan> reloaded_plan(const std::string& path, RunArguments arguments, std::size_t new_settings) {
  std::optional<sim::Plan> plan = load_plan(path, arguments).value;
  if (!plan) return std::nullopt;
  sim::set_seed(*plan, arguments.seed.value_or(plan->seed));
  const std::vector<std::vector<scenarios::Problem>> problems = apply_typed_settings(arguments, *plan);
  for (std::size_t i = 0; i < problems.size(); ++i) {
    const bool is_refused =
        std::ranges::count(problems[i], scenarios::Problem::Severity::error, &scenarios::Problem::severity) > 0;
    if (is_refused || (i + new_settings >= problems.size() && !problems[i].empty())) return std::nullopt;
  }
  separate_static_members(arguments, *plan);
  note_side_effects(path, arguments, *plan);
  arguments.settings.clear();
  arguments.shared_defects = arguments.defects.size();
  const bool is_changed = change_plan(arguments, *plan);
  return is_changed ? plan : std::nullopt;
}

std::string changes_of(const RunArguments& arguments) {
  std::string text = arguments.mode.empty() ? "" : " --mode " + arguments.mode;
  if (!arguments.version.empty()) text += " --kafka-version " + arguments.version;
  for (const scenarios::EditOption& row : scenarios::kEditOptions) {
    const std::string& value = arguments.edits.*row.member;
    if (!value.empty()) text += " " + std::string(row.name) + " " + shell_word(value);
  }
  if (arguments.edits.is_combined) text += " --combined";
  for (const std::string& fault : arguments.edits.faults) text += " --fault " + shell_word(fault);
  for (const std::string& change : arguments.without) text += " --without " + change;
  for (const std::string& setting : arguments.settings) text += " --set " + shell_word(setting);
  for (const std::string& defect : arguments.defects) text += " --defect " + shell_word(defect);
  if (!arguments.invariants.empty()) text += " --invariants " + shell_word(arguments.invariants);
  for (const std::string& topic : arguments.edits.topics) text += " --topic " + shell_word(topic);
  const ProgramArguments& programs = arguments.programs;
  return text + application_words(programs.client, programs.check) + service_words(programs);
}

std::string service_words(const ProgramArguments& programs) {
  std::string text = programs.instances > 1 ? " --instances " + std::to_string(programs.instances) : "";
  for (const std::string& port : programs.outside_ports) text += " --outside-port " + port;
  const FeedArguments& feed = programs.feed;
  if (feed.topic.empty()) return text;
  text += " --feed " + shell_word(feed.text) + (feed.records.empty() ? "" : " --records " + shell_word(feed.records));
  return text + " --rate " + shell_word(feed.rate);
}

std::string application_words(const std::string& client, const std::string& check) {
  return (client.empty() ? "" : " --client " + shell_word(client)) +
         (check.empty() ? "" : " --check " + shell_word(check));
}

std::string on_kafka_words(const std::string& kafka_home, const std::string& classpath) {
  return " --on-kafka" + (kafka_home.empty() ? "" : " --kafka-home " + shell_word(kafka_home)) +
         (classpath.empty() ? "" : " --classpath " + shell_word(classpath));
}

std::string repeat_command(const RunArguments& arguments, std::string_view command, const std::string& path,
                           std::uint64_t seed) {
  // A name that begins with a dash would be taken for an option.
  const bool is_like_option = path.starts_with('-') && path != kStandardInput;
  std::string file = path.empty() ? "" : " " + shell_word(is_like_option ? "./" + path : call_of(path));
  for (const std::string& name : arguments.from) file += (file.empty() ? " --from " : " ") + shell_word(name);
  for (const std::string& pattern : arguments.ignore) file += " --ignore " + shell_word(pattern);
  if (!arguments.broker_racks.empty()) file += " --broker-racks " + shell_word(arguments.broker_racks);
  if (!arguments.topics.empty()) file += " --topics " + shell_word(arguments.topics);
  std::string text = shell_word(arguments.program) + " " + std::string(command) + file + " --seed " +
                     std::to_string(seed) + changes_of(arguments);
  // The others judge no expectation.
  if (command != "run" && command != "test") return text;
  for (const std::string& words : arguments.expect) text += " --expect " + shell_word(words);
  for (const std::string& words : arguments.never) text += " --never " + shell_word(words);
  return text;
}

}  // namespace cli
