// The texts of a lesson in another language. They are kept beside the lesson, in NAME.LANGUAGE.jsonc:
//
//   {"language": "ko", "notice": "...", "texts": {"title": "...", "1a.ask": "..."}, "terms": {"ISR": "..."}}
//
// A translation has no scenario and no answers, so a sheet is the same in every language.
#pragma once

#include "scenarios/lab/lesson.h"

namespace scenarios {

// Reads the members "language" and "terms", which a lesson and a translation share.
void read_language_and_terms(const Value& object, Lesson& lesson, Problems& problems);

// Puts the texts of the translation that is the source of `problems` into the lesson. A text that the lesson lacks is
// an error. A text that the translation lacks or leaves empty is a warning, and stays as it is.
void translate(Lesson& lesson, Problems& problems);

}  // namespace scenarios
