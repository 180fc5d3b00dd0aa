// Compares the answers of a sheet with the runs that they are about.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "scenarios/lab/lesson.h"
#include "scenarios/lab/sheet.h"
#include "sim/why/causes.h"
#include "sim/why/refutation.h"

namespace scenarios {

enum class Mark : std::uint8_t {
  open,     // not answered
  waiting,  // of part 2, while part 1 is not answered in full: its run would give that away
  right,
  wrong,
  too_wide,    // it allows several answers: no run could refute it
  unreadable,  // its problem is reported, and the other answers are judged without it
};
struct JudgedAnswer {
  const Question* question = nullptr;
  Value answer;
  Mark mark{};
  std::size_t run = 0;                       // of Judgement::runs; of all that are judged
  std::size_t rows_begin = 0, rows_end = 0;  // its expectations in the plan of that run
  std::size_t expectation = 0;               // wrong: of the run's plan, the first that is not met
  sim::Refutation refutation;                // wrong
  const WrongAnswer* known = nullptr;        // wrong, if the lesson knows it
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

// A sheet's part 2 waits for its part 1. The page keeps that order itself, and asks about single questions.
enum class PartOrder : std::uint8_t { part_1_first, any };

// `answers`: by question. An answer that cannot be read is reported at its place.
Judgement judge(const Lesson& lesson, const std::vector<Member>& answers, Problems& problems,
                PartOrder order = PartOrder::part_1_first);

inline bool is_judged(const JudgedAnswer& answer) {
  return answer.mark != Mark::open && answer.mark != Mark::waiting && answer.mark != Mark::unreadable;
}

// What a check stores in the sheet. The answers in `first` stay, and a question's first prediction joins them.
// `fingerprint_of` words the fingerprint of a run.
Checked checked_of(const Judgement& judgement, std::vector<Member> first, std::string version,
                   std::string (*fingerprint_of)(std::uint64_t));

std::size_t count_right(const Judgement& judgement);

}  // namespace scenarios
