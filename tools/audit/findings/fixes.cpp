#include "tools/audit/findings/fixes.h"

#include <algorithm>
#include <functional>
#include <set>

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
    case sim::RiskCause::partial_cut:
      break;
  }
  return {};
}

// A setting changes every partition of a topic.
std::vector<bool> whole_topics(std::vector<bool> partitions, const model::ClusterConfig& config) {
  for (const model::TopicConfig& topic : config.topics) {
    const auto first = partitions.begin() + topic.first_partition;
    const auto end = first + static_cast<std::ptrdiff_t>(topic.assignment.size());
    if (std::find(first, end, true) != end) std::fill(first, end, true);
  }
  return partitions;
}

Survey part_of(Survey survey, const std::vector<bool>& partitions) {
  for (Surveyed& one : survey)
    std::erase_if(one.members.partitions, [&](model::PartitionId p) { return !partitions[index(p)]; });
  std::erase_if(survey, [](const Surveyed& one) { return one.members.partitions.empty(); });
  return survey;
}

// nullopt: the remedies change nothing, or the changed cluster is not possible.
std::optional<sim::Fix> try_remedies(const Remedies& remedies, const AuditCase& in, std::vector<bool> partitions,
                                     const sim::Risk& risk, const AuditInput& input, Surveyor& surveyor) {
  AuditedCluster cluster = cluster_of(in, input);
  const bool is_of_quorum = sim::is_of_quorum(risk.cause);
  if (is_of_quorum) {
    // The quorum is the same for all partitions, so one of them shows what a failure does to it.
    std::fill(std::find(partitions.begin(), partitions.end(), true) + 1, partitions.end(), false);
  } else {
    partitions = whole_topics(std::move(partitions), cluster.plan.config);
  }
  sim::Fix fix = apply_remedies(remedies, partitions, risk.effect != sim::Effect::loss, input, cluster);
  if (fix.remedies.empty()) return std::nullopt;
  fix.is_of_quorum = is_of_quorum;
  // Another cluster has other dangerous pairs, so a few pairs do not show that a loss by two failures is gone.
  const bool is_thorough =
      risk.effect == sim::Effect::loss || (!is_of_quorum && (risk.failures == 2 || in.depth >= Depth::thorough));
  const Depth depth = is_thorough ? Depth::thorough : Depth::screening;
  const std::optional<Survey> survey = surveyor.survey(cluster, depth, partitions);
  if (!survey) return std::nullopt;
  fix.before = risks_by_partitions(part_of(in.survey, partitions));
  fix.after = risks_by_partitions(*survey);
  return fix;
}

bool adds_risk(const sim::Fix& fix, const std::function<bool(const sim::Risk&)>& counts) {
  return std::any_of(fix.after.begin(), fix.after.end(), [&](const auto& row) {
    const auto before = fix.before.find(row.first);
    return counts(row.first) && (before == fix.before.end() || before->second < row.second);
  });
}

// A risk that comes back under another cause is not removed. Two failures can lose records in several ways at once, so
// there each cause is judged alone.
bool removes(const sim::Fix& fix, const sim::Risk& risk) {
  const auto stays = [&](const auto& row) {
    const sim::Risk& other = row.first;
    return other.cause == risk.cause && other.effect == risk.effect && other.failures <= risk.failures;
  };
  const auto replaces = [&](const sim::Risk& other) {
    return sim::is_finding(other) && other.cause != sim::RiskCause::acks &&
           (other.effect == sim::Effect::loss) == (risk.effect == sim::Effect::loss) &&
           sim::is_of_quorum(other.cause) == sim::is_of_quorum(risk.cause) &&
           other.failures <= std::min(risk.failures, 1);
  };
  return std::none_of(fix.after.begin(), fix.after.end(), stays) && !adds_risk(fix, replaces);
}

// Every run has a second producer with acks=all, and risks_in() gives this cause only where that producer loses less.
sim::Fix fix_of_acks(const FoundRisk& found) {
  sim::Fix fix;
  fix.remedies = {sim::Remedy::acks_all};
  fix.before = fix.after = risks_by_partitions(part_of(found.in->survey, found.partitions));
  std::erase_if(fix.after, [](const auto& row) { return row.first.cause == sim::RiskCause::acks; });
  return fix;
}

sim::EpisodeKind kind_of_harm(const sim::Risk& risk) {
  return risk.effect == sim::Effect::loss ? sim::EpisodeKind::records_lost : sim::EpisodeKind::writes_stopped;
}

std::optional<sim::Fix> best_change(const FoundRisk& found, const AuditInput& input, Surveyor& surveyor) {
  const sim::Risk& risk = found.finding.risk;
  if (risk.cause == sim::RiskCause::acks) return fix_of_acks(found);
  const auto is_new_harm = [](const sim::Risk& other) {
    return sim::is_finding(other) && other.cause != sim::RiskCause::acks && other.failures < 2;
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

}  // namespace

std::optional<sim::Fix> fix_for(const FoundRisk& found, const AuditInput& input, Surveyor& surveyor) {
  std::optional<sim::Fix> fix = best_change(found, input, surveyor);
  if (!fix) return fix;
  const AuditedCluster& described = input.releases[found.in->release];
  fix->needs_real_racks = found.finding.rests_on_placement && !input.knowledge.unknown_racks.empty() &&
                          found.finding.risk.cause == sim::RiskCause::shared_rack;
  fix->precautions = precautions_for(*fix, input);
  if (input.knowledge.is_reshaped) return fix;
  fix->procedure = procedure_of(*fix, described.plan, input);
  fix->harm_on_the_way = harm_of_steps(fix->procedure.confirmed().steps(), described, surveyor);
  if (!fix->harm_on_the_way.empty()) fix->procedure = {};
  return fix;
}

std::optional<sim::Fix> all_fixes_together(const std::vector<FoundRisk>& findings, const AuditCase& worst,
                                           const AuditInput& input, Surveyor& surveyor) {
  const Remedies usual = usual_remedies();
  Remedies remedies;
  std::set<Remedies> different;
  std::vector<bool> partitions(input.releases[worst.release].plan.config.partitions.size());
  for (const FoundRisk& found : findings) {
    const sim::RiskCause cause = found.finding.risk.cause;
    if (!found.finding.fix || sim::is_of_quorum(cause) || cause == sim::RiskCause::acks) continue;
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
