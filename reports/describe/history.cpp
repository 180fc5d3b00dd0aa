#include "reports/describe/history.h"

#include <fmt/format.h>

#include <vector>

#include "model/base/lower_case.h"
#include "model/rules/changes.h"
#include "reports/text/json_writer.h"
#include "reports/text/words.h"

namespace reports {
namespace {

using model::Change;
using model::Gate;
using model::Modes;
using model::Release;

struct Ends {
  Release from, to;
};

Ends ends_of(const Upgrade& upgrade) {
  const std::vector<Release> all = model::releases();
  return {upgrade.from.empty() ? all.front() : model::release_of(upgrade.from).value_or(all.front()),
          upgrade.to.empty() ? all.back() : model::release_of(upgrade.to).value_or(all.back())};
}

std::vector<const Change*> between(const Ends& ends) {
  std::vector<const Change*> found;
  for (const Change& change : model::changes()) {
    if (!model::has(ends.from, change) && model::has(ends.to, change)) found.push_back(&change);
  }
  return found;
}

std::vector<std::string> releases_of(const Change& change) {
  std::vector<std::string> numbers;
  for (const std::string_view number : change.since) {
    if (!number.empty()) numbers.emplace_back(number);
  }
  return numbers;
}

std::string_view mode_of(const Change& change) {
  switch (change.modes) {
    case Modes::both:
      return "both";
    case Modes::zookeeper:
      return "zookeeper";
    case Modes::kraft:
      return "kraft";
  }
  return "";
}

std::string_view upgrade_of(const Change& change) {
  switch (change.gate) {
    case Gate::binary:
      return "brokers";
    case Gate::feature:
      return "feature level";
    case Gate::client:
      return "clients";
  }
  return "";
}

std::string_view gate_text(const Change& change) {
  switch (change.gate) {
    case Gate::binary:
      return "comes with the brokers";
    case Gate::feature:
      return change.modes == Modes::zookeeper ? "comes with inter.broker.protocol.version"
                                              : "comes with the feature level";
    case Gate::client:
      return "comes with the clients";
  }
  return "";
}

std::string scenario_of(const Change& change) { return "scenarios/history/" + model::lower_case(change.id) + ".json"; }

std::string detail_of(const Change& change) {
  std::string text = "since " + joined(releases_of(change), ", ");
  if (change.modes != Modes::both) text += change.modes == Modes::kraft ? "; KRaft mode" : "; ZooKeeper mode";
  text += fmt::format("; {}", gate_text(change));
  if (change.has_scenario) text += fmt::format("; fencepost run {} --without {}", scenario_of(change), change.id);
  return text;
}

}  // namespace

Table history_table(const Upgrade& upgrade) {
  const Ends ends = ends_of(upgrade);
  const std::vector<const Change*> found = between(ends);
  Table table{
      "history",
      fmt::format("Changes to failover, durability and clients from Kafka {} to {}: {}.", model::text_of(ends.from),
                  model::text_of(ends.to), counted(static_cast<std::int64_t>(found.size()), "change")),
      {}};
  for (const Change* change : found) {
    table.rows.push_back({std::string(change->id), std::string(change->what), detail_of(*change)});
  }
  return table;
}

std::string json_of_history(const Upgrade& upgrade) {
  const Ends ends = ends_of(upgrade);
  std::string out;
  JsonWriter json(out, 2);
  const auto list = [&](std::string_view key, const auto& texts) {
    json.key(key);
    json.begin_array();
    for (const auto& text : texts) json.value(text);
    json.end_array();
  };
  json.begin_object();
  json.member("version", 1);
  json.member("from", model::text_of(ends.from));
  json.member("to", model::text_of(ends.to));
  json.key("history");
  json.begin_array();
  for (const Change* change : between(ends)) {
    json.begin_object();
    json.member("name", change->id);
    list("since", releases_of(*change));
    json.member("what", change->what);
    json.member("mode", mode_of(*change));
    json.member("upgrade", upgrade_of(*change));
    list("settings", change->keys);
    list("mends", change->mends);
    json.key("scenario");
    if (change->has_scenario) {
      json.value(scenario_of(*change));
    } else {
      json.null();
    }
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return out;
}

}  // namespace reports
