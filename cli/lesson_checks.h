// Checks a lesson against its runs, and reads the translations beside it.
#pragma once

#include <string>
#include <vector>

#include "playground/file/playground_file.h"
#include "scenarios/json/result.h"

namespace cli {

// Judges by the content, whatever the file is called.
bool holds_translation(const std::string& path);

// Returns NAME.json if `path` is meant as its translation: NAME.LANGUAGE.jsonc without a scenario, or a translation
// with a similar name. Otherwise the result is empty.
std::string lesson_of_translation(const std::string& path);

// Reads the translations of the lesson in the file `path`, in the order of their languages. Each translation that is
// left out gets a problem that says why.
scenarios::Result<std::vector<playground::EmbeddedTranslation>> load_translations(const std::string& path);

// Runs the lesson with this text, and returns the errors of scenarios::check_answer_key(). The result is empty for a
// text that does not load as a lesson.
std::vector<scenarios::Problem> answer_key_errors(const std::string& path, const std::string& text);
// Prints these errors as warnings. A stored lesson must still open, and its learners see the run's own answers.
void warn_of_answer_key(const std::string& path, const std::string& text);

}  // namespace cli
