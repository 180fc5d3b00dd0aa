// A lesson: a scenario with questions that are answered before it runs. An answer is an expectation: it fills the hole
// of the question's rows, or chooses among rows. Part 1 is about the scenario as it stands, part 2 about the same
// scenario with one switch moved. Answers have no language of their own, so that the code that checks expectations can
// check answers too.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenarios/json/json_value.h"
#include "scenarios/json/result.h"
#include "scenarios/lab/staging.h"
#include "sim/kernel/plan.h"

namespace scenarios {

// Each answer is tried when a lesson is loaded, so their number has a limit.
inline constexpr std::size_t kQuestionsMax = 8;  // of one part
inline constexpr std::size_t kChoicesMax = 6;    // of one question
inline constexpr std::size_t kWrongMax = 6;
inline constexpr std::size_t kHolesMax = 4;

// The id of "05-unclean" is 5. The result is 0 if the name begins with no digit.
int lesson_id(std::string_view name);

struct Choice {
  std::string word;
  Value rows;
  std::string label = word;  // what the page shows; a translation changes it
};
struct WrongAnswer {
  Value answer;
  std::string because;
};
struct Question {
  std::string id;   // "1a"
  std::string ask;  // of one line or several
  Value predict;    // rows with a hole; of a question with a change without one
  std::vector<Choice> choices;
  std::vector<std::pair<std::string, std::string>> renamed;  // a word that stored sheets have, and its present choice
  Value change;                                              // null, or a patch of the scenario with a hole
  std::size_t budget = 0;  // how many entries an answer has at most that is a list; 0: as many as it likes
  Value answer;            // the right one
  std::string because;     // why it is right; may be empty
  std::string kafka4;      // how the answer differs in Kafka 4; may be empty
  std::vector<WrongAnswer> wrong;
  std::optional<sim::Time> curtain;   // how far the page shows the run before it asks; empty: rounds.h decides
  std::string picture = "partition";  // what the page draws (read_picture)
  Show show;
  int part() const { return id.starts_with('2') ? 2 : 1; }
};
struct Lesson {
  std::string name;         // of its file: "05-unclean"
  std::int64_t number = 0;  // its place among the program's own lessons, or 0
  std::int64_t minutes = 0;
  std::string goal, teacher;
  // A topic of the first course has both: the usual explanation, and where that explanation simplifies.
  std::string usually, precisely;
  std::string conclusion;    // ends a lesson that is no topic; may be empty
  std::string kafka4;        // what Kafka 4 does differently; may be empty
  std::int64_t extends = 0;  // the id of the topic under which the lesson is listed, or 0
  std::string switch_ask, defect;
  std::string switch_label;         // completes "Again with ..."; may be empty
  std::string switch_detail;        // would give answers of part 1 away, so it is on no sheet; may be empty
  Value switch_change;              // null: there is only the defect
  std::vector<Question> questions;  // of part 1, then of part 2
  Value scenario;                   // the whole file but "lesson" and "expect"
  sim::Plan plan, switched;         // of part 1 and 2, without expectations
  std::array<Show, 2> openings;     // what the page shows before the first question of part 1 and 2
  Measure measure;
  std::string language = "en";
  std::string notice;                                      // what a translation says about itself
  std::vector<std::pair<std::string, std::string>> terms;  // the lesson's own glossary: names and meanings
  const Show& opening(int part) const { return openings[part == 1 ? 0 : 1]; }
  int id() const { return lesson_id(name); }
  bool is_topic() const { return !usually.empty(); }
};

// Checks the member "lesson" of a scenario, and whether its parts could be run. It does not run them, which
// answer_key.h does.
void check_lesson(const Value& root, std::string_view name, Problems& problems);

// A lesson's file. A scenario without "lesson" is an error.
Result<Lesson> load_lesson(std::string_view file_name, std::string_view text);
Result<Lesson> load_lesson_file(const std::string& path);  // problem "no-file" if it cannot be read

// Part 1 or 2, or the run that the answer makes of it if the question changes the scenario, with what the answer
// expects of the run. What is wrong with the answer is told at its place, which is in the source of `problems`.
std::optional<sim::Plan> plan_of(const Lesson& lesson, const Question& question, const Value& answer,
                                 Problems& problems);
// The scenario of part 1 or 2, without the defect that the switch may plant.
Value scenario_of_part(const Lesson& lesson, int part);
// A lesson's story is that of part 1. This adds the change of part 2, if the scenario has a story.
void add_switch_to_story(const Lesson& lesson, Value& scenario);
// That run's scenario, to be written as a file of its own. The answer has been found good.
Value scenario_of(const Lesson& lesson, const Question& question, const Value& answer);

}  // namespace scenarios
