// Derives the partition and the nodes that the page must draw from the expectations of a question.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "scenarios/lab/judged_sheet.h"

namespace scenarios {

struct Subjects {
  std::optional<std::string> partition;  // an empty name is the metadata log
  std::vector<std::string> nodes;
};

// Returns what all known answers have in common, so that the picture of an open question favours none of them.
Subjects subjects_of_question(const Lesson& lesson, const Question& question);

// Returns what the answer's expectations name. If they name no partition or no node, the run's facts supply them. The
// expectation of the proof comes first.
Subjects subjects_of_answer(const JudgedRun& run, const JudgedAnswer& answer);

}  // namespace scenarios
