// Compares what the author of a lesson has written with the lesson's runs.
#pragma once

#include "scenarios/lab/judged_sheet.h"

namespace scenarios {

// Reports each "answer" that the run contradicts, each "wrong" answer that the run confirms, and each step of "show"
// that cannot be played. The lesson was loaded from the source of `problems`.
void check_answer_key(const Lesson& lesson, Problems& problems);

// Like judged_key(), but first replaces each answer that the run contradicts with the run's own answer. Such a question
// loses its explanations and its steps, which were written for the false answer. If the run confirms no possible
// answer, the question keeps its answer, and the result marks that answer as wrong.
Judgement corrected_key(Lesson& lesson, int part);

}  // namespace scenarios
