#include "reports/run/verdict.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "model/rules/gaps.h"
#include "reports/run/harm_totals.h"
#include "reports/run/impact_words.h"
#include "reports/story/lost_disks.h"
#include "reports/text/words.h"

namespace reports {
namespace {

bool has_reason(const sim::RecordedFact& told) {
  return std::get<model::RecordLost>(told.fact).reason != model::LossReason::none;
}

bool had_faults(const sim::Plan& plan, const sim::Outcome& outcome) {
  return std::any_of(outcome.faults.begin(), outcome.faults.end(), [&](const sim::RecordedFault& fault) {
    return plan.faults[fault.applied.row].kind != sim::FaultKind::create_topic;
  });
}

// "12 s after the last fault", "60 s of this run".
std::string quiet_text(const sim::Plan& plan, const sim::Outcome& outcome) {
  return short_seconds(outcome.quiet) + (had_faults(plan, outcome) ? " after the last fault" : " of this run");
}

// The earliest end of the run, in whole seconds, that leaves `needed` after the last fault.
std::string until_text(const sim::Plan& plan, const sim::Outcome& outcome, model::Duration needed) {
  const std::int64_t end = (plan.until - outcome.quiet + needed).us;
  return fmt::format("{}s", (end + 999'999) / 1'000'000);
}

// No later end would let it be judged.
bool is_left_to_data(const model::Invariant& row, const sim::Plan& plan) {
  return plan.config.data_takes_time && row.was_tested != nullptr;
}

}  // namespace

std::int64_t lost_with_reason(const sim::Outcome& outcome) {
  std::int64_t lost = 0;
  for (const sim::RecordedFact& told : outcome.impact.losses) {
    if (has_reason(told)) lost += std::get<model::RecordLost>(told.fact).count;
  }
  return lost;
}

std::int64_t lost_to_bugs(const sim::Outcome& outcome) {
  std::int64_t lost = 0;
  for (const sim::RecordedFact& told : outcome.impact.losses) {
    const auto& fact = std::get<model::RecordLost>(told.fact);
    if (model::is_kafka_bug(fact)) lost += fact.count;
  }
  return lost;
}

bool settings_allow_losses(const sim::Outcome& outcome) {
  return std::all_of(outcome.impact.losses.begin(), outcome.impact.losses.end(), [](const sim::RecordedFact& told) {
    const model::LossReason reason = std::get<model::RecordLost>(told.fact).reason;
    return reason == model::LossReason::acks || reason == model::LossReason::unclean_election;
  });
}

std::string_view loss_standing(bool is_expected, bool settings_allow_it) {
  if (is_expected) return "as the scenario expects";
  return settings_allow_it ? "as these settings allow" : "by design";
}

std::string bug_loss_text(std::int64_t lost, std::int64_t to_bugs) {
  const std::string part = to_bugs == lost ? "" : ", " + grouped(static_cast<std::uint64_t>(to_bugs)) + " of them";
  return counted(lost, "acknowledged record") + part + " lost to a Kafka bug";
}

std::string_view word_of(sim::Verdict verdict, std::int64_t lost, bool is_expected) {
  if (verdict == sim::Verdict::passed) return lost == 0 ? "PASS" : is_expected ? "PASS WITH LOSS" : "LOST";
  return verdict == sim::Verdict::vacuous ? "VACUOUS" : "FAIL";
}

std::string_view word_of(const sim::Outcome& outcome) {
  if (outcome.failing_loss > 0) return "LOST";
  return word_of(outcome.verdict, lost_with_reason(outcome), outcome.losses_are_expected);
}

Ink ink_of_word(std::string_view word) {
  if (word == "PASS") return Ink::green;
  return word == "FAIL" || word == "BAD" ? Ink::red : Ink::yellow;
}

std::string undecided_text(const sim::Plan& plan, const sim::Outcome& outcome, std::size_t expectation) {
  const sim::Expectation& row = plan.expectations[expectation];
  if (!row.why_vacuous.empty()) return "never checked: " + row.why_vacuous;
  if (row.form == sim::Expectation::Form::catches) return outcome.expectations[expectation].found;
  if (row.form == sim::Expectation::Form::harm ||
      (row.form == sim::Expectation::Form::never && !outcome.expectations[expectation].found.empty()))
    return "never decided: " + outcome.expectations[expectation].found;
  return fmt::format("never decided: the run ends at {} s; choose a later --until", seconds_text(plan.until.us));
}

std::string score_text(const sim::Outcome& outcome) {
  if (outcome.expectations.empty()) return "no expectations";
  const auto met = std::count_if(outcome.expectations.begin(), outcome.expectations.end(),
                                 [](const sim::ExpectationResult& result) { return result.met; });
  return fmt::format("{} of {}", met, counted(static_cast<std::int64_t>(outcome.expectations.size()), "expectation"));
}

std::vector<std::string> findings_of(const sim::Outcome& outcome) {
  std::vector<std::string> parts;
  const bool is_named = outcome.verdict == sim::Verdict::passed || outcome.verdict == sim::Verdict::vacuous;
  if (!is_named)
    parts.emplace_back(outcome.failing_loss > 0 ? counted(outcome.failing_loss, "record")
                                                : std::string(sim::name_of(outcome.verdict)));
  if (const std::int64_t lost = lost_with_reason(outcome); outcome.verdict == sim::Verdict::passed && lost > 0) {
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
  std::map<std::tuple<model::LossReason, model::NodeId, std::string, bool>, std::int64_t> lost;
  for (const sim::RecordedFact& told : outcome.impact.losses) {
    const auto& fact = std::get<model::RecordLost>(told.fact);
    if (has_reason(told))
      lost[{fact.reason, fact.producer, loss_text_of(plan, outcome.faults, told), model::is_kafka_bug(fact)}] +=
          fact.count;
  }
  std::vector<std::string> to_bugs, by_design;
  for (const auto& [key, count] : lost) {
    const auto& [reason, producer, why, is_bug] = key;
    std::vector<std::string>& group = is_bug ? to_bugs : by_design;
    group.push_back(fmt::format("{} of {}: {}", counted(count, "record"), plan.config.name_of(producer), why));
  }
  std::vector<std::string> parts;
  if (!to_bugs.empty()) parts.push_back("lost to a Kafka bug: " + joined(to_bugs, "; "));
  if (!by_design.empty()) parts.push_back("lost by design: " + joined(by_design, "; "));
  return joined(parts, "; ");
}

std::string unjudged_text(const sim::Plan& plan, const sim::Outcome& outcome) {
  std::int64_t unjudged = 0;
  model::Duration longest;
  for (std::size_t i = 0; i < outcome.invariants.size(); ++i) {
    const model::Invariant& row = model::invariants()[i];
    if (!outcome.invariants[i].is_undecided || is_left_to_data(row, plan)) continue;
    ++unjudged;
    longest = std::max(longest, model::quiet_needed(row, plan.config, had_faults(plan, outcome)));
  }
  if (unjudged == 0) return "";
  const std::string text = "not checked: " + counted(unjudged, "liveness invariant");
  if (sim::ends_with_breach(plan, outcome)) return text + ", because another invariant was broken first";
  if (outcome.quiet.us < 0) return text + ", because a fault was still active at the end";
  return fmt::format(R"({}; they need "until": "{}")", text, until_text(plan, outcome, longest));
}

std::string need_of(const model::Invariant& row, const sim::Plan& plan, const sim::Outcome& outcome) {
  if (!model::applies_to(row, plan.config)) return plan.config.is_kraft() ? "ZooKeeper mode" : "KRaft mode";
  if (row.kind == model::InvariantKind::safety) return std::string(row.precondition);
  const bool is_undecided = outcome.invariants[static_cast<std::size_t>(model::id_of(row))].is_undecided;
  if (is_undecided && outcome.quiet.us < 0) return "all faults to end";
  const model::Duration needed = model::quiet_needed(row, plan.config, had_faults(plan, outcome));
  if (is_left_to_data(row, plan)) return "a cluster whose data takes no time";
  if (outcome.quiet.us < 0 || outcome.quiet >= needed) return std::string(row.precondition);
  return fmt::format(R"({}, not the {}; "until": "{}" gives it)", short_seconds(needed), quiet_text(plan, outcome),
                     until_text(plan, outcome, needed));
}

}  // namespace reports
