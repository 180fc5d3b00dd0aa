#include "sim/replay/prediction.h"

#include <algorithm>

#include "sim/replay/outcome_judge.h"
#include "sim/replay/replay.h"

namespace sim {
namespace {

// A silence is a stall if the judge cannot take it for the flow's usual gap.
bool is_stall(const Flow& flow, SilentWindow silence) {
  return silence.to - silence.from > flow.usual_gap + kSpanTolerance;
}

}  // namespace

SettledPlan with_settling(const Plan& plan, std::optional<model::NodeId> controller_at_0) {
  SettledPlan played{plan, {}};
  played.plan.until = plan.until + model::milliseconds(kSettling);
  played.setup = setup_of(played.plan);
  played.setup.settling = kSettling;
  played.setup.controller_at_0 = controller_at_0;
  return played;
}

bool has_harm(const ObservedOutcome& outcome, RehearsedHarm harm, const model::ClusterConfig& config) {
  const RecordTotals totals = totals_of(outcome);
  if (harm == RehearsedHarm::loss) return totals.lost > 0;
  if (harm == RehearsedHarm::duplication) return totals.duplicated > 0;
  if (harm == RehearsedHarm::reordering) return totals.reordered > 0;
  if (harm != RehearsedHarm::stall) {
    return std::ranges::any_of(outcome.clients, [&](const ClientOutcome& client) {
      return client.checked &&
             (harm == RehearsedHarm::skipping ? client.checked->skipped : client.checked->repeated) > 0;
    });
  }
  for (const ClientOutcome& client : outcome.clients) {
    if (!config.is_producer(client.client)) {
      // A consumer is also silent when there is nothing to read, so records must have waited too.
      const auto stalls = [](const Flow& flow) {
        return std::ranges::any_of(flow.silences, [&](SilentWindow one) { return is_stall(flow, one); });
      };
      if (client.slowest > kSpanTolerance && std::ranges::any_of(client.flows, stalls)) return true;
      continue;
    }
    if (client.slowest > kSpanTolerance + config.producer(client.client).linger.us / 1'000) return true;
    for (const Flow& flow : client.flows) {
      if (std::ranges::any_of(flow.silences, [&](SilentWindow one) { return is_stall(flow, one); })) return true;
    }
  }
  return false;
}

}  // namespace sim
