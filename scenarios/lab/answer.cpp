#include "scenarios/lab/answer.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include "scenarios/json/text_parts.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/plan/names.h"
#include "scenarios/plan/state_words.h"

namespace scenarios {
namespace {

using AnswerWord = sim::Condition::Word;

// The key whose value the answer fills. Null: the answer is a choice, or changes the scenario.
const Member* find_holed(const Question& question) {
  if (!question.change.is(Value::Kind::null)) return nullptr;
  for (const Value& row : question.predict.items) {
    for (const Member& member : row.members) {
      if (count_holes(member.value) > 0) return &member;
    }
  }
  return nullptr;
}

std::optional<AnswerWord> holed_word(const Question& question) {
  const Member* holed = find_holed(question);
  const StateWord* word = holed == nullptr ? nullptr : state_word_of(holed->key);
  return word == nullptr ? std::nullopt : std::optional(word->kind);
}

bool asks_for_number(const Question& question) {
  const std::optional<AnswerWord> word = holed_word(question);
  return word == AnswerWord::high_watermark || word == AnswerWord::log_end_offset || word == AnswerWord::acknowledged ||
         word == AnswerWord::consumed;
}

bool asks_yes_or_no(const Question& question) {
  const std::optional<AnswerWord> word = holed_word(question);
  return word == AnswerWord::running || word == AnswerWord::registered || word == AnswerWord::in_sync ||
         word == AnswerWord::believes_controller;
}

bool asks_for_one_node(const Question& question) {
  const std::optional<AnswerWord> word = holed_word(question);
  return word == AnswerWord::leader || word == AnswerWord::controller;
}

// The words of a text in lower case. Blanks and commas separate them.
std::vector<std::string> words_of_answer(std::string_view text) {
  std::vector<std::string> words(1);
  for (const char c : text) {
    if (c != ' ' && c != ',') {
      words.back() += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
  }
  if (words.back().empty()) words.pop_back();
  return words;
}

bool means_nobody(std::string_view text) {
  constexpr auto kNobody = std::to_array<std::string_view>({"none", "nobody", "no one", "no leader", "empty"});
  return std::ranges::any_of(kNobody, [&](auto word) { return words_of_answer(word) == words_of_answer(text); });
}

Value word_in_place_of(Value place, std::string word) {
  place.kind = Value::Kind::string;
  place.text = std::move(word);
  place.items.clear();
  return place;
}

// Returns the choice that differs from the answer only in capitals or blanks, or else a single word in lower case.
Value with_usual_spelling(const Question& question, Value answer) {
  if (!answer.is_string()) return answer;
  const std::vector<std::string> words = words_of_answer(answer.text);
  auto choice = std::ranges::find(question.choices, answer.text, &Choice::word);
  if (choice != question.choices.end()) return answer;
  choice = std::ranges::find(question.choices, words, [](const Choice& one) { return words_of_answer(one.word); });
  if (choice != question.choices.end()) answer.text = choice->word;
  for (const auto& [former, present] : question.renamed) {
    if (words_of_answer(former) == words) answer.text = present;
  }
  if (holed_word(question) && words.size() == 1) answer.text = words.front();
  return answer;
}

Value taken_as_one_node(Value answer) {
  const bool is_empty = answer.is_array() && answer.items.empty();
  if (answer.is_array() && answer.items.size() == 1) answer = Value(answer.items.front());
  return is_empty || (answer.is_string() && means_nobody(answer.text)) ? word_in_place_of(answer, "none") : answer;
}

Value taken_as_isr(Value answer) {
  if (!answer.is_string() && !answer.is_array()) return answer;
  const std::vector<Value> written = answer.is_array() ? answer.items : std::vector<Value>{answer};
  std::vector<Value> members;
  for (const Value& item : written) {
    const std::vector<std::string> words = item.is_string() ? words_of_answer(item.text) : std::vector<std::string>();
    if (words.empty()) members.push_back(item);
    if (written.size() == 1 && means_nobody(item.text)) break;
    for (const std::string& word : words) {
      if (word != "and") members.push_back(word_in_place_of(item, word));
    }
  }
  answer.kind = Value::Kind::array;
  answer.items = std::move(members);
  return answer;
}

bool is_choice(const Question& question, std::string_view word) {
  return std::any_of(question.choices.begin(), question.choices.end(),
                     [word](const Choice& choice) { return choice.word == word; });
}

std::string form_of_row(const Member& holed) {
  const StateWord* word = state_word_of(holed.key);
  if (word == nullptr) return holed.key == "times" ? "a number" : "a value, in quotes unless it is a number";
  switch (word->kind) {
    case AnswerWord::isr:
      return "a list of brokers in quotes: [..., ...]";
    case AnswerWord::leader:
    case AnswerWord::controller:
      return "one name in quotes, or \"none\"";
    case AnswerWord::role:
      return "\"leader\", \"follower\" or \"none\"";
    case AnswerWord::high_watermark:
    case AnswerWord::log_end_offset:
    case AnswerWord::acknowledged:
    case AnswerWord::consumed:
      return "a number";
    case AnswerWord::running:
    case AnswerWord::registered:
    case AnswerWord::in_sync:
    case AnswerWord::believes_controller:
      return "\"yes\" or \"no\"";
  }
  return {};
}

struct Range {
  std::int64_t least = 0, most = 0;
};

// Of a value that a row has taken already.
Range range_of(const Value& value) {
  const Source nowhere("", "");
  Problems none(nowhere);
  sim::Condition condition;
  read_count(value, condition, none);
  return {condition.least, condition.most};
}

bool meet(Range a, Range b) { return a.least <= b.most && b.least <= a.most; }

}  // namespace

std::string form_of(const Question& question) {
  if (!question.choices.empty()) {
    std::string words;
    for (const Choice& choice : question.choices) {
      const bool is_last = &choice == &question.choices.back();
      words += (words.empty() ? "\"" : is_last ? " or \"" : ", \"") + choice.word + "\"";
    }
    return words;
  }
  if (!question.change.is(Value::Kind::null)) {
    const std::string most = question.budget > 0 ? " of at most " + std::to_string(question.budget) : "";
    return "a list" + most + " as in a scenario: [{\"at\": \"...\", ...}]";
  }
  const Member* holed = find_holed(question);
  return holed == nullptr ? "a value" : form_of_row(*holed);
}

AnswerKind kind_of_answer(const Question& question) {
  if (!question.change.is(Value::Kind::null)) return AnswerKind::design;
  if (asks_for_number(question)) return AnswerKind::number;
  if (holed_word(question) == AnswerWord::isr) return AnswerKind::some_of;
  return !question.choices.empty() || holed_word(question) ? AnswerKind::one_of : AnswerKind::text;
}

std::vector<std::string> options_of(const Question& question, const model::ClusterConfig& config) {
  if (asks_yes_or_no(question)) return {"yes", "no"};
  const std::optional<AnswerWord> word = holed_word(question);
  if (word == AnswerWord::role) return {"leader", "follower", "none"};
  std::vector<std::string> options;
  for (const Choice& choice : question.choices) options.push_back(choice.word);
  if (word == AnswerWord::controller && config.is_kraft()) {
    for (const model::NodeId voter : config.voters) options.push_back(config.name_of(voter));
  } else if (word == AnswerWord::isr || asks_for_one_node(question)) {
    for (std::size_t i = 1; i <= config.brokers.size(); ++i) options.push_back(config.name_of(model::node_id(i)));
  }
  if (asks_for_one_node(question)) options.emplace_back("none");
  return options;
}

std::optional<model::Replicas> nodes_named(const Question& question, const Value& answer,
                                           const model::ClusterConfig& config) {
  const bool is_list = holed_word(question) == AnswerWord::isr && answer.is_array();
  if (!is_list && !(asks_for_one_node(question) && answer.is_string())) return std::nullopt;
  if (answer.items.size() > model::kReplicasMax) return std::nullopt;
  const Names names(config);
  model::Replicas nodes;
  for (const Value& item : is_list ? answer.items : std::vector<Value>{answer}) {
    const auto node = item.is_string() ? names.node(item.text) : std::nullopt;
    if (!node || nodes.contains(*node)) return std::nullopt;
    nodes.push_back(*node);
  }
  return nodes;
}

Value taken_as(const Question& question, Value answer) {
  if (holed_word(question) == AnswerWord::isr) return taken_as_isr(std::move(answer));
  if (asks_for_one_node(question)) answer = taken_as_one_node(std::move(answer));
  answer = with_usual_spelling(question, std::move(answer));
  if (answer.is(Value::Kind::boolean) && is_choice(question, "yes") && is_choice(question, "no")) {
    answer.kind = Value::Kind::string;
    answer.text = answer.boolean ? "yes" : "no";
  } else if (answer.is_string() && asks_yes_or_no(question) && (answer.text == "yes" || answer.text == "no")) {
    answer.kind = Value::Kind::boolean;
    answer.boolean = answer.text == "yes";
  } else if (answer.is_string() && asks_for_number(question)) {
    if (const auto number = whole_number<std::int64_t>(answer.text)) {
      answer.kind = Value::Kind::integer;
      answer.integer = *number;
      answer.number = static_cast<double>(*number);
    }
  }
  return answer;
}

bool check_form(const Question& question, const Value& answer, Problems& problems) {
  const bool is_bound = answer.is_string() && (answer.text.starts_with(">=") || answer.text.starts_with("<="));
  if (asks_for_number(question) && !answer.is_integer() && !answer.is_object() && !is_bound) {
    problems.error("wrong-type", answer, "the answer to " + question.id + " is a number, not " + describe(answer),
                   "write 5");
    return false;
  }
  if (asks_yes_or_no(question) && !answer.is(Value::Kind::boolean)) {
    problems.error("wrong-type", answer, "the answer to " + question.id + " is yes or no, not " + describe(answer),
                   "write \"yes\" or \"no\"");
    return false;
  }
  return true;
}

bool is_mistake(const Question& question, const Value& answer, const WrongAnswer& mistake) {
  if (!asks_for_number(question)) {
    return same_value(taken_as(question, answer), taken_as(question, mistake.answer));
  }
  const Range given = range_of(taken_as(question, answer)), wrong = range_of(taken_as(question, mistake.answer));
  return wrong.least <= given.least && given.most <= wrong.most;
}

bool is_too_wide(const Question& question, const Value& answer) {
  if (!asks_for_number(question)) return false;
  const Range given = range_of(taken_as(question, answer));
  if (given.least == given.most) return false;
  std::size_t allowed = meet(given, range_of(taken_as(question, question.answer))) ? 1 : 0;
  for (const WrongAnswer& wrong : question.wrong) {
    allowed += meet(given, range_of(taken_as(question, wrong.answer))) ? 1 : 0;
  }
  return allowed > 1;
}

}  // namespace scenarios
