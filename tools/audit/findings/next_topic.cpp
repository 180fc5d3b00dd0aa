#include "tools/audit/findings/next_topic.h"

#include <algorithm>

#include "tools/audit/findings/fixes.h"

namespace scenarios {

AuditInput with_next_topic(const AuditInput& input, std::size_t release) {
  AuditInput next{{input.releases[release]}};
  AuditedCluster& cluster = next.releases.front();
  model::ClusterConfig& config = cluster.plan.config;
  const model::BrokerSettings& defaults = config.brokers.front();
  std::string name = "next-topic";
  while (input.knowledge.origins.topics.contains(name)) name += "_";
  model::Replicas replicas;
  const auto wanted = static_cast<std::size_t>(input.knowledge.default_replicas);
  while (replicas.size() < std::min({wanted, config.brokers.size(), model::kReplicasMax}))
    replicas.push_back(model::node_id(replicas.size() + 1));
  config.topics = {{name, {replicas}, defaults.min_insync_replicas, defaults.unclean_leader_election_enable}};
  config.partitions.assign(1, {});
  cluster.plan.down.clear();
  erase_member(member_in(cluster.scenario, "cluster"), "down");
  next.placed_topics = {name};
  next.ignores_racks = input.ignores_racks;
  next.knowledge.has_made_up_topic = true;
  next.knowledge.origins.topics[name].settings = sim::Origin::read;
  place_unknown_replicas(next, 0, cluster.plan);
  return next;
}

std::vector<FoundRisk> audit_next_topic(const AuditInput& input, std::size_t release, AuditCases& cases,
                                        Surveyor& surveyor) {
  if (input.knowledge.default_replicas == 0 || input.knowledge.has_made_up_topic) return {};
  if (input.knowledge.default_replicas > std::ssize(input.releases[release].plan.config.brokers)) return {};
  const AuditInput next = with_next_topic(input, release);
  cases = {{{0, {}, 0, Depth::thorough, surveyor.survey(next.releases.front(), Depth::thorough).value()}}};
  const model::TopicConfig& topic = next.releases.front().plan.config.topics.front();
  const bool is_weak = topic.min_insync_replicas < 2 || topic.assignment.front().size() < 3;
  const auto is_of_settings = [&](const sim::Risk& risk) {
    using enum sim::RiskCause;
    return risk.cause == only_replica || risk.cause == unclean_election || risk.cause == leader_alone ||
           risk.cause == no_spare_replica || (risk.cause == every_copy && is_weak);
  };
  std::vector<FoundRisk> findings = findings_in(cases, next, surveyor, is_of_settings);
  for (FoundRisk& found : findings) find_fix(found, next, surveyor);
  return findings;
}

}  // namespace scenarios
