// Lessons and answer sheets as `lab` finds and reads them.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/arguments.h"
#include "scenarios/json/result.h"
#include "scenarios/lab/judged_sheet.h"
#include "scenarios/lab/lesson.h"
#include "scenarios/lab/sheet.h"

namespace cli {

// The files of scenarios/lessons in the order of their ids; empty: there are none.
std::vector<std::string> lesson_files();
// Whether the file is a scenario with the member "lesson".
bool is_lesson_file(const std::string& path);
// Returns the named files and the lessons in the named folders. If a folder has none, `wrong` gets a sentence.
std::vector<std::string> own_lesson_files(const std::vector<std::string>& paths, std::string& wrong);
// `word` is a path, an id such as "5", "unclean" or "05-unclean". The files of `own` come before the program's lessons.
// If there is no such lesson, the result is empty and `wrong` gets a sentence.
std::string lesson_file_of(const std::string& word, const std::vector<std::string>& own, std::string& wrong);
// The same for a word of the command line, where a number is first the number that the page shows.
std::string lesson_file_to_open(const std::string& word, const std::vector<std::string>& own, std::string& wrong);

// A sheet with its lesson. `problems` are of the sheet, or of the lesson if that is bad.
struct LoadedSheet {
  std::string path;  // as given
  std::string text;  // empty if the file holds a list of sheets
  scenarios::Sheet sheet;
  std::string lesson_path;
  scenarios::Lesson lesson;
  std::optional<scenarios::Judgement> now;    // of its answers
  std::optional<scenarios::Judgement> first;  // of the first ones, if it has been checked
  std::vector<scenarios::Problem> problems;
  bool is_readable = false;  // if there are problems, they concern only some of its answers
};
// Reads and judges a file, which holds one sheet or, from the playground, a list of them under "sheets". The result is
// not empty. `with_first`: the first answers are judged as well.
std::vector<LoadedSheet> load_sheets(const std::string& path, const std::vector<std::string>& own, bool with_first);
bool is_good(const LoadedSheet& loaded);

std::string fingerprint_of(const scenarios::JudgedRun& run);

// How a run is called again: the lesson's file with what the switch moves, or, if a command line cannot say that, a
// scenario beside the sheet.
struct RunName {
  std::string path;
  std::vector<std::string> settings, defects;
  std::string scenario;  // text of the file that has to be written there; empty: none
};
RunName name_run(const LoadedSheet& loaded, const scenarios::JudgedRun& run);

int check_sheets(const LabArguments& arguments);
int grade_sheets(const LabArguments& arguments);

}  // namespace cli
