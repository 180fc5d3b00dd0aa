// The requests of the lesson view. Each request carries the name and the text of a lesson's file, and perhaps the text
// of a translation, so the engine keeps no state for a learner.
// reports/page/src/lessons/requests.ts lists the members of the requests and answers.
#pragma once

#include "playground/request.h"

namespace playground {

// "lesson": the two parts of a lesson, with their scenarios, their questions and the positions of the curtain. The
// answer does not say which answers are right.
ProblemList answer_lesson(const scenarios::Value& request, Session& session, reports::JsonWriter& json);

// "judge": whether one answer is right, why, and which steps of the run show that. The right answer is the run's, even
// if the lesson's file says otherwise.
ProblemList answer_judge(const scenarios::Value& request, Session& session, reports::JsonWriter& json);

// "measure": the values of the lesson's measure in both runs.
ProblemList answer_measure(const scenarios::Value& request, Session& session, reports::JsonWriter& json);

// "sheet": the answer sheet that `lab check` would have left after checking the first answers and then the last ones.
ProblemList answer_sheet(const scenarios::Value& request, Session& session, reports::JsonWriter& json);

}  // namespace playground
