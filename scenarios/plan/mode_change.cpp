#include "scenarios/plan/mode_change.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "model/invariants/invariant.h"
#include "scenarios/json/decode.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/apply_key.h"
#include "scenarios/plan/expectations.h"
#include "scenarios/plan/layout_edits.h"
#include "scenarios/plan/own_invariants.h"
#include "scenarios/plan/places.h"
#include "scenarios/plan/vacuous_expectations.h"

namespace scenarios {
namespace {

// Returns whether it has renamed a target.
bool rename_metadata_targets(bool to_kraft, Value& value) {
  bool has_renamed =
      value.is_string() && (to_kraft ? value.text == "zookeeper" || value.text == "zk" : value.text == "controllers");
  if (has_renamed) value.text = to_kraft ? "controllers" : "zookeeper";
  for (Value& item : value.items) has_renamed |= rename_metadata_targets(to_kraft, item);
  for (Member& member : value.members) {
    if (member.key != "when" && member.key != kNoteKey) has_renamed |= rename_metadata_targets(to_kraft, member.value);
  }
  return has_renamed;
}

void carry_session_timeout(const LoadOptions& options, Value& cluster, sim::Plan::Notes& notes) {
  const bool to_kraft = options.mode == "kraft";
  const std::string_view from = session_timeout_key(!to_kraft), to = session_timeout_key(to_kraft);
  const auto value_of = [&](std::string_view key) {
    const Value* written = cluster.find("config") == nullptr ? nullptr : cluster.find("config")->find(key);
    return last_value_in(options.settings, key).value_or(written == nullptr ? "" : written->text);
  };
  const std::string timeout = value_of(from);
  if (timeout.empty()) return;
  Value& config = member_in(cluster, "config");
  erase_member(config, from);
  if (!value_of(to).empty()) return;
  move_to(member_in(config, to) = tree_of_json(json_string(timeout)), config);
  notes.carried_key = from;
  notes.sentences.push_back(fmt::format("{}={} carries over as {}", from, timeout, to));
}

bool has_portable_form(const Value& entry) {
  constexpr auto kHarmedRecords =
      std::to_array<std::string_view>({"record_duplicated", "record_lost", "record_reordered", "records_failed"});
  const Value* never = entry.find("never");
  return is_own_invariant(entry) || entry.find("harm") != nullptr ||
         (never != nullptr && std::ranges::count(kHarmedRecords, never->text) > 0);
}

// Replaces the plan's expectations.
std::optional<sim::Expectation> read_alone(const Value& entry, const Source& source, sim::Plan& plan) {
  Problems problems(source);
  Value list = tree_of_json("[]");
  list.items.push_back(entry);
  read_expectations(list, Names(plan), plan, problems);
  return problems.has_errors() ? std::nullopt : std::optional(plan.expectations.front());
}

}  // namespace

void change_mode(const LoadOptions& options, Value& root, sim::Plan::Notes& notes) {
  const bool to_kraft = options.mode == "kraft";
  erase_member(root, "lesson");
  if (root.find("faults") != nullptr && rename_metadata_targets(to_kraft, member_in(root, "faults")))
    notes.sentences.emplace_back(to_kraft ? "the faults hit all controllers instead of ZooKeeper"
                                          : "the faults hit ZooKeeper instead of the controllers");
  Value& cluster = member_in(root, "cluster");
  exchange_metadata_servers(cluster);
  carry_session_timeout(options, cluster, notes);
  Value mode = tree_of_json(json_string(options.mode));
  move_to(mode, cluster.find("mode") != nullptr ? *cluster.find("mode") : cluster);
  member_in(cluster, "mode") = mode;
  if (to_kraft) return erase_member(cluster, "zookeeper_tick_ms");
  for (const std::string_view key : {"controllers", "voters", "bootstrap_servers"}) erase_member(cluster, key);
  for (Member& part : cluster.members) {
    if (part.key == "down" || part.key == "ephemeral") std::erase_if(part.value.items, is_other_server);
  }
}

bool fits_kraft_too(const Value& root, const LoadOptions& options, const Source& source) {
  const auto read = [&](const Value& scenario) {
    Problems problems(source);
    sim::Plan plan = read_plan(scenario, "", problems, options);
    return problems.finish(std::move(plan));
  };
  const auto idle_keys = [](const Result<sim::Plan>& result) {
    return std::ranges::count(result.warnings, "no-effect", &Problem::code);
  };
  Value other = root;
  member_in(member_in(other, "cluster"), "mode") = tree_of_json(R"("kraft")");
  const Result<sim::Plan> kraft = read(other);
  if (!kraft.value || (idle_keys(kraft) > 0 && idle_keys(kraft) > idle_keys(read(root)))) return false;
  const auto applies = [](model::InvariantId id) { return model::applies_in(model::row_of(id).modes, true); };
  return std::ranges::all_of(kraft.value->exposes, applies) &&
         std::ranges::none_of(kraft.value->expectations, [&](const sim::Expectation& row) {
           return row.form == sim::Expectation::Form::violates ? !applies(row.invariant)
                                                               : needs_other_mode(row, kraft.value->config);
         });
}

std::vector<std::string> keep_portable_expectations(const Value& original, const LoadOptions& options,
                                                    const Source& source, Value& root) {
  std::vector<std::string> dropped;
  if (const Value* list = root.find("expect"); list != nullptr && list->items.size() <= kExpectationsMax) {
    Problems ignored(source);
    sim::Plan before = read_plan(original, "", ignored), after = read_plan(root, "", ignored, options);
    std::erase_if(member_in(root, "expect").items, [&](const Value& entry) {
      const auto was = read_alone(entry, source, before), is = read_alone(entry, source, after);
      // A guard that neither mode can read stays, so that the loader reports its mistake.
      if (has_portable_form(entry) && (is ? !needs_other_mode(*is, after.config) : !was)) return false;
      dropped.push_back(was ? was->text : json_of(entry));
      return true;
    });
  }
  if (const Value* exposes = root.find("exposes")) {
    for (const Value& invariant : exposes->items) dropped.push_back("exposes " + invariant.text);
    erase_member(root, "exposes");
  }
  return dropped;
}

}  // namespace scenarios
