// The ways in which a fault hurts: what clients wait for, and what in the cluster or the client lets the harm happen.
#pragma once

#include "sim/run/impact/episode.h"

namespace sim {

// What was waited for. Where partitions wait for different things, the kinds after fault_end count less and less.
enum class PhaseKind : std::uint8_t {
  session_expiry,
  controller_election,
  leader_election,
  isr_eviction,
  eligible_replica,  // no replica that may lead is available
  isr_growth,        // a leader serves, but the ISR is smaller than min.insync.replicas
  request_timeout,
  connection_timeout,
  quorum_majority,
  group_coordinator,  // a consumer could not commit, or fetch its commit
  member_session,     // the coordinator waited for an absent member of a group
  poll_interval,      // a stalled member kept its partitions, or held up a rebalance
  log_recovery,
  hung_disk,
  bootstrap,     // the client knows only dead brokers, and does not return to its bootstrap servers
  metadata_age,  // the client has an old leader or read replica, and no error makes it ask again
  client_error,  // the client has ended with a fatal error
  topic_creation,
  link_repair,         // the cluster did not work around a cut
  fault_end,           // the cluster did not work around an absent process
  rebalance,           // the members of a group joined, and got their partitions
  returning_follower,  // the high watermark waits for a follower outside the ISR that was caught up recently
  stale_broker,        // a broker had not learned the current leader epoch
  retransmission,      // TCP's timer outlasted the fault
  fetch_backoff,       // a follower paused after a refused fetch
  reconnect_backoff,   // the client pauses between attempts to connect
  slow_path,           // a slow disk, or a slow or lossy link
  network_limit,
  disk_limit,
  follower_fetch,   // a member of the ISR has not copied the records
  client_metadata,  // the client has not learned the leader yet
  catch_up,         // the client's next retry, and its backlog
  fetch_wait,       // the leader holds a consumer's fetch until it has fetch.min.bytes
  other,
};
// Whether only the end of the fault ends such a wait.
constexpr bool awaits_repair(PhaseKind kind) {
  return kind == PhaseKind::link_repair || kind == PhaseKind::fault_end || kind == PhaseKind::hung_disk;
}

// The comments name the members of EpisodeReason that each kind sets.
enum class ReasonKind : std::uint8_t {
  no_broker,            // every broker is down for nearly the whole episode
  one_replica,          // `partition` has one replica, on `node`
  too_few_replicas,     // `partition` has `count` replicas, fewer than `setting` demands
  no_spare_replica,     // `partition` has `count` replicas, and `setting` demands all of them
  replica_copying,      // `node` runs, but is not yet back in the ISR of `partition`
  only_dead_brokers,    // the client `node` knows only dead brokers; `gap`
  unreachable_replica,  // the leader sent the consumer to `node`, which the consumer cannot reach
  stale_replica,        // the consumer keeps reading from `node`, which is outside the ISR; `setting` limits its lease
  send_blocked,         // send() blocked until `setting` expired, for `count` of the failed records
  limit_expired,        // `count` of the failed records ended with `error`, at the limit `setting` if there is one
  preferred_election,   // the controller gave `partition` back to `node`, as `setting` tells it to
  long_link,            // a packet takes `value` ms between the leader of `partition` and `node`
  no_offsets_topic,     // `setting` exceeds the `count` brokers
  oversized_records,    // every record of `node` exceeds `setting`
  referred_again,       // the leader of `partition` referred the consumer to `node`, although it was outside the ISR
  // `partition` waits for `node`, and `value` is that broker's Absence. Each awaited broker has its own reason.
  last_in_sync_replica,
  last_eligible_replica,  // KIP-966; without a `node`, no replica is left that is known to be complete
  last_known_leader,
  new_disk,         // only `node` may lead `partition`, and has returned with another disk (KIP-858)
  clean_elections,  // `setting` keeps the other replicas of `partition` from leading; `value` 1: the release ignores it
  open_gap,         // `gap`
};
// Whether the reason names a broker without which a partition gets no leader.
constexpr bool is_last_replica(ReasonKind kind) {
  return ReasonKind::last_in_sync_replica <= kind && kind <= ReasonKind::new_disk;
}

}  // namespace sim
