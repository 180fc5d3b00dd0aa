#include "scenarios/plan/spoken.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "model/base/ensure.h"
#include "model/base/lower_case.h"
#include "scenarios/json/json_value.h"
#include "scenarios/json/quantities.h"
#include "scenarios/json/source.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/expectations.h"
#include "scenarios/plan/fact_patterns.h"
#include "scenarios/plan/faults.h"
#include "scenarios/plan/harm_expectations.h"
#include "scenarios/plan/names.h"
#include "scenarios/plan/state_words.h"
#include "scenarios/plan/vacuous_expectations.h"

namespace scenarios {
namespace {

constexpr std::string_view kTyped = "typed";  // in the place of a file's name

std::string_view bare(std::string_view words) { return trimmed(words, " \t"); }

// Split at blanks and commas that stand in no parentheses; a comma between words is ignored.
std::vector<std::string_view> split(std::string_view text, std::string_view separators) {
  std::vector<std::string_view> words;
  std::size_t begin = 0;
  int depth = 0;
  for (std::size_t i = 0; i <= text.size(); ++i) {
    const char c = i == text.size() ? separators.front() : text[i];
    if (c == '(' || c == '[') ++depth;
    if (c == ')' || c == ']') --depth;
    const bool ends = i == text.size() || (depth <= 0 && separators.find(c) != std::string_view::npos);
    if (!ends) continue;
    if (i > begin) words.push_back(text.substr(begin, i - begin));
    begin = i + 1;
  }
  return words;
}

std::string list_of(std::string_view words) {
  if (words.starts_with('[') && words.ends_with(']')) words = words.substr(1, words.size() - 2);
  std::string json;
  for (const std::string_view word : split(words, " ,")) {
    if (word != "none") json += (json.empty() ? "" : ", ") + json_string(word);
  }
  return "[" + json + "]";
}

// Also with commas, as it is printed. Short of what a sum with it could overflow.
std::optional<std::int64_t> number_in(std::string_view text) {
  if (text.size() >= 16) return std::nullopt;
  if (const auto plain = whole_number<std::int64_t>(text)) return plain;
  const auto grouped = grouped_number(text);
  return grouped ? std::optional(static_cast<std::int64_t>(*grouped)) : std::nullopt;
}
std::string plain_or_quoted(std::string_view text) {
  if (const auto number = number_in(text)) return std::to_string(*number);
  return text == "true" || text == "false" ? std::string(text) : json_string(text);
}

// Reads the value that `json` is; problems without places, since nobody has seen the text.
template <typename T, typename Read>
Result<T> read_json(const std::string& json, Read read) {
  const Source source(kTyped, json);
  Problems problems(source);
  std::optional<T> found;
  if (const auto value = parse_json(problems)) found = read(*value, problems);
  Result<T> result = problems.finish(found.value_or(T{}));
  ENSURE(found || !result.ok());
  return result;
}

Problem wrong(std::string message, std::string hint) {
  Problem problem;
  problem.file = kTyped;
  problem.code = "bad-value";
  problem.message = std::move(message);
  problem.hint = std::move(hint);
  return problem;
}

// --- conditions --------------------------------------------------------------------------------------

struct Comparison {
  std::string_view state, sign, value;
};
std::optional<Comparison> comparison_in(std::string_view words) {
  constexpr auto kSigns = std::to_array<std::string_view>({">=", "<=", "==", "=", ">", "<", " is "});
  for (const std::string_view sign : kSigns) {
    const std::size_t at = words.find(sign);
    if (at == std::string_view::npos) continue;
    return Comparison{bare(words.substr(0, at)), bare(sign), bare(words.substr(at + sign.size()))};
  }
  return std::nullopt;
}

std::string json_of_value(const StateWord& word, const Comparison& asked) {
  if (word.kind == sim::Condition::Word::isr) return list_of(asked.value);
  const std::optional<std::int64_t> bound = number_in(asked.value);
  if (asked.sign == ">=" || asked.sign == "<=") {
    return json_string(std::string(asked.sign) + " " + (bound ? std::to_string(*bound) : std::string(asked.value)));
  }
  if ((asked.sign == ">" || asked.sign == "<") && bound) {
    return json_string(asked.sign == ">" ? ">= " + std::to_string(*bound + 1) : "<= " + std::to_string(*bound - 1));
  }
  return plain_or_quoted(asked.value);
}

// --- expectations ------------------------------------------------------------------------------------

// `form` is "fact" or "never".
Result<std::string> json_of_fact(std::string_view form, std::string_view words) {
  const std::vector<std::string_view> parts = split(words, " ");
  const std::string_view name = parts.empty() ? std::string_view{} : parts.front();
  std::vector<FactField> fields;
  const auto& rows = model::fact_rows();
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (rows[i].name == name) fields = fields_of_fact(i);
  }
  std::string json = "{" + json_string(form) + ": " + json_string(name);
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const std::size_t equals = parts[i].find('=');
    if (equals == std::string_view::npos) {
      return {{}, {wrong("\"" + std::string(parts[i]) + "\" is not a field of a fact", "write broker=b2")}, {}};
    }
    const std::string_view key = parts[i].substr(0, equals), value = parts[i].substr(equals + 1);
    const auto field =
        std::find_if(fields.begin(), fields.end(), [&](const FactField& row) { return row.name == key; });
    const bool is_list = field != fields.end() && field->kind == FieldKind::nodes;
    const bool is_plain =
        field != fields.end() && (field->kind == FieldKind::integer || field->kind == FieldKind::boolean);
    json += ", " + json_string(key) + ": " +
            (is_list    ? list_of(value)
             : is_plain ? plain_or_quoted(value)
                        : json_string(value));
  }
  return {json + "}", {}, {}};
}

