#include "reports/lesson/lesson_check.h"

#include <fmt/format.h>

#include <algorithm>

#include "model/text.h"
#include "reports/text/colour.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "reports/text/wrap.h"

namespace reports {
namespace {

using Kind = sim::Refutation::Kind;
using State = CheckedAnswer::State;

// "event 3,131 at 16.204 s"; of a fault "the fault at 10.000 s".
std::string place_text(const sim::CausalRun& run, const sim::Refutation& refutation) {
  const sim::Cause step = refutation.step;
  if (step == sim::Cause()) return fmt::format("the end of the run at {} s", seconds_text(refutation.at.us));
  const std::string at = seconds_text(run.at(step).us);
  return step.is_event() ? fmt::format("event {} at {} s", grouped(step.event()), at)
                         : fmt::format("the fault at {} s", at);
}

std::string fact_name(const sim::Expectation& row) { return std::string(model::fact_rows()[row.pattern.fact].name); }

// What the fact says itself: the story's words for its step may be about something else.
std::string fact_text(const sim::Plan& plan, const sim::RecordedFact& told) {
  const std::string fields = fields_text(told.fact, plan.config);
  const std::string text = fmt::format("{} by {}", model::name_of(told.fact), plan.config.name_of(told.node));
  return fields.empty() ? text : fmt::format("{} ({})", text, fields);
}

Ink ink_of(State state) {
  switch (state) {
    case State::right:
      return Ink::green;
    case State::wrong:
      return Ink::red;
    case State::open:
    case State::waiting:
    case State::too_wide:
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
  }
  return "";
}

constexpr std::size_t kAnswerIndent = 6;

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

namespace {

std::string contradiction(const sim::Plan& plan, const sim::CausalRun& run, std::size_t expectation,
                          const sim::Refutation& refutation, const StepWords& words) {
  const sim::Expectation& row = plan.expectations[expectation];
  const std::string place = place_text(run, refutation);
  const sim::Cause step = refutation.step;
  const std::string story = step == sim::Cause() ? "" : fmt::format("{}: {}", words.who(step), words.what(step));
  const std::string predicted = fmt::format("Predicted: {}. ", row.text);
  const auto told = [&] { return fact_text(plan, run.outcome.facts[*refutation.fact]); };
  switch (refutation.kind) {
    case Kind::told:
      return predicted + fmt::format("But {} emits it. {}", place, story.empty() ? told() : story);
    case Kind::once_more:
      return predicted +
             fmt::format("But it happened {} times; one too many is {}: {}", refutation.found, place, told());
    case Kind::too_seldom:
      return predicted + fmt::format("But it happened {} times; the last is {}: {}", refutation.found, place, told());
    case Kind::elsewhere:
      return predicted + fmt::format("It did not happen. The closest is {}: {}", place, told());
    case Kind::state_since:
      return predicted + fmt::format("But {} was {}, since {}. {}", row.state_text, refutation.found, place, story);
    case Kind::passed:
      return predicted + fmt::format("But {} was {} by then; {} went beyond it. {}", row.state_text, refutation.found,
                                     place, story);
    case Kind::always_so:
      return predicted +
             fmt::format("But {} was {} from the start, and no event changed it.", row.state_text, refutation.found);
    case Kind::never_told:
      return predicted + fmt::format("But {} never happened in this run.", fact_name(row));
    case Kind::beyond_the_run:
      return predicted + "The run ended before that.";
  }
  return predicted;
}

}  // namespace

std::string refutation_text(const sim::Plan& plan, const sim::CausalRun& run, std::size_t expectation,
                            const sim::Refutation& refutation, const StepWords& words) {
  const std::string text = contradiction(plan, run, expectation, refutation, words);
  const sim::Cause later = refutation.later;
  if (later == sim::Cause()) return text;
  sim::Refutation coming = refutation;
  coming.step = later;
  return text + fmt::format("{} It became true later, with {}. {}: {}", text.ends_with('.') ? "" : ".",
                            place_text(run, coming), words.who(later), words.what(later));
}

std::string text_of_check(const CheckedLesson& lesson, std::size_t columns, bool colour) {
  const std::vector<CheckedAnswer>& answers = lesson.answers;
  std::string out = fmt::format("{}  {}  ({})\n", paint(lesson.name, Ink::bold, colour), one_line(lesson.title),
                                one_line(lesson.sheet));
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (i == lesson.switched) {
      out += "\n" + paint("The switch", Ink::bold, colour) + "  ";
      append_wrapped(out, lesson.switch_ask, 12, columns);
    }
    append_answer(out, answers[i], columns, colour);
  }
  out += fmt::format("\nPart 1: {}. Part 2: {}.\n", score(answers, 0, lesson.switched),
                     score(answers, lesson.switched, answers.size()));
  const bool is_done = std::all_of(answers.begin(), answers.end(),
                                   [](const CheckedAnswer& answer) { return answer.state == State::right; });
  const bool is_waiting = std::any_of(answers.begin(), answers.end(), [](const CheckedAnswer& answer) {
    return answer.state == State::open || answer.state == State::waiting || answer.state == State::too_wide;
  });
  out += is_done      ? "All correct. Write your sentence and hand in the sheet.\n"
         : is_waiting ? "Answer the remaining questions and check again; your first answers are kept.\n"
                      : "Look at the events, correct your answers and check again; your first answers are kept.\n";
  for (const std::string& command : lesson.commands) out += "  " + paint(command, Ink::cyan, colour) + "\n";
  return out;
}

}  // namespace reports
