// The result of an audit: the worst that one failure and two failures do to each kind of topic of a cluster.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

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

// The whole cluster in a few figures.
struct Exposures {
  std::int64_t lose_by_one = 0, lose_by_two = 0;   // partitions that can lose records of acks=all
  std::int64_t refuse_by_one = 0;                  // partitions that can refuse writes until the repair
  std::int64_t leaderless_us = 0, refused_us = 0;  // by one failure, the longest that end without a repair
};

struct Advice {
  std::string setting;  // "min.insync.replicas=2"
  Exposures after;
};

struct Audit {
  std::vector<TopicKind> kinds;  // the most endangered first
  Exposures now;
  std::vector<Advice> advice;  // at most three, the most helpful first
  model::Duration repair;
  std::int64_t runs = 0;
};

}  // namespace sim
