#include "playground/catalogue.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "model/base/ensure.h"
#include "model/rules/rules.h"
#include "playground/scenario_limits.h"
#include "playground/setting_menus.h"
#include "scenarios/plan/fault_verbs.h"

namespace playground {
namespace {

using sim::FaultKind;

constexpr std::string_view kAnyNode = R"(["zookeeper","broker","controller","client"])";
constexpr std::string_view kServers = R"(["zookeeper","broker","controller"])";
constexpr std::string_view kKafkaServers = R"(["broker","controller"])";
constexpr std::string_view kNoNodes = "[]";
constexpr std::string_view kZooKeeperMode = R"(["zookeeper"])";
constexpr std::string_view kKraftMode = R"(["kraft"])";

// The loader's table has the keys of each fault, and this table adds what a menu needs. A test gives every combination
// that the two tables offer to the loader.
struct FaultOffer {
  FaultKind kind{};
  std::string_view label, meaning, subject;
  std::string_view nodes;                               // JSON
  std::string_view modes = R"(["zookeeper","kraft"])";  // JSON
};
constexpr std::array<FaultOffer, sim::kFaultKinds> kFaultOffers{{
    {FaultKind::crash, "Crash", "The process dies at once. It loses its memory and keeps its disk.", "nodes", kAnyNode},
    {FaultKind::power_loss, "Cut the power", "The machine goes silent and loses what it had not written to disk.",
     "nodes", kAnyNode},
    {FaultKind::stop, "Shut down", "The server hands over its leaderships and then exits.", "nodes", kKafkaServers},
    {FaultKind::start, "Start", "A process that is not running starts again.", "nodes", kAnyNode},
    {FaultKind::pause, "Pause", "The process freezes, as in a long garbage collection. Its connections stay open.",
     "nodes", kAnyNode},
    {FaultKind::resume, "Resume", "A paused process continues where it stopped.", "nodes", kAnyNode},
    {FaultKind::cut, "Cut the network", "No packet gets through between the two sides.", "sides", kAnyNode},
    {FaultKind::heal, "Heal the network", "Every cut, delay and packet loss between the two sides ends.", "sides",
     kAnyNode},
    {FaultKind::delay, "Delay packets", "Every packet between the two sides takes longer.", "sides", kAnyNode},
    {FaultKind::lose, "Lose packets", "Some packets between the two sides are lost, and TCP sends them again.", "sides",
     kAnyNode},
    {FaultKind::reset, "Reset connections", "The connections between the two sides close and lose their messages.",
     "sides", kAnyNode},
    {FaultKind::wipe, "Wipe the disk", "The server crashes and gets an empty disk.", "nodes", kKafkaServers},
    {FaultKind::slow_disk, "Slow the disk", "Every write to the disk takes longer.", "nodes", kServers},
    {FaultKind::clock_rate, "Skew the clock", "The machine's clock runs fast or slow, and so do its timers.", "nodes",
     kAnyNode},
    {FaultKind::expire_session, "Expire the session",
     "ZooKeeper ends the broker's session and deletes its ephemeral nodes.", "nodes", R"(["broker"])", kZooKeeperMode},
    {FaultKind::elect, "Elect a leader", "An operator asks the controller to elect the partition's leader.",
     "partition", kNoNodes},
    {FaultKind::move_controller, "Move the controller",
     "An operator deletes /controller, so the brokers elect a controller again.", "flag", kNoNodes, kZooKeeperMode},
    {FaultKind::create_topic, "Create the topic late", "The topic is created at this time instead of during the boot.",
     "topic", kNoNodes},
    {FaultKind::alter_config, "Change a topic setting",
     "An operator changes a setting of the topic while the cluster runs.", "topic", kNoNodes},
    {FaultKind::reassign, "Reassign", "An operator moves the partition to other brokers.", "partition", kNoNodes},
    {FaultKind::add_voter, "Add as a voter", "The controller joins the quorum's voters. This needs kraft.version 1.",
     "nodes", R"(["controller"])", kKraftMode},
    {FaultKind::remove_voter, "Remove as a voter",
     "The controller leaves the quorum's voters. This needs kraft.version 1.", "nodes", R"(["controller"])",
     kKraftMode},
    {FaultKind::throttle, "Throttle replication", "An operator limits how fast throttled replicas are copied.", "rate",
     kNoNodes},
}};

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

// "create_topic" takes the topic out of the boot. With "alter_config", brokers watch ZooKeeper for changed settings
// from their start.
bool changes_the_boot(FaultKind kind) { return kind == FaultKind::create_topic || kind == FaultKind::alter_config; }

void write_raw_member(reports::JsonWriter& json, std::string_view key, std::string_view value) {
  json.key(key);
  json.raw(value);
}

void write_fault_fields(reports::JsonWriter& json, const scenarios::FaultVerb& verb) {
  json.key("fields");
  json.begin_array();
  for (const std::string_view key : verb.also) {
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

void write_fault_kinds(reports::JsonWriter& json) {
  json.key("faults");
  json.begin_array();
  for (const scenarios::FaultVerb& verb : scenarios::fault_verbs()) {
    const FaultOffer& offer = kFaultOffers.at(static_cast<std::size_t>(verb.kind));
    ENSURE(offer.kind == verb.kind);
    json.begin_object();
    json.member("kind", verb.key);
    json.member("label", offer.label);
    json.member("meaning", offer.meaning);
    json.member("subject", offer.subject);
    write_raw_member(json, "nodes", offer.nodes);
    write_raw_member(json, "modes", offer.modes);
    json.member("can_last", verb.can_last);
    json.member("act", sim::traits_of(verb.kind).is_act);
    json.member("restarts", changes_the_boot(verb.kind));
    write_fault_fields(json, verb);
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

void write_catalogue(reports::JsonWriter& json) {
  write_fault_kinds(json);
  write_modes(json);
  write_setting_choices(json);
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
