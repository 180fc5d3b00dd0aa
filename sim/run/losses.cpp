#include "sim/run/losses.h"

#include <algorithm>

#include "model/rules/gaps.h"

namespace sim {

std::int64_t lost_with_reason(const Outcome& outcome) {
  std::int64_t lost = 0;
  for (const RecordedFact& told : outcome.impact.losses) {
    const auto& fact = std::get<model::RecordLost>(told.fact);
    if (fact.reason != model::LossReason::none) lost += fact.count;
  }
  return lost;
}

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

}  // namespace sim