// Results print "Writes stopped" for the measure writes_stopped.
std::string as_name(std::string_view words) {
  std::string name = model::lower_case(std::string(words));
  std::ranges::replace(name, ' ', '_');
  return name;
}

std::string json_of_harm(const Comparison& asked) {
  const auto bound = [&](std::string_view key) {
    return ", " + json_string(key) + ": " + plain_or_quoted(asked.value);
  };
  const std::string limits = asked.sign == "<="   ? bound("at_most")
                             : asked.sign == ">=" ? bound("at_least")
                             : asked.sign == "<"  ? bound("less_than")
                             : asked.sign == ">"  ? bound("more_than")
                                                  : bound("at_least") + bound("at_most");
  return "{\"harm\": " + json_string(asked.state) + limits + "}";
}

// --- faults ------------------------------------------------------------------------------------------

constexpr auto kTwoSided = std::to_array<std::string_view>({"cut", "delay", "heal", "isolate", "lose", "reset"});
constexpr auto kMembers = std::to_array<std::string_view>(
    {"at", "by", "every", "factor", "for", "jitter", "one_way", "rate", "ratio", "type", "until"});

template <typename Words>
bool is_in(const Words& words, std::string_view word) {
  return std::find(words.begin(), words.end(), word) != words.end();
}

std::string side_of(const std::vector<std::string_view>& names) {
  std::string json;
  for (const std::string_view name : names) json += (json.empty() ? "" : ", ") + json_string(name);
  return "[" + json + "]";
}

// "b1", ["b1", "b2"], [["b1"], ["b2", "b3"]]
std::string json_of_targets(std::string_view verb, const std::vector<std::vector<std::string_view>>& sides) {
  if (sides.size() > 1) {
    std::string json;
    for (const auto& side : sides) json += (json.empty() ? "" : ", ") + side_of(side);
    return "[" + json + "]";
  }
  if (sides.front().empty()) return verb == "rolling_restart" ? R"("brokers")" : "true";
  if (sides.front().size() == 1) return json_string(sides.front().front());
  return is_in(kTwoSided, verb) ? "[" + side_of(sides.front()) + "]" : side_of(sides.front());
}

// Split at blanks and commas, but for the comma in a member's number: what is wrong with "for 1,5s" is told of all of
// it.
std::vector<std::string_view> parts_of_fault(std::string_view words) {
  std::vector<std::string_view> parts;
  for (const std::string_view word : split(words, " ")) {
    const std::size_t comma = word.find(','), digit = word.find_first_of("0123456789", comma);
    const bool is_value = !parts.empty() && is_in(kMembers, parts.back());
    if (is_value && comma != std::string_view::npos && digit == comma + 1 &&
        word.find_first_not_of("0123456789.-") == comma) {
      parts.push_back(word);
      continue;
    }
    for (const std::string_view part : split(word, ",")) parts.push_back(part);
  }
  return parts;
}

