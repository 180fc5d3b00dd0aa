#include "playground/mode_switch.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "model/rules/releases.h"
#include "model/rules/rules.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/mode_change.h"
#include "scenarios/write/writer.h"

namespace playground {
namespace {

using scenarios::json_string;
using scenarios::Value;

// Makes each edit in a copy of the scenario's tree, and writes the same edit for the page. The copy keeps the places
// of the text, so the loader's errors for the copy show which further parts must be removed.
struct ModeEdits {
  reports::JsonWriter& json;
  const scenarios::Source& source;
  bool to_kraft = false;
};

// `path` has the steps of a JSON list, without the brackets. An empty `value` removes what is at the path.
void write_edit(const ModeEdits& edits, const std::string& path, std::string_view value) {
  edits.json.begin_object();
  edits.json.key("path");
  edits.json.raw("[" + path + "]");
  if (!value.empty()) edits.json.member("value", value);
  edits.json.end_object();
}

std::string path_to(const std::string& parent, const std::string& step) {
  return parent.empty() ? step : parent + "," + step;
}

void remove_key(const ModeEdits& edits, Value& object, const std::string& path, std::string_view key) {
  if (object.find(key) == nullptr) return;
  scenarios::erase_member(object, key);
  write_edit(edits, path_to(path, json_string(key)), "");
}

void set_cluster_text(const ModeEdits& edits, Value& cluster, std::string_view key, std::string_view text) {
  scenarios::member_in(cluster, key) = scenarios::tree_of_json(json_string(text));
  write_edit(edits, R"("cluster",)" + json_string(key), text);
}

// Returns the version nearest to `version` that runs in the mode.
std::string nearest_version(const std::string& version, bool is_kraft) {
  const model::Release wanted = model::release_of(version).value_or(model::Release{});
  std::string nearest;
  for (const model::Profile& profile : model::profiles()) {
    if (!(is_kraft ? profile.kraft : profile.zookeeper)) continue;
    const std::int32_t line = model::release_of(profile.version).value_or(model::Release{}).line;
    if (line == wanted.line) return version;
    if (nearest.empty() || line < wanted.line) nearest = profile.version;
  }
  return nearest;
}

void rename_metadata_target(const ModeEdits& edits, Value& value, const std::string& path) {
  if (value.is_string() && value.text == (edits.to_kraft ? "zookeeper" : "controllers")) {
    value.text = edits.to_kraft ? "controllers" : "zookeeper";
    write_edit(edits, path, value.text);
  }
  for (std::size_t i = 0; i < value.items.size(); ++i) {
    rename_metadata_target(edits, value.items[i], path_to(path, std::to_string(i)));
  }
  for (scenarios::Member& member : value.members) {
    rename_metadata_target(edits, member.value, path_to(path, json_string(member.key)));
  }
}

// A session timeout that the scenario sets holds in the other mode too, so that only the mode changes.
void carry_session_timeout(const ModeEdits& edits, Value& cluster) {
  const std::string_view from = scenarios::session_timeout_key(!edits.to_kraft),
                         to = scenarios::session_timeout_key(edits.to_kraft);
  const Value* config = cluster.find("config");
  const Value* timeout = config == nullptr ? nullptr : config->find(from);
  if (timeout == nullptr || config->find(to) != nullptr) return;
  write_edit(edits, R"("cluster","config",)" + json_string(to),
             timeout->is_string() ? timeout->text : scenarios::json_of(*timeout));
  remove_key(edits, scenarios::member_in(cluster, "config"), R"("cluster","config")", from);
}

bool has_error_within(const std::vector<scenarios::Problem>& errors, scenarios::Position begin,
                      scenarios::Position end) {
  return std::ranges::any_of(errors, [&](const scenarios::Problem& error) {
    const std::pair place{error.line, error.column};
    return std::pair{begin.line, begin.column} <= place && place < std::pair{end.line, end.column};
  });
}

// Items are removed from the last to the first, so that the indexes of the remaining edits stay valid.
void remove_refused(const ModeEdits& edits, const Value* parent, const std::string& path,
                    const std::vector<scenarios::Problem>& errors) {
  if (parent == nullptr) return;
  for (std::size_t i = parent->items.size(); i-- > 0;) {
    const Value& item = parent->items[i];
    if (!has_error_within(errors, item.at, edits.source.position(item.end))) continue;
    write_edit(edits, path_to(path, std::to_string(i)), "");
  }
  for (const scenarios::Member& member : parent->members) {
    if (!has_error_within(errors, member.key_at, edits.source.position(member.value.end))) continue;
    write_edit(edits, path_to(path, json_string(member.key)), "");
  }
}

}  // namespace

void write_mode_switch(reports::JsonWriter& json, const sim::Plan& plan, const Value& root,
                       const scenarios::Source& source, const std::vector<scenarios::JsonEdit>& first) {
  const ModeEdits edits{json, source, !plan.config.is_kraft()};
  json.key("other_mode");
  json.begin_array();
  if (const std::string list = json_of(first); !first.empty()) json.raw(list.substr(1, list.size() - 2));
  Value tree = root;
  for (const std::string_view key : {"expect", "exposes", "lesson", "pins"}) remove_key(edits, tree, "", key);
  if (tree.find("faults") != nullptr)
    rename_metadata_target(edits, scenarios::member_in(tree, "faults"), R"("faults")");
  // An open end must not refuse a late fault.
  if (tree.find("until") == nullptr) member_in(tree, "until") = scenarios::time_value({plan.until.us});

  Value& cluster = scenarios::member_in(tree, "cluster");  // a new member of `tree` would invalidate this reference
  set_cluster_text(edits, cluster, "mode", edits.to_kraft ? "kraft" : "zookeeper");
  carry_session_timeout(edits, cluster);
  const std::string version = nearest_version(plan.version, edits.to_kraft);
  if (version != plan.version) set_cluster_text(edits, cluster, "version", version);
  for (const std::string_view key : {"controllers", "voters", "bootstrap_servers"}) {
    remove_key(edits, cluster, R"("cluster")", key);
  }

  scenarios::Problems problems(source);
  scenarios::read_plan(tree, plan.file, problems);
  const std::vector<scenarios::Problem> errors = problems.finish(0).errors;
  remove_refused(edits, tree.find("faults"), R"("faults")", errors);
  for (const std::string_view key : {"config", "down", "ephemeral", "per_broker"}) {
    remove_refused(edits, cluster.find(key), R"("cluster",)" + json_string(key), errors);
  }
  if (const Value* racks = cluster.find("racks")) {
    for (const scenarios::Member& rack : racks->members) {
      remove_refused(edits, &rack.value, R"("cluster","racks",)" + json_string(rack.key), errors);
    }
  }
  json.end_array();
}

}  // namespace playground
