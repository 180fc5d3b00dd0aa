#include "tools/audit/findings/fix_trial.h"

#include <algorithm>
#include <utility>

#include "tools/audit/findings/remedies.h"

namespace scenarios {
namespace {

Survey part_of(Survey survey, const std::vector<bool>& partitions) {
  for (Surveyed& one : survey)
    std::erase_if(one.members.partitions, [&](model::PartitionId p) { return !partitions[index(p)]; });
  std::erase_if(survey, [](const Surveyed& one) { return one.members.partitions.empty(); });
  return survey;
}

}  // namespace

FixTrial trial_of(const AuditCase& in, std::vector<bool> partitions, const sim::Risk& risk, const AuditInput& input) {
  AuditedCluster cluster = cluster_of(in, input);
  if (sim::is_of_quorum(risk.cause)) {
    std::fill(std::find(partitions.begin(), partitions.end(), true) + 1, partitions.end(), false);
    return {std::move(cluster), std::move(partitions)};
  }
  for (const model::TopicConfig& topic : cluster.plan.config.topics) {
    if (is_selected(topic, partitions))
      std::fill_n(partitions.begin() + topic.first_partition, topic.assignment.size(), true);
  }
  return {std::move(cluster), std::move(partitions)};
}

std::optional<Survey> run_trial(FixTrial& trial, const AuditCase& in, const sim::Risk& risk, Surveyor& surveyor) {
  // Another cluster has other dangerous pairs, so a few pairs do not show that a loss by two failures is gone.
  const bool is_thorough = risk.effect == sim::Effect::loss ||
                           (!sim::is_of_quorum(risk.cause) && (risk.failures == 2 || in.depth >= Depth::thorough));
  std::optional<Survey> survey =
      surveyor.survey(trial.cluster, is_thorough ? Depth::thorough : Depth::screening, trial.partitions);
  if (!survey) return std::nullopt;
  trial.fix.before = risks_by_partitions(part_of(in.survey, trial.partitions));
  trial.fix.after = risks_by_partitions(*survey);
  return survey;
}

bool adds_risk(const sim::Fix& fix, const std::function<bool(const sim::Risk&)>& counts) {
  return std::ranges::any_of(fix.after, [&](const auto& row) {
    const auto before = fix.before.find(row.first);
    return counts(row.first) && (before == fix.before.end() || before->second < row.second);
  });
}

bool removes(const sim::Fix& fix, const sim::Risk& risk) {
  const auto stays = [&](const auto& row) { return sim::is_same_harm(row.first, risk); };
  const auto replaces = [&](const sim::Risk& other) {
    return sim::is_finding(other) && !sim::is_of_producer(other.cause) &&
           (other.effect == sim::Effect::loss) == (risk.effect == sim::Effect::loss) &&
           sim::is_of_quorum(other.cause) == sim::is_of_quorum(risk.cause) &&
           other.failures <= std::min(risk.failures, 1);
  };
  return std::ranges::none_of(fix.after, stays) && !adds_risk(fix, replaces);
}

}  // namespace scenarios
