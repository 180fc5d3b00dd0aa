// Finds the worst that can happen to a cluster. Only the cluster of a scenario counts, and not its faults and
// expectations. Every cluster has at least one topic.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include <functional>
#include <optional>
#include "tools/audit/cluster_knowledge.h"
#include "tools/audit/findings/survey.h"
#include "tools/audit/search/audit.h"

namespace scenarios {

using FileTexts = std::map<std::string, std::string>;  // by the names of the files

struct AuditInput {
  // The cluster with each plausible release of Kafka, at most 64. They are ordered by version within a mode.
  std::vector<AuditedCluster> releases;
  std::size_t usual = 0;  // the release to report if no other is worse
  std::string release_doubt{};
  std::vector<std::string> assumptions{};
  std::set<std::string> placed_topics{};    // their replicas are unknown, so Kafka's own placement stands for them
  std::set<std::string> accepted_topics{};  // their risks are known to the operator
  std::map<std::string, std::int64_t> topic_bytes{};
  ClusterKnowledge knowledge{};
  // A scenario defines its cluster completely. Controllers that it puts in no rack are varied only for single failures.
  bool is_scenario = false;
  bool ignores_racks = false;  // the brokers have no broker.rack, so Kafka places replicas without their racks
  bool hides_topics = false;   // a running cluster showed none, so the made-up topics decide nothing
  bool has_producer = false;   // the probes use the settings of the operator's producer
  bool judges_acks1 = false;   // that producer does not wait for all replicas
  sim::AuditRule rule{};
  std::vector<std::string> files{};  // as in sim::Audit
  std::string understood_command{};
  FileTexts editable{};  // the files that a patch may change
  // Reads the input again with other texts for some files, and with only the release of that plan.
  std::function<std::optional<AuditInput>(const FileTexts&, const sim::Plan&)> reread{};
};

sim::Audit audit(const AuditInput& input, const sim::WorstOptions& options);
// A quick first look: the findings of single failures in the usual release, without fixes.
sim::Audit preview_audit(const AuditInput& input, sim::WorstOptions options);

// The text of a scenario with the worst loss that a brief audit finds. That is records of acks=all by one failure, else
// by two, else by any number of crashes; else records of acks=1. It expects the loss, unless that depends on the seed.
// Empty: nothing is lost. `scenario` is what scenario_of() wrote of `cluster`.
std::string worst_loss(const sim::Plan& cluster, const Value& scenario);

}  // namespace scenarios
