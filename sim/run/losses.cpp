#include "sim/run/losses.h"

#include <algorithm>
#include <tuple>

#include "model/rules/gaps.h"
#include "sim/kernel/number_words.h"
#include "sim/run/record_guards.h"
#include "sim/run/unlimited_harms.h"

namespace sim {
namespace {

constexpr std::size_t kLostRecords = harm_index("records_lost");
static_assert(kHarmMeasures[kLostRecords].without_limit == WithoutLimit::fails);

bool expects_loss(const Plan& plan, const RecordedFact& loss) {
  const model::LossReason reason = std::get<model::RecordLost>(loss.fact).reason;
  return model::has_any(plan.expectations, [&](const Expectation& row) {
    if (row.form == Expectation::Form::violates)
      return model::row_of(row.invariant).name == "acked-record-not-lost" &&
             (reason == model::LossReason::fixed_replication_bug || reason == model::LossReason::none);
    return row.form == Expectation::Form::fact && row.from <= loss.at && loss.at <= row.to &&
           matches(row.pattern, plan.config, loss.node, loss.fact);
  });
}

}  // namespace

bool has_lost_its_disk(const Plan& plan, std::span<const RecordedFault> faults, model::NodeId node, Time until) {
  const bool is_ephemeral = std::ranges::binary_search(plan.ephemeral, node);
  return std::ranges::any_of(faults, [&](const RecordedFault& fault) {
    const FaultKind kind = plan.faults[fault.applied.row].kind;
    const bool empties = kind == FaultKind::wipe || (is_ephemeral && traits_of(kind).ends_process);
    return empties && fault.applied.at <= until && std::ranges::contains(fault.applied.who, node);
  });
}

LossCause cause_of_loss(const Plan& plan, std::span<const RecordedFault> faults, const RecordedFact& record_lost) {
  const model::LossReason reason = std::get<model::RecordLost>(record_lost.fact).reason;
  return {reason,
          reason == model::LossReason::power_loss && has_lost_its_disk(plan, faults, record_lost.node, record_lost.at)};
}

std::vector<CausedLoss> losses_by_cause(const Plan& plan, const Outcome& outcome) {
  const auto key = [](const CausedLoss& loss) { return std::tuple(loss.cause, loss.producer, loss.is_kafka_bug); };
  std::vector<CausedLoss> losses;
  for (const RecordedFact& told : outcome.impact.losses) {
    const auto& fact = std::get<model::RecordLost>(told.fact);
    const CausedLoss loss{cause_of_loss(plan, outcome.faults, told), fact.producer, model::is_kafka_bug(fact)};
    auto place = std::ranges::lower_bound(losses, key(loss), {}, key);
    if (place == losses.end() || key(*place) != key(loss)) place = losses.insert(place, loss);
    place->records += fact.count;
  }
  return losses;
}

std::int64_t lost_with_reason(const Outcome& outcome) {
  std::int64_t lost = 0;
  for (const RecordedFact& told : outcome.impact.losses) {
    const auto& fact = std::get<model::RecordLost>(told.fact);
    if (fact.reason != model::LossReason::none) lost += fact.count;
  }
  return lost;
}

bool has_lost_records(const Outcome& outcome) { return lost_with_reason(outcome) + outcome.lost_silently > 0; }

std::int64_t lost_to_bugs(const Outcome& outcome) {
  std::int64_t lost = 0;
  for (const RecordedFact& told : outcome.impact.losses) {
    const auto& fact = std::get<model::RecordLost>(told.fact);
    if (model::is_kafka_bug(fact)) lost += fact.count;
  }
  return lost;
}

bool settings_allow_losses(const Outcome& outcome) {
  return std::all_of(outcome.impact.losses.begin(), outcome.impact.losses.end(), [](const RecordedFact& told) {
    const model::LossReason reason = std::get<model::RecordLost>(told.fact).reason;
    return reason == model::LossReason::acks || reason == model::LossReason::unclean_election;
  });
}

std::int64_t unexpected_losses(const Plan& plan, const Outcome& outcome) {
  std::int64_t lost = 0;
  for (const RecordedFact& loss : outcome.impact.losses) {
    if (!expects_loss(plan, loss)) lost += std::get<model::RecordLost>(loss.fact).count;
  }
  return lost;
}

std::int64_t silent_losses(const Impact& impact) {
  std::int64_t lost = 0;
  for (const ProducerFigures& producer : impact.producers) {
    for (const StreamEnd& stream : producer.streams) lost += stream.silently_lost;
  }
  return lost;
}

void add_loss_check(const Plan& plan, std::int64_t unexpected, Outcome& outcome) {
  const std::int64_t lost = unexpected + outcome.lost_silently;
  if (lost == 0) return;
  outcome.losses_are_expected = false;
  const auto is_broken = [](const Check& check) { return check.state == CheckState::broken && prevents_pass(check); };
  const auto reports_loss = [&](const Check& check) {
    const bool is_guard =
        check.subject == Check::Subject::expectation && limited_harm(plan.expectations[check.row]) == kLostRecords;
    return is_broken(check) && (is_guard || check.if_broken == Verdict::safety_violated);
  };
  if (model::has_any(outcome.checks, reports_loss)) return;
  outcome.losses_are_expected = has_limit_on(plan, kLostRecords);
  if (outcome.losses_are_expected || plan.origins.allows_losses) return;
  if (!model::has_any(outcome.checks, is_broken)) outcome.failing_loss = lost;
  // A limit counts the expected losses too.
  const std::int64_t all = std::max(lost, outcome.impact.harms[kLostRecords].value);
  const char* noun = outcome.lost_silently > 0 ? "record" : "acknowledged record";
  Check check =
      broken_default(kLostRecords, counted(lost, noun) + (lost == 1 ? " was lost" : " were lost"), exactly(all));
  check.name = "no acknowledged record is lost";
  add_default_check(std::move(check), outcome.checks);
}

}  // namespace sim
