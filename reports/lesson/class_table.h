// What `lab grade` tells a teacher: a line for each sheet, and which questions the class got wrong at first.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace reports {

struct GradedAnswer {
  std::string id;
  std::string first;  // the first answer as it was written; empty: none
  bool is_right = false;
};
struct GradedSheet {
  std::string file, lesson, name, sentence;
  std::string run;                  // what its fingerprints prove
  bool is_proved = false;           // they are this program's
  std::vector<GradedAnswer> first;  // by question of the lesson
  std::size_t now = 0;              // right as it stands
  std::size_t unreadable = 0;       // answers that cannot be read
};

// Sheets in their order; totals by lesson and question, in the order of their names.
std::string text_of_class(const std::vector<GradedSheet>& sheets, std::size_t broken);
// {"version": 1, "sheets": [{"file", "name", "lesson", "first", "now", "of", "run", "proved", "sentence",
//  "unreadable"}],
//  "questions": [{"lesson", "id", "right", "of", "wrong": [{"answer", "times"}]}], "broken"}
std::string json_of_class(const std::vector<GradedSheet>& sheets, std::size_t broken);

}  // namespace reports
