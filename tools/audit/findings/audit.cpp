#include "tools/audit/findings/audit.h"

#include <fmt/format.h>

#include <algorithm>

#include <fmt/ranges.h>
#include "model/rules/rules.h"
#include "scenarios/json/quantities.h"
#include "sim/kernel/progress.h"
#include "tools/audit/findings/failover.h"
#include "tools/audit/findings/fixes.h"
#include "tools/audit/findings/known_bugs.h"
#include "tools/audit/findings/next_topic.h"
#include "tools/audit/findings/source_patch.h"
#include "tools/audit/findings/table.h"

namespace scenarios {
namespace {

std::vector<std::string> not_tried_in(const sim::Plan& cluster, const AuditInput& input) {
  std::vector<std::string> all{"three failures or more, except to expose a weak setting",
                               "most pairs of failures (--pairs)", "other moments and other repair times (--repair)"};
  if (input.releases.size() > 1) all.emplace_back("more than a few pairs in most of the plausible releases");
  all.emplace_back(input.has_producer
                       ? "the settings of your consumers, and of all producers but the one with the weakest acks"
                       : "the settings of your clients");
  if (!input.is_scenario) all.emplace_back("applications, whose code is not examined");
  all.emplace_back("the load that partitions put on each other");
  all.emplace_back("disks that stall, fill up or corrupt records");
  if (!cluster.config.is_kraft()) all.emplace_back("failures within ZooKeeper");
  if (input.knowledge.default_replicas == 0 && !input.is_scenario)
    all.emplace_back("the next topic, because the brokers' defaults are unknown");
  if (cluster.config.racks.empty()) all.emplace_back("racks, because no broker has one");
  return all;
}

// With eligible leader replicas, the controllers' files set the default and the brokers' files do not.
std::string note_on_min_insync_replicas(const AuditInput& input) {
  const auto least_of = [](const AuditedCluster& one) { return one.plan.config.brokers.front().min_insync_replicas; };
  const std::int32_t usual = least_of(input.releases[input.usual]);
  for (const AuditedCluster& one : input.releases) {
    if (!has_eligible_leader_replicas(one.plan) || least_of(one) == usual) continue;
    return fmt::format(
        "With eligible leader replicas, the controllers' min.insync.replicas={} replaces the brokers' {}.",
        least_of(one), usual);
  }
  return "";
}

std::vector<std::string> scope_of(const AuditInput& input) {
  const ClusterKnowledge& known = input.knowledge;
  const auto is_assumed = [&](const model::TopicConfig& topic) {
    return known.origins.of(topic.name).settings == sim::Origin::assumed;
  };
  const model::ClusterConfig& config = input.releases[input.usual].plan.config;
  std::vector<std::string> scope, assumed;
  if (known.has_made_up_topic) {
    scope.emplace_back("Only a topic with the brokers' defaults was audited.");
  } else if (model::has_any(config.topics, is_assumed)) {
    assumed.emplace_back("the topics' settings");
  }
  if (known.has_made_up_brokers) assumed.push_back(fmt::format("{} brokers", config.brokers.size()));
  if (config.is_kraft() && known.origins.quorum == sim::Origin::assumed)
    assumed.push_back(fmt::format("{} controllers", config.voters.size()));
  if (!assumed.empty()) scope.push_back(fmt::format("Assumed: {}.", fmt::join(assumed, ", ")));
  if (known.has_source_code) scope.emplace_back(kApplicationsNote);
  if (known.is_reshaped) scope.emplace_back("The options have changed the cluster, so no fix has commands.");
  return scope;
}

void describe_audited(const sim::Plan& cluster, const AuditInput& input, sim::Audit& result) {
  result.mode = cluster.mode;
  result.version = cluster.version;
  if (cluster.config.is_kraft() && cluster.rules->kraft.eligible_leader_replicas)
    result.has_eligible_leader_replicas = has_eligible_leader_replicas(cluster);
  result.brokers = static_cast<std::int64_t>(cluster.config.brokers.size());
  result.racks = static_cast<std::int64_t>(racks_of_brokers(cluster).size());
  result.topics = static_cast<std::int64_t>(cluster.config.topics.size());
  result.partitions = static_cast<std::int64_t>(cluster.config.partitions.size());
  result.release_doubt = input.release_doubt;
  if (input.releases.size() > 1) result.releases_tried = releases_text(input, UINT64_MAX);
  result.assumptions = input.assumptions;
  result.files = input.files;
  result.understood_command = input.understood_command;
  result.scope = scope_of(input);
  result.not_understood = input.knowledge.not_understood;
  std::erase_if(result.assumptions,
                [&](const std::string& one) { return std::ranges::contains(result.not_understood, one); });
  for (const model::NodeId node : cluster.ephemeral) result.ephemeral.push_back(cluster.config.name_of(node));
  result.known_bugs = known_bugs_of(input);
  result.fixed_bugs = fixed_bugs_of(input);
  if (const std::string note = note_on_min_insync_replicas(input); !note.empty()) result.assumptions.push_back(note);
  if (lacks_controller_racks(cluster)) {
    result.assumptions.emplace_back(
        input.is_scenario
            ? "The controllers are in no rack, as the scenario says. Single failures were also tried with the "
              "controllers spread over the racks, and all in one; set --controller-racks."
            : "The controllers are spread over the racks, or all in one; set --controller-racks.");
  }
  if (!cluster.config.is_kraft() && result.racks > 0 && cluster.place_of(model::kZooKeeper).empty())
    result.assumptions.emplace_back("ZooKeeper keeps its majority when a rack fails.");
  if (input.knowledge.default_replicas > result.brokers && !input.knowledge.has_made_up_topic) {
    result.assumptions.push_back(
        fmt::format("There is no other broker, so Kafka refuses a topic with default.replication.factor={}.",
                    input.knowledge.default_replicas));
  }
  result.not_tried = not_tried_in(cluster, input);
}

// Of the topics that keep their records with acks=all.
std::vector<sim::LossSize> acks1_losses_in(const Survey& survey, Surveyor& surveyor) {
  std::vector<sim::LossWitness> witnesses;
  for (const Surveyed& one : survey) {
    for (const sim::Attempt& attempt : one.tried->attempts) {
      const bool loses = attempt.damage[sim::Harm::acks1_records_lost].amount.value > 0;
      if (loses && attempt.failures.size() == 1 && attempt.loss_causes.empty())
        witnesses.push_back({&one.tried->probe.plan, &attempt});
    }
  }
  std::size_t runs = 0;
  std::vector<sim::LossSize> sizes =
      sim::loss_sizes(witnesses, sim::Harm::acks1_records_lost, surveyor.options(), runs);
  surveyor.count(runs);
  return sizes;
}

std::vector<FoundRisk> wanted_findings(const AuditCases& cases, const AuditInput& input, Surveyor& surveyor,
                                       sim::Audit& result) {
  std::vector<FoundRisk> findings = findings_in(cases, input, surveyor, [](const sim::Risk&) { return true; });
  const auto is_of_two_crashes = [](const FoundRisk& found) { return !sim::is_finding(found.finding.risk); };
  result.two_crashes_stop_writes = model::has_any(findings, [&](const FoundRisk& found) {
    return is_of_two_crashes(found) && !found.is_accepted && !found.finding.rests_on_placement;
  });
  if (input.rule != 2) std::erase_if(findings, is_of_two_crashes);
  return findings;
}

}  // namespace

sim::Audit preview_audit(const AuditInput& input, sim::WorstOptions options) {
  options.pairs = 0;
  Surveyor surveyor(options, input.judges_acks1);
  const AuditedCluster& cluster = input.releases[input.usual];
  const AuditCases cases{{{input.usual, {}, 0, Depth::screening, surveyor.survey(cluster, Depth::screening).value()}}};
  sim::Audit result;
  describe_audited(cluster.plan, input, result);
  for (FoundRisk& found : findings_in(cases, input, surveyor)) {
    if (!found.is_accepted && found.finding.risk.failures < 2) result.findings.push_back(std::move(found.finding));
  }
  return result;
}

sim::Audit audit(const AuditInput& input, const sim::WorstOptions& options) {
  ENSURE(!input.releases.empty() && input.releases.size() <= 64);
  sim::Audit result;
  result.repair = options.repair;
  result.pairs = static_cast<std::int64_t>(options.pairs);
  if (input.knowledge.is_invented && !input.knowledge.not_understood.empty()) {
    describe_audited(input.releases[input.usual].plan, input, result);
    result.not_tried = {"any failure, because the files that were read do not describe the brokers"};
    return result;
  }
  sim::ProgressSteps steps(5);
  Surveyor surveyor(options, input.judges_acks1);
  const AuditCases cases = try_cases(input, surveyor);
  const AuditCase& worst = cases.all[cases.worst];
  const sim::Plan& cluster = input.releases[worst.release].plan;
  describe_audited(cluster, input, result);
  if (const model::Duration notice = sim::pace_of(cluster.config).notice; options.repair <= notice) {
    result.assumptions.push_back(fmt::format(
        "Machines return after {}, but the cluster can need {} to react; a longer --repair may show more harm.",
        text_of(options.repair), text_of(notice)));
    result.scope.emplace_back("The --repair is too short to show every harm.");
  }
  steps.next();
  std::vector<FoundRisk> findings = wanted_findings(cases, input, surveyor, result);
  // With unclean elections, the model elects a leader that the real partition does not have.
  if (const std::string& assumption = input.knowledge.offline_assumption;
      std::erase(result.assumptions, assumption) > 0) {
    if (!model::has_any(findings, [](const FoundRisk& found) { return found.finding.risk.failures == 0; }))
      result.not_understood.push_back(assumption);
  }
  steps.next();
  for (FoundRisk& found : findings) {
    if (!found.is_accepted) find_fix(found, input, surveyor);
  }
  result.all_fixes = all_fixes_together(findings, worst, input, surveyor);
  steps.next();
  AuditCases of_next_topic;
  std::vector<FoundRisk> advice = audit_next_topic(input, worst.release, of_next_topic, surveyor);
  SourceChanges changes = patch_sources(findings, advice, worst.release, input, surveyor);
  result.patch = std::move(changes.hunks);
  result.manual_changes = std::move(changes.manual);
  for (FoundRisk& found : advice) result.advice.push_back(std::move(found.finding));
  for (FoundRisk& found : findings)
    (found.is_accepted ? result.accepted : result.findings).push_back(std::move(found.finding));
  steps.next();
  if (!input.judges_acks1) result.acks1_losses = acks1_losses_in(worst.survey, surveyor);
  result.everyday = everyday_cost(worst.survey, surveyor);
  result.timeouts = shorter_timeouts(worst.survey, surveyor);
  result.kinds = table_of(cluster, worst.survey, surveyor);
  result.runs = surveyor.runs();
  return result;
}

}  // namespace scenarios
