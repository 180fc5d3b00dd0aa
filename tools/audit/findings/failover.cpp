#include "tools/audit/findings/failover.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "scenarios/plan/settings.h"
#include "scenarios/write/writer.h"
#include "sim/run/experiment/paired.h"
#include "sim/run/impact/stops.h"
#include "tools/audit/findings/evidence.h"
#include "tools/audit/search/loss_causes.h"
#include "tools/remedies/design_rules.h"

namespace scenarios {
namespace {

// A partition that waits for a repair also waits for the end of a restart or a pause. No timeout shortens that.
bool waits_for_one_broker(const TriedProbe& tried) {
  return std::any_of(tried.risks.begin(), tried.risks.end(), [&](const auto& row) {
    const sim::Risk& risk = row.first;
    if (risk.effect <= sim::Effect::failed_records || risk.failures > 1 || !sim::is_finding(risk)) return false;
    const sim::Attempt& likeliest = tried.attempts[row.second.front()];
    if (likeliest.failures.empty()) return true;
    const sim::Failure& failure = likeliest.failures.front();
    return sim::rack_of(failure).empty() && tried.probe.plan.config.is_broker(failure.hits.front());
  });
}

std::optional<model::Duration> longest_stop(const Survey& survey, sim::FaultKind kind, Surveyor& surveyor) {
  ChosenAttempt longest;
  // A stop of less than two seconds does not show between records that are a second apart, so the leader is preferred.
  const auto weight = [](const ChosenAttempt& one) {
    const model::NodeId leader = sim::in_sync_at_start(one.of->probe.plan, {}).front();
    return std::pair(one.attempt->damage[sim::Harm::writes_refused].amount.value,
                     sim::hits(one.attempt->failures.front(), leader));
  };
  for (const Surveyed& one : survey) {
    if (waits_for_one_broker(*one.tried) || sim::in_sync_at_start(one.tried->probe.plan, {}).empty()) continue;
    for (const sim::Attempt& attempt : one.tried->attempts) {
      if (attempt.failures.size() != 1 || attempt.failures.front().fault.kind != kind) continue;
      if (!one.tried->probe.plan.config.is_broker(attempt.failures.front().hits.front())) continue;
      if (longest.of == nullptr || weight({one.tried, &attempt}) > weight(longest)) longest = {one.tried, &attempt};
    }
  }
  if (longest.of == nullptr) return std::nullopt;
  Value scenario = longest.of->probe.scenario;
  member_in(member_in(scenario, "clients").items.front(), "rate") = string_value("50/s");
  const sim::Plan plan =
      sim::plan_of(plan_of_tree(scenario).value(), *longest.attempt, surveyor.options().repair, false);
  surveyor.count(1);
  const sim::Outcome outcome = sim::run(plan, {.keep_figures = true, .totals_only = true});
  return sim::longest_stop(outcome.impact.producers.front().waits).length();
}

struct Failovers {
  model::Duration leaderless, refused;
};

// Settings are compared by these times, so the luck of a producer has no part in them.
// Only attempts with the seed `seed` count, because each moment of a failure has a seed of its own.
Failovers longest_failovers(const std::vector<sim::Attempt>& attempts, std::uint64_t seed) {
  Failovers longest;
  for (const sim::Attempt& attempt : attempts) {
    const sim::Damage& refused = attempt.damage[sim::Harm::writes_refused];
    if (attempt.failures.size() != 1 || refused.until_repair || refused.is_endless() || attempt.seed != seed) continue;
    longest.leaderless = std::max(longest.leaderless, {attempt.damage[sim::Harm::leaderless].amount.value});
    if (!attempt.leaves_producer_behind) longest.refused = std::max(longest.refused, {refused.amount.value});
  }
  return longest;
}

std::vector<std::string> halved_timeouts(const model::ClusterConfig& config) {
  const model::BrokerSettings& broker = config.brokers.front();
  std::vector<std::string> settings;
  const auto add = [&](const char* key, model::Duration now) {
    const model::Duration least = model::milliseconds(
        std::max(remedies::find_timeout(key)->least_ms, remedies::shortest_session_ms(key, config)));
    const model::Duration lower = std::max(now / 2, least);
    if (lower < now) settings.push_back(fmt::format("{}={}", key, lower.us / 1'000));
  };
  if (config.is_kraft()) {
    add("broker.session.timeout.ms", config.quorum.broker_session_timeout);
  } else {
    add("zookeeper.session.timeout.ms", broker.zookeeper_session_timeout);
  }
  add("replica.lag.time.max.ms", broker.replica_lag_time_max);
  return settings;
}

bool is_clearly_less(model::Duration a, model::Duration b) {
  return is_better(true, sim::exactly(a.us), sim::exactly(b.us));
}

}  // namespace

sim::EverydayCost everyday_cost(const Survey& survey, Surveyor& surveyor) {
  const std::optional<model::Duration> crash = longest_stop(survey, sim::FaultKind::crash, surveyor);
  return {crash, longest_stop(survey, sim::FaultKind::stop, surveyor)};
}

std::vector<sim::ShorterTimeout> shorter_timeouts(const Survey& survey, Surveyor& surveyor) {
  const TriedProbe* slowest = nullptr;
  Failovers now;
  for (const Surveyed& one : survey) {
    const Failovers own = longest_failovers(one.tried->attempts, one.tried->probe.plan.seed + 1);
    if (waits_for_one_broker(*one.tried) || own.leaderless + own.refused <= now.leaderless + now.refused) continue;
    slowest = one.tried;
    now = own;
  }
  if (slowest == nullptr) return {};
  sim::WorstOptions singles = surveyor.options();
  singles.pairs = 0;
  singles.has_second_looks = singles.repeats_races = false;
  singles.is_screening = true;  // which always includes the second moment
  std::vector<sim::ShorterTimeout> shorter;
  for (const std::string& setting : halved_timeouts(slowest->probe.plan.config)) {
    sim::Plan probe = slowest->probe.plan;
    if (!apply_setting(probe, setting).empty()) continue;
    const std::vector<sim::Attempt> attempts = sim::attempts_on(probe, singles);
    surveyor.count(attempts.size());
    const Failovers after = longest_failovers(attempts, probe.seed + 1);
    const bool gains = is_clearly_less(after.leaderless, now.leaderless) || is_clearly_less(after.refused, now.refused);
    const bool costs = is_clearly_less(now.leaderless, after.leaderless) || is_clearly_less(now.refused, after.refused);
    const sim::Witnesses risks = sim::risks_in(probe, attempts, singles.repair, surveyor.judges_acks1());
    const bool adds_risk = std::any_of(risks.begin(), risks.end(), [&](const auto& row) {
      return row.first.failures < 2 && !slowest->risks.contains(row.first);
    });
    if (gains && !costs && !adds_risk)
      shorter.push_back({setting, after.leaderless, now.leaderless, after.refused, now.refused});
  }
  return shorter;
}

}  // namespace scenarios
