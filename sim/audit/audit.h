// The result of an audit: its findings, and a table of the worst that one and two failures do to each kind of topic.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/audit/finding.h"
#include "sim/audit/worst.h"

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

  std::vector<AuditFinding> findings, accepted;  // the most harmful first
  std::optional<Fix> all_fixes;                  // the fixes of the topics, applied together; set if there are several
  std::vector<LossSize> acks1_losses;            // by one failure
  EverydayCost everyday;
  std::vector<ShorterTimeout> timeouts;  // only those that shorten an outage
  std::vector<TopicKind> kinds;          // the most endangered first
  model::Duration repair;
  std::int64_t pairs = 0;  // at most so many were tried on each class of partitions
  std::int64_t runs = 0;
};

// Whether no finding loses records with at most `failures` failures, and no partition is out of service already.
inline bool tolerates(const Audit& audit, std::int32_t failures) {
  return !model::has_any(audit.findings, [&](const AuditFinding& finding) {
    return finding.risk.failures == 0 || (finding.risk.effect == Effect::loss && finding.risk.failures <= failures);
  });
}

}  // namespace sim