std::optional<model::Duration> spoken_duration(std::string_view text) {
  const std::variant<model::Duration, Mistake> read = duration_of(text);
  const auto* duration = std::get_if<model::Duration>(&read);
  return duration == nullptr ? std::nullopt : std::optional(*duration);
}

// "after 10s until 40s" and "from 10s until 40s" mean "at 10s for 30s". The parts then refer to `length`. An "until"
// without an exact, earlier start stays, and the loader refuses it.
void use_keys_of_times(std::vector<std::string_view>& parts, std::string& length) {
  std::optional<model::Duration> start;
  for (std::size_t i = 1; i + 1 < parts.size(); ++i) {
    const std::optional<model::Duration> time = spoken_duration(parts[i + 1]);
    if (parts[i] == "after" || (parts[i] == "from" && time)) parts[i] = "at";
    if (parts[i] == "at") start = time;
    if (parts[i] != "until" || !start || !time || *time <= *start || !length.empty()) continue;
    length = spelled_time({(*time - *start).us});
    parts[i] = "for";
    parts[i + 1] = length;
  }
}

// The timeline prints "power loss of b1 for 5 s", which means "power_loss b1 for 5s".
std::string without_phrases(std::string_view words) {
  constexpr auto kPhrases = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"power loss ", "power_loss "},
      {"slow disk ", "slow_disk "},
      {"failed disk ", "fail_disk "},
      {"hung disk ", "hang_disk "},
      {"expire the session ", "expire_session "},
      {"rolling restart ", "rolling_restart "},
  });
  std::string text;
  for (const auto& [phrase, verb] : kPhrases) {
    if (!text.empty() || !words.starts_with(phrase)) continue;
    text = verb;
    words.remove_prefix(phrase.size());
    if (words.starts_with("of ")) words.remove_prefix(3);
  }
  bool follows_number = false;
  for (const std::string_view word : split(words, " ")) {
    // A window may have blanks too: "10 s .. 25 s".
    const std::size_t dots = word.find("..");
    const std::string unit(word.substr(0, dots));
    const bool is_unit = unit == "%" || (!unit.empty() && !is_digit(unit.front()) && spoken_duration("1" + unit));
    const bool extends_duration = is_digit(word.front()) && spoken_duration(text.substr(text.rfind(' ') + 1));
    const bool joins = (follows_number && is_unit) || extends_duration || dots == 0 || text.ends_with("..");
    text.append(joins ? "" : " ").append(word);
    follows_number =
        word.find_first_not_of("0123456789.", dots == std::string_view::npos ? 0 : dots) == std::string_view::npos;
  }
  return text;
}

// The members of the fault's object, without its time.
std::string json_of_fault(std::string_view words) {
  const std::string plain = without_phrases(words);
  std::vector<std::string_view> parts = parts_of_fault(plain);
  std::string length;
  use_keys_of_times(parts, length);
  const std::string_view verb = parts.front();
  std::vector<std::vector<std::string_view>> sides(1);
  std::string members;
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const std::string_view word = parts[i];
    const bool is_between = word == "from" || (word == "and" && verb != "isolate") || word == "to";
    if (word == "to" && verb == "reassign") {
      std::vector<std::string_view> replicas;
      while (i + 1 < parts.size() && !is_in(kMembers, parts[i + 1])) replicas.push_back(parts[++i]);
      members += ", \"to\": " + side_of(replicas);
      continue;
    }
    if (is_between && is_in(kTwoSided, verb)) {
      if (!sides.front().empty()) sides.emplace_back();
    } else if (word == "one_way") {
      members += ", \"one_way\": true";
    } else if (is_in(kMembers, word) && i + 1 < parts.size()) {
      members += ", " + json_string(word) + ": " + plain_or_quoted(parts[++i]);
    } else if (word != "and") {
      sides.back().push_back(word);
    }
  }
  return json_string(verb) + ": " + json_of_targets(verb, sides) + members;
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
  const std::string_view word = bare(state.substr(0, parenthesis));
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
  return read_json<sim::Condition>(
      "{" + json_string(spelled_out(bare(words))) + ": 0}",
      [&](const Value& value, Problems& problems) { return read_state(value.members.front(), names, problems); });
}

