// One replica of one partition on one broker: its state in memory and on disk. The names are those of
// kafka.cluster.Partition, Replica and AbstractFetcherThread.
#pragma once

#include <optional>
#include <utility>

#include "model/base/small_vec.h"
#include "model/base/value.h"
#include "model/data/log.h"
#include "model/ids.h"
#include "model/time.h"

namespace model {

// A follower has all that its leader has, and their fetch session stands for its fetches (fetch_session.cpp).
struct Rest {
  std::uint32_t slot = 0;                                                      // of the connection
  std::uint32_t fetches = 0;                                                   // of the session, when the rest began
  LeaderEpoch current_leader_epoch = kNoEpoch, last_fetched_epoch = kNoEpoch;  // as the follower has asked
  FIELDS(slot, fetches, current_leader_epoch, last_fetched_epoch);
};

// What a leader knows about another replica from its fetches (cluster/Replica.ReplicaState).
struct Remote {
  NodeId replica = kNoNode;
  Offset log_end = kUnknownOffset;                // its fetch offset, which is lower after a truncation
  Offset last_fetch_leader_end = kUnknownOffset;  // the leader's log end at that fetch
  Instant last_fetch;
  Instant last_caught_up;
  std::optional<BrokerEpoch> broker_epoch{};  // of its last fetch (KIP-903); -1: the fetch names none
  std::uint32_t connection = 0;               // the number of that fetch's connection; only the invariants read it
  std::optional<Rest> rest{};
  FIELDS(replica, log_end, last_fetch_leader_end, last_fetch, last_caught_up, broker_epoch, connection, rest);
};

// An ISR change that the leader has proposed and that is not committed yet, as far as it knows.
enum class PendingIsr : std::uint8_t { none, expand, shrink };

// How a fetcher treats a follower.
enum class FetchState : std::uint8_t {
  none,        // not fetched
  truncating,  // must ask OffsetsForLeaderEpoch first
  fetching,
  failed,  // not fetched until the next LeaderAndIsr
};

struct Partition {
  bool hosted = false;  // a LeaderAndIsr has named it since the process started
  Role role = Role::none;
  NodeId leader = kNoNode;
  LeaderEpoch leader_epoch = kNoEpoch;
  PartitionEpoch partition_epoch = -1;
  ControllerEpoch controller_epoch = 0;  // of the LeaderAndIsr that made it leader
  Replicas replicas;
  Replicas isr;  // the last one that the leader knows to be committed; empty on a follower
  Offset high_watermark = 0;

  // Leader.
  PendingIsr pending = PendingIsr::none;
  Replicas proposed;       // the proposed ISR
  bool frozen = false;     // a direct write to ZooKeeper holds the partition's lock, so requests have to wait
  Offset epoch_start = 0;  // log end when this epoch began
  SmallVec<Remote, 2> remotes;

  // Follower.
  FetchState fetch_state = FetchState::none;
  bool delayed = false;       // its fetches wait for the back-off
  bool out_of_range = false;  // must ask ListOffsets first
  bool rests = false;         // in the session of its fetcher
  bool lags = true;           // it has not reached its leader's high watermark, so a throttle holds for it
  Offset fetch_offset = 0;
  LeaderEpoch last_fetched_epoch = kNoEpoch;

  FIELDS(hosted, role, leader, leader_epoch, partition_epoch, controller_epoch, replicas, isr, high_watermark, pending,
         proposed, frozen, epoch_start, remotes, fetch_state, delayed, out_of_range, rests, lags, fetch_offset,
         last_fetched_epoch);
};

// What survives the process.
struct PartitionDisk {
  bool created = false;  // this broker has had a log of the partition before
  Log log;
  Offset checkpoint = 0;  // high watermark as of the last checkpoint
  Offset recovery_point =
      0;  // Kafka itself has flushed the log up to here; Log::flushed includes what Linux has written
  Instant last_flush{};
  FIELDS(created, log, checkpoint, recovery_point, last_flush);
};

inline const Remote* find_remote(const Partition& partition, NodeId replica) {
  for (const Remote& remote : partition.remotes) {
    if (remote.replica == replica) return &remote;
  }
  return nullptr;
}
inline Remote* find_remote(Partition& partition, NodeId replica) {
  return const_cast<Remote*>(find_remote(std::as_const(partition), replica));
}

// The maximal ISR, which the high watermark has to wait for. While an expansion is pending it is the larger ISR. While
// a shrink is pending it is the old one.
inline bool in_maximal_isr(const Partition& partition, NodeId replica) {
  if (partition.isr.contains(replica)) return true;
  return partition.pending == PendingIsr::expand && partition.proposed.contains(replica);
}
inline std::size_t maximal_isr_size(const Partition& partition) {
  return partition.pending == PendingIsr::expand ? partition.proposed.size() : partition.isr.size();
}

}  // namespace model
