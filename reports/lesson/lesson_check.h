// What `lab check` tells a learner: for each question whether it was right, and if not which event of the run
// contradicts it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace reports {

struct CheckedAnswer {
  enum class State : std::uint8_t { open, waiting, right, wrong, too_wide, unreadable };
  State state{};
  std::string id, ask;
  std::string answer;         // as it was written
  std::string because;        // why it is right, or which belief was wrong; may be empty
  std::string kafka4;         // how the answer differs in Kafka 4; may be empty
  std::string contradiction;  // of a wrong one
  std::string command;        // of a wrong one: shows more
};
struct CheckedLesson {
  std::string name, title, sheet;
  std::string switch_ask;
  std::string switch_detail;           // empty while it would give answers away
  std::string usually, precisely;      // of a topic whose questions are all answered
  std::string conclusion, kafka4;      // empty until all questions are answered
  std::vector<CheckedAnswer> answers;  // part 1, then part 2, whose first one is `switched`
  std::size_t switched = 0;
  std::vector<std::string> commands;  // what else can be done now, as it is typed
};

std::string text_of_check(const CheckedLesson& lesson, std::size_t columns, bool colour);

}  // namespace reports
