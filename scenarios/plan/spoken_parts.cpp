#include "scenarios/plan/spoken_parts.h"

#include <algorithm>
#include <array>
#include <cstdint>

#include "scenarios/json/quantities.h"
#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/fact_patterns.h"
#include "scenarios/plan/spoken.h"

namespace scenarios::spoken {
namespace {

// Also with commas, as it is printed. Short of what a sum with it could overflow.
std::optional<std::int64_t> number_in(std::string_view text) {
  if (text.size() >= 16) return std::nullopt;
  if (const auto plain = whole_number<std::int64_t>(text)) return plain;
  const auto grouped = grouped_number(text);
  return grouped ? std::optional(static_cast<std::int64_t>(*grouped)) : std::nullopt;
}

bool is_count(const StateWord& word) {
  using enum sim::Condition::Word;
  return word.kind == high_watermark || word.kind == log_end_offset || word.kind == acknowledged ||
         word.kind == consumed;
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

bool contains_any_of(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [&](std::string_view part) { return text.find(part) != std::string_view::npos; });
}

// Of a hint such as "nodes: b1, b2, b3".
void shorten_list(std::string& hint) {
  const std::size_t colon = hint.find(": ");
  if (colon == std::string::npos || colon + 1 != hint.find(' ')) return;
  const std::vector<std::string_view> names = split(hint, ",");
  if (names.size() <= kSuggestionsMax) return;
  hint = hint.substr(0, static_cast<std::size_t>(names[kSuggestionsMax].data() - hint.data()) - 1) + " and " +
         std::to_string(names.size() - kSuggestionsMax) + " more";
}

}  // namespace

std::string_view bare(std::string_view words) { return trimmed(words, " \t"); }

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

std::string plain_or_quoted(std::string_view text) {
  if (const auto number = number_in(text)) return std::to_string(*number);
  return text == "true" || text == "false" ? std::string(text) : json_string(text);
}

std::string joined(std::span<const std::string_view> words) {
  std::string text;
  for (const std::string_view word : words) text.append(text.empty() ? "" : " ").append(word);
  return text;
}

std::string in_quotes(std::string_view words) {
  constexpr std::size_t kShownMax = 80;
  return "\"" + std::string(words.substr(0, kShownMax)) + (words.size() > kShownMax ? "...\"" : "\"");
}

std::string write_one_of(const std::vector<std::string>& words) {
  std::string hint;
  for (std::size_t i = 0; i < std::min(words.size(), kSuggestionsMax); ++i)
    hint += (i == 0 ? "write '" : " or '") + words[i] + "'";
  return hint;
}

Result<std::string> wrong(std::string message, std::string hint, std::string_view code) {
  Problem problem;
  problem.file = kTyped;
  problem.code = code;
  problem.message = std::move(message);
  problem.hint = std::move(hint);
  return {{}, {problem}, {}};
}

std::optional<Comparison> comparison_in(std::string_view words) {
  constexpr auto kSigns = std::to_array<std::string_view>({">=", "<=", "==", "=", ">", "<", " is "});
  for (const std::string_view sign : kSigns) {
    const std::size_t at = words.find(sign);
    if (at == std::string_view::npos) continue;
    return Comparison{bare(words.substr(0, at)), bare(sign), bare(words.substr(at + sign.size()))};
  }
  return std::nullopt;
}

std::string example_of(const StateWord& word) {
  const std::string state(word.example);
  if (is_count(word)) return state + " >= 5";
  return state + " == " + std::string(word.kind == sim::Condition::Word::isr ? "b1 b2" : trimmed(word.value, "\""));
}

Result<std::string> members_of_state(const Comparison& asked) {
  const std::string state = spelled_out(asked.state);
  const StateWord* word = state_word_of(state);
  if (word != nullptr && !is_count(*word) && asked.sign.find_first_of("<>") != std::string_view::npos)
    return wrong(in_quotes(state) + " is not a number, so it takes only ==", "");
  return {json_string(state) + ": " + (word == nullptr ? "0" : json_of_value(*word, asked)), {}, {}};
}

Result<std::string> members_of_fact(std::string_view form, std::string_view words) {
  const std::vector<std::string_view> parts = split(words, " ");
  const std::string_view name = parts.empty() ? std::string_view{} : parts.front();
  std::vector<FactField> fields;
  const auto& rows = model::fact_rows();
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (rows[i].name == name) fields = fields_of_fact(i);
  }
  std::string json = json_string(form) + ": " + json_string(name);
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const std::size_t equals = parts[i].find('=');
    if (equals == std::string_view::npos) {
      std::string hint = "write FIELD=VALUE, where FIELD is node";
      for (const FactField& field : fields) hint += field.name == "node" ? "" : ", " + std::string(field.name);
      return wrong(in_quotes(parts[i]) + " is not a field of a fact", hint);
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
  return {json, {}, {}};
}

std::string hint_with_example(std::string_view words, const std::string& example, std::string_view otherwise) {
  const std::vector<std::string_view> given = split(words, " "), offered = split(example, " ");
  if (std::ranges::mismatch(given, offered).in1 == given.end()) return write_one_of({example});
  return std::string(otherwise);
}

void put_in_words(Problem& problem, std::string_view words, const std::string& hint) {
  const bool is_about_form =
      problem.code == "wrong-type" || problem.code == "missing-key" || problem.code == "unknown-key";
  if (contains_any_of(problem.message, {" a list", " a string", " an empty list"}))
    problem.message = in_quotes(words) + " does not have the right form";
  // The advice on a placeholder repeats its braces.
  const bool shows_json = contains_any_of(problem.hint, {"{", "[", "\": "}) && !problem.hint.ends_with("not filled in");
  if (shows_json || (problem.hint.empty() && is_about_form)) problem.hint = hint;
  shorten_list(problem.hint);
}

}  // namespace scenarios::spoken
