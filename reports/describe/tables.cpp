#include "reports/describe/tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "model/facts/facts.h"
#include "model/invariants/invariant.h"
#include "model/invariants/sightings.h"
#include "model/rules/changes.h"
#include "reports/run/settings.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"
#include "scenarios/on_kafka/invariants.h"

namespace reports {
namespace {

// Says how a release differs from the release in the row above. `previous` is null for the oldest release.
std::string rule_text(const model::Profile& profile, const model::Profile* previous) {
  std::string text = !profile.kraft ? "ZooKeeper mode." : profile.zookeeper ? "Both modes." : "KRaft mode.";
  if (previous == nullptr) return text + " This release has none of the changes below.";
  const model::Release release = model::release_of(profile.version).value();
  const model::Release before = model::release_of(previous->version).value();
  std::string added;
  for (const model::Change& change : model::changes()) {
    if (!model::has(release, change) || model::has(before, change)) continue;
    const std::string_view mode = change.modes == model::Modes::both    ? ""
                                  : change.modes == model::Modes::kraft ? " (KRaft)"
                                                                        : " (ZooKeeper)";
    added += fmt::format(" {}{}: {}", change.id, mode, change.what);
  }
  return fmt::format("{} The rules of {} apply{}.{}", text, previous->version,
                     added.empty() ? "" : ", with these changes", added);
}

std::string defaults_text(const model::Profile& profile) {
  std::string text;
  const auto differences = [&](const std::vector<Setting>& now, const std::vector<Setting>& usual) {
    for (std::size_t i = 0; i < now.size(); ++i) {
      if (now[i].value != usual[i].value)
        text += fmt::format("{}{}={}", text.empty() ? "" : ", ", now[i].key, now[i].value);
    }
  };
  const model::Profile& newest = model::profiles().back();
  differences(settings_of(profile.broker), settings_of(newest.broker));
  differences(settings_of(profile.producer), settings_of(newest.producer));
  return text.empty() ? "" : "other defaults: " + text;
}

std::string_view kind_of(model::InvariantKind kind) {
  return kind == model::InvariantKind::safety ? "safety" : "liveness";
}

std::string_view only_mode(const model::Defect& defect) {
  switch (defect.modes) {
    case model::Modes::both:
      return "";
    case model::Modes::zookeeper:
      return "ZooKeeper mode only; ";
    case model::Modes::kraft:
      return "KRaft mode only; ";
  }
  return "";
}

std::vector<std::string> broken_by(const model::Defect& defect) {
  std::vector<std::string> names;
  for (const model::Invariant& row : model::invariants()) {
    if (model::is_seen_to_break(defect.name, row.name)) names.emplace_back(row.name);
  }
  return names;
}

// The one that the invariant's row names comes first.
std::vector<std::string> breakers_of(const model::Invariant& row) {
  std::vector<std::string> names{std::string(row.broken_by)};
  for (const model::Defect& defect : model::defects()) {
    if (defect.name != row.broken_by && model::is_seen_to_break(defect.name, row.name)) names.emplace_back(defect.name);
  }
  return names;
}

}  // namespace

Table facts_table() {
  Table table{"facts", "The facts that a run can emit, with the names that \"expect\", \"when\" and JSON use.", {}};
  for (const model::FactRow& row : model::fact_rows())
    table.rows.push_back({std::string(row.name), std::string(row.meaning), ""});
  return table;
}

Table rules_table() {
  Table table{"rules",
              "The rules that a cluster can follow: each Kafka version (\"version\" in a scenario), oldest first, and "
              "the wrong rules that --defect NAME plants.",
              {}};
  const model::Profile* previous = nullptr;
  for (const model::Profile& profile : model::profiles()) {
    table.rows.push_back({std::string(profile.version), rule_text(profile, previous), defaults_text(profile)});
    previous = &profile;
  }
  for (TableRow& row : defects_table().rows) table.rows.push_back(std::move(row));
  return table;
}

Table defects_table() {
  Table table{
      "defects",
      "Wrong decisions that --defect NAME plants, to see which check notices. At least 500 random runs of each defect "
      "show which invariants it breaks. An invariant that breaks in fewer than 1% of runs may be missing.",
      {}};
  for (const model::Defect& defect : model::defects()) {
    const std::vector<std::string> broken = broken_by(defect);
    table.rows.push_back({std::string(defect.name), std::string(defect.breaks),
                          fmt::format("{}{}", only_mode(defect),
                                      broken.empty() ? "changes what happens, and breaks no invariant in those runs"
                                                     : "breaks " + joined(broken, ", "))});
  }
  return table;
}

Table invariants_table() {
  Table table{"invariants",
              "The invariants of every run. Safety is checked at every instant, and liveness once the faults are over. "
              "An invariant is exercised when its precondition occurs, and \"exposes\" in a scenario requires that. "
              "No gap and no baseline excuses an absolute invariant. "
              "\"fencepost describe defects\" says how the defects that break it were found.",
              {}};
  for (const model::Invariant& row : model::invariants()) {
    table.rows.push_back(
        {std::string(row.name), std::string(row.statement),
         fmt::format("{}{}; exercised when {}; broken by {}", kind_of(row.kind), row.is_absolute ? ", absolute" : "",
                     row.precondition, joined(breakers_of(row), ", "))});
  }
  for (const scenarios::InvariantWords& row : scenarios::kKafkaInvariants) {
    table.rows.push_back({std::string(row.name), std::string(row.statement),
                          fmt::format("{}; only for Kafka's own code, with --on-kafka", kind_of(row.kind))});
  }
  return table;
}

std::string text_of_table(const Table& table, std::size_t columns) {
  std::string out;
  append_wrapped(out, table.about, 0, columns);
  out += '\n';
  std::size_t width = 0;
  for (const TableRow& row : table.rows) width = std::max(width, row.name.size());
  // Long names stand on a line of their own instead of leaving no room for the text.
  const std::size_t indent = std::min<std::size_t>(width + 2, 32);
  for (const TableRow& row : table.rows) {
    out += row.name;
    if (row.name.size() + 2 > indent) {
      out += '\n';
      out.append(indent, ' ');
    } else {
      out.append(indent - row.name.size(), ' ');
    }
    append_wrapped(out, row.what, indent, columns);
    for (const std::string& paragraph : {row.why, row.condition}) {
      if (paragraph.empty()) continue;
      out.append(indent, ' ');
      append_wrapped(out, paragraph, indent, columns);
    }
  }
  return out;
}

std::string json_of_invariants() {
  std::string out;
  JsonWriter json(out, 2);
  json.begin_object();
  json.member("version", 1);
  json.key("invariants");
  json.begin_array();
  for (std::size_t i = 0; i < model::invariants().size() + scenarios::kKafkaInvariants.size(); ++i) {
    const scenarios::InvariantWords words = scenarios::invariant_words(i);
    const model::Invariant* row = model::find_invariant(words.name);
    json.begin_object();
    json.member("name", words.name);
    json.member("promise", words.statement);
    json.member("kind", kind_of(words.kind));
    json.member("absolute", row != nullptr && row->is_absolute);
    json.member("precondition", row != nullptr ? row->precondition : "Kafka's own code is played with --on-kafka");
    json.list("broken_by", row != nullptr ? breakers_of(*row) : std::vector<std::string>());
    json.member("only_on_kafka", row == nullptr);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return out;
}

std::string json_of_table(const Table& table) {
  const bool has_reasons =
      std::any_of(table.rows.begin(), table.rows.end(), [](const TableRow& row) { return !row.why.empty(); });
  std::string out;
  JsonWriter json(out, 2);
  json.begin_object();
  json.member("version", 1);
  json.key(table.topic);
  json.begin_array();
  for (const TableRow& row : table.rows) {
    json.begin_object();
    json.member("name", row.name);
    json.member("what", row.what);
    if (has_reasons) json.member("why", row.why);
    if (!row.condition.empty()) json.member("condition", row.condition);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return out;
}

}  // namespace reports
