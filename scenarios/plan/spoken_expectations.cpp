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

std::string limit_of(const sim::HarmMeasure& harm) {
  const bool is_latency = harm.label.find("latency") != std::string_view::npos;
  return std::string(harm.name()) + (!harm.is_time() ? " == 0" : is_latency ? " <= 100ms" : " <= 15s");
}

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

Result<std::string> unknown_subject(std::string_view words, bool is_never) {
  const std::optional<Comparison> asked = comparison_in(words);
  const bool has_fields = asked && asked->sign == "=" && asked->state.find(' ') != std::string_view::npos &&
                          words.find(" =") == std::string_view::npos;
  const bool is_limit = asked && !has_fields && !is_never;
  const std::string_view subject = is_limit ? asked->state.substr(0, asked->state.find('('))
                                   : asked  ? first_word(words)
                                            : words;
  std::vector<std::string_view> known;
  known.reserve(sim::kHarmMeasures.size());
  for (const sim::HarmMeasure& harm : sim::kHarmMeasures) known.push_back(harm.name());
  if (is_limit) {
    for (const StateWord& state : kStateWords) known.push_back(state.word);
  } else {
    for (const model::FactRow& row : model::fact_rows()) known.push_back(row.name);
  }
  // A harm alone expects that harm, so it is no correction of "no records lost".
  const std::string name = as_name(subject);
  const std::string_view near = nearest(name, known);
  const bool is_typo = !near.empty() && (is_limit || is_never || !find_harm(near));
  std::vector<sim::HarmMeasure> harms = harms_meant_by(name);
  if (find_harm(near)) harms = {sim::kHarmMeasures[find_harm(near).value()]};
  std::vector<std::string> limits(harms.size());
  std::ranges::transform(harms, limits.begin(), limit_of);
  std::string hint = is_typo || harms.empty() ? did_you_mean(name, known)
                     : is_never               ? "did you mean " + in_quotes(harms.front().name()) + "?"
                                              : write_one_of(limits);
  if (hint.empty() && is_never) hint = "`fencepost describe facts` lists them";
  if (hint.empty())
    hint =
        "write a limit such as 'records_lost == 0' or 'writes_stopped <= 15s'; `fencepost describe harms` lists them";
  return wrong(in_quotes(subject) + (is_limit   ? " is not a harm or a state"
                                     : is_never ? " is not a fact or a harm"
                                                : " is not a fact, a state or a limit of a harm"),
               hint, is_limit ? "bad-value" : "unknown-fact");
}

Result<std::string> members_of_expectation(std::string_view words) {
  const bool is_never = take_prefix(words, "never "), is_always = !is_never && take_prefix(words, "always ");
  const auto refuse = [&](std::string message) {
    return wrong(std::move(message), write_one_of({example_of_expectation(words)}));
  };
  if (words.find("!=") != std::string_view::npos)
    return refuse("words compare with ==, <, <=, > or >=, but not with !=");
  if (!is_fact(words) && find_harm(as_name(words)) && !is_always)
    return {members_of_harm({words, is_never ? "<=" : ">", "0"}), {}, {}};
  std::string_view subject = words;
  std::string times = take_times(subject);
  const std::optional<Comparison> asked = comparison_in(subject);
  const bool is_harm = asked && find_harm(as_name(asked->state));
  const bool is_state = state_word_of(spelled_out(asked ? asked->state : subject)) != nullptr;
  const std::string_view first = first_word(subject);
  if (is_never && (is_harm || (is_state && asked))) return refuse(R"("never" takes no comparison)");
  if (is_harm && !times.empty()) return refuse("a limit holds for the whole run, and takes no time");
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

std::string example_of_expectation(std::string_view words) {
  const std::string prefix = take_prefix(words, "never ") ? "never " : "";
  take_prefix(words, "always ");
  const std::string first = spelled_out(first_word(words));
  // Some facts share their name with a harm or a state.
  const bool is_other = (find_harm(first) && comparison_in(words)) || words.find('(') != std::string_view::npos;
  if (is_fact(first) && !is_other) return prefix + first + " node=b1";
  if (const StateWord* state = state_word_of(first)) return example_of(*state) + " at 30s";
  const std::vector<sim::HarmMeasure> harms = harms_meant_by(words);
  return harms.empty() ? "records_lost == 0" : limit_of(harms.front());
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
