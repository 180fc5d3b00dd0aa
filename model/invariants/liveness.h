// What liveness invariants have in common: how long recovery may take after a fault, and what Kafka itself may leave
// undone for good.
#pragma once

#include <algorithm>

#include "model/invariants/view.h"

namespace model {

// Whether the cluster can have a controller. It cannot without ZooKeeper, or without a majority of the quorum. It has
// none either after all brokers missed that /controller was deleted: a known gap of Kafka.
bool can_be_controlled(const View& view);
// KRaft mode: the broker runs, but no controller will deal with it. All ways there are known gaps of Kafka.
// - It has learnt a quorum epoch from a candidate that then went down. The leader answers UNKNOWN_LEADER_EPOCH, which
//   moves neither of them (KafkaRaftClient.validateLeaderOnlyRequest, maybeHandleCommonResponse).
// - A late registration has given it a broker epoch of which it knows nothing (ClusterControlManager.registerBroker).
//   That is one of the process before it, or a copy of its own before KAFKA-16952.
// - Before KAFKA-19354 it asks only its bootstrap servers after a fetch time-out, and the leader is none of them
//   (KafkaRaftClient.pollFollowerAsObserver).
bool is_stranded(const View& view, NodeId broker);
// A member of the ISR is fenced by such a late registration. The controller refuses every ISR that names it, so no
// replica joins until it restarts.
bool has_ineligible_member(const View& view, PartitionId p);
// A broker that has come up, has not been asked to stop, and is not stranded.
bool is_alive(const View& view, NodeId broker);

// The controller refused the leader's change of the ISR for a reason that no retry mends. The change stays pending
// until the next LeaderAndIsr: a known gap of Kafka (Partition.handleAlterPartitionError). Only a leader that does not
// know the stored state can be refused like that. A leader that is stranded is refused for good as well.
bool is_stuck(const View& view, PartitionId p);
// The replica does not follow its leader, because its metadata shows that leader dead. A late UpdateMetadata may
// replace a newer one, since no epoch fences it, and the replica tries again only in the next leader epoch. A known gap
// of Kafka.
bool has_missed_its_leader(const View& view, PartitionId p, NodeId replica);

// The high watermark waits for a replica outside the ISR. It does so for a replica that has caught up, which could not
// join otherwise. If that replica stops, or is refused, the leader looks at its high watermark again only when a record
// is written, a member of the ISR fetches more or the ISR changes. Without writes that does not happen
// (Partition.updateFollowerFetchState). A known gap of Kafka.
bool is_held_back_from_outside(const View& view, PartitionId p);
// A member of the ISR, or one that the leader has asked for, is down or does not know its leader, and no controller can
// remove or tell it.
bool waits_for_the_dead(const View& view, PartitionId p);
// A broker still leads, although a reassignment removed its replica while it slept. The controller tells a broker that
// comes back only of the replicas that it has (KafkaController.onBrokerStartup). So clients with old metadata still
// write to it. In KRaft mode the broker learns of it from the metadata log.
bool has_forgotten_leader(const View& view, PartitionId p);

// Calls visit(batch) for each batch without an answer of the producer with that index, until one returns false; returns
// whether none did.
template <typename Visit>
bool all_open_batches(const View& view, std::size_t producer, const Visit& visit) {
  const auto all = [&](const auto& batches) { return std::all_of(batches.begin(), batches.end(), visit); };
  const Node& node = view.nodes[static_cast<std::size_t>(view.config.producer_id(producer))];
  const ProducerMemory& memory = std::get<Producer>(node).memory;
  if (!all(memory.accumulated)) return false;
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

// Until the controller has acted. Before that a session has to end, starting brokers have to register, and a connection
// that hangs is closed after a request's time-out and opened again.
Duration failover_time(const ClusterConfig& config);
// Until the ISR is complete: followers have to fetch again, and the leader has to check its ISR.
Duration isr_time(const ClusterConfig& config);

// False: no setting says how long a write or a copy may take (ClusterConfig::data_takes_time).
inline bool copies_at_once(const View& view) { return !view.config.data_takes_time; }
// Data takes time, and the partition may be where it is for that reason alone: a follower is fetching records that it
// lacks, or got its last ones so lately that the ISR need not show it yet.
bool is_being_copied(const View& view, PartitionId p);

}  // namespace model
