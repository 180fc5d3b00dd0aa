#include "scenarios/plan/own_invariants.h"

#include <algorithm>
#include <array>

#include "model/invariants/invariant.h"
#include "scenarios/json/decode.h"
#include "scenarios/json/file_kind.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/expectations.h"
#include "scenarios/plan/fact_patterns.h"
#include "scenarios/plan/plan_reader.h"
#include "scenarios/plan/state_words.h"
#include "scenarios/plan/topics.h"
#include "scenarios/plan/vacuous_expectations.h"

namespace scenarios {
namespace {

constexpr auto kRelations = std::to_array<std::string_view>({"same", "never_decreases", "followed_by"});

std::string read_field_name(const Value& value, std::size_t fact, bool is_number, Problems& problems) {
  std::vector<std::string_view> known;
  for (const FactField& field : fields_of_fact(fact)) {
    if (!is_number || field.kind == FieldKind::integer) known.push_back(field.name);
  }
  if (!is_number) known.emplace_back("node");
  const auto name = read_text(value, "a field's name", problems);
  if (name && std::ranges::count(known, *name) == 0) {
    problems.error("unknown-field", value,
                   describe(value) + (is_number ? " is not a numeric field of " : " is not a field of ") +
                       std::string(model::fact_rows()[fact].name),
                   did_you_mean_or_list(*name, known, "known"));
  }
  return name.value_or("");
}

bool read_sequel(const Value& entry, const Value& sequel, const Names& names, sim::Expectation& row,
                 Problems& problems) {
  const Member* fact = sequel.find_member("fact");
  const Value* within = entry.find("within");
  if (fact == nullptr || within == nullptr) {
    problems.error("missing-key", sequel, R"("followed_by" needs a fact and a time)",
                   R"(write "followed_by": {"fact": "became_leader"}, "within": "5s")");
    return false;
  }
  const auto pattern = read_pattern(sequel, *fact, {}, names, problems);
  if (!pattern) return false;
  row.form = sim::Expectation::Form::followed_by;
  row.sequel = *pattern;
  row.within = read_duration(*within, R"("within")", {{0}, kUntilMax}, problems).value_or(model::Duration{});
  row.text = text_of(row.sequel) + " within " + text_of(row.within) + (row.needs_calm ? " of calm" : "") + " after " +
             text_of(row.pattern);
  return true;
}

bool read_relation(const Value& entry, const Member& relation, const Names& names, sim::Expectation& row,
                   Problems& problems) {
  const bool has_sequel = relation.key == "followed_by", is_same = relation.key == "same";
  if (const Value* calm = entry.find("while_calm"))
    row.needs_calm = read_boolean(*calm, R"("while_calm")", problems).value_or(false);
  if (has_sequel && !read_sequel(entry, relation.value, names, row, problems)) return false;
  if (!has_sequel) {
    row.form = is_same ? sim::Expectation::Form::same : sim::Expectation::Form::never_decreases;
    row.field = read_field_name(relation.value, row.pattern.fact, !is_same, problems);
    row.text = (is_same ? "the same " : "no decrease of ") + row.field + " in " + text_of(row.pattern) +
               (row.needs_calm ? " while calm" : "");
  }
  const Value* per = entry.find("per");
  if (per == nullptr) return true;
  for (const Value& item : per->is_array() ? per->items : std::vector{*per}) {
    row.per.push_back(read_field_name(item, row.pattern.fact, false, problems));
    if (has_sequel && !problems.has_errors()) read_field_name(item, row.sequel.fact, false, problems);
    row.text += (row.per.size() == 1 ? " per " : " and ") + row.per.back();
  }
  return true;
}

void read_qualifiers(const Value& entry, const Names& names, sim::Expectation& row, Problems& problems) {
  if (const Value* once = entry.find("once_per")) {
    for (const Value& item : once->is_array() ? once->items : std::vector{*once}) {
      row.once_per.push_back(read_field_name(item, row.pattern.fact, false, problems));
      row.text += (row.once_per.size() == 1 ? ", once per " : " and ") + row.once_per.back();
    }
  }
  const Value* restart = entry.find("restart_at");
  if (restart == nullptr) return;
  const Member* fact = restart->find_member("fact");
  if (fact == nullptr)
    return problems.error("missing-key", *restart, R"("restart_at" needs a fact)",
                          R"(write "restart_at": {"fact": "metadata_log_lost"})");
  row.restart = read_pattern(*restart, *fact, {}, names, problems);
  if (row.restart) row.text += ", restarting at " + text_of(*row.restart);
}

bool read_lasting_state(const Value& entry, const Member& state, const Names& names, sim::Expectation& row,
                        Problems& problems) {
  const std::vector<std::string_view> keys{"after", "always", "name", state.key};
  check_keys(entry, keys, "an invariant about a state", problems);
  const auto condition = read_condition(state, names, problems, StateUse::expectation);
  if (!condition) return false;
  row.form = sim::Expectation::Form::state;
  row.condition = *condition;
  row.always = true;
  row.from = {};  // no state holds throughout the boot
  row.state_text = state.key;
  row.text = "always " + text_of(*condition, names.config());
  return true;
}

bool read_rule_of_facts(const Value& entry, const Member& fact, const Member* relation, const Names& names,
                        sim::Expectation& row, Problems& problems) {
  std::vector<std::string_view> keys{"name", "after"};
  if (relation != nullptr) keys.insert(keys.end(), {relation->key, "per", "once_per", "restart_at", "while_calm"});
  if (relation != nullptr && relation->key == "followed_by") keys.emplace_back("within");
  const auto pattern = read_pattern(entry, fact, keys, names, problems);
  if (!pattern) return false;
  row.form = sim::Expectation::Form::never;
  row.pattern = *pattern;
  row.text = "never " + text_of(row.pattern);
  if (relation != nullptr && !read_relation(entry, *relation, names, row, problems)) return false;
  read_qualifiers(entry, names, row, problems);
  return true;
}

const Member* relation_in(const Value& entry) {
  const auto found = std::ranges::find_first_of(entry.members, kRelations, {}, &Member::key);
  return found == entry.members.end() ? nullptr : &*found;
}

const Value* list_of_invariants(const Value& root) { return root.is_array() ? &root : root.find("expect"); }

// Any other mistake is left for the caller to report.
bool is_unfit(const Value& entry, const Source& source, const Names& names) {
  constexpr auto kCodes =
      std::to_array<std::string_view>({"unknown-node", "unknown-partition", "unknown-topic", "unknown-rack"});
  Problems problems(source);
  const std::optional<sim::Expectation> row = read_own_invariant(entry, names, problems);
  if (!problems.has_errors()) return row && needs_other_mode(*row, names.config());
  return std::ranges::all_of(problems.finish(0).errors,
                             [&](const Problem& error) { return std::ranges::count(kCodes, error.code) > 0; });
}

}  // namespace

bool is_own_invariant(const Value& entry) { return entry.find("name") != nullptr || relation_in(entry) != nullptr; }

std::optional<sim::Expectation> read_own_invariant(const Value& entry, const Names& names, Problems& problems) {
  const Member* relation = relation_in(entry);
  const Member* fact = entry.find_member(relation == nullptr ? "never" : "fact");
  const Value* name = entry.find("name");
  const auto state =
      std::ranges::find_if(entry.members, [](const Member& one) { return state_word_of(one.key) != nullptr; });
  const bool is_of_state = fact == nullptr && state != entry.members.end() && entry.find("always") != nullptr &&
                           entry.find("always")->boolean;
  if ((fact == nullptr && !is_of_state) || name == nullptr) {
    problems.error("missing-key", entry,
                   R"(an invariant has a "name", and "never", a state with "always", )"
                   R"(or a "fact" with "same", "never_decreases" or "followed_by")",
                   R"(write {"name": "two-copies", "never": "partition_state", "isr": {"at_most": 1}})");
    return std::nullopt;
  }
  if (!name->is_string() || !is_name(name->text) || model::find_invariant(name->text) != nullptr) {
    problems.error("bad-value", *name, describe(*name) + " cannot name your invariant",
                   "use letters, digits and dashes, and no name of a built-in invariant");
  }
  sim::Expectation row;
  if (is_of_state ? !read_lasting_state(entry, *state, names, row, problems)
                  : !read_rule_of_facts(entry, *fact, relation, names, row, problems))
    return std::nullopt;
  if (const Value* after = entry.find("after")) {
    const model::Duration from =
        read_duration(*after, R"("after")", {{0}, kUntilMax}, problems).value_or(model::Duration{});
    row.from = {from.us};
    row.text += " after " + text_of(from);
  }
  row.name = name->text;
  row.text = row.name + ": " + row.text;
  row.json = json_of(entry);
  row.line = entry.at.line;
  return row;
}

Result<sim::Plan> with_invariants(sim::Plan plan, std::string_view file_name, std::string_view text, Unfit unfit) {
  const Source source(file_name, text);
  Problems problems(source);
  const std::optional<Value> root = parse_json_file(
      problems, {"invariants", "expect", "never", "always", "same", "never_decreases", "fact", "per", "followed_by"});
  if (!root) return problems.finish(std::move(plan));
  const Value* list = list_of_invariants(*root);
  if (list == nullptr || list->items.empty() || list->items.size() + plan.expectations.size() > kExpectationsMax) {
    problems.error("wrong-file", root->at, root->at.offset + 1, "this file is not a list of 1 to 1,000 invariants",
                   R"(write [{"name": "no-loss", "never": "record_lost"}])");
    return problems.finish(std::move(plan));
  }
  const Names names(plan.config);
  std::vector<sim::Expectation> rows;
  for (const Value& entry : list->items) {
    if (unfit == Unfit::skipped && is_unfit(entry, source, names)) continue;
    std::optional<sim::Expectation> row = read_own_invariant(entry, names, problems);
    if (!row) continue;
    std::erase_if(plan.expectations, [&](const sim::Expectation& known) { return known.name == row->name; });
    row->line = 0;  // it is not in the scenario's file
    rows.push_back(std::move(*row));
  }
  plan.expectations.insert(plan.expectations.end(), rows.begin(), rows.end());
  mark_vacuous_expectations(plan);
  return problems.finish(std::move(plan));
}

std::vector<std::string> names_of_invariants(std::string_view text) {
  const Source source("", text);
  Problems ignored(source);
  const Value root = parse_json(ignored).value_or(Value{});
  std::vector<std::string> names;
  const Value* list = list_of_invariants(root);
  if (list == nullptr) return names;
  for (const Value& entry : list->items) {
    if (const Value* name = entry.find("name")) names.push_back(name->text);
  }
  return names;
}

}  // namespace scenarios
