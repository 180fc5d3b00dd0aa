#include "scenarios/plan/session_testing.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "scenarios/json/text_parts.h"
#include "scenarios/plan/faults.h"
#include "scenarios/plan/plan_reader.h"

namespace scenarios {
namespace {

// Each range is "WRITER PARTITION FIRST COUNT SEQUEL". The writer counts from 0, and the partition within its topic.
std::optional<sim::UnacknowledgedRecords> unacknowledged_in(std::string_view text, const sim::Plan& plan) {
  std::array<std::int32_t, 5> numbers{};
  for (std::int32_t& number : numbers) {
    const std::string_view word = text.substr(0, text.find(' '));
    number = whole_number<std::int32_t>(word).value_or(-1);
    if (number < 0 || number > INT32_MAX / 2) return std::nullopt;
    text.remove_prefix(std::min(text.size(), word.size() + 1));
  }
  const auto [writer, partition, first, count, sequel] = numbers;
  if (writer >= std::ssize(plan.session->writers) || sequel > static_cast<int>(sim::Sequel::implied))
    return std::nullopt;
  const model::NodeId id = model::node_id(plan.config.machine_count() + static_cast<std::size_t>(writer));
  const model::TopicId topic = plan.config.producer(id).topic;
  if (partition >= std::ssize(plan.config.topics[index(topic)].assignment)) return std::nullopt;
  return sim::UnacknowledgedRecords{id, plan.config.partition_of(topic, partition), first, count,
                                    static_cast<sim::Sequel>(sequel)};
}

sim::ApplicationFault::Kind kind_of_fault(const SessionMembers& fault) {
  const std::string older = fault.flag("pause") ? "pause" : "crash";
  const std::string word = fault.object.find("kind") == nullptr ? older : fault.text("kind");
  for (std::size_t i = 0; i < sim::kApplicationFaultKinds.size(); ++i) {
    if (sim::kApplicationFaultKinds[i] == word) return static_cast<sim::ApplicationFault::Kind>(i);
  }
  fault.problems.error("bad-value", fault.object, R"("kind" is "crash", "pause", "restart", "exit" or "visit")");
  return {};
}

sim::FinalCount read_final_count(const SessionMembers& members) {
  sim::FinalCount count{.lag = members.integer("lag", 0, INT64_MAX),
                        .unread = members.integer("unread", 0, INT64_MAX),
                        .must_read_all = members.flag("must_read_all"),
                        .stale_commits = members.integer("stale_commits", 0, INT64_MAX).value_or(0),
                        .has_quit = members.flag("quit"),
                        .takes_visitor = members.flag("takes_visitor")};
  if (const auto at = members.integer("stopped_us", 0, 2 * kUntilMax.us)) count.stopped = {*at};
  for (const Value& value : members.list("outputs", 2 * sim::kWritersMax)) {
    const SessionMembers output{value, members.problems};
    const auto number = [&](const char* key) { return output.integer(key, 0, INT64_MAX).value_or(0); };
    count.outputs.push_back({output.text("topic"), number("records"), number("distinct"), number("expected"),
                             output.flag("repeats_content")});
  }
  return count;
}

void write_if_known(Value& object, std::string_view key, std::optional<std::int64_t> number) {
  if (number) member_in(object, key) = tree_of_json(std::to_string(*number));
}

Value final_count_value(const sim::FinalCount& count) {
  Value value = tree_of_json(
      fmt::format(R"({{"must_read_all": {}, "stale_commits": {}, "quit": {}, "takes_visitor": {}, "outputs": []}})",
                  count.must_read_all, count.stale_commits, count.has_quit, count.takes_visitor));
  write_if_known(value, "lag", count.lag);
  write_if_known(value, "unread", count.unread);
  if (count.stopped) write_if_known(value, "stopped_us", count.stopped->us);
  for (const sim::OutputCount& output : count.outputs) {
    member_in(value, "outputs")
        .items.push_back(tree_of_json(fmt::format(
            R"({{"topic": {}, "records": {}, "distinct": {}, "expected": {}, "repeats_content": {}}})",
            json_string(output.topic), output.records, output.distinct, output.expected, output.repeats_content)));
  }
  return value;
}

}  // namespace

std::span<const Value> SessionMembers::list(const std::string& key, std::size_t most) const {
  const Value* value = object.find(key);
  if (value == nullptr) return {};
  if (value->is_array() && value->items.size() <= most) return value->items;
  problems.error("wrong-type", *value,
                 fmt::format(R"("{}" is a list of at most {}, not {})", key, most, describe(*value)));
  return {};
}

void read_testing(const SessionMembers& members, sim::Plan& plan) {
  sim::Session& session = plan.session.own();
  session.drill = members.text("drill");
  session.is_strict = members.flag("strict");
  session.has_feed = members.flag("feed");
  session.has_check = members.flag("check");
  session.is_stuck = members.flag("stuck");
  session.last_error = members.text("last_error");
  session.reordered = members.integer("reordered", 0, INT64_MAX);
  if (const Value* count = members.object.find("count")) session.count = read_final_count({*count, members.problems});
  if (const auto exit = members.integer("check_exit", 0, 255)) session.check_exit = static_cast<std::int32_t>(*exit);
  for (const Value& value : members.list("application_faults", kFaultsMax)) {
    const SessionMembers fault{value, members.problems};
    session.application_faults.push_back(
        {fault.text("text"), kind_of_fault(fault), {fault.integer("for_us", 0, kUntilMax.us).value_or(0)}});
    if (const auto at = fault.integer("at_us", 0, 2 * kUntilMax.us)) session.application_faults.back().at = {*at};
  }
  if (members.object.find("unacknowledged") == nullptr || members.problems.has_errors()) return;
  std::vector<sim::UnacknowledgedRecords>& ranges = session.unacknowledged.emplace();
  for (const Value& value : members.list("unacknowledged", sim::kUnacknowledgedMax)) {
    const auto records = unacknowledged_in(value.text, plan);
    if (!records) return members.problems.error("bad-value", value, "these records do not fit the session's writers");
    ranges.push_back(*records);
  }
}

void write_testing(const sim::Plan& plan, Value& value) {
  const sim::Session& session = *plan.session;
  merge_patch(
      value,
      tree_of_json(fmt::format(
          R"({{"drill": {}, "strict": {}, "feed": {}, "check": {}, "stuck": {}, "application_faults": []}})",
          json_string(session.drill), session.is_strict, session.has_feed, session.has_check, session.is_stuck)));
  for (const sim::ApplicationFault& fault : session.application_faults) {
    member_in(value, "application_faults")
        .items.push_back(tree_of_json(fmt::format(R"({{"text": {}, "kind": "{}", "pause": {}, "for_us": {}{}}})",
                                                  json_string(fault.text),
                                                  sim::kApplicationFaultKinds.at(static_cast<std::size_t>(fault.kind)),
                                                  fault.kind == sim::ApplicationFault::Kind::pause, fault.lasts.us,
                                                  fault.at ? fmt::format(R"(, "at_us": {})", fault.at->us) : "")));
  }
  write_if_known(value, "reordered", session.reordered);
  if (session.count) member_in(value, "count") = final_count_value(*session.count);
  if (!session.last_error.empty()) member_in(value, "last_error") = tree_of_json(json_string(session.last_error));
  if (!session.unacknowledged) return;
  Value& ranges = member_in(value, "unacknowledged") = tree_of_json("[]");
  for (const auto& [writer, partition, first, count, sequel] : *session.unacknowledged) {
    ranges.items.push_back(tree_of_json(
        fmt::format(R"("{} {} {} {} {}")", static_cast<std::size_t>(writer) - plan.config.machine_count(),
                    plan.config.partitions[index(partition)].number, first, count, static_cast<int>(sequel))));
  }
}

}  // namespace scenarios
