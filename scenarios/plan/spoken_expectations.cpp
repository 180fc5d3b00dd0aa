// Turns the words of an expectation into JSON, and explains words that name no harm, state or fact.
#include <algorithm>
#include <array>
#include <utility>

#include "model/base/lower_case.h"
#include "model/base/small_vec.h"
#include "scenarios/json/suggest.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/fact_patterns.h"
#include "scenarios/plan/harm_expectations.h"
#include "scenarios/plan/spoken.h"
#include "scenarios/plan/spoken_parts.h"
#include "sim/kernel/harm_measures.h"

namespace scenarios::spoken {
namespace {

constexpr auto kTimeWords = std::to_array<std::string_view>({"after", "at", "before", "between"});

// Results print "Writes stopped" for the measure writes_stopped.
std::string as_name(std::string_view words) {
  std::string name = model::lower_case(std::string(words));
  std::ranges::replace(name, ' ', '_');
  return name;
}

std::string members_of_harm(const Comparison& asked) {
  const auto bound = [&](std::string_view key) {
    return ", " + json_string(key) + ": " + plain_or_quoted(asked.value);
  };
  const std::string limits = asked.sign == "<="   ? bound("at_most")
                             : asked.sign == ">=" ? bound("at_least")
                             : asked.sign == "<"  ? bound("less_than")
                             : asked.sign == ">"  ? bound("more_than")
                                                  : bound("at_least") + bound("at_most");
  return "\"harm\": " + json_string(as_name(asked.state)) + limits;
}

bool take_prefix(std::string_view& words, std::string_view prefix) {
  const bool has_it = words.starts_with(prefix);
  if (has_it) words = bare(words.substr(prefix.size()));
  return has_it;
}

// Removes "at 30s", "after 10s", "before 20s" or "between 10s and 20s" from the end, and returns them as members.
std::string take_times(std::string_view& words) {
  const std::vector<std::string_view> parts = split(words, " ");
  if (parts.empty()) return "";
  const auto next_key = [&](auto from) {
    return std::find_first_of(from, parts.end(), kTimeWords.begin(), kTimeWords.end());
  };
  auto key = next_key(parts.begin() + 1);
  if (key != parts.end()) words = bare({words.data(), key->data()});
  std::string members;
  while (key != parts.end()) {
    const auto end = next_key(key + 1), middle = std::find(key + 1, end, "and");
    const std::string value = *key == "between" && middle != end ? "[" + json_string(joined({key + 1, middle})) + ", " +
                                                                       json_string(joined({middle + 1, end})) + "]"
                                                                 : json_string(joined({key + 1, end}));
    members += ", " + json_string(*key) + ": " + value;
    key = end;
  }
  return members;
}

std::string_view first_word(std::string_view words) { return words.substr(0, words.find_first_of(" (<>=!")); }

bool is_fact(std::string_view name) { return std::ranges::count(model::fact_rows(), name, &model::FactRow::name) > 0; }

// Returns the harm whose name begins these words, or else the harms that people describe with them.
std::vector<sim::HarmMeasure> harms_meant_by(std::string_view words) {
  constexpr auto kStems = std::to_array<std::pair<std::string_view, std::string_view>>({
      {"records_lost", "loss lost lose durab"},
      {"records_duplicated", "dup twice exactly"},
      {"records_reordered", "order"},
      {"records_skipped", "skip"},
      {"records_failed", "fail error"},
      {"writes_stopped", "down outage avail stop"},
      {"reads_stopped", "down outage avail stop"},
      {"write_p99", "latency p99 slow"},
      {"lag_growing", "lag"},
      {"no_leader", "offline election"},
      {"under_replicated", "replicated urp"},
      {"recovery", "recover"},
  });
  const std::string name = as_name(words);
  for (const sim::HarmMeasure& harm : sim::kHarmMeasures) {
    if (name.starts_with(harm.name())) return {harm};
  }
  std::vector<sim::HarmMeasure> harms;
  for (const auto& [harm, stems] : kStems) {
    const auto occurs = [&](std::string_view stem) { return name.find(stem) != std::string::npos; };
    if (std::ranges::any_of(split(stems, " "), occurs)) harms.push_back(sim::kHarmMeasures[find_harm(harm).value()]);
  }
  return harms;
}

// "writes_stopped at most 5s" means "writes_stopped <= 5s".
std::optional<Comparison> comparison_or_phrase_in(std::string_view words) {
  constexpr auto kPhrases = std::to_array<std::pair<std::string_view, std::string_view>>({{" at most ", "<="},
                                                                                          {" at least ", ">="},
                                                                                          {" less than ", "<"},
                                                                                          {" more than ", ">"},
                                                                                          {" under ", "<"},
                                                                                          {" below ", "<"},
                                                                                          {" above ", ">"},
                                                                                          {" over ", ">"}});
  for (const auto& [phrase, sign] : kPhrases) {
    if (const std::size_t at = words.find(phrase); at != std::string_view::npos && !comparison_in(words))
      return Comparison{bare(words.substr(0, at)), sign, bare(words.substr(at + phrase.size()))};
  }
  return comparison_in(words);
}

bool take_negation(std::string_view& words) {
  return take_prefix(words, "no ") || take_prefix(words, "not ") || take_prefix(words, "without ") ||
         take_prefix(words, "zero ");
}

// Offers a whole limit only if the words have a bound, or forbid the harm. A guessed bound would change the test.
std::string hint_with_harms(std::string_view words, bool is_never, const std::vector<sim::HarmMeasure>& harms) {
  const std::optional<Comparison> asked = comparison_or_phrase_in(words);
  std::string_view subject = asked ? asked->state : words;
  const bool is_negated = take_negation(subject);
  const auto is_qualifier = [](std::string_view word) {
    return word.find_first_of("0123456789(") != std::string_view::npos ||
           std::ranges::contains(split("no not never without always except unless", " "), word);
  };
  std::string bound;
  if (asked && !is_negated && !is_never && asked->sign != "is")
    bound = std::string(asked->sign) + " " + std::string(asked->value);
  if (!asked && is_negated != is_never) bound = "== 0";
  // These words name the absence of a harm, as in "availability > 99%".
  const std::string name = as_name(subject);
  const bool names_virtue = model::has_any(split("avail durab exactly in_order recover no_", " "),
                                           [&](std::string_view stem) { return name.find(stem) != std::string::npos; });
  if (bound.empty() || names_virtue || model::has_any(split(subject, " "), is_qualifier))
    return "the nearest harm is " + std::string(harms.front().name()) + ", and a limit has the form HARM <= VALUE";
  std::vector<std::string> limits(harms.size());
  std::ranges::transform(harms, limits.begin(),
                         [&](const auto& harm) { return std::string(harm.name()) + " " + bound; });
  return write_one_of(limits);
}

Result<std::string> unknown_subject(std::string_view words, bool is_never) {
  const std::optional<Comparison> asked = comparison_in(words);
  const bool has_fields = asked && asked->sign == "=" && asked->state.find(' ') != std::string_view::npos &&
                          words.find(" =") == std::string_view::npos;
  const bool is_limit = asked && !has_fields && !is_never;
  const std::string_view subject = is_limit ? asked->state.substr(0, asked->state.find('('))
                                   : asked  ? first_word(words)
                                            : words;
  if (asked && asked->state.find('(') != std::string_view::npos && find_harm(as_name(first_word(words))))
    return wrong(in_quotes(first_word(words)) + " covers the whole run, and takes nothing in parentheses", "");
  if (std::string_view fact = words; !is_never && take_negation(fact) && is_fact(first_word(fact)))
    return wrong(R"(only "never" negates a fact)", write_one_of({"never " + std::string(fact)}), "unknown-fact");
  std::vector<std::string_view> known;
  known.reserve(sim::kHarmMeasures.size());
  for (const sim::HarmMeasure& harm : sim::kHarmMeasures) known.push_back(harm.name());
  if (is_limit) {
    for (const StateWord& state : kStateWords) known.push_back(state.word);
  } else {
    for (const model::FactRow& row : model::fact_rows()) known.push_back(row.name);
  }
  // A harm alone expects that harm, and a number is no slip of the pen, so neither corrects a longer phrase.
  const std::string name = as_name(subject);
  const std::string_view near = nearest(name, known);
  const bool has_number = name.find_first_of("0123456789") != std::string::npos && name.find("p9") == std::string::npos;
  const bool is_typo = !near.empty() && !has_number && (is_limit || is_never || !find_harm(near));
  std::vector<sim::HarmMeasure> harms = harms_meant_by(name);
  if (find_harm(near)) harms = {sim::kHarmMeasures[find_harm(near).value()]};
  std::string hint = !is_typo && !harms.empty() ? hint_with_harms(words, is_never, harms)
                     : has_number               ? ""
                                                : did_you_mean(name, known);
  if (hint.empty() && is_never) hint = "`fencepost describe facts` lists them";
  if (hint.empty()) hint = "a limit has the form HARM <= VALUE; `fencepost describe harms` lists the harms";
  return wrong(in_quotes(subject) + (is_limit   ? " is not a harm or a state"
                                     : is_never ? " is not a fact or a harm"
                                                : " is not a fact, a state or a limit of a harm"),
               hint, is_limit ? "bad-value" : "unknown-fact");
}

// A harm is never negative, so "!= 0" means "> 0".
std::string hint_on_inequality(std::string_view words, bool is_never) {
  const std::string_view harm = bare(words.substr(0, words.find("!=")));
  if (!find_harm(as_name(harm)) || bare(words.substr(words.find("!=") + 2)) != "0") return "";
  return write_one_of({std::string(harm) + (is_never ? " == 0" : " > 0")});
}

// Only an order has an opposite that words can express.
std::string hint_on_opposite(const Comparison& asked) {
  const std::string_view sign = asked.sign == ">"    ? "<="
                                : asked.sign == ">=" ? "<"
                                : asked.sign == "<"  ? ">="
                                : asked.sign == "<=" ? ">"
                                                     : "";
  if (sign.empty()) return "";
  return write_one_of({std::string(asked.state) + " " + std::string(sign) + " " + std::string(asked.value)});
}

Result<std::string> members_of_expectation(std::string_view words) {
  const std::string_view whole = words;
  const bool is_never = take_prefix(words, "never "), is_always = !is_never && take_prefix(words, "always ");
  const auto refuse = [&](std::string message) { return wrong(std::move(message), hint_on_expectation(whole)); };
  if (words.find("!=") != std::string_view::npos)
    return wrong("words compare with ==, <, <=, > or >=, but not with !=", hint_on_inequality(words, is_never));
  if (!is_fact(words) && find_harm(as_name(words)) && !is_always)
    return {members_of_harm({words, is_never ? "<=" : ">", "0"}), {}, {}};
  std::string_view subject = words;
  std::string times = take_times(subject);
  const std::optional<Comparison> asked = comparison_in(subject);
  const bool is_harm = asked && find_harm(as_name(asked->state));
  const bool is_state = state_word_of(spelled_out(asked ? asked->state : subject)) != nullptr;
  const std::string_view first = first_word(subject);
  if (is_never && (is_harm || (is_state && asked)))
    return wrong(R"("never" takes no comparison)", is_harm && times.empty() ? hint_on_opposite(*asked) : "");
  if (is_harm && !times.empty()) return wrong("a limit holds for the whole run, and takes no time", "");
  if (is_harm) return {members_of_harm(*asked), {}, {}};
  if (!is_never && times.empty() && (is_always || !(is_state && asked))) times = R"(, "after": "0s")";
  Result<std::string> members;
  if (is_state && asked) {
    members = members_of_state(*asked);
    if (is_always) times += R"(, "always": true)";
  } else if (is_fact(first)) {
    if (is_always) return refuse(R"("always" takes a state, and this is a fact)");
    members = members_of_fact(is_never ? "never" : "fact", subject);
  } else if (is_state) {
    return refuse(in_quotes(subject) + " needs a value");
  } else {
    return unknown_subject(words, is_never);
  }
  if (members.value) *members.value += times;
  return members;
}

}  // namespace

std::string hint_on_expectation(std::string_view words) {
  std::string_view rest = words;
  if (!take_prefix(rest, "never ")) take_prefix(rest, "always ");
  const std::string first = spelled_out(first_word(rest));
  // Some facts share their name with a harm or a state.
  const bool is_other = (find_harm(first) && comparison_in(rest)) || rest.find('(') != std::string_view::npos;
  if (is_fact(first) && !is_other) return "";
  if (const StateWord* state = state_word_of(first))
    return hint_with_example(words, example_of(*state) + " at 30s", "a state has the form STATE == VALUE at TIME");
  return "`fencepost describe harms` shows the limits";
}

}  // namespace scenarios::spoken

namespace scenarios {

Result<std::string> json_of_expectation(std::string_view words) {
  words = spoken::bare(words);
  if (words.starts_with('{')) return {std::string(words), {}, {}};
  Result<std::string> json = spoken::members_of_expectation(words);
  if (json.value) json.value = "{" + *json.value + "}";
  return json;
}

}  // namespace scenarios
