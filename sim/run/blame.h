// The most likely cause of an outage or a silence. It is found after the run, from the faults and from the times at
// which brokers were absent. `why` follows events and is certain.
#pragma once

#include <vector>

#include "sim/kernel/plan.h"
#include "sim/run/impairment_spans.h"
#include "sim/run/outages.h"
#include "sim/run/run.h"

namespace sim {

class Blame {
 public:
  // Both outlive it.
  Blame(const Plan& plan, const Outcome& outcome);

  // These return an index into `faults`, or kNoFault.
  std::int32_t of(const PartitionOutage& outage) const;
  // `usual`: how long the client waits for an answer without any fault. `outages`: with their faults.
  std::int32_t of(const Silence& silence, model::NodeId client, model::TopicId topic, model::Duration usual,
                  const std::vector<PartitionOutage>& outages) const;

 private:
  const ImpairmentSpan* latest_of(const AbsentBroker& absent, Time at) const;
  std::int32_t act_before(Time at) const;
  std::int32_t around(const Silence& silence, model::NodeId client) const;

  const Plan& plan_;
  const std::vector<RecordedFault>& faults_;
  model::Duration aftermath_;  // how long a fault can have effects after its end
  std::vector<ImpairmentSpan> spans_;
  std::vector<std::vector<std::size_t>> by_node_;  // of spans_, those that hit it, in their order
  std::vector<std::size_t> acts_;                  // of faults_, what an operator changed
};

}  // namespace sim
