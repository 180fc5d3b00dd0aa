// The verdict of a run in one word, the same in every report, and the records that it lost without breaking an
// invariant.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "reports/text/colour.h"
#include "sim/kernel/plan.h"
#include "sim/run/experiment/summary.h"
#include "sim/run/losses.h"

namespace reports {

// How a loss stands that breaks no invariant: "as the scenario expects", "because of these settings", "by design".
std::string_view loss_standing(bool is_expected, bool settings_allow_it);
// "1 acknowledged record lost to a Kafka bug", "41 acknowledged records, 1 of them lost to a Kafka bug"
std::string bug_loss_text(std::int64_t lost, std::int64_t to_bugs);

// PASS, FAIL, UNDECIDED. A run that lost records never reads PASS alone: it is PASS WITH LOSS if the
// scenario allows the loss, and LOST if only the loss fails it.
std::string_view word_of(sim::Verdict verdict, bool has_loss, bool is_expected);
std::string_view word_of(const sim::Outcome& outcome);
std::string_view word_of(const sim::Summary& summary);
bool losses_are_expected(const sim::Summary& summary);  // in each run that has any
Ink ink_of_word(std::string_view word);

// What follows the word of a verdict, on every engine and in every command.
struct VerdictLine {
  std::string text;                  // at most three parts, separated by " · "
  std::vector<std::string> remarks;  // the clauses that did not fit; they need a line of their own
};
// `findings` come first, the most important first, and then the worst harms. `reassurance` stands between them if there
// is room, and is otherwise left out. So is any empty text.
VerdictLine verdict_line(std::vector<std::string> findings, const std::string& reassurance, const std::string& harms);

// Ends the line of a verdict with what it is about: "Kafka 3.9, KRaft", and ", one moment" if the faults did not move.
std::string scope_text(const sim::Plan& plan, bool has_moved);

inline constexpr std::string_view kNoLimit = "no limit was set";
// "4 of 4 expectations", or kNoLimit
std::string score_text(const sim::Outcome& outcome);
std::string score_text(const sim::Summary& summary);   // counts those that every run has met
std::string passed_text(const sim::Summary& summary);  // "19 of 20 seeds passed"
// Returns the run whose loss is worth explaining: a loss to a bug ranks above any loss by design.
const sim::RunResult& worst_loss_of(const sim::Summary& summary);
// What the word leaves open, and the score: "not met", "3 of 4 expectations".
std::vector<std::string> findings_of(const sim::Outcome& outcome);
// Words the worst harms. A loss is left out if its size is `named_loss`, which the caller has reported.
std::vector<std::string> harms_in_brief(const sim::Plan& plan, const sim::Outcome& outcome, std::int64_t named_loss);

// "lost by design: 40 records of p1: acks=1, the leader did not wait for its followers". May be empty.
// Losses to a Kafka bug come first, after "lost to a Kafka bug: ".
std::string losses_text(const sim::Plan& plan, const sim::Outcome& outcome);

// How many liveness invariants were not judged, since the run ends too early after its last fault, and which "until"
// would do. Empty: all were judged.
std::string unjudged_text(const sim::Plan& plan, const sim::Outcome& outcome);

}  // namespace reports
