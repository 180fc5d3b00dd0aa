// What liveness invariants have in common: which nodes can work, and how long recovery may take after a fault.
#pragma once

#include <algorithm>

#include "model/invariants/view.h"

namespace model {

// A broker that has come up and has not been asked to stop.
inline bool is_alive(const View& view, NodeId broker) {
  return broker_at(view, broker).memory.phase == BrokerPhase::running;
}
// The replica's broker is alive, and the scenario has not stopped the replica's fetcher.
bool is_able_to_follow(const View& view, PartitionId p, NodeId replica);
bool has_running_broker(const View& view);
// Whether ZooKeeper runs, or a majority of the committed voters.
bool can_have_controller(const View& view);
// The gap that prevents the election of a controller; GapId::none: there is none.
GapId obstacle_to_controller(const View& view);

// Calls visit(batch) for each batch without an answer of the producer with that index, until one returns false; returns
// whether none did.
template <typename Visit>
bool all_open_batches(const View& view, std::size_t producer, const Visit& visit) {
  const auto all = [&](const auto& batches) { return std::all_of(batches.begin(), batches.end(), visit); };
  const Node& node = view.nodes[static_cast<std::size_t>(view.config.producer_id(producer))];
  const ProducerMemory& memory = std::get<Producer>(node).memory;
  for (const ProducerPartition& partition : memory.partitions) {
    if (!all(partition.accumulated)) return false;
  }
  for (const ProducerLink& link : memory.links) {
    for (const ProducerRequest& request : link.in_flight) {
      if (!all(request.batches)) return false;
    }
  }
  return true;
}

// For how long the consumer with that index has been behind the leader's high watermark without moving. It is 0 for a
// consumer that does not read the partition now, and for a partition without a leader.
Duration standstill_of(const View& view, std::size_t consumer, PartitionId p);

// Liveness invariants ask nothing of a broker that is starting, and little of a write that is slow. This does: there is
// a controller, each broker runs and is registered or is down and known to be, and no record has waited for a second
// to be acknowledged or read.
bool is_at_work(const View& view);

// The longest value that a broker has for the setting.
Duration longest(const ClusterConfig& config, Duration BrokerSettings::*setting);

// --- how long after the last fault ------------------------------------------------------------------

// A parked fetch of the metadata log gets the answer that it would have had when it came (KAFKA-15100), so a broker may
// need two waits of 500 ms, and their round trips, to learn of a commit.
inline constexpr Duration kCommitSpreads = milliseconds(1'100);

// Until the controller has acted. Before that a session has to end, starting brokers have to register, and a connection
// that hangs is closed after a request's time-out and opened again.
Duration failover_time(const ClusterConfig& config);
// Until the ISR is complete: followers have to fetch again, and the leader has to check its ISR.
Duration isr_time(const ClusterConfig& config);
// Until a consumer reads a committed record: one consumer without faults, every consumer without and after faults.
Duration read_time(const ClusterConfig& config, const ConsumerConfig& consumer);
Duration longest_read_time(const ClusterConfig& config);
Duration read_time_after_faults(const ClusterConfig& config);

// False: no setting says how long a write or a copy may take (ClusterConfig::data_takes_time).
inline bool copies_at_once(const View& view) { return !view.config.data_takes_time; }

}  // namespace model
