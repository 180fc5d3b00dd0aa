#include "cli/commands/lab_screens.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "reports/lesson/evidence_words.h"
#include "reports/text/escape.h"
#include "reports/text/words.h"
#include "scenarios/lab/answer.h"
#include "scenarios/lab/answer_key.h"
#include "scenarios/lab/played_steps.h"

namespace cli {
namespace {

std::string screen_line(std::string_view time, std::string_view name, const std::string& headline) {
  return fmt::format("{:>9}  {:<11}  {}\n", time, name,
                     headline.empty() ? "(the story's sentence)" : reports::one_line(headline));
}

// `finding` heads a proof that has no headline of its own.
std::string lines_of_shown_steps(const std::vector<scenarios::PlayedStep>& steps, const std::string& owner,
                                 const std::string& finding) {
  using enum scenarios::ShownStep::Kind;
  std::string out;
  for (const auto& [step, point] : steps) {
    const bool is_proof = step->kind == proof;
    const std::string& own = step->direction.headline;
    out += screen_line(step->kind == watch ? "watch" : reports::seconds_text(point.at.us),
                       owner + (is_proof ? "proof" : "step"), is_proof && own.empty() ? finding : own);
  }
  return out;
}

std::string lines_of_predictions(scenarios::Lesson& lesson, int part) {
  const scenarios::Judgement key = scenarios::corrected_key(lesson, part);
  const std::vector<scenarios::Round> rounds = scenarios::rounds_of(key);
  if (rounds.empty()) return "";
  const scenarios::JudgedRun& run = key.runs.front();
  const scenarios::Source nowhere("", "");
  scenarios::Problems ignored(nowhere);
  const scenarios::ShownStep plain_proof{};
  std::string out = lines_of_shown_steps(steps_of_opening(lesson.opening(part), run, rounds, ignored), "", "");
  for (const scenarios::Round& round : rounds) {
    for (const scenarios::Question* question : round.questions) {
      out += screen_line(reports::seconds_text(round.curtain.at.us), question->id + " question",
                         question->show.direction.headline);
    }
    for (const scenarios::Question* question : round.questions) {
      const auto& answer = *std::ranges::find(key.answers, question, &scenarios::JudgedAnswer::question);
      std::vector<scenarios::PlayedStep> steps = steps_of_answer(*question, run, rounds, ignored);
      if (steps.empty()) steps.push_back({&plain_proof, proof_of(run, answer)});
      const std::size_t row = answer.rows_begin;
      out += lines_of_shown_steps(steps, question->id + " ",
                                  reports::headline_of_evidence(run.plan, run.run, row, evidence_of(run, row)));
    }
  }
  return out;
}

}  // namespace

std::string text_of_screens(scenarios::Lesson lesson) {
  std::string out;
  for (const int part : {1, 2}) {
    const sim::Plan& plan = part == 1 ? lesson.plan : lesson.switched;
    out +=
        fmt::format("Part {}: Kafka {} with {}\n", part, plan.version, plan.config.is_kraft() ? "KRaft" : "ZooKeeper");
    out += screen_line(reports::seconds_text(0), "opening", lesson.opening(part).direction.headline);
    out += lines_of_predictions(lesson, part);
    for (const scenarios::Question& question : lesson.questions) {
      if (question.part() != part || kind_of_answer(question) != scenarios::AnswerKind::design) continue;
      out += screen_line(reports::seconds_text(0), question.id + " design", question.show.direction.headline);
    }
  }
  return out;
}

}  // namespace cli
