#include "scenarios/plan/code_places.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "scenarios/json/decode.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/plan/names.h"

namespace scenarios {
namespace {

constexpr auto kPlaceKinds = std::to_array<std::string_view>({"enters", "leaves", "logs", "metadata_record"});
constexpr auto kPlaceKeys =
    std::to_array<std::string_view>({"enters", "leaves", "logs", "metadata_record", "node", "nth", "thread"});
constexpr std::int64_t kNthCallMax = 1'000'000'000;
constexpr std::size_t kPlaceTextMax = 500;
constexpr std::string_view kPlaceExample = R"({"enters": "Partition.makeLeader", "node": "b1"})";

bool is_java_name(std::string_view name) {
  constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_$.";
  return !name.empty() && name.find_first_not_of(kAllowed) == std::string_view::npos && !name.starts_with('.') &&
         !name.ends_with('.') && name.find("..") == std::string_view::npos;
}

// "CLASS.METHOD", and optionally the type of the first parameter in parentheses.
bool is_method_name(std::string_view text) {
  const std::size_t open = text.find('(');
  const std::string_view method = text.substr(0, open);
  if (!is_java_name(method) || method.find('.') == std::string_view::npos) return false;
  if (open == std::string_view::npos) return true;
  return text.ends_with(')') && is_java_name(text.substr(open + 1, text.size() - open - 2));
}

void check_place_text(const Member& kind, const FaultContext& context) {
  Problems& problems = context.problems;
  const auto text = read_text(kind.value, "\"" + kind.key + "\"", problems);
  if (!text) return;
  const auto refuse = [&](const std::string& problem, const char* hint) {
    problems.error("bad-value", kind.value, problem, hint);
  };
  if (text->size() > kPlaceTextMax) {
    refuse(fmt::format("a place has at most {} characters", kPlaceTextMax), "write a part of it");
  } else if (kind.key == "logs") {
    if (text->find_first_not_of(". ") == std::string::npos || text->find_first_of("\r\n") != std::string::npos)
      refuse(R"("logs" needs words of one line)", R"(write "Leader t-0 ... starts at"; "..." stands for any text)");
  } else if (kind.key != "metadata_record") {
    if (!is_method_name(*text))
      refuse(json_string(*text) + " does not name a class and its method",
             R"j(write "Partition.makeLeader", or "MetadataDelta.replay(TopicRecord)" to choose an overload)j");
  } else if (!context.plan.config.is_kraft()) {
    refuse("ZooKeeper mode has no metadata records", R"(use KRaft mode, or name a method in "enters")");
  } else if (!is_java_name(*text) || !text->ends_with("Record")) {
    refuse(json_string(*text) + " is not the type of a metadata record", R"(write "PartitionChangeRecord")");
  }
}

void check_place_node(const Value& name, const FaultContext& context) {
  if (!read_text(name, "\"node\"", context.problems)) return;
  const model::ClusterConfig& config = context.plan.config;
  const std::optional<model::NodeId> node = context.names.node(name.text);
  if (node && (config.is_broker(*node) || config.is_controller(*node))) return;
  context.problems.error("bad-target", name,
                         fmt::format("a place is on a broker or a controller, and {} names none", json_of(name)),
                         R"(write a server's name, such as "b1")");
}

// Returns the place as the player takes it. After a report, it may lack members.
Value read_code_place(const Member& member, const FaultContext& context) {
  Problems& problems = context.problems;
  const Value& written = member.value;
  Value place = tree_of_json("{}");
  if (!names_place(written)) {
    problems.error("bad-value", written, fmt::format("\"{}\" needs a place in Kafka's code", member.key),
                   fmt::format("write {}", kPlaceExample));
    return place;
  }
  check_keys(written, kPlaceKeys, "a place", problems);
  for (const Member& kind : written.members) {
    if (!std::ranges::contains(kPlaceKinds, kind.key)) continue;
    if (const Value* first = place.find("kind")) {
      problems.error_at_key("conflict", kind, fmt::format(R"(a place has either "{}" or "{}")", first->text, kind.key),
                            "make it two entries");
      continue;
    }
    check_place_text(kind, context);
    member_in(place, "kind") = tree_of_json(json_string(kind.key));
    member_in(place, "text") = kind.value;
  }
  if (const Value* node = need(written, "node", member, "\"b1\"", problems)) {
    check_place_node(*node, context);
    member_in(place, "node") = *node;
  }
  if (const Value* nth = written.find("nth"); nth != nullptr && read_integer(*nth, "\"nth\"", 1, kNthCallMax, problems))
    member_in(place, "nth") = *nth;
  if (const Value* thread = written.find("thread"); thread != nullptr && read_text(*thread, "\"thread\"", problems))
    member_in(place, "thread") = *thread;
  return place;
}

// Returns the name of the server, or an empty text after a report.
std::string read_fault_of_thread(const KafkaAct& act) {
  Problems& problems = act.context.problems;
  const std::string verb = json_string(act.verb.key);
  if (act.fault.when_place.empty()) {
    problems.error_at_key("conflict", act.verb, verb + " exists only at a place in Kafka's code",
                          fmt::format(R"(write this fault in JSON, with "when": {})", kPlaceExample));
    return "";
  }
  if (!act.verb.value.boolean)
    problems.error("wrong-type", act.verb.value, verb + " takes its server from \"when\"", "write " + verb + ": true");
  if (const Member* after = act.object.find_member("after"))
    problems.error_at_key("conflict", *after, verb + " strikes at its place, and not later", "remove \"after\"");
  const Value server = part_or_null(tree_of_json(act.fault.when_place), "node");
  if (const std::optional<model::NodeId> node = act.context.names.node(server.text)) {
    sim::Target& target = act.fault.who.emplace_back();
    target.node = *node;
    target.text = server.text;
  }
  return server.text;
}

}  // namespace

bool names_place(const Value& when) {
  return std::ranges::any_of(kPlaceKinds, [&](std::string_view kind) { return when.find(kind) != nullptr; });
}

void read_place_trigger(const Member& when, sim::Fault& fault, const FaultContext& context) {
  refuse_in_model(when, "a place exists only in Kafka's own code", context.problems);
  fault.when_place = json_of(read_code_place(when, context));
}

void read_hold_thread(const KafkaAct& act) {
  const std::string server = read_fault_of_thread(act);
  act.fault.text = "hold a thread of " + server;
  if (const Member* until = act.object.find_member("until")) {
    member_in(act.step, "until") = read_code_place(*until, act.context);
  } else if (!server.empty() && act.object.find("for") == nullptr) {
    act.context.problems.error("missing-key", act.object, "when does the thread go on?",
                               R"(add "for": "2s", or another place in "until")");
  }
}

void read_fail_io(const KafkaAct& act) { act.fault.text = "fail a file operation of " + read_fault_of_thread(act); }

}  // namespace scenarios
