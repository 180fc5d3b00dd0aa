#include "playground/catalogue.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "model/base/ensure.h"
#include "model/rules/rules.h"
#include "playground/scenario_limits.h"
#include "playground/setting_menus.h"
#include "sim/kernel/fault_kind.h"

namespace playground {
namespace {

struct FieldOffer {
  std::string_view key, label;
  bool is_required = false;
  std::string_view values;  // JSON; empty: only the text editor offers the field
};
constexpr auto kFieldOffers = std::to_array<FieldOffer>({
    {"by", "Added time", true, R"(["500ms","100ms","2s","10s"])"},
    {"config", "Setting", true,
     R"([{"min.insync.replicas":2},{"min.insync.replicas":1},{"min.insync.replicas":3},)"
     R"({"unclean.leader.election.enable":true},{"unclean.leader.election.enable":false}])"},
    {"factor", "", false, ""},  // it cannot be combined with "by"
    {"jitter", "Jitter", false, R"(["20ms","100ms"])"},
    {"one_way", "One direction only", false, "[true]"},
    {"rate", "Speed of the clock", true, R"(["200%","110%","90%","50%"])"},
    {"ratio", "Share of packets", true, R"(["30%","10%","60%"])"},
    {"throttle", "Throttle", false, R"(["10MB/s","1MB/s"])"},
    {"to", "New replicas", true, "[]"},
    {"type", "Type of election", false, R"(["preferred","unclean"])"},
});

void write_raw_member(reports::JsonWriter& json, std::string_view key, std::string_view value) {
  json.key(key);
  json.raw(value);
}

void write_fault_fields(reports::JsonWriter& json, const sim::FaultTraits& fault) {
  json.key("fields");
  json.begin_array();
  for (const std::string_view key : fault.members) {
    if (key.empty()) continue;
    const auto field = std::ranges::find(kFieldOffers, key, &FieldOffer::key);
    ENSURE(field != kFieldOffers.end());
    if (field->values.empty()) continue;
    json.begin_object();
    json.member("key", key);
    json.member("label", field->label);
    json.member("required", field->is_required);
    write_raw_member(json, "values", field->values);
    json.end_object();
  }
  json.end_array();
}

void write_fault_scope(reports::JsonWriter& json, const sim::FaultTraits& fault) {
  constexpr auto kSubjects = std::to_array<std::string_view>({"nodes", "sides", "partition", "topic", "flag", "rate"});
  json.member("subject", kSubjects.at(static_cast<std::size_t>(fault.subject)));
  json.key("nodes");
  json.begin_array();
  if (fault.nodes.zookeeper) json.value("zookeeper");
  if (fault.nodes.brokers) json.value("broker");
  if (fault.nodes.controllers) json.value("controller");
  if (fault.nodes.clients) json.value("client");
  json.end_array();
  json.key("modes");
  json.begin_array();
  for (const std::string_view mode : {"zookeeper", "kraft"}) {
    if (fault.only_mode.empty() || fault.only_mode == mode) json.value(mode);
  }
  json.end_array();
}

void write_fault_kinds(reports::JsonWriter& json) {
  json.key("faults");
  json.begin_array();
  for (const sim::FaultTraits& fault : sim::fault_table()) {
    if (fault.kind == sim::FaultKind::stall) continue;  // the menu does not tell consumers from producers
    json.begin_object();
    json.member("kind", fault.name);
    json.member("label", fault.label);
    json.member("meaning", fault.summary);
    write_fault_scope(json, fault);
    json.member("can_last", fault.can_last());
    json.member("act", fault.is_act);
    json.member("restarts", fault.changes_boot);
    write_fault_fields(json, fault);
    json.end_object();
  }
  json.end_array();
}

void write_modes(reports::JsonWriter& json) {
  json.key("modes");
  json.begin_array();
  for (const bool is_kraft : {false, true}) {
    json.begin_object();
    json.member("mode", is_kraft ? "kraft" : "zookeeper");
    json.member("label", is_kraft ? "KRaft" : "ZooKeeper");
    json.key("versions");
    json.begin_array();
    for (const model::Profile& profile : model::profiles()) {
      if (is_kraft ? profile.kraft : profile.zookeeper) json.value(profile.version);
    }
    json.end_array();
    json.end_object();
  }
  json.end_array();
}

}  // namespace

void write_term(reports::JsonWriter& json, const reports::Term& term) {
  json.begin_object();
  json.member("name", term.name);
  json.member("meaning", term.meaning);
  json.list("words", reports::words_of_term(term));
  json.end_object();
}

void write_catalogue(reports::JsonWriter& json) {
  write_fault_kinds(json);
  write_modes(json);
  write_setting_choices(json);
  json.key("terms");
  json.begin_array();
  for (const reports::Term& term : reports::glossary()) write_term(json, term);
  json.end_array();
  json.key("limits");
  json.begin_object();
  json.member("text_bytes", kScenarioBytesMax);
  json.member("nodes", kNodesMax);
  json.member("partitions", kPartitionsMax);
  json.member("events", kEventsMax);
  json.end_object();
}

ProblemList answer_catalogue(const scenarios::Value& /*request*/, Session& /*session*/, reports::JsonWriter& json) {
  write_catalogue(json);
  return {};
}

}  // namespace playground
