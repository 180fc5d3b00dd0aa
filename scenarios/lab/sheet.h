// The answer sheet of a lesson: one JSON file that a learner fills in, with the printed page as comments. What a check
// found is written into it, as the member "checked", so that the first predictions stay and a run can be proved.
//   {"lesson": "05-unclean", "name": "Ada", "1a": ["b1", "b2"], "1b": "yes", "2a": null, "sentence": "..."}
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scenarios/json/json_value.h"
#include "scenarios/lab/lesson.h"

namespace scenarios {

struct Checked {
  std::string version;                                    // of the program; empty: the sheet was never checked
  std::vector<std::pair<std::string, std::string>> runs;  // fingerprints by run: "1", "2", "1c"
  std::vector<Member> first, last;                        // answers by question: of its first check, of the last one
};
struct Sheet {
  std::string lesson, name, sentence;
  Value lesson_value;           // for messages about it
  std::vector<Member> answers;  // every other member, by question; null: not answered
  Checked checked;
  // Where "checked" stands, or where it can be put.
  bool has_checked = false;
  std::size_t checked_begin = 0, checked_end = 0;
};

// The shape alone: which lesson it is, and so which questions there are, is known only afterwards.
Sheet read_sheet(const Value& root, Problems& problems);
// Reports answers to questions that the lesson has not.
void check_questions(const Sheet& sheet, const Lesson& lesson, Problems& problems);

// The text of the sheet with what has been checked; the rest of it stays byte for byte.
std::string with_checked(std::string_view text, const Sheet& sheet, const Checked& checked);

// A whole checked sheet, without the printed page. A question that `sheet` does not answer gets a blank.
std::string text_of_sheet(const Lesson& lesson, const Sheet& sheet);

// The value under that key; null if there is none or if it is null.
const Value* find_answer(const std::vector<Member>& answers, std::string_view id);

}  // namespace scenarios
