// Compares the answers of a sheet with the runs that they are about.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/lab/lesson.h"
#include "sim/why/causes.h"
#include "sim/why/refutation.h"

namespace scenarios {

enum class Mark : std::uint8_t {
  open,     // not answered
  waiting,  // of part 2, while part 1 is not answered in full: its run would give that away
  right,
  wrong,
  too_wide,  // it allows several answers: no run could refute it
};
struct JudgedAnswer {
  const Question* question = nullptr;
  Value answer;
  Mark mark{};
  std::size_t run = 0;                 // of Judgement::runs; of all that are judged
  std::size_t expectation = 0;         // wrong: of the run's plan, the first that is not met
  sim::Refutation refutation;          // wrong
  const WrongAnswer* known = nullptr;  // wrong, if the lesson knows it
};
struct JudgedRun {
  std::string name;  // "1", "2"; of a question that changes the scenario its id
  sim::Plan plan;    // its expectations are the answers
  sim::CausalRun run;
  const Question* question = nullptr;  // one that it is about
  Value answer;
};
struct Judgement {
  std::vector<JudgedRun> runs;
  std::vector<JudgedAnswer> answers;  // by Lesson::questions, which outlives it
};

// `answers`: by question. Empty: an answer cannot be read, which is told at its place.
std::optional<Judgement> judge(const Lesson& lesson, const std::vector<Member>& answers, Problems& problems);

inline bool is_judged(const JudgedAnswer& answer) { return answer.mark != Mark::open && answer.mark != Mark::waiting; }

std::size_t count_right(const Judgement& judgement);

}  // namespace scenarios
