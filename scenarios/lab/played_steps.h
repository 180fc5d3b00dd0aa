// Finds the steps that a lesson names in its run.
#pragma once

#include <vector>

#include "scenarios/lab/rounds.h"

namespace scenarios {

struct PlayedStep {
  const ShownStep* step = nullptr;
  RunPoint point;  // a watch has the point of the previous step, because only the page's moments locate it
};

// These two leave out and report a step that the run lacks, that is out of order, or that lies behind the next
// curtain, where it could give an answer away. `rounds` are those of `run`.
std::vector<PlayedStep> steps_of_opening(const Show& opening, const JudgedRun& run, const std::vector<Round>& rounds,
                                         Problems& problems);
std::vector<PlayedStep> steps_of_answer(const Question& question, const JudgedRun& run,
                                        const std::vector<Round>& rounds, Problems& problems);

}  // namespace scenarios
