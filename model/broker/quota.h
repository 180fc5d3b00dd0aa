// What a broker has sent or taken for throttled replicas of late (server/ReplicationQuotaManager; clients SampledStat
// and SimpleRate, as of Kafka 3.9). The rate is an average over replication.quota.window.num samples. So a broker that
// was idle may spend the allowance of all of them at once.
#pragma once

#include <cstdint>
#include <vector>

#include "model/base/value.h"
#include "model/config.h"
#include "model/time.h"

namespace model {

struct Context;
struct Throttle;

struct QuotaSample {
  Instant began, last;
  std::int64_t bytes = 0;
  FIELDS(began, last, bytes);
};
struct Quota {
  std::vector<QuotaSample> samples;  // a ring
  std::uint32_t current = 0;
  FIELDS(samples, current);
};

// Also 0 bytes begin a sample, which makes the average one of a longer time.
void record(Quota& quota, const BrokerSettings& settings, const Clock& clock, std::int64_t bytes);
// `rate`: bytes a second. Old samples begin anew.
bool is_exceeded(Quota& quota, const BrokerSettings& settings, const Clock& clock, std::int64_t rate);
// The broker's replica is throttled, and the broker is beyond its rate.
bool holds_back(const Context& context, const Throttle& throttle, Quota& quota, PartitionId p, NodeId broker);

}  // namespace model
