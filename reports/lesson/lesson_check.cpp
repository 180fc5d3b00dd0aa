#include "reports/lesson/lesson_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/text/colour.h"
#include "reports/text/escape.h"
#include "reports/text/wrap.h"

namespace reports {
namespace {

using State = CheckedAnswer::State;

Ink ink_of(State state) {
  switch (state) {
    case State::right:
      return Ink::green;
    case State::wrong:
      return Ink::red;
    case State::open:
    case State::waiting:
    case State::too_wide:
    case State::unreadable:
      break;
  }
  return Ink::yellow;
}

std::string_view answer_word(State state) {
  switch (state) {
    case State::open:
      return "not answered";
    case State::waiting:
      return "waits until every question of part 1 is answered";
    case State::right:
      return "right";
    case State::wrong:
      return "WRONG";
    case State::too_wide:
      return "NO PREDICTION";
    case State::unreadable:
      return "CANNOT BE READ";
  }
  return "";
}

constexpr std::size_t kAnswerIndent = 6, kNoteIndent = 12;

void append_answer(std::string& out, const CheckedAnswer& answer, std::size_t columns, bool colour) {
  out += "\n  " + paint(answer.id, Ink::bold, colour) + "  ";
  append_wrapped(out, answer.ask, kAnswerIndent, columns);
  const std::string given = answer.answer.empty() ? "" : one_line(answer.answer) + "  ";
  out +=
      std::string(kAnswerIndent, ' ') + given + paint(answer_word(answer.state), ink_of(answer.state), colour) + "\n";
  const auto paragraph = [&](const std::string& text) {
    if (text.empty()) return;
    out += std::string(kAnswerIndent, ' ');
    append_wrapped(out, text, kAnswerIndent, columns);
  };
  if (answer.state == State::too_wide) {
    paragraph(
        "Several answers to this question fit it, so no run could prove you wrong. Write the one number that you "
        "expect.");
  }
  // First what was believed, in words, then the event that proves it.
  paragraph(answer.because);
  paragraph(answer.contradiction);
  if (!answer.kafka4.empty()) paragraph("In Kafka 4: " + answer.kafka4);
  // A command stays on one line, or it could not be pasted.
  if (!answer.command.empty()) out += std::string(kAnswerIndent, ' ') + paint(answer.command, Ink::cyan, colour) + "\n";
}

std::string score(const std::vector<CheckedAnswer>& answers, std::size_t begin, std::size_t end) {
  std::size_t right = 0, given = 0;
  for (std::size_t i = begin; i < end; ++i) {
    right += answers[i].state == State::right ? 1 : 0;
    given += answers[i].state == State::right || answers[i].state == State::wrong ? 1 : 0;
  }
  if (given == 0) return "not answered";
  std::string text = fmt::format("{} of {} right", right, end - begin);
  return given == end - begin ? text : text + fmt::format(", {} not answered", end - begin - given);
}

}  // namespace

std::string text_of_check(const CheckedLesson& lesson, std::size_t columns, bool colour) {
  const std::vector<CheckedAnswer>& answers = lesson.answers;
  std::string out = fmt::format("{}  {}  ({})\n", paint(lesson.name, Ink::bold, colour), one_line(lesson.title),
                                one_line(lesson.sheet));
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (i == lesson.switched) {
      out += "\n" + paint("The switch", Ink::bold, colour) + "  ";
      append_wrapped(out, lesson.switch_ask + (lesson.switch_detail.empty() ? "" : " ") + lesson.switch_detail,
                     kNoteIndent, columns);
    }
    append_answer(out, answers[i], columns, colour);
  }
  std::string notes;
  const auto add_note = [&](std::string_view label, const std::string& text) {
    if (text.empty()) return;
    notes += paint(label, Ink::bold, colour) + std::string(kNoteIndent - label.size(), ' ');
    append_wrapped(notes, text, kNoteIndent, columns);
  };
  add_note("Often said", lesson.usually);
  add_note("In fact", lesson.precisely);
  add_note("Conclusion", lesson.conclusion);
  add_note("In Kafka 4", lesson.kafka4);
  if (!notes.empty()) out += "\n" + notes;
  out += fmt::format("\nPart 1: {}. Part 2: {}.\n", score(answers, 0, lesson.switched),
                     score(answers, lesson.switched, answers.size()));
  const bool is_done = std::all_of(answers.begin(), answers.end(),
                                   [](const CheckedAnswer& answer) { return answer.state == State::right; });
  const bool is_waiting = std::any_of(answers.begin(), answers.end(), [](const CheckedAnswer& answer) {
    return answer.state != State::right && answer.state != State::wrong;
  });
  out += is_done      ? "All correct. Write your sentence and hand in the sheet.\n"
         : is_waiting ? "Answer the remaining questions and check again; your first answers are kept.\n"
                      : "Look at the events, correct your answers and check again; your first answers are kept.\n";
  for (const std::string& command : lesson.commands) out += "  " + paint(command, Ink::cyan, colour) + "\n";
  return out;
}

}  // namespace reports
