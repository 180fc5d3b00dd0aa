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

// The files of scenarios/lessons in their order; empty: there are none.
std::vector<std::string> lesson_files();
// "5", "05", "unclean" or "05-unclean". Empty: there is none; `wrong` is then a sentence.
std::string lesson_file_of(const std::string& word, std::string& wrong);

// A sheet with its lesson. `problems` are of the sheet, or of the lesson if that is bad.
struct LoadedSheet {
  std::string path;  // as given
  std::string text;
  scenarios::Sheet sheet;
  std::string lesson_path;
  scenarios::Lesson lesson;
  std::optional<scenarios::Judgement> now;    // of its answers
  std::optional<scenarios::Judgement> first;  // of the first ones, if it has been checked
  std::vector<scenarios::Problem> problems;
  bool is_readable = false;  // if there are problems, they concern only some of its answers
};
// Reads and judges it. `with_first`: the first answers as well.
LoadedSheet load_sheet(const std::string& path, bool with_first);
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
// Was the file with this text written there by an earlier check?
bool is_of_check(std::string_view text);

int check_sheets(const LabArguments& arguments);
int grade_sheets(const LabArguments& arguments);

}  // namespace cli
