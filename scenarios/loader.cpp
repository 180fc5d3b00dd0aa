#include "scenarios/loader.h"

#include <functional>

#include "scenarios/json/file_kind.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/lab/lesson.h"
#include "scenarios/plan/apply_key.h"
#include "scenarios/plan/fault_windows.h"
#include "scenarios/plan/file_clients.h"
#include "scenarios/plan/ignored_settings.h"
#include "scenarios/plan/mode_change.h"
#include "scenarios/plan/own_invariants.h"
#include "scenarios/plan/props.h"
#include "scenarios/plan/release.h"
#include "scenarios/plan/spoken_entries.h"
#include "scenarios/plan/vacuous_expectations.h"

namespace scenarios {
namespace {

bool is_other_mode(const Value& cluster, const std::string& asked) {
  const Value* mode = cluster.find("mode");
  return !asked.empty() && asked != (mode == nullptr ? sim::Plan{}.mode : mode->text);
}

// Other programs have a "cluster" too. Such a member resembles none of a scenario or its cluster.
bool is_foreign_member(const Problem& error) {
  return error.code == "unknown-key" && error.hint.starts_with("known") &&
         (error.message.ends_with("scenario") || error.message.ends_with("cluster") ||
          error.message.ends_with("cluster\""));
}

struct AppliedOptions {
  sim::Plan::Notes notes;
  bool moves_schedule = false;  // --moment has a time for the faults with exact times, which only a plan can move
};

// Typed faults may name the servers of either mode, and --racks places those of the new mode.
AppliedOptions apply_options(const LoadOptions& options, Value& root, Problems& problems) {
  sim::Plan::Notes notes;
  const Value* cluster = root.find("cluster");
  rename_props(root);
  expand_words(root);
  if (cluster == nullptr || !cluster->is_object() || root.find("session") != nullptr) return {};
  if (cluster->find("mode") == nullptr && implies_kraft(cluster->find("version"), options.is_for_kafka)) {
    Value mode = *cluster->find("version");  // the edits read the mode from the JSON
    mode.text = "kraft";
    member_in(member_in(root, "cluster"), "mode") = mode;
  }
  const bool changes_mode = is_other_mode(*cluster, options.mode);
  if (options.without_expectations) {
    for (const std::string_view key : {"exposes", "lesson"}) erase_member(root, key);
    if (root.find("expect") != nullptr) std::erase_if(member_in(root, "expect").items, std::not_fn(is_own_invariant));
  }
  Value original = changes_mode ? root : Value{};
  add_typed_faults(options.edits, root, problems);
  expand_words(root);
  if (changes_mode) change_mode(options, root, notes);
  if (options.served) {
    apply_served_edits(*options.served, options.edits, root, problems);
  } else {
    apply_edits(options.edits, root, problems);
  }
  if (!options.edits.latency.empty())
    notes.sentences.push_back(
        place_unplaced_clients(last_value_in(options.settings, "client.rack")
                                   .value_or(last_value_in(options.settings, "consumer.client.rack").value_or("")),
                               root));
  // This is no error, because `compare` gives both modes the same options.
  if ((options.edits.is_combined || !options.edits.controllers.empty()) &&
      is_other_mode(*root.find("cluster"), "kraft"))
    notes.sentences.emplace_back("--controllers and --combined have no effect in ZooKeeper mode");
  notes.sentences.push_back(add_windows_and_end(options, root, problems));
  std::erase(notes.sentences, "");
  const bool is_fixed = fix_moment(options.edits.moment, root, problems);
  shift_starts(options.edits.write_shift, root, problems);
  if (const Value* until = root.find("until"); changes_mode && until != nullptr && original.find("until") == nullptr)
    member_in(original, "until") = *until;
  if (changes_mode) notes.dropped_expectations = keep_portable_expectations(original, options, problems.source(), root);
  return {std::move(notes), !is_fixed};
}

// Until release 0.8.0, only an audit marked its findings. Those of a search have a seed, and a story that it has
// written.
bool is_finding(const Value& root, const sim::Plan& plan) {
  const bool catches_defect =
      std::ranges::contains(plan.expectations, sim::Expectation::Form::catches, &sim::Expectation::form);
  if (root.find("finding") != nullptr || catches_defect) return true;
  if (root.find("seed") == nullptr || plan.title.empty()) return false;
  return plan.story.ends_with(". " + plan.title + ".") || plan.story.contains(". " + plan.title + ": ") ||
         plan.story.starts_with("A search of Kafka's code found this failure: ");
}

// An end that the loader has put in has no line.
void note_origins(const LoadOptions& options, const Value& root, sim::Plan& plan) {
  const Value* until = root.find("until");
  const bool is_lesson = root.find("lesson") != nullptr;
  plan.origins.has_typed_faults = std::ranges::any_of(part_or_null(root, "faults").items, is_from_words);
  plan.origins.has_open_end = (until == nullptr || until->at.line == 0) && options.edits.until.empty() && !is_lesson &&
                              !plan.config.has_application();
  plan.origins.allows_outages = is_lesson || is_finding(root, plan);
  plan.origins.needs_its_times =
      is_lesson || root.find("seed") != nullptr || root.find("pins") != nullptr || !options.edits.moment.empty();
}

// The command line's default is KRaft, so the author of a file without "mode" may not know which mode is tested.
bool lacks_mode(const LoadOptions& options, const Value& root, const sim::Plan& plan, const Source& source) {
  const bool is_chosen = !options.mode.empty() || part_or_null(root, "cluster").find("mode") != nullptr;
  const bool is_exempt = plan.origins.allows_outages || plan.config.has_application();
  return options.needs_mode && !is_chosen && !is_exempt && !plan.config.is_kraft() &&
         fits_kraft_too(root, options, source);
}

}  // namespace

Result<sim::Plan> load_scenario(std::string_view file_name, std::string_view text, const LoadOptions& options) {
  const Source source(file_name, text);
  Problems problems(source);
  sim::Plan plan;
  auto root = parse_json_file(problems, {"cluster{", "faults", "expect", "until"});
  if (root && !refuse_other_kind(*root, FileKind::scenario, problems)) {
    auto [notes, moves_schedule] = apply_options(options, *root, problems);
    plan = read_plan(*root, file_name, problems, options);
    plan.notes = std::move(notes);
    note_origins(options, *root, plan);
    if (!problems.has_errors()) {
      plan.write_shift = read_write_shift(options.edits.write_shift, problems);
      if (moves_schedule) move_to_moment(options.edits.moment, plan, problems);
      mark_vacuous_expectations(plan);
      plan.origins.lacks_mode = lacks_mode(options, *root, plan, source);
      read_ignored_settings(*root, plan);
      for (std::string& note : notes_on_client_files(*root, options.is_for_kafka))
        plan.notes.sentences.push_back(std::move(note));
    }
    if (root->find("lesson") != nullptr && !problems.has_errors()) check_lesson(*root, plan.file, problems);
  }
  Result<sim::Plan> result = problems.finish(std::move(plan));
  if (std::ranges::any_of(result.errors, is_foreign_member)) {
    for (auto* list : {&result.errors, &result.warnings}) std::ranges::for_each(*list, remove_quotations);
  }
  return result;
}

Value edited_scenario(std::string_view text, const LoadOptions& options) {
  const Source source("", text);
  Problems problems(source);
  Value root = tree_of_json(text);
  const bool has_end = root.find("until") != nullptr || !options.edits.until.empty() || options.served;
  apply_options(options, root, problems);
  if (!has_end) erase_member(root, "until");
  return root;
}

Result<sim::Plan> load_scenario_file(const std::string& path, const LoadOptions& options) {
  Result<std::string> text = read_file(path, kTextBytesMax);
  if (!text.ok()) return {{}, std::move(text.errors), {}};
  return load_scenario(path, *text.value, options);
}

}  // namespace scenarios
