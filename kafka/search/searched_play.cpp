#include "kafka/search/searched_play.h"

#include <algorithm>

#include "kafka/script/played_scenario.h"
#include "kafka/script/script.h"
#include "kafka/script/timing.h"
#include "kafka/verdict/kafka_findings.h"
#include "scenarios/json/decode.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/quantities.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/on_kafka/invariants.h"
#include "scenarios/write/writer.h"

namespace scenarios {
namespace {

constexpr model::Duration kTimeForLastRecovery = model::seconds(1'800);

std::optional<model::Duration> duration_in(const Value& object, std::string_view key) {
  const Source source("", "");
  Problems ignored(source);
  const Value* value = object.find(key);
  return value == nullptr ? std::nullopt : read_duration(*value, key, {{0}, {INT64_MAX}}, ignored);
}

bool is_safety_invariant(const std::string& name) {
  const std::optional<model::InvariantId> id = invariant_named(name);
  return id && invariant_words(static_cast<std::size_t>(*id)).kind == model::InvariantKind::safety;
}

sim::Discovery discovery_of_breach(const Value& breach) {
  sim::Discovery found;
  found.cause = part_or_null(breach, "invariant").text;
  found.sentence = part_or_null(breach, "what").text + " (" + found.cause + ")";
  for (const Value& name : part_or_null(breach, "broken").items) found.broken.push_back(name.text);
  found.is_unsafe = std::ranges::any_of(found.broken, is_safety_invariant);
  found.kafka.episode = part_or_null(breach, "episode").integer;
  found.kafka.exception = part_or_null(breach, "exception").text;
  return found;
}

Value as_played(Value scenario, const Value& result) {
  const model::Duration end = model::milliseconds(part_or_null(result, "end_ms").integer);
  std::vector<Value> faults = part_or_null(scenario, "faults").items;
  std::erase_if(faults, [&](const Value& fault) { return time_of_fault(fault) > end; });
  std::ranges::copy(part_or_null(result, "faults").items, std::back_inserter(faults));
  for (const Member& topic : part_or_null(result, "topics").members)
    member_in(member_in(member_in(scenario, "cluster"), "topics"), topic.key) = topic.value;
  Value played = scenario;
  replace_faults(std::move(faults), played);
  member_in(played, "until") = time_value(model::milliseconds(part_or_null(result, "until_ms").integer));
  // The scenario's own clients and faults may need its later parts.
  return part_or_null(result, "faults").items.empty() && !plan_of_tree(played) ? scenario : played;
}

}  // namespace

std::optional<std::string> script_of(const PlayOrder& order) {
  Value scenario = order.scenario;
  const model::Duration own_end = duration_in(scenario, "until").value_or(model::Duration{});
  member_in(scenario, "until") = time_value(own_end + order.draws_for + kTimeForLastRecovery);
  const std::optional<sim::Plan> loaded = plan_of_tree(scenario);
  if (!loaded) return std::nullopt;
  const sim::Plan plan = sim::stopped_at_end(*loaded);
  Value script = tree_of_json(script_of("search", plan, played_scenario(plan, scenario, {})).text);
  Value& search = member_in(script, "search");
  member_in(search, "goal") = string_value(order.goal);
  member_in(search, "own_end_ms") = integer_value(own_end.us / 1'000);
  member_in(search, "draws_for_ms") = integer_value(order.draws_for.us / 1'000);
  member_in(search, "failures") = integer_value(order.failures);
  member_in(search, "fixed_keys") = strings_value({order.fixed_keys.begin(), order.fixed_keys.end()});
  return json_text_of(script) + "\n";
}

std::optional<SearchedPlay> read_searched_play(const std::string& text, const PlayOrder& order) {
  const Source source("", text);
  Problems problems(source);
  const std::optional<Value> result = parse_json(problems);
  if (!result || part_or_null(*result, "invariants").members.empty()) return std::nullopt;
  SearchedPlay play{as_played(order.scenario, *result), part_or_null(*result, "episodes").integer,
                    part_or_null(*result, "switches").integer, part_or_null(*result, "end_ms").integer * 1'000};
  play.known = part_or_null(*result, "known").text;
  play.cut_off = part_or_null(*result, "cut_off").text;
  if (const Value* breach = result->find("breach")) play.breach = discovery_of_breach(*breach);
  play.coverage.runs = 1;
  play.coverage.undecided_runs = play.cut_off.empty() ? 0 : 1;
  for (const Member& row : part_or_null(*result, "invariants").members) {
    const bool is_exercised = row.value.text != "unobserved" && row.value.text != "unchecked";
    play.coverage.invariants[row.key].exercised = is_exercised ? 1 : 0;
    play.has_other_breach |= row.value.text == "broken" && !play.breach && play.known.empty();
  }
  return play;
}

std::optional<model::Duration> time_of_fault(const Value& fault) {
  return duration_in(fault, fault.find("when") == nullptr ? "at" : "since");
}

void replace_faults(std::vector<Value> faults, Value& scenario) {
  const std::vector<Value> old_faults = part_or_null(scenario, "faults").items;
  for (const Value& old : old_faults) {
    const std::string& topic = part_or_null(old, "create_topic").text;
    const auto creates_it = [&](const Value& fault) { return part_or_null(fault, "create_topic").text == topic; };
    const auto deletes_it = [&](const Value& fault) { return part_or_null(fault, "delete_topic").text == topic; };
    if (!topic.empty() && std::ranges::none_of(faults, creates_it) && std::ranges::none_of(old_faults, deletes_it))
      erase_member(member_in(member_in(scenario, "cluster"), "topics"), topic);
  }
  member_in(scenario, "faults").kind = Value::Kind::array;
  member_in(scenario, "faults").items = std::move(faults);
}

}  // namespace scenarios
