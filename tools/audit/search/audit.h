// The result of an audit: its findings, and a table of the worst that one and two failures do to each kind of topic.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <map>
#include "sim/verdict/check.h"
#include "tools/audit/search/finding.h"
#include "tools/audit/search/worst.h"

namespace sim {

struct AuditCell {
  Damage damage;               // of the run of `scenario`; amount 0: nothing was found, and the rest is empty
  std::string failures;        // in an operator's words
  std::string file, scenario;  // its name and its text
};

struct AuditColumn {
  ByHarm<AuditCell> cells;
  std::int64_t tried = 0;  // schedules
};

struct RackOutage {
  std::string rack;
  std::vector<std::string> partitions;  // that refuse writes until it is back
};

// Topics that fare alike.
struct TopicKind {
  std::vector<std::string> topics;
  std::int64_t partitions = 0;
  std::int32_t replicas = 0, min_insync_replicas = 0;  // the fewest replicas of a partition
  bool is_unclean = false;
  std::array<AuditColumn, 2> columns;  // one failure; two failures, or one if that is as bad
  std::vector<RackOutage> racks;
};

// A timeout that was tried with a lower value. The times are the longest that one failure causes without a repair.
struct ShorterTimeout {
  std::string setting;  // "broker.session.timeout.ms=6000"
  model::Duration leaderless, leaderless_before, refused, refused_before;
};

// How long writes stop in topics that survive the failure. nullopt: no topic survives it.
struct EverydayCost {
  std::optional<model::Duration> crash, restart;
};

struct Audit {
  // The cluster, in the worst of the cases that were tried.
  std::string mode, version;
  std::optional<bool> has_eligible_leader_replicas;  // nullopt: the version does not have the feature
  std::int64_t brokers = 0, racks = 0, topics = 0, partitions = 0;
  std::string release_doubt;   // why the release is assumed, and what settles it; empty: it is known
  std::string releases_tried;  // "Kafka 3.3 to 4.4"; empty if only one release was tried
  std::vector<std::string> assumptions, not_tried;
  std::vector<std::string> scope;           // what a pass rests on besides the input, one sentence each
  std::vector<std::string> not_understood;  // input that can affect replication, one sentence each
  std::vector<std::string> files;           // on which the verdict rests; empty for a scenario
  std::string understood_command;       // repeats the audit without the files that were not understood; may be empty
  std::vector<std::string> ephemeral;   // the servers with ephemeral storage
  std::vector<std::string> known_bugs;  // confirmed bugs of the plausible releases
  std::vector<std::string> fixed_bugs;  // those of them that the newest release lacks

  std::vector<AuditFinding> findings, accepted;  // the most harmful first
  bool two_crashes_stop_writes = false;          // this is among the findings only if two failures must be tolerated
  std::vector<AuditFinding> advice;              // about the next topic with the brokers' defaults; it fails no gate
  std::map<std::string, std::string> patch;      // by file: the hunks of a unified diff without context
  std::vector<ManualChange> manual_changes;      // to make after the patch, in this order
  std::optional<Fix> all_fixes;                  // the fixes of the topics, applied together; set if there are several
  std::vector<LossSize> acks1_losses;            // by one failure
  EverydayCost everyday;
  std::vector<ShorterTimeout> timeouts;  // only those that shorten an outage
  std::vector<TopicKind> kinds;          // the most endangered first
  model::Duration repair;
  std::int64_t pairs = 0;  // at most so many were tried on each class of partitions
  std::int64_t runs = 0;
};

// Whether so many failures do harm that a repair does not end, or the finding needs no failure at all.
inline bool does_lasting_harm(const AuditFinding& finding, std::int32_t failures) {
  const Risk& risk = finding.risk;
  const bool lasts = risk.effect <= Effect::failed_records || risk.cause == RiskCause::never_recovers;
  return risk.failures == 0 || (lasts && risk.failures <= failures);
}

// The rule of an audit: the number of failures that the cluster must tolerate, or nullopt for no avoidable harm.
using AuditRule = std::optional<std::int32_t>;

inline bool breaks(const AuditFinding& finding, AuditRule rule) {
  if (!rule) return finding.is_avoidable || finding.risk.failures == 0;
  return does_lasting_harm(finding, *rule) || (finding.stopping_machines > 0 && finding.stopping_machines <= *rule);
}

// Whether an input that the audit lacks may take the finding away. --tolerate asks about the worst plausible release.
// The default rule blames a setting, and the default of an ancient release is not the user's setting.
inline bool is_open(const AuditFinding& finding, AuditRule rule) {
  return finding.rests_on_placement || (!rule && finding.rests_on_release);
}

// Each finding that breaks the rule is a broken check, or an undecided one if it is open.
std::vector<Check> checks_of(const Audit& audit, AuditRule rule);
inline Verdict audit_verdict(const Audit& audit, AuditRule rule) { return verdict_of(checks_of(audit, rule)); }

}  // namespace sim
