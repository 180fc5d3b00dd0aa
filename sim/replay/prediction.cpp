#include "sim/replay/prediction.h"

#include <algorithm>
#include <array>

#include "sim/replay/outcome_judge.h"
#include "sim/replay/replay.h"

namespace sim {
namespace {

// By RehearsedHarm.
constexpr auto kRehearsedHarmNames = std::to_array<std::string_view>(
    {"loss", "skipping", "duplication", "rereading", "reordering", "stall", "failure of a send",
     "incomplete ISR member", "read of a truncated record", "time without a leader", "time without a controller"});

// A silence is a stall if the judge cannot take it for the flow's usual gap.
bool is_stall(const Flow& flow, SilentWindow silence) {
  return silence.to - silence.from > flow.usual_gap + kSpanTolerance;
}

bool has_stall(const ObservedOutcome& outcome, const model::ClusterConfig& config) {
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

bool has_reads(const ObservedOutcome& outcome, std::int64_t CheckedReads::*count) {
  return std::ranges::any_of(
      outcome.clients, [&](const ClientOutcome& client) { return client.checked && (*client.checked).*count > 0; });
}

bool has_leaderless_time(const ObservedOutcome& outcome) {
  for (const std::vector<Leadership>& states : outcome.partitions) {
    for (std::size_t i = 0; i < states.size(); ++i) {
      const Millis until = i + 1 < states.size() ? states[i + 1].from : outcome.end;
      if (states[i].leader == model::kNoNode && until - states[i].from > kSpanTolerance) return true;
    }
  }
  return false;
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

std::string_view name_of(RehearsedHarm harm) { return kRehearsedHarmNames.at(static_cast<std::size_t>(harm)); }

bool has_harm(const ObservedOutcome& outcome, RehearsedHarm harm, const model::ClusterConfig& config) {
  const RecordTotals totals = totals_of(outcome);
  switch (harm) {
    case RehearsedHarm::loss:
      return totals.lost > 0;
    case RehearsedHarm::skipping:
      return has_reads(outcome, &CheckedReads::skipped);
    case RehearsedHarm::duplication:
      return totals.duplicated > 0;
    case RehearsedHarm::rereading:
      return has_reads(outcome, &CheckedReads::repeated);
    case RehearsedHarm::reordering:
      return totals.reordered > 0;
    case RehearsedHarm::stall:
      return has_stall(outcome, config);
    case RehearsedHarm::failed_send:
      return totals.failed > 0;
    case RehearsedHarm::missing_in_isr:
      return totals.unreplicated > 0;
    case RehearsedHarm::vanished_read:
      return has_reads(outcome, &CheckedReads::vanished);
    case RehearsedHarm::no_leader:
      return has_leaderless_time(outcome);
    case RehearsedHarm::no_controller:
      break;
  }
  return std::ranges::any_of(outcome.vacancies, [](SilentWindow one) { return one.to - one.from > kSpanTolerance; });
}

std::vector<RehearsedHarm> missing_harms(const RecordingSetup& setup, const ObservedOutcome& recorded) {
  if (!setup.script) return {};
  const Plan& script = *setup.script;
  std::vector<RehearsedHarm> harms;
  for (std::size_t i = 0; i < kRehearsedHarmNames.size(); ++i) {
    const auto harm = static_cast<RehearsedHarm>(i);
    if (!has_harm(recorded, harm, setup.config)) harms.push_back(harm);
  }
  const SettledPlan played = with_settling(script, controller_at_zero(script));
  for (std::uint64_t i = 0; i < kForecastSeeds && !harms.empty(); ++i) {
    const Simulated simulated = replay(played.setup, played.plan, script.seed + i, false);
    const ObservedOutcome predicted = outcome_of(played.setup, simulated.observed);
    std::erase_if(harms, [&](RehearsedHarm harm) { return !has_harm(predicted, harm, script.config); });
  }
  return harms;
}

}  // namespace sim
