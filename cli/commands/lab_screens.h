// The screens that the page shows for a lesson, as text for the lesson's author.
#pragma once

#include <string>

#include "scenarios/lab/lesson.h"

namespace cli {

// Returns one line for each screen, with its time and its headline. The text gives the answers away.
std::string text_of_screens(scenarios::Lesson lesson);

}  // namespace cli
