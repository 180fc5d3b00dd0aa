#include "scenarios/lab/translation.h"

#include <algorithm>
#include <array>
#include <utility>

#include "scenarios/json/decode.h"
#include "scenarios/json/file_kind.h"
#include "scenarios/json/value_tree.h"
#include "scenarios/lab/lesson_members.h"

namespace scenarios {
namespace {

struct TranslatableText {
  std::string key;
  std::string numbered_key;  // older translations number the answers; for other texts it equals `key`
  std::string* text;
};

// Leaves out the punctuation that a key would have to escape or nest: ["b1", "b2"] becomes b1, b2.
std::string answer_in_key(const Value& answer) {
  if (answer.is_string()) return answer.text;
  std::string words = json_of(answer);
  std::erase_if(words, [](char c) { return std::string_view("\"[]{}").find(c) != std::string_view::npos; });
  return words;
}

// The texts that the page shows, by their keys in a translation.
class LessonTexts {
 public:
  explicit LessonTexts(Lesson& lesson) {
    add("title", lesson.plan.title);
    add("story", lesson.plan.story);
    add_show("", lesson.openings[0]);
    add("switch.label", lesson.switch_label);
    add("switch.ask", lesson.switch_ask);
    add("switch.detail", lesson.switch_detail);
    add_show("switch.", lesson.openings[1]);
    for (Question& question : lesson.questions) add_question(question.id + ".", question);
    add("usually", lesson.usually);
    add("precisely", lesson.precisely);
    add("conclusion", lesson.conclusion);
    add("kafka4", lesson.kafka4);
    add("measure.label", lesson.measure.label);
    add("measure.first_run", lesson.measure.first_run);
  }

  const std::vector<TranslatableText>& all() const { return texts_; }

 private:
  void add(const std::string& key, std::string& text) {
    if (!text.empty()) texts_.push_back({key, key, &text});
  }

  // The key names the answer, so the text stays with that answer when the lesson changes their order.
  void add_answer(const std::string& list, std::size_t index, const std::string& answer, std::string& text) {
    const std::string named = list + "[" + answer + "]", numbered = list + "." + std::to_string(index + 1);
    const bool is_usable =
        named.size() <= kKeyBytesMax && std::ranges::count(texts_, named, &TranslatableText::key) == 0;
    if (!text.empty()) texts_.push_back({is_usable ? named : numbered, numbered, &text});
  }

  void add_show(const std::string& prefix, Show& show) {
    add(prefix + "headline", show.direction.headline);
    for (std::size_t i = 0; i < show.steps.size(); ++i) {
      add(prefix + "steps." + std::to_string(i + 1), show.steps[i].direction.headline);
    }
  }

  void add_question(const std::string& prefix, Question& question) {
    add(prefix + "ask", question.ask);
    add(prefix + "because", question.because);
    add(prefix + "kafka4", question.kafka4);
    add_show(prefix, question.show);
    for (std::size_t i = 0; i < question.choices.size(); ++i) {
      Choice& choice = question.choices[i];
      // The page has its own words for these two.
      if (choice.word != "yes" && choice.word != "no") add_answer(prefix + "choices", i, choice.word, choice.label);
    }
    for (std::size_t i = 0; i < question.wrong.size(); ++i) {
      add_answer(prefix + "wrong", i, answer_in_key(question.wrong[i].answer), question.wrong[i].because);
    }
  }

  std::vector<TranslatableText> texts_;
};

void replace_texts(const Value& given, Lesson& lesson, Problems& problems) {
  const LessonTexts texts(lesson);
  std::vector<std::string_view> keys;
  for (const auto& [named, numbered, text] : texts.all()) {
    const std::string& key = given.find(named) == nullptr && given.find(numbered) != nullptr ? numbered : named;
    keys.push_back(key);
    if (std::string translated = read_optional_text(given, key, problems); !translated.empty()) {
      *text = std::move(translated);
      continue;
    }
    const bool is_step = key.find("steps.") != std::string::npos;
    problems.warning("untranslated", given.at, given.at.offset + 1, json_string(key) + " has no translation",
                     "the page shows " + json_string(*text) +
                         (is_step ? "; if the lesson has a new step, renumber the steps after it" : ""));
  }
  check_keys(given, keys, "the lesson's texts", problems);
}

}  // namespace

void read_language_and_terms(const Value& object, Lesson& lesson, Problems& problems) {
  if (const Value* language = object.find("language")) {
    lesson.language = language->text;
    const bool is_code = language->is_string() && language->text.size() == 2 &&
                         std::ranges::all_of(language->text, [](char c) { return c >= 'a' && c <= 'z'; });
    if (!is_code) {
      problems.error("bad-value", *language, describe(*language) + " is not a language",
                     "write its code of two letters, such as \"ko\"");
    }
  }
  lesson.terms.clear();
  const Value* terms = object.find("terms");
  if (terms == nullptr || !is_object_or_error(*terms, "\"terms\"", problems)) return;
  for (const Member& term : terms->members) {
    if (term.key.empty()) problems.error_at_key("bad-value", term, "a term has no name", "write the word to explain");
    if (term.key != kNoteKey) lesson.terms.emplace_back(term.key, read_optional_text(*terms, term.key, problems));
  }
}

void translate(Lesson& lesson, Problems& problems) {
  constexpr auto kKeys = std::to_array<std::string_view>({"language", "notice", "terms", "texts"});
  const std::optional<Value> root = parse_json_file(problems, {"texts", "terms"});
  if (!root || !is_object_or_error(*root, "a translation", problems)) return;
  check_keys(*root, kKeys, "a translation", problems);
  find_needed(*root, "language", "the translation", problems);
  read_language_and_terms(*root, lesson, problems);
  lesson.notice = read_optional_text(*root, "notice", problems);
  const Value* texts = find_needed(*root, "texts", "the translation", problems);
  if (texts == nullptr || !is_object_or_error(*texts, "\"texts\"", problems)) return;
  replace_texts(*texts, lesson, problems);
  // The scenario goes to the playground with the texts that the learner has read.
  if (!lesson.plan.title.empty()) member_in(lesson.scenario, "title").text = lesson.plan.title;
  if (!lesson.plan.story.empty()) member_in(lesson.scenario, "story").text = lesson.plan.story;
}

}  // namespace scenarios
