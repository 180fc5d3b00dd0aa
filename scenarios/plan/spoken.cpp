#include "scenarios/plan/spoken.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>

#include "model/base/ensure.h"
#include "scenarios/json/json_edits.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/expectations.h"
#include "scenarios/plan/fact_patterns.h"
#include "scenarios/plan/faults.h"
#include "scenarios/plan/kafka_only.h"
#include "scenarios/plan/spoken_parts.h"
#include "scenarios/plan/vacuous_expectations.h"

namespace scenarios {
namespace {

// Reads the value that `json` is. The problems have no places, since nobody has seen the text.
template <typename T, typename Read>
Result<T> read_json(const std::string& json, Read read) {
  const Source source(spoken::kTyped, json);
  Problems problems(source);
  std::optional<T> found;
  if (const auto value = parse_json(problems)) found = read(without_place(*value), problems);
  Result<T> result = problems.finish(found.value_or(T{}));
  ENSURE(found || !result.ok());
  return result;
}

// Reads the object with these members, which stand for `words`.
template <typename T, typename Read>
Result<T> read_members(const Result<std::string>& members, std::string_view words, Read read) {
  if (!members.value) return {{}, members.errors, {}};
  Result<T> result = read_json<T>("{" + *members.value + "}", read);
  const StateWord* state = state_word_of(spelled_out(words.substr(0, words.find_first_of("( <>="))));
  for (Problem& problem : result.errors)
    spoken::put_in_words(problem, words,
                         state != nullptr ? spoken::hint_with_example(words, spoken::example_of(*state), "")
                                          : spoken::hint_on_expectation(words));
  return result;
}

}  // namespace

std::string spelled_time(sim::Time at) {
  const std::int64_t us = at.us < 0 ? -at.us : at.us;
  std::string decimals = std::to_string(1'000'000 + us % 1'000'000).substr(1);
  while (!decimals.empty() && decimals.back() == '0') decimals.pop_back();
  return (at.us < 0 ? "-" : "") + std::to_string(us / 1'000'000) + (decimals.empty() ? "" : ".") + decimals + "s";
}

std::string spelled_out(std::string_view state) {
  const std::size_t parenthesis = std::min(state.find('('), state.size());
  const std::string_view word = spoken::bare(state.substr(0, parenthesis));
  std::string text(word == "hw" ? "high_watermark" : word == "leo" ? "log_end_offset" : word);
  std::string arguments;
  for (const char c : state.substr(parenthesis)) {
    if (c == ' ') continue;
    arguments += c;
    if (c == ',') arguments += ' ';
  }
  return text + arguments;
}

Result<sim::Condition> spoken_state(std::string_view words, const sim::Plan& plan) {
  const Names names(plan);
  return read_members<sim::Condition>(
      {json_string(spelled_out(spoken::bare(words))) + ": 0", {}, {}}, words,
      [&](const Value& value, Problems& problems) { return read_state(value.members.front(), names, problems); });
}

Result<sim::Condition> spoken_condition(std::string_view words, const sim::Plan& plan) {
  const std::optional<spoken::Comparison> asked = spoken::comparison_in(words);
  const Result<std::string> members =
      asked ? spoken::members_of_state(*asked)
            : spoken::wrong(spoken::in_quotes(words) + " is not a comparison", "write hw(t-0, b2) >= 5");
  const Names names(plan);
  return read_members<sim::Condition>(members, words, [&](const Value& object, Problems& problems) {
    auto state_read = read_state(object.members.front(), names, problems);
    return state_read ? read_condition(object.members.front(), names, problems, StateUse::expectation) : std::nullopt;
  });
}

Result<sim::FactPattern> spoken_fact(std::string_view words, const sim::Plan& plan) {
  const Names names(plan);
  constexpr auto kFact = std::to_array<std::string_view>({"fact"});
  return read_members<sim::FactPattern>(spoken::members_of_fact("fact", words), words,
                                        [&](const Value& object, Problems& problems) {
                                          return read_pattern(object, object.members.front(), kFact, names, problems);
                                        });
}

Result<sim::Expectation> spoken_expectation(std::string_view words, const sim::Plan& plan, bool is_for_kafka) {
  const auto read = [&](const Value& list, Problems& problems) -> std::optional<sim::Expectation> {
    sim::Plan alone = plan;
    read_expectations(list, Names(plan), alone, problems);
    if (is_for_kafka) problems.drop(kNeedsKafka);
    if (problems.has_errors()) return std::nullopt;
    mark_vacuous_expectations(alone);
    return alone.expectations.front();
  };
  return read_json<sim::Expectation>("[" + json_string(words) + "]", read);
}

Result<std::string> spoken_fault(std::string_view words, sim::Time at, const sim::Plan& plan) {
  words = spoken::bare(words);
  if (spoken::split(words, " ,{}").empty()) words = "";
  const bool is_json = words.starts_with('{');
  Result<std::string> members = is_json ? Result<std::string>{std::string(spoken::bare(words.substr(1))), {}, {}}
                                        : spoken::members_of_fault(words);
  const Names names(plan);
  sim::Plan forked = plan;
  if (!members.value) {
    // The reader of faults finds the same mistake, and tries the words that its hint offers.
    return read_json<std::string>("[" + json_string(words) + "]", [&](const Value& list, Problems& problems) {
      read_faults(list, names, forked, problems);
      return std::optional<std::string>();
    });
  }
  const std::string fault = "{\"at\": " + json_string(spelled_time(at)) + ", " + *members.value + (is_json ? "" : "}");
  return read_json<std::string>("[" + fault + "]", [&](Value list, Problems& problems) -> std::optional<std::string> {
    if (list.items.size() != 1) {
      problems.error("bad-value", list, "one fault at a time");
      return std::nullopt;
    }
    for (const std::string_view key : {std::string_view("when"), std::string_view("at")}) {
      if (std::ranges::count(list.items.front().members, key, &Member::key) <= (key == "at" ? 1 : 0)) continue;
      problems.error("bad-value", list, "the fault happens here: it has no \"" + std::string(key) + "\" of its own");
      return std::nullopt;
    }
    list.items.front().text = words;
    read_faults(list, names, forked, problems);
    return problems.has_errors() ? std::nullopt : std::optional(fault);
  });
}

std::string with_fault(std::string_view scenario, std::string_view fault) {
  const Source source("", scenario);
  Problems problems(source);
  const std::optional<Value> root = parse_json(problems);
  ENSURE(root && root->is_object() && !root->members.empty());
  std::string text(scenario);
  const Value* faults = root->find("faults");
  if (faults == nullptr) {
    const std::size_t end = root->members.back().value.end;
    return text.insert(end, ",\n  \"faults\": [\n    " + std::string(fault) + "\n  ]");
  }
  const std::size_t bracket = faults->end - 1;
  if (faults->items.empty()) return text.insert(bracket, fault);
  // What follows the last fault, a comment perhaps, stays with it.
  std::size_t end = bracket;
  while (text[end - 1] == ' ' || text[end - 1] == '\t' || text[end - 1] == '\n' || text[end - 1] == '\r') --end;
  const Value& last = faults->items.back();
  const bool has_lines = last.at.line != faults->at.line;
  const std::string gap =
      has_lines ? "\n" + std::string(static_cast<std::size_t>(std::max(last.at.column - 1, 0)), ' ') : " ";
  text.insert(end, gap + std::string(fault));
  return text.insert(last.end, ",");
}

}  // namespace scenarios
