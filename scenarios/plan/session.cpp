#include "scenarios/plan/session.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <set>

#include "model/client/group.h"
#include "scenarios/json/decode.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/faults.h"
#include "scenarios/plan/names.h"
#include "scenarios/plan/plan_reader.h"
#include "scenarios/plan/session_inputs.h"
#include "scenarios/plan/session_testing.h"
#include "scenarios/plan/topics.h"

namespace scenarios {
namespace {

// Format 2 adds "command_stop". Format 3 adds "only_named", "result", "topics" and two kinds of input. Format 4 adds
// the members of read_testing(). Format 5 adds "count", "last_error", "reordered" and the "kind" of a fault.
constexpr std::int64_t kSessionFormat = 5;
constexpr auto kSessionKeys = std::to_array<std::string_view>({"application_faults",
                                                               "behind_us",
                                                               "check",
                                                               "check_exit",
                                                               "command_exit",
                                                               "command_stop",
                                                               "count",
                                                               "drill",
                                                               "feed",
                                                               "fingerprint",
                                                               "format",
                                                               "groups",
                                                               "inputs",
                                                               "last_error",
                                                               "lead_in_us",
                                                               "limit",
                                                               "name",
                                                               "note",
                                                               "only_named",
                                                               "refusals",
                                                               "reordered",
                                                               "result",
                                                               "strict",
                                                               "stuck",
                                                               "topics",
                                                               "unacknowledged",
                                                               "until_us",
                                                               "writers"});

// "my-service", then "my-service.2". A client.id may have any characters, but the name of a node may not.
std::string writer_name(std::string stem, const model::ClusterConfig& config) {
  constexpr std::size_t kStemMax = 24;
  stem.resize(std::min(stem.size(), kStemMax));
  std::ranges::replace_if(
      stem,
      [](char c) {
        return !is_name(std::string{'a', c});
      },
      '_');
  if (!is_name(stem)) stem = "writer";
  const Names names(config);
  std::string name = stem;
  for (int number = 2; names.node(name); ++number) name = fmt::format("{}.{}", stem, number);
  return name;
}

void read_writer(const Value& value, sim::Plan& plan, Problems& problems) {
  const SessionMembers members{value, problems};
  model::ClusterConfig& config = plan.config;
  const sim::SessionWriter& writer = plan.session.own().writers.emplace_back(sim::SessionWriter{
      members.text("client_id"),
      Names(config).find_topic(members.text("topic"), value, problems).value_or(model::TopicId{}),
      static_cast<model::Acks>(members.integer("acks", -1, 1).value_or(-1)), members.flag("idempotent"),
      members.flag("ambiguous"), static_cast<std::int32_t>(members.integer("record_bytes", 0, INT32_MAX).value_or(0))});
  config.producers.push_back(
      {.name = writer_name(plan.session->name.empty() ? writer.client_id : plan.session->name, config),
       .topic = writer.topic,
       .acks = writer.acks,
       .enable_idempotence = writer.is_idempotent,
       .record_bytes = writer.record_bytes});
  ++config.real_producers;
}

// A name need not be UTF-8, and its bytes decide on the coordinator. So the file has that partition too.
void read_real_group(const Value& value, model::ClusterConfig& config, Problems& problems) {
  const SessionMembers members{value, problems};
  const model::TopicConfig& topic = config.topic_of(real_group(config, "").offsets);
  const std::int64_t number = members.integer("partition", 0, std::ssize(topic.assignment) - 1).value_or(0);
  config.real_groups.push_back({members.text("name"), model::partition_id(topic.first_partition + number)});
}

void read_ending(const SessionMembers& members, sim::Session& session) {
  if (const Value* value = members.object.find("fingerprint")) {
    const char* end = value->text.data() + value->text.size();
    if (std::from_chars(value->text.data(), end, session.fingerprint.emplace(), 16).ptr != end)
      members.problems.error("bad-value", *value, "a fingerprint has 16 hexadecimal digits");
  }
  if (const auto exit = members.integer("command_exit", 0, 255))
    session.command_exit = static_cast<std::int32_t>(*exit);
  session.behind.us = members.integer("behind_us", 0, INT64_MAX).value_or(0);
  session.limit = members.text("limit");
  const std::vector<std::string> named = members.texts("only_named", kItemsMax);
  const std::set<std::string> harmless(named.begin(), named.end());
  for (const std::string& sentence : members.texts("refusals", kItemsMax))
    session.refusals.push_back({sentence, !harmless.contains(sentence)});
  if (const Value* value = members.object.find("result")) {
    const SessionMembers result{*value, members.problems};
    session.stored = {result.text("verdict"), result.texts("lines", kItemsMax)};
  }
}

// `asked` is the scenario's own "until".
sim::CommandStop read_command_stop(const SessionMembers& members, const sim::Session& session, sim::Time asked) {
  const Value* value = members.object.find("command_stop");
  if (value != nullptr) {
    for (std::size_t i = 0; i < sim::kCommandStops.size(); ++i) {
      if (sim::kCommandStops[i] == value->text) return static_cast<sim::CommandStop>(i);
    }
    members.problems.error("bad-value", *value, R"("command_stop" is "stopped", "killed" or "interrupted")");
  }
  // Format 1 only omits the exit code of a command that got a signal.
  if (session.name.empty() || session.command_exit || session.inputs.empty()) return sim::CommandStop::none;
  const bool is_at_limit = !session.limit.empty() || session.inputs.back().at >= asked;
  return is_at_limit ? sim::CommandStop::stopped : sim::CommandStop::interrupted;
}

}  // namespace

model::RealGroup real_group(const model::ClusterConfig& config, const std::string& name) {
  const model::TopicConfig& topic = *std::ranges::find(config.topics, model::kOffsetsTopic, &model::TopicConfig::name);
  const std::int32_t number = model::partition_for_group(name, static_cast<std::int32_t>(topic.assignment.size()));
  return {name, model::partition_id(topic.first_partition + number)};
}

void set_lead_in(sim::Plan& plan, model::Duration lead_in) {
  sim::Session& session = plan.session.own();
  const model::Duration earlier = lead_in - std::exchange(session.lead_in, lead_in);
  plan.links.stall_shift = plan.links.stall_shift + earlier;
  plan.begins = plan.begins - earlier;
  for (sim::Start& start : plan.starts) {
    if (start.at < sim::Time{0} || start.node == plan.config.application) start.at = start.at - earlier;
  }
  for (sim::Fault& fault : plan.faults) {
    if (fault.at < sim::Time{0}) fault.at = fault.at - earlier;
  }
  for (sim::SessionInput& input : session.inputs) input.at = input.at - earlier;
}

void read_session(const Value& value, sim::Plan& plan, Problems& problems) {
  if (!value.is_object()) problems.error("wrong-type", value, R"("session" is an object, not )" + describe(value));
  const SessionMembers members{value, problems};
  if (members.integer("format", 1, INT32_MAX) > kSessionFormat)
    return problems.error("bad-value", value, "a newer Fencepost has saved this session",
                          "replay it with that version");
  check_keys(value, kSessionKeys, "a session", problems);
  if (problems.has_errors()) return;
  plan.session = model::Shared(sim::Session{.name = members.text("name"), .lead_in = {}});
  const Value* created = value.find("topics");
  const std::size_t awaited =
      static_cast<std::size_t>(plan.config.late_topics) - (created == nullptr ? 0 : created->members.size());
  for (const model::TopicConfig& topic : std::span(plan.config.topics).last(awaited))
    plan.session.own().awaited_topics.push_back(topic.name);
  plan.config.topic_configs_change = true;  // a typed fault may change one
  for (sim::Fault& fault : plan.faults) fault.waits_from = std::max(fault.waits_from, sim::Time{0});
  set_lead_in(plan, {members.integer("lead_in_us", 0, sim::kLeadInMax.us).value_or(sim::kLeadInMax.us)});
  const sim::Time asked = plan.until;
  plan.until.us = members.integer("until_us", 1, 2 * kUntilMax.us).value_or(plan.until.us);
  read_ending(members, plan.session.own());
  for (const Value& writer : members.list("writers", sim::kWritersMax)) read_writer(writer, plan, problems);
  for (const Value& group : members.list("groups", sim::kGroupsMax)) read_real_group(group, plan.config, problems);
  read_testing(members, plan);
  std::string inputs;
  for (const std::string& line : members.texts("inputs", kItemsMax)) inputs += line;
  if (!problems.has_errors() && !read_session_inputs(inputs, plan.config, plan.session.own()))
    problems.error_at_key(
        "bad-value", *value.find_member("inputs"),
        fmt::format("input {} of the session is damaged, or does not fit the cluster", plan.session->inputs.size() + 1),
        "a saved session cannot be edited; run \"fencepost serve\" again");
  plan.session.own().command_stop = read_command_stop(members, *plan.session, asked);
}

Value session_value(const sim::Plan& plan, std::string_view inputs) {
  constexpr std::size_t kLineBytes = 2'000;
  const sim::Session& session = *plan.session;
  const model::ClusterConfig& config = plan.config;
  const bool is_stopped = session.command_stop != sim::CommandStop::none;
  Value value = tree_of_json(fmt::format(
      R"({{"format": {}, "name": {}, "fingerprint": "{:016x}", "lead_in_us": {}, "until_us": {}, "behind_us": {},)"
      R"( "limit": {}, "refusals": [], "writers": [], "groups": []}})",
      kSessionFormat, json_string(session.name), session.fingerprint.value_or(0), session.lead_in.us, plan.until.us,
      session.behind.us, json_string(session.limit)));
  if (session.command_exit) member_in(value, "command_exit") = tree_of_json(std::to_string(*session.command_exit));
  if (is_stopped)
    member_in(value, "command_stop") =
        tree_of_json(json_string(sim::kCommandStops.at(static_cast<std::size_t>(session.command_stop))));
  const auto add = [&](std::string_view key, const std::string& json) {
    member_in(value, key).kind = Value::Kind::array;
    member_in(value, key).items.push_back(tree_of_json(json));
  };
  for (const sim::Refusal& refusal : session.refusals) {
    add("refusals", json_string(refusal.sentence));
    if (!refusal.blocks) add("only_named", json_string(refusal.sentence));
  }
  for (const sim::SessionWriter& writer : session.writers) {
    add("writers",
        fmt::format(
            R"({{"client_id": {}, "topic": {}, "acks": {}, "idempotent": {}, "ambiguous": {}, "record_bytes": {}}})",
            json_string(writer.client_id), json_string(config.topics[index(writer.topic)].name),
            static_cast<int>(writer.acks), writer.is_idempotent, writer.is_ambiguous, writer.record_bytes));
  }
  for (const model::RealGroup& group : config.real_groups) {
    add("groups", fmt::format(R"({{"name": {}, "partition": {}}})", json_string(group.name),
                              config.partitions[index(group.offsets)].number));
  }
  write_testing(plan, value);
  for (std::size_t at = 0; at < inputs.size(); at += kLineBytes)
    add("inputs", json_string(inputs.substr(at, kLineBytes)));
  return value;
}

}  // namespace scenarios
