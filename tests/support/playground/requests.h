// Lets a test use the playground's engine as the page does: it sends requests, edits scenarios and builds faults from
// the catalogue.
#pragma once

#include <doctest/doctest.h>

#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "playground/engine.h"
#include "scenarios/json/text_file.h"
#include "scenarios/json/value_tree.h"
#include "tests/support/json.h"

namespace tests {

inline Json ask_engine(playground::Session& session, const Json& request) {
  return Json::parse(playground::answer(session, request.dump()));
}

inline Json ask_engine(const Json& request) {
  playground::Session session;
  return ask_engine(session, request);
}

// Returns the library's scenario without its expectations, which the page removes at the first edit.
inline Json editable_scenario(const std::string& name) {
  const auto text = scenarios::read_file("scenarios/library/" + name + ".json", scenarios::kTextBytesMax);
  REQUIRE(text.ok());
  Json scenario = Json::parse(scenarios::json_of(scenarios::tree_of_json(*text.value)));
  scenario.erase("expect");
  scenario.erase("exposes");
  return scenario;
}

// Sets the value at the path and creates missing objects, or removes what is at the path if `value` is null.
inline void edit_at(Json& json, std::span<const Json> path, const Json* value) {
  const Json& step = path.front();
  if (step.is<std::int64_t>()) {
    auto& items = std::get<Json::Items>(json.value);
    if (path.size() > 1) return edit_at(items.at(step.index()), path.subspan(1), value);
    REQUIRE(step.index() < items.size());
    if (value != nullptr) items[step.index()] = *value;
    if (value == nullptr) items.erase(items.begin() + step.integer());
  } else if (path.size() > 1) {
    if (!json.contains(step.text())) json.set(step.text(), Json::object());
    edit_at(json.at(step.text()), path.subspan(1), value);
  } else if (value != nullptr) {
    json.set(step.text(), *value);
  } else {
    json.erase(step.text());
  }
}

inline Json with_fault(Json scenario, const Json& fault) {
  Json::Items faults = scenario.contains("faults") ? scenario["faults"].items() : Json::Items();
  faults.push_back(fault);
  scenario.set("faults", faults);
  return scenario;
}

inline bool has_item(const Json& list, const Json& item) {
  return std::find(list.begin(), list.end(), item) != list.end();
}

// Returns faults of a kind of the catalogue: one with the required fields alone, and one for each value of each field.
// The faults name `node`, b3, and the topic "t".
inline std::vector<Json> offered_faults(const Json& kind, const std::string& node, const std::string& at) {
  const Json subjects = {
      {"nodes", node},      {"sides", Json::Items{Json(Json::Items{Json(node)}), Json(Json::Items{Json("b3")})}},
      {"partition", "t-0"}, {"topic", "t"},
      {"rate", "10MB/s"},   {"flag", true}};
  Json plain = Json::object();
  plain.set("at", at);
  plain.set(kind["kind"].text(), subjects[kind["subject"].text()]);
  for (const Json& field : kind["fields"]) {
    if (field["required"] != Json(true)) continue;
    plain.set(field["key"].text(),
              field["values"].empty() ? Json::parse(R"(["b3","b1"])") : field["values"].items()[0]);
  }
  std::vector<Json> faults(1, plain);
  if (kind["can_last"] == Json(true)) faults.emplace_back(plain).set("for", "3s");
  for (const Json& field : kind["fields"]) {
    for (const Json& value : field["values"]) faults.emplace_back(plain).set(field["key"].text(), value);
  }
  return faults;
}

}  // namespace tests
