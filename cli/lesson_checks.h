// Checks a lesson against its runs, and reads the translations beside it.
#pragma once

#include <string>
#include <vector>

#include "playground/file/playground_file.h"
#include "scenarios/json/result.h"

namespace cli {

// Returns the lesson's file if `path` is NAME.LANGUAGE.jsonc beside NAME.json and holds no scenario. Otherwise the
// result is empty.
std::string lesson_of_translation(const std::string& path);

// Reads the translations of the lesson in the file `path`, in the order of their languages.
scenarios::Result<std::vector<playground::EmbeddedTranslation>> load_translations(const std::string& path);

// Runs the lesson with this text, and returns the errors of scenarios::check_answer_key(). The result is empty for a
// text that does not load as a lesson.
std::vector<scenarios::Problem> answer_key_errors(const std::string& path, const std::string& text);
// Prints these errors as warnings. A stored lesson must still open, and its learners see the run's own answers.
void warn_of_answer_key(const std::string& path, const std::string& text);

}  // namespace cli
