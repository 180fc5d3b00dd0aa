#include "reports/run/verdict.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "reports/run/harm_totals.h"
#include "reports/run/impact_words.h"
#include "reports/text/loss_words.h"
#include "reports/text/words.h"
#include "sim/run/checks.h"
#include "sim/run/losses.h"

namespace reports {
namespace {

template <typename Check>
std::string score_of_checks(const std::vector<Check>& checks) {
  std::int64_t all = 0, held = 0;
  for (const sim::Check& check : checks) {
    if (check.subject != sim::Check::Subject::expectation) continue;
    ++all;
    if (check.state == sim::CheckState::held) ++held;
  }
  return all == 0 ? std::string(kNoLimit) : fmt::format("{} of {}", held, counted(all, "expectation"));
}

}  // namespace

std::string_view loss_standing(bool is_expected, bool settings_allow_it) {
  if (is_expected) return "as the scenario expects";
  return settings_allow_it ? "because of these settings" : "by design";
}

std::string bug_loss_text(std::int64_t lost, std::int64_t to_bugs) {
  const std::string part = to_bugs == lost ? "" : ", " + grouped(static_cast<std::uint64_t>(to_bugs)) + " of them";
  return counted(lost, "acknowledged record") + part + " lost to a Kafka bug";
}

std::string_view word_of(sim::Verdict verdict, bool has_loss, bool is_expected) {
  if (verdict == sim::Verdict::passed) return !has_loss ? "PASS" : is_expected ? "PASS WITH LOSS" : "LOST";
  return verdict == sim::Verdict::undecided ? "UNDECIDED" : "FAIL";
}

std::string_view word_of(const sim::Outcome& outcome) {
  if (outcome.failing_loss > 0) return "LOST";
  return word_of(outcome.verdict, has_lost_records(outcome), outcome.losses_are_expected);
}

std::string_view word_of(const sim::Summary& summary) {
  if (summary.worst.failing_loss > 0) return "LOST";
  const bool has_loss = std::ranges::any_of(summary.runs, &sim::RunResult::has_loss);
  return word_of(summary.worst.verdict, has_loss, losses_are_expected(summary));
}

bool losses_are_expected(const sim::Summary& summary) {
  return std::ranges::all_of(summary.runs,
                             [](const sim::RunResult& run) { return !run.has_loss() || run.losses_are_expected; });
}

Ink ink_of_word(std::string_view word) {
  if (word == "PASS") return Ink::green;
  return word == "FAIL" || word == "BAD" ? Ink::red : Ink::yellow;
}

VerdictLine verdict_line(std::vector<std::string> findings, const std::string& reassurance, const std::string& harms) {
  constexpr std::ptrdiff_t kMostParts = 3;
  std::erase(findings, "");
  if (std::ssize(findings) + (harms.empty() ? 0 : 1) < kMostParts) findings.push_back(reassurance);
  findings.push_back(harms);
  std::erase(findings, "");
  const auto rest = findings.begin() + std::min(std::ssize(findings), kMostParts);
  return {joined(std::vector(findings.begin(), rest), " · "), {rest, findings.end()}};
}

std::string scope_text(const sim::Plan& plan, bool has_moved) {
  const auto is_timed = [](const sim::Fault& fault) {
    return is_disturbance(fault.kind) && !has_trigger(fault) && fault.at >= sim::Time{0};
  };
  return "Kafka " + plan.version + (plan.config.is_kraft() ? ", KRaft" : ", ZooKeeper") +
         (!has_moved && model::has_any(plan.faults, is_timed) ? ", one moment" : "");
}

std::string score_text(const sim::Outcome& outcome) { return score_of_checks(outcome.checks); }
std::string score_text(const sim::Summary& summary) { return score_of_checks(summary.checks); }

std::string passed_text(const sim::Summary& summary) {
  return fmt::format("{} of {} passed", grouped(static_cast<std::uint64_t>(count_passed(summary))),
                     counted(std::ssize(summary.runs), summary.worst_moment.times.empty() ? "seed" : "run"));
}

const sim::RunResult& worst_loss_of(const sim::Summary& summary) {
  return *std::ranges::max_element(
      summary.runs, {}, [](const sim::RunResult& run) { return std::pair(run.lost_to_bugs, run.lost_by_design); });
}

std::vector<std::string> findings_of(const sim::Outcome& outcome) {
  std::vector<std::string> parts;
  const std::int64_t lost = lost_with_reason(outcome);
  const bool fails_on_acknowledged = outcome.failing_loss > 0 && outcome.lost_silently == 0;
  const bool names_loss = lost > 0 && (outcome.verdict == sim::Verdict::passed || fails_on_acknowledged);
  const bool is_named = outcome.verdict == sim::Verdict::passed || outcome.verdict == sim::Verdict::undecided;
  if (!is_named && !names_loss)
    parts.emplace_back(outcome.failing_loss > 0 ? counted(outcome.failing_loss, "record")
                                                : std::string(sim::name_of(outcome.verdict)));
  if (names_loss) {
    const std::int64_t to_bugs = lost_to_bugs(outcome);
    std::string text = to_bugs > 0 ? bug_loss_text(lost, to_bugs) : counted(lost, "acknowledged record");
    if (to_bugs == 0 || outcome.losses_are_expected) {
      text += fmt::format(", {}", loss_standing(outcome.losses_are_expected, settings_allow_losses(outcome)));
    }
    parts.push_back(std::move(text));
  }
  parts.push_back(score_text(outcome));
  return parts;
}

std::vector<std::string> harms_in_brief(const sim::Plan& plan, const sim::Outcome& outcome, std::int64_t named_loss) {
  std::vector<std::string> parts;
  for (const sim::Episode& harm : worst_harms(outcome.impact)) {
    const bool has_check =
        harm.kind == sim::EpisodeKind::records_duplicated || harm.kind == sim::EpisodeKind::records_skipped;
    if (has_check && !harm.clients.empty() && plan.config.is_real(harm.clients.front())) continue;
    if (harm.kind != sim::EpisodeKind::records_lost || harm.records != named_loss)
      parts.push_back(harm_in_brief(plan.config, harm) + total_beside(outcome.impact, harm));
  }
  for (std::string& clause : dead_client_clauses(plan.config, outcome.impact.ending))
    parts.push_back(std::move(clause));
  return parts;
}

std::string losses_text(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::vector<std::string> to_bugs, by_design;
  for (const sim::CausedLoss& loss : losses_by_cause(plan, outcome)) {
    if (loss.cause.reason == model::LossReason::none) continue;
    (loss.is_kafka_bug ? to_bugs : by_design)
        .push_back(fmt::format("{} of {}: {}", counted(loss.records, "record"), plan.config.name_of(loss.producer),
                               words_of_loss(loss.cause).clause));
  }
  std::vector<std::string> parts;
  if (!to_bugs.empty()) parts.push_back("lost to a Kafka bug: " + joined(to_bugs, "; "));
  if (!by_design.empty()) parts.push_back("lost by design: " + joined(by_design, "; "));
  return joined(parts, "; ");
}

std::string unjudged_text(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::int64_t unjudged = 0;
  sim::Time latest;
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    if (!outcome.invariants[i].is_undecided) continue;
    const std::optional<sim::Time> end = end_for_liveness(model::invariants()[i], plan, outcome);
    if (!end) continue;
    ++unjudged;
    latest = std::max(latest, *end);
  }
  if (unjudged == 0) return "";
  const std::string text = "not checked: " + counted(unjudged, "liveness invariant");
  if (sim::ends_with_breach(plan, outcome)) return text + ", because another invariant was broken first";
  if (outcome.quiet.us < 0) return text + ", because a fault was still active at the end";
  return fmt::format(R"({}; they need "until": "{}s")", text, latest.us / 1'000'000);
}

}  // namespace reports
