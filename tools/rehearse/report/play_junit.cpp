#include <string>
#include <vector>

#include "reports/conform/outcome_words.h"
#include "reports/text/junit_xml.h"
#include "reports/text/words.h"
#include "tools/rehearse/report/play.h"

namespace reports {
namespace {

constexpr std::size_t kJunitColumns = 100;

JunitCase case_of_verdict(const Play& play) {
  // Each repetition of a scenario is named after its folder.
  JunitCase row{play.folder.empty() ? play.file : play.folder, "verdict", play.file, 1, JunitResult::error};
  row.type = name_of(play.verdict);
  row.message = joined(play.reasons, "; ");
  row.output = text_of_play(play, false, kJunitColumns);
  if (play.verdict == PlayVerdict::agrees) row.result = JunitResult::passed;
  if (play.is_skipped) row.result = JunitResult::skipped;
  if (play.verdict == PlayVerdict::ready) {
    row.result = JunitResult::skipped;
    row.message = conclusion_of(play);
  }
  if (play.verdict == PlayVerdict::differs && play.review && play.preparation) {
    row.result = JunitResult::failure;
    row.message =
        first_outcome_difference(play.review->conformance.outcome, play.preparation->written.config).value_or("");
  }
  row.details = row.message;
  return row;
}

std::vector<JunitCase> cases_of_play(const Play& play) {
  std::vector<JunitCase> cases{case_of_verdict(play)};
  if (!play.review || !play.preparation) return cases;
  for (std::size_t i = 0; i < play.review->expectations.size(); ++i) {
    const sim::CheckedExpectation& checked = play.review->expectations[i];
    const sim::Expectation& written = play.preparation->written.expectations[i];
    const bool is_met = checked.result == sim::Shown::met || checked.result == sim::Shown::met_at_another_time;
    const JunitResult otherwise = checked.result == sim::Shown::not_met ? JunitResult::failure : JunitResult::skipped;
    const std::string message =
        std::string(words_of(checked.result)) + (checked.detail.empty() ? "" : ": " + checked.detail);
    cases.push_back({cases.front().classname, written.text, play.file, written.line,
                     is_met ? JunitResult::passed : otherwise, "expectation", message, message, message});
  }
  return cases;
}

}  // namespace

std::string junit_of_plays(const std::vector<Play>& plays) {
  std::vector<JunitSuite> suites;
  suites.reserve(plays.size());
  for (const Play& play : plays) suites.push_back({play.file, cases_of_play(play)});
  return junit_xml(suites);
}

}  // namespace reports