Result<sim::Condition> spoken_condition(std::string_view words, const sim::Plan& plan) {
  const std::optional<Comparison> asked = comparison_in(words);
  if (!asked) {
    return {{}, {wrong("\"" + std::string(words) + "\" is not a comparison", "write hw(t-0, b2) >= 5")}, {}};
  }
  const Names names(plan);
  const std::string state = spelled_out(asked->state);
  const StateWord* word = state_word_of(state);
  const std::string value = word == nullptr ? "0" : json_of_value(*word, *asked);
  return read_json<sim::Condition>("{" + json_string(state) + ": " + value + "}", [&](const Value& object,
                                                                                      Problems& problems) {
    auto state_read = read_state(object.members.front(), names, problems);
    return state_read ? read_condition(object.members.front(), names, problems, StateUse::expectation) : std::nullopt;
  });
}

Result<sim::FactPattern> spoken_fact(std::string_view words, const sim::Plan& plan) {
  const Result<std::string> json = json_of_fact("fact", words);
  if (!json.value) return {{}, json.errors, {}};
  const Names names(plan);
  constexpr auto kFact = std::to_array<std::string_view>({"fact"});
  return read_json<sim::FactPattern>(*json.value, [&](const Value& object, Problems& problems) {
    return read_pattern(object, object.members.front(), kFact, names, problems);
  });
}

Result<std::string> json_of_expectation(std::string_view words) {
  constexpr std::string_view kNever = "never ";
  words = bare(words);
  if (words.starts_with('{')) return {std::string(words), {}, {}};
  const bool is_never = words.starts_with(kNever);
  if (is_never) words = bare(words.substr(kNever.size()));
  const bool is_fact = std::ranges::count(model::fact_rows(), words, &model::FactRow::name) > 0;
  if (!is_fact && find_harm(as_name(words)))
    return {json_of_harm({as_name(words), is_never ? "<=" : ">", "0"}), {}, {}};
  const std::optional<Comparison> asked = comparison_in(words);
  if (!is_never && asked && find_harm(as_name(asked->state)))
    return {json_of_harm({as_name(asked->state), asked->sign, asked->value}), {}, {}};
  if (is_never || !asked || asked->state.find(' ') != std::string_view::npos) {
    Result<std::string> json = json_of_fact(is_never ? "never" : "fact", words);
    if (json.value && !is_never) json.value->insert(json.value->size() - 1, R"(, "after": "0s")");
    return json;
  }
  return {json_of_harm(*asked), {}, {}};
}

Result<sim::Expectation> spoken_expectation(std::string_view words, const sim::Plan& plan) {
  const Result<std::string> json = json_of_expectation(words);
  if (!json.value) return {{}, json.errors, {}};
  return read_json<sim::Expectation>(*json.value,
                                     [&](const Value& entry, Problems& problems) -> std::optional<sim::Expectation> {
                                       Value list = tree_of_json("[]");
                                       list.items.push_back(entry);
                                       sim::Plan alone = plan;
                                       read_expectations(list, Names(plan), alone, problems);
                                       if (problems.has_errors()) return std::nullopt;
                                       mark_vacuous_expectations(alone);
                                       alone.expectations.front().line = 0;
                                       return alone.expectations.front();
                                     });
}

std::string json_of_timed_fault(std::string_view words) {
  words = bare(words);
  return split(words, " ,{}").empty() || words.front() == '{' ? std::string(words) : "{" + json_of_fault(words) + "}";
}

Result<std::string> spoken_fault(std::string_view words, sim::Time at, const sim::Plan& plan) {
  words = bare(words);
  if (split(words, " ,{}").empty()) return {{}, {wrong("which fault?", "write crash b2 for 5s")}, {}};
  const bool is_json = words.front() == '{';
  const std::string members = is_json ? std::string(bare(words.substr(1))) : json_of_fault(words) + "}";
  const std::string fault = "{\"at\": " + json_string(spelled_time(at)) + ", " + members;
  const Names names(plan);
  sim::Plan forked = plan;
  return read_json<std::string>(
      "[" + fault + "]", [&](const Value& list, Problems& problems) -> std::optional<std::string> {
        if (list.items.size() != 1) {
          problems.add(wrong("one fault at a time", ""));
          return std::nullopt;
        }
        for (const std::string_view key : {std::string_view("when"), std::string_view("at")}) {
          const auto& given = list.items.front().members;
          const auto times =
              std::count_if(given.begin(), given.end(), [&](const Member& row) { return row.key == key; });
          if (times <= (key == "at" ? 1 : 0)) continue;
          problems.add(wrong("the fault happens here: it has no \"" + std::string(key) + "\" of its own", ""));
          return std::nullopt;
        }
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
