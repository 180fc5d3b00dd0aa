#include "tools/audit/search/risks.h"

#include <algorithm>
#include <optional>
#include <set>
#include <tuple>

#include "model/base/stable_sort.h"
#include "model/rules/rules.h"
#include "tools/audit/search/loss_causes.h"

namespace sim {
namespace {

constexpr model::Duration kStallMost = model::seconds(4);     // the first failure comes after 5 s
constexpr model::Duration kUsualNotice = model::seconds(60);  // Pace::notice is below this with Kafka's defaults

bool is_hit_by(const Attempt& attempt, model::NodeId node) {
  return model::has_any(attempt.failures, [&](const Failure& failure) { return hits(failure, node); });
}

std::size_t spared_by(const Attempt& attempt, const model::Replicas& nodes) {
  return static_cast<std::size_t>(
      std::count_if(nodes.begin(), nodes.end(), [&](model::NodeId node) { return !is_hit_by(attempt, node); }));
}

bool takes_machines_down(const Attempt& attempt) {
  return std::all_of(attempt.failures.begin(), attempt.failures.end(), [](const Failure& failure) {
    return failure.needs_repair && traits_of(failure.fault.kind).ends_process;
  });
}

bool involves_rack(const Attempt& attempt) {
  return model::has_any(attempt.failures, [](const Failure& failure) { return !rack_of(failure).empty(); });
}

bool takes_quorum(const Plan& probe, const Attempt& attempt) {
  const model::Replicas& voters = probe.config.voters;
  const auto is_left = [&](model::NodeId voter) {
    return !is_hit_by(attempt, voter) && !std::ranges::contains(probe.down, voter);
  };
  const auto left = static_cast<std::size_t>(std::count_if(voters.begin(), voters.end(), is_left));
  return !voters.empty() && left * 2 <= voters.size() && attempt.without_controller.us > 0;
}

std::size_t needed_for_writes(const Plan& probe) {
  const auto least = static_cast<std::size_t>(probe.config.topics.front().min_insync_replicas);
  return probe.rules->min_isr_capped_by_replicas ? std::min(least, first_replicas(probe.config, {}).size()) : least;
}

// Of an attempt with at most one failure.
std::optional<Risk> outage_in(const Plan& probe, const Attempt& attempt, model::Duration repair) {
  const auto lasts = [&](Harm harm) { return attempt.damage[harm].until_repair || attempt.damage[harm].is_endless(); };
  // If nothing is acknowledged before the failures begin, no attempt can lose anything, which must not count as safe.
  const bool is_stalled = attempt.failures.empty() && attempt.damage[Harm::writes_refused].amount.value > kStallMost.us;
  if (!lasts(Harm::writes_refused) && !is_stalled) return std::nullopt;
  const auto failures = static_cast<std::int32_t>(attempt.failures.size());
  // If the repair comes before the cluster has reacted, every failover seems to last until the repair. That does not
  // excuse a cluster whose own timeouts are slower than an ordinary repair.
  const bool had_time =
      repair > std::min(pace_of(probe.config).notice, kUsualNotice) && !attempt.leaves_producer_behind;
  if (!takes_machines_down(attempt)) {
    const bool is_cut = attempt.failures.front().fault.kind == FaultKind::cut && rack_of(attempt.failures[0]).empty();
    return is_cut && had_time ? std::optional(Risk{1, Effect::no_writes, RiskCause::partial_cut}) : std::nullopt;
  }
  const model::Replicas& replicas = first_replicas(probe.config, {});
  const std::size_t needed = needed_for_writes(probe), left = spared_by(attempt, in_sync_at_start(probe, {}));
  if (left >= needed) {
    if (takes_quorum(probe, attempt) || (!had_time && failures > 0)) return std::nullopt;
    return Risk{failures, lasts(Harm::leaderless) ? Effect::no_leader : Effect::no_writes, RiskCause::unexplained};
  }
  const Effect effect = left == 0 ? Effect::no_leader : Effect::no_writes;
  const std::size_t spared = spared_by(attempt, replicas);
  if (spared >= needed) return Risk{failures, effect, RiskCause::shrunken_isr};
  if (replicas.size() == 1 && needed == 1) return Risk{failures, effect, RiskCause::only_replica};
  const bool is_shared = replicas.size() > needed && spared + 1 < replicas.size();
  return Risk{failures, effect, is_shared ? RiskCause::shared_rack : RiskCause::no_spare_replica};
}

// Whether one broker crashes, and the cluster then takes writes again by itself.
bool is_everyday_failover(const Attempt& attempt) {
  const Damage& refused = attempt.damage[Harm::writes_refused];
  return attempt.failures.size() == 1 && attempt.failures.front().fault.kind == FaultKind::crash &&
         !involves_rack(attempt) && !refused.until_repair && !refused.is_endless();
}

std::vector<Risk> risks_shown_by(const Plan& probe, const Attempt& attempt, model::Duration repair, bool judges_acks1) {
  const auto failures = static_cast<std::int32_t>(attempt.failures.size());
  std::vector<Risk> risks;
  if (failures > 2 && attempt.aim) {
    if (attempt.loss_causes.contains(*attempt.aim)) risks.push_back({failures, Effect::loss, *attempt.aim});
    return risks;
  }
  if (attempt.aim == RiskCause::two_replicas_down && attempt.damage[Harm::writes_refused].until_repair &&
      spared_by(attempt, in_sync_at_start(probe, {})) < needed_for_writes(probe))
    risks.push_back({failures, Effect::no_writes, RiskCause::two_replicas_down});
  if (attempt.loses_metadata) risks.push_back({failures, Effect::loss, RiskCause::lost_metadata});
  if (failures > 2) return risks;
  if (attempt.never_recovers) risks.push_back({failures, Effect::no_leader, RiskCause::never_recovers});
  for (const RiskCause cause : attempt.loss_causes) risks.push_back({failures, Effect::loss, cause});
  if (judges_acks1 && attempt.damage[Harm::acks1_records_lost].amount.value > 0)
    risks.push_back({failures, Effect::loss, RiskCause::acks});
  if (attempt.fails_records && is_everyday_failover(attempt))
    risks.push_back({failures, Effect::failed_records, RiskCause::impatient_producer});
  if (failures < 2) {
    if (const std::optional<Risk> outage = outage_in(probe, attempt, repair)) risks.push_back(*outage);
  }
  if ((failures < 2 || attempt.is_quorum_check) && takes_machines_down(attempt) && takes_quorum(probe, attempt))
    risks.push_back(
        {failures, Effect::no_leader, involves_rack(attempt) ? RiskCause::quorum_in_rack : RiskCause::small_quorum});
  return risks;
}

// Whether `other` makes `risk` not worth telling.
bool is_covered_by(const Risk& risk, const Risk& other) {
  if (risk.effect == Effect::failed_records || other.effect == Effect::failed_records) return false;
  if (risk.cause == RiskCause::lost_metadata || risk.failures > 2)
    return other.cause == risk.cause && other.failures < risk.failures;
  // What no setting avoids must not hide what a setting may avoid, or what --tolerate asks about.
  const bool needs_setting = is_of_setting(risk.cause) || risk.cause == RiskCause::never_recovers ||
                             risk.cause == RiskCause::two_replicas_down;
  if (needs_setting && other.cause != risk.cause && !is_of_setting(other.cause)) return false;
  if (risk.cause == RiskCause::never_recovers) {
    const bool is_as_bad =
        other.cause == risk.cause || (other.effect == Effect::loss && other.cause != RiskCause::acks);
    return is_as_bad && other != risk && other.failures <= risk.failures;
  }
  if (is_of_quorum(risk.cause) || is_of_quorum(other.cause)) {
    if (!is_of_quorum(risk.cause) || other.cause != RiskCause::small_quorum) return false;
    return other.failures < risk.failures || (other.failures == risk.failures && risk.cause != other.cause);
  }
  if ((risk.effect == Effect::loss) != (other.effect == Effect::loss) || !is_finding(other)) return false;
  // A change of the producer does not help a topic that also loses records with acks=all.
  if (risk.cause == RiskCause::acks) return other.failures <= risk.failures && other != risk;
  // A topic whose leader may acknowledge alone has these weaknesses too, and the same fix comes first.
  const bool is_lesser = risk.cause == RiskCause::shared_rack || risk.cause == RiskCause::every_copy ||
                         risk.cause == RiskCause::last_replica_standing;
  if (risk.failures == 2 && is_lesser && other.cause == RiskCause::leader_alone) return true;
  // Ephemeral storage turns every restart into a lost disk, which is how those weaknesses come about.
  if (is_lesser && other.cause == RiskCause::ephemeral_storage && other.failures <= risk.failures) return true;
  return other.cause != RiskCause::acks && other.failures < risk.failures;
}

}  // namespace

Witnesses risks_in(const Plan& probe, const std::vector<Attempt>& attempts, model::Duration repair, bool judges_acks1) {
  Witnesses all;
  for (std::size_t i = 0; i < attempts.size(); ++i) {
    for (const Risk& risk : risks_shown_by(probe, attempts[i], repair, judges_acks1)) all[risk].push_back(i);
  }
  Witnesses kept;
  for (auto& [risk, indexes] : all) {
    const auto covers = [&, &risk = risk](const auto& other) { return is_covered_by(risk, other.first); };
    if (std::any_of(all.begin(), all.end(), covers)) continue;
    model::stable_sort(
        indexes, [&](std::size_t a, std::size_t b) { return is_likelier(probe, attempts[a], probe, attempts[b]); });
    kept.emplace(risk, indexes);
  }
  return kept;
}

std::int32_t machines_hit(const Plan& probe, const Attempt& attempt) {
  const model::Replicas& replicas = first_replicas(probe.config, {});
  std::set<model::NodeId> machines(replicas.begin(), replicas.end());
  machines.insert(probe.config.voters.begin(), probe.config.voters.end());
  return static_cast<std::int32_t>(
      std::count_if(machines.begin(), machines.end(), [&](model::NodeId node) { return is_hit_by(attempt, node); }));
}

bool is_likelier(const Plan& probe_a, const Attempt& a, const Plan& probe_b, const Attempt& b) {
  const auto rarity = [](const Plan& probe, const Attempt& attempt) {
    return std::tuple(involves_rack(attempt), machines_hit(probe, attempt), attempt.rank);
  };
  return rarity(probe_a, a) < rarity(probe_b, b);
}

}  // namespace sim
