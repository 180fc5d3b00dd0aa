#include "tools/audit/findings/fixes.h"

#include <algorithm>
#include <set>

#include "tools/audit/findings/avoidable.h"
#include "tools/audit/findings/fix_trial.h"
#include "tools/audit/findings/known_bugs.h"
#include "tools/audit/findings/procedures.h"
#include "tools/audit/findings/remedies.h"
#include "tools/remedies/safety.h"

namespace scenarios {
namespace {

using Remedies = std::set<sim::Remedy>;

Remedies usual_remedies() {
  using enum sim::Remedy;
  return {restore_replicas, persistent_storage, more_replicas, min_insync_replicas, clean_elections};
}

Remedies usual_and(sim::Remedy remedy) {
  Remedies remedies = usual_remedies();
  remedies.insert(remedy);
  return remedies;
}

std::vector<Remedies> remedies_for(const sim::Risk& risk) {
  using enum sim::Remedy;
  switch (risk.cause) {
    case sim::RiskCause::only_replica:
    case sim::RiskCause::leader_alone:
    case sim::RiskCause::every_copy:
    case sim::RiskCause::no_spare_replica:
      return {{restore_replicas, more_replicas, min_insync_replicas}, {more_replicas}, usual_remedies()};
    case sim::RiskCause::shared_rack:
      return {{more_replicas}, usual_remedies(), {more_racks, more_replicas}, usual_and(more_racks)};
    case sim::RiskCause::lost_metadata:
    case sim::RiskCause::never_recovers:
      return {{persistent_storage}, {restore_replicas}, {more_controllers}, usual_remedies()};
    case sim::RiskCause::shrunken_isr:
      return {{restore_replicas}, usual_remedies()};
    case sim::RiskCause::ephemeral_storage:
      return {{persistent_storage}, usual_remedies()};
    case sim::RiskCause::unclean_election:
      return {{clean_elections}, usual_remedies()};
    case sim::RiskCause::last_replica_standing:
      if (risk.failures < 2)
        return {{spread_controllers}, usual_and(spread_controllers), usual_and(eligible_leader_replicas)};
      // The feature protects nothing while min.insync.replicas is 1.
      // Without a controller no ISR shrinks, so a rack that takes the quorum defeats the feature too.
      return {usual_and(eligible_leader_replicas), usual_and(spread_controllers)};
    case sim::RiskCause::quorum_in_rack:
      return {{restore_replicas}, {spread_controllers}, {more_controllers}};
    case sim::RiskCause::small_quorum:
      return {{restore_replicas}, {more_controllers}};
    case sim::RiskCause::kafka_bug:
    case sim::RiskCause::unexplained:
      return {usual_remedies(), {newer_kafka}, usual_and(newer_kafka)};
    case sim::RiskCause::acks:
    case sim::RiskCause::impatient_producer:
    case sim::RiskCause::partial_cut:
    case sim::RiskCause::two_replicas_down:
      break;
  }
  return {};
}

// nullopt: the remedies change nothing, or the changed cluster is not possible.
std::optional<sim::Fix> try_remedies(const Remedies& remedies, const AuditCase& in, std::vector<bool> partitions,
                                     const sim::Risk& risk, const AuditInput& input, Surveyor& surveyor) {
  FixTrial trial = trial_of(in, std::move(partitions), risk, input);
  trial.fix = apply_remedies(remedies, trial.partitions, {.prefers_writes = risk.effect != sim::Effect::loss}, input,
                             trial.cluster);
  trial.fix.is_of_quorum = sim::is_of_quorum(risk.cause);
  if (trial.fix.remedies.empty() || !run_trial(trial, in, risk, surveyor)) return std::nullopt;
  return std::move(trial.fix);
}

// Every run has a second producer with acks=all, and risks_in() gives this cause only where that producer loses less.
sim::Fix fix_of_acks() {
  sim::Fix fix;
  fix.remedies = {sim::Remedy::acks_all};
  return fix;
}

sim::EpisodeKind kind_of_harm(const sim::Risk& risk) {
  return risk.effect == sim::Effect::loss ? sim::EpisodeKind::records_lost : sim::EpisodeKind::writes_stopped;
}

std::optional<sim::Fix> best_change(const FoundRisk& found, const AuditInput& input, Surveyor& surveyor) {
  const sim::Risk& risk = found.finding.risk;
  if (risk.cause == sim::RiskCause::acks) return fix_of_acks();
  const auto is_new_harm = [](const sim::Risk& other) {
    return sim::is_finding(other) && !sim::is_of_producer(other.cause) && other.failures < 2;
  };
  // A partition that is out of service hides its other risks, which its repair does not cause.
  const auto is_worse_harm = [&](const sim::Risk& other) {
    return risk.failures > 0 && is_new_harm(other) && remedies::vetoes(kind_of_harm(other), kind_of_harm(risk));
  };
  std::optional<sim::Fix> with_harm;
  for (Remedies remedies : remedies_for(risk)) {
    // One replica hides the harm of unclean elections, and the brokers' defaults should need only one change.
    if (input.knowledge.has_made_up_topic && risk.cause == sim::RiskCause::only_replica)
      remedies.insert(sim::Remedy::clean_elections);
    std::optional<sim::Fix> fix = try_remedies(remedies, *found.in, found.partitions, risk, input, surveyor);
    if (!fix || !removes(*fix, risk)) continue;
    if (sim::is_of_quorum(risk.cause) || !adds_risk(*fix, is_new_harm)) return fix;
    const bool is_vetoed = adds_risk(*fix, is_worse_harm) && !fix->lowers_min_insync_replicas;  // a trade-off
    if (!with_harm && !is_vetoed) with_harm = std::move(fix);
  }
  using enum sim::RiskCause;
  const bool needs_copies = risk.cause == only_replica || risk.cause == leader_alone || risk.cause == every_copy;
  if (!with_harm && needs_copies && input.releases[input.usual].plan.config.brokers.size() < 3)
    with_harm.emplace().remedies = {sim::Remedy::more_brokers};
  return with_harm;
}

void add_procedure(const FoundRisk& found, const AuditInput& input, Surveyor& surveyor, sim::Fix& fix) {
  const AuditedCluster& described = input.releases[found.in->release];
  fix.needs_real_racks = found.finding.rests_on_placement && !input.knowledge.unknown_racks.empty() &&
                         found.finding.risk.cause == sim::RiskCause::shared_rack;
  fix.precautions = precautions_for(fix, input);
  if (input.knowledge.is_reshaped) return;
  fix.procedure = procedure_of(fix, described.plan, input);
  fix.harm_on_the_way = harm_of_steps(fix.procedure.confirmed().steps(), described, surveyor);
  if (!fix.harm_on_the_way.empty()) fix.procedure = {};
}

// The other inherent risks follow from the number of copies or from the protocol. A search that misses one of them on
// the sound configuration has only been lucky.
bool may_be_avoidable(const sim::AuditFinding& finding) {
  return !finding.is_inherent || finding.risk.cause == sim::RiskCause::lost_metadata ||
         finding.risk.cause == sim::RiskCause::never_recovers;
}

}  // namespace

void find_fix(FoundRisk& found, const AuditInput& input, Surveyor& surveyor) {
  sim::AuditFinding& finding = found.finding;
  std::optional<sim::Fix> fix = best_change(found, input, surveyor);
  if (may_be_avoidable(finding)) {
    const bool is_proven = fix && is_sound(*fix);
    std::optional<sim::Fix> sound = is_proven ? std::nullopt : sound_change_for(found, input, surveyor);
    finding.is_avoidable = is_proven || sound.has_value();
    // More machines can dodge what a timeout causes, but they do not cure it.
    if (sound && (!fix || !sound->timeouts.empty())) fix = std::move(sound);
  }
  finding.is_inherent = finding.is_inherent && !finding.is_avoidable;
  if (!fix) return;
  add_procedure(found, input, surveyor, *fix);
  finding.fix = std::move(fix);
}

std::optional<sim::Fix> all_fixes_together(const std::vector<FoundRisk>& findings, const AuditCase& worst,
                                           const AuditInput& input, Surveyor& surveyor) {
  const Remedies usual = usual_remedies();
  Remedies remedies;
  std::set<Remedies> different;
  std::vector<bool> partitions(input.releases[worst.release].plan.config.partitions.size());
  for (const FoundRisk& found : findings) {
    const sim::RiskCause cause = found.finding.risk.cause;
    if (!found.finding.fix || sim::is_of_quorum(cause) || sim::is_of_producer(cause)) continue;
    Remedies own;
    for (const sim::Remedy remedy : found.finding.fix->remedies) {
      const sim::Remedy asked = remedy == sim::Remedy::spread_replicas ? sim::Remedy::more_replicas : remedy;
      if (usual.contains(asked)) own.insert(asked);
    }
    if (own.empty()) continue;
    different.insert(own);
    remedies.insert(own.begin(), own.end());
    for (std::size_t p = 0; p < partitions.size(); ++p) partitions[p] = partitions[p] || found.partitions[p];
  }
  if (different.size() < 2) return std::nullopt;
  return try_remedies(remedies, worst, partitions, {.effect = sim::Effect::loss}, input, surveyor);
}

}  // namespace scenarios
