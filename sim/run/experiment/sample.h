// A sample of a large cluster has all its servers, but only as many topics and clients as show every kind of partition
// and client, and thin traffic. Its nodes keep their ids and random numbers, so its heartbeats and periodic checks have
// the times of the whole cluster. A sample only ranks moments and remedies: no printed worst case comes from it.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "sim/kernel/plan.h"

namespace sim {

// Names identify the parts, so one sample also fits a plan that a remedy has changed.
struct ClusterSample {
  std::set<std::string> absent_topics, absent_clients;
  std::map<std::string, std::size_t> partitions;  // of the wide topics, so many of the first remain
};

// nullopt: a sample would save little, or the load can decide the run, because data takes time or a fault slows it.
// A user who lifts the budget gets no sample either.
std::optional<ClusterSample> sample_of(const Plan& plan);
// Returns the plan without its expectations. The absent topics and partitions are never created, and the absent clients
// never start.
Plan sampled(Plan plan, const ClusterSample& sample);

// Whether this harm, an index into kHarmMeasures, waits for the cluster's timeouts and not for its load.
bool is_ranked_by_sample(std::size_t harm);
// Whether the settings and the faults permit the loss of an acknowledged record. Thin traffic could hide such a loss.
bool permits_loss(const Plan& plan);
// Whether the worst moment can be the bad luck of one client, which a sample does not repeat. That is so if only a few
// producers without keys could meet the struck brokers, or if a fault leaves requests without an answer. One client
// may then ask that broker for metadata, or get its first batches for a partition answered out of order.
bool depends_on_luck(const Plan& plan);

}  // namespace sim
